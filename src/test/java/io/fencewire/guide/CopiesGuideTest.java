package io.fencewire.guide;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.api.RoleOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual's example of replicas by role. */
class CopiesGuideTest {
  @Test
  @Tag("slow")
  void oneHubGivesOneOfTwoCopies(@TempDir Path folder) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder, 2)) {
      await(net.owner.setRole(new RoleOptions("hub").addRead("*")));
      net.join(net.replica("only"), "hub");

      PeerNetwork network = net.hub.network();

      PublishOptions two =
          new PublishOptions().setReplicaRole("hub").setCopies(2).setMinCopies(1);
      Future<Integer> copies =
          network.publishAndCount("orders", Buffer.buffer("tea"), two).map(PublishResult::copies);

      assertThat(await(copies)).isEqualTo(1);
    }
  }
}
