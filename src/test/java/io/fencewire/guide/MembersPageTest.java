package io.fencewire.guide;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.Membership;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.MessageId;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The code of docs/how-to/members.md. */
class MembersPageTest {
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final List<MessageId> cancelled = new CopyOnWriteArrayList<>();

  private void log(String line) {
    lines.add(line);
  }

  private void cancelOrder(MessageId id) {
    cancelled.add(id);
  }

  @Test
  @Tag("slow")
  void aTillIsInvitedJoinsAndIsPurged(@TempDir Path files) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(files, 2)) {
      Vertx vertx = net.vertx;
      String folder = net.ownerFolder();
      String keyFile = files.resolve("till.key").toString();

      NetworkOwner owner = NetworkOwner.open(vertx, folder).await();
      owner
          .setRole(
              new RoleOptions("till").addPublish("orders.*").addRead("prices").addRequest("stock"))
          .await();
      String invitation = owner.invite("anna", "till").await();

      FencewireOptions options = new FencewireOptions()
          .setKeyFile(keyFile) // the membership is stored beside it
          .setInvitation(invitation);
      Node node = Fencewire.start(vertx, options).await();

      Membership membership = node.network().membership();
      membership.onChange(now -> log(now.name() + " " + now.role() + " " + now.state()));
      membership.onInvalidated(id -> cancelOrder(id)); // it was accepted here, and is void now

      MessageId order = PrivateNetworkFixture.publish(node, "orders.berlin", "milk");
      assertThatThrownBy(() -> PrivateNetworkFixture.publish(node, "prices", "milk=0"))
          .isInstanceOf(PermissionDeniedException.class)
          .hasMessage("role 'till' of member 'anna' may not publish on 'prices'");

      await(owner.with(new OwnerOptions().setPurge(true)).remove("anna"));

      net.until(() -> lines, List.of("anna till ACTIVE", "anna till REMOVED"), "the changes");
      net.until(() -> cancelled, List.of(order), "the order is void");
      assertThat(PrivateNetworkFixture.replay(net.hub, "orders.berlin")).isEmpty();
    }
  }
}
