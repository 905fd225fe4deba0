package io.fencewire.junit5;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fencewire.api.Codec;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Key;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.RoleOptions;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class NetOptionsTest {
  private static final Buffer HELLO = Buffer.buffer("hello");

  @FencewireTest(nodes = 1, keepsMessages = true)
  void anEdgeNodeStoresOnlyItsTopics(Net net) {
    int edge = net.start(options -> options.set("gossip.edge", true));
    restart(net);
    net.await(net.node(0).network().publish("others", HELLO));
    PublishOptions copy = new PublishOptions()
        .setReplicas(net.node(edge).identity())
        .setTimeout(Duration.ofSeconds(2));
    assertTrue(
        assertThrows(AssertionError.class, () -> net.await(net.node(0).network().flush(copy)))
                .getCause()
            instanceof NotReplicatedException);
    net.await(net.node(edge)
        .network()
        .publish("orders", HELLO, new PublishOptions().setReplicas(net.node(0).identity())));
  }

  @FencewireTest(nodes = 1, keepsMessages = true, options = """
    {"storage": {"maxBytes": "64MiB"}, "cache": {"maxBytes": "1MiB"}, "gossip": {"retention": [{"topic": "logs", "keep": "1MiB"}]}}""")
  void retentionDropsTheOldestMessages(Net net) {
    restart(net);
    for (int i = 0; i < 40; i++) {
      net.await(net.node(0).network().publish("logs", Buffer.buffer(new byte[100_000])));
    }
    restart(net);
    Promise<Long> first = Promise.promise();
    net.node(0)
        .network()
        .replay("logs")
        .gapHandler(gap -> {})
        .handler(line -> first.tryComplete(line.number()));
    assertTrue(net.await(first.future()) > 20);
  }

  @FencewireTest(nodes = 1, keepsMessages = true, options = """
    {"tables": {"definitions": [{"topic": "prices", "key": "sku"}]},
     "cache": {"maxBytes": "1MiB"}, "gossip": {"retention": [{"topic": "prices", "keep": "1MiB"}]}}""")
  void aConfiguredTableKeepsAValueBeyondRetention(Net net) {
    restart(net);
    for (int i = 0; i < 40; i++) {
      net.await(net.node(0)
          .network()
          .publish(
              "prices",
              JsonObject.of("sku", i == 0 ? "tea" : "milk", "text", "x".repeat(100_000))
                  .toBuffer()));
    }
    restart(net);
    var table = net.node(0)
        .network()
        .topic("prices", Codec.json())
        .latest(price -> Key.of(price.getString("sku")));
    until(net, () -> table.keys().equals(Set.of("tea", "milk")));
  }

  @Test
  void aGroupWorksAfterARestart() {
    try (Net net = new Net(1, new NetOptions().setKeepsMessages(true))) {
      JsonObject group = JsonObject.of(
          "name",
          "billing",
          "topic",
          "orders",
          "instances",
          JsonArray.of(net.node(0).identity().toString()));
      int hub = net.start(options -> options.set("groups", JsonArray.of(group)));
      net.await(net.node(hub).network().publish("orders", HELLO));
      restart(net);
      Promise<Buffer> got = Promise.promise();
      net.await(net.node(0)
          .network()
          .topic("orders")
          .consume("billing", new ConsumerOptions().setHubs(net.node(hub).identity()), order -> {
            got.tryComplete(order.body());
            return Future.succeededFuture();
          }));
      assertEquals(HELLO, net.await(got.future()));
    }
  }

  @FencewireTest(policyFormat = 2)
  void aTillReadsOnlyItsTopicsAndIsDegradedWhileItIsShutOut(Net net) {
    net.await(net.owner().setRole(new RoleOptions("till").addRead("prices")));
    int till = net.start("anna", "till");
    net.awaitConnected();
    restart(net);
    assertThrows(
        PermissionDeniedException.class, () -> net.node(till).network().subscribe("wages"));
    Promise<Buffer> got = Promise.promise();
    net.node(till).network().replay("prices").handler(price -> got.tryComplete(price.body()));
    net.await(net.node(0).network().publish("prices", HELLO));
    assertEquals(HELLO, net.await(got.future()));

    BooleanSupplier isShutOut =
        () -> net.await(net.node(till).health()).causes().containsKey("membership");
    net.await(net.owner().suspend("anna"));
    until(net, isShutOut);
    net.await(net.owner().with(new OwnerOptions()).resume("anna"));
    net.awaitConnected();
    until(net, () -> !isShutOut.getAsBoolean());
    net.kill(till);
    net.await(net.owner().remove("anna"));
    net.start(till);
    net.awaitConnected();
    until(net, isShutOut);
  }

  private static void restart(Net net) {
    net.stopAll();
    net.startAll();
  }

  private static void until(Net net, BooleanSupplier condition) {
    for (int tries = 0; !condition.getAsBoolean(); tries++) {
      assertTrue(tries < 400, "not within 20 s");
      net.await(net.vertx(0).timer(50));
    }
  }

  @FencewireTest(nodes = 1)
  void nodesWithoutInboundSlotsAreNotDialled(Net net) {
    int first = net.start(options -> options.set("peers.inbound", 0));
    net.start(options -> options.set("peers.inbound", 0));
    net.awaitConnected();
    assertEquals(
        net.node(0).identity(),
        net.await(net.node(first).network().peers()).get(0).connection().peer());
  }

  @FencewireTest(nodes = 1, privateNetwork = true)
  void aWrongOptionDoesNotUseUpTheMembersName(Net net) {
    assertThrows(
        IllegalArgumentException.class,
        () -> net.start(options -> options.set("gossip.egde", true)));
    assertEquals(1, net.start());
  }

  @FencewireTest(nodes = 1, policyFormat = 2)
  void anEdgeNodeCanNameAPinnedMemberThatItHasNeverMet(Net net) {
    int till = net.start("anna", "member");
    net.awaitConnected();
    PeerId anna = net.node(till).identity();
    net.await(net.owner().pin("anna"));
    net.kill(till);
    int edge = net.start(options -> options.set("gossip.edge", true));
    net.awaitConnected();
    until(net, () -> net.node(edge).network().membership().status(anna).name().equals("anna"));
  }

  @FencewireTest(nodes = 2, privateNetwork = true)
  void aNodeThatIsOnlineAtItsRemovalNamesThatCause(Net net) {
    net.await(net.owner().remove("node-1"));
    until(net, () -> net.await(net.node(1).health()).isDegraded());
    String cause = net.await(net.node(1).health()).causes().get("membership");
    assertTrue(cause.contains("removed"), cause);
  }
}
