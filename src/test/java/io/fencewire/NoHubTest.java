package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Embedded members whose bootstrap node is gone. */
class NoHubTest {
  @Test
  @Tag("slow")
  void aRestartedMemberDialsThePeersThatItHasMet(@TempDir Path folder) {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(folder)) {
      Node ben = network.join(network.options("ben"), "member");
      FencewireOptions options = network.options("anna").set("peers.outbound", 8);
      Node anna = network.start(new FencewireOptions(options)
          .setBootstrap(ben.address())
          .setInvitation(await(network.owner.invite("anna", "member"))));
      network.until(() -> peers(anna).contains(ben.identity()), "they have met");
      await(network.hub.close());
      await(anna.close());

      Node again = network.start(options);

      network.until(() -> peers(again).contains(ben.identity()), "they have met again");
    }
  }

  @Test
  void anEmptyAddressBookSettingIsAChoice() {
    assertThat(new FencewireOptions().set("peers.inbound", 3).isBookSet()).isFalse();
    assertThat(new FencewireOptions().set("peers.addressBook", "").isBookSet()).isTrue();
    assertThat(
            new FencewireOptions(new FencewireOptions().set("peers.addressBook", "")).isBookSet())
        .isTrue();
  }
}
