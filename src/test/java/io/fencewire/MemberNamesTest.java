package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.NodePresence;
import io.fencewire.api.Presence;
import io.fencewire.service.presence.PeerRecorder;
import io.fencewire.service.presence.WitnessVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the nodes of a private network say about each other. */
@Tag("slow")
class MemberNamesTest {
  @TempDir
  private Path directory;

  @Test
  void anInstanceKnowsTheNameOfAnAuthorThatNeitherItNorItsRestartedHubHasMet() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(directory)) {
      Node relay = network.join(network.options("relay"), "member");
      Node till = network.connect(
          network.start(network
              .options("till")
              .set("peers.inbound", 0)
              .set("gossip.edge", true)
              .setInvitation(await(network.owner.invite("shop", "member")))),
          relay);
      publish(till, "orders", "milk");
      network.until(() -> replay(network.hub, "orders"), List.of("milk"), "the hub has the order");
      List.of(till, relay, network.hub).forEach(node -> await(node.close()));
      network.hub = network.start(network
          .hubOptions()
          .set("groups", JsonArray.of(JsonObject.of("name", "billing", "topic", "orders"))));
      Node billing = network.join(network.options("billing").set("gossip.edge", true), "member");

      Promise<String> name = Promise.promise();
      await(billing
          .network()
          .topic("orders")
          .consume("billing", new ConsumerOptions().setHubs(network.hub.identity()), order -> {
            name.tryComplete(
                billing.network().membership().status(order.author()).name());
            return Future.succeededFuture();
          }));

      assertThat(await(name.future())).isEqualTo("shop");
    }
  }

  @Test
  void theNodeOfAnOwnerIsNotInPresence() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(directory)) {
      await(network.vertx.deployVerticle(
          new WitnessVerticle("hub", network.hub.identity(), new PeerRecorder("hub"))));
      for (int command = 0; command < 8; command++) {
        await(network.owner.list());
      }
      Node console = network.join(network.options("console"), "member");
      Presence presence = console.network().presence();
      await(presence.ready());

      network.until(
          () -> presence.nodes().stream().anyMatch(one -> one.node().equals(console.identity())),
          "the console is listed");
      assertThat(presence.nodes())
          .map(NodePresence::node)
          .containsExactlyInAnyOrder(network.hub.identity(), console.identity());
    }
  }

  @Test
  void aRemovedNodeIsNotToldThatItsMemberIsSuspended() {
    try (PrivateNetworkFixture network = new PrivateNetworkFixture(directory);
        LoggedWarnings log = new LoggedWarnings()) {
      Node player = network.join(network.options("site"), "member");
      await(network.owner.remove(player.identity().toString()));

      network.until(
          () -> log.lines().stream()
              .anyMatch(
                  line -> line.contains("is removing this node, which belongs to member 'site'")),
          "the node logs its removal");
      assertThatThrownBy(() -> publish(player, "plays", "one"))
          .hasMessageContaining("node " + player.identity().brief() + " of member 'site'");
    }
  }
}
