package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Latest;
import io.fencewire.api.PublishOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A site of real nodes, with TLS. */
class GatewayTest {
  @Test
  @Tag("slow")
  void aDeviceWorksThroughItsGateway(@TempDir Path folder) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      Node gateway = net.connect(
          net.start(net.replica("gateway")
              .setInvitation(net.firstInvitation)
              .set("gossip.gateway", true)),
          net.hub);
      Node backend = net.connect(startEdge(net, "backend"), net.hub);
      Node device = net.connect(startEdge(net, "device"), gateway);
      publish(net.hub, "prices", "tea=2");

      Latest<String> prices = PrivateNetworkFixture.table(device, "prices");
      await(prices.complete());
      assertThat(prices.keys()).containsExactly("tea");

      await(device
          .network()
          .publish(
              "sales", Buffer.buffer("tea"), new PublishOptions().setReplicas(net.hub.identity())));
      assertThat(replay(backend, "sales")).containsExactly("tea");

      await(device.network().handle("echo", request -> Future.succeededFuture(request.body())));
      assertThat(await(backend
              .network()
              .request(device.identity(), "echo", Buffer.buffer("?"), Duration.ofSeconds(25))))
          .hasToString("?");

      await(net.hub.close());
      net.until(() -> await(device.network().syncStatus()), SyncStatus.ALONE, "without a hub");
    }
  }

  /** The device waits a few seconds for its second gateway before it uses the first. */
  @Test
  @Tag("slow")
  void aDeviceThatClosesBeforeItHasChosenAGatewayDeliversItsMessages(@TempDir Path folder) {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      Node gateway = net.connect(
          net.start(net.replica("gateway")
              .setInvitation(net.firstInvitation)
              .set("gossip.gateway", true)),
          net.hub);
      Node device = net.start(net.options("device")
          .setInvitation(net.firstInvitation)
          .setPreferGateway(true)
          .set("peers.trusted", JsonArray.of(gateway.address(), "127.0.0.1:1")));

      net.until(
          () -> await(device.health()).toJson().getJsonObject("uplink").getInteger("gateways"),
          1,
          "gateways");
      publish(device, "sales", "tea");
      await(device.close());

      net.until(() -> replay(net.hub, "sales"), List.of("tea"), "the hub's messages");
    }
  }

  private static Node startEdge(PrivateNetworkFixture net, String name) {
    return net.start(net.replica(name)
        .setInvitation(net.firstInvitation)
        .set("gossip.edge", true)
        .set("peers.inbound", 0));
  }

  @ParameterizedTest
  @CsvSource({"edge, false, gossip.edge", "gateway, true, peers.preferGateway"})
  void anOptionThatContradictsFailoverIsNamed(String key, boolean value, String named) {
    JsonObject options = JsonObject.of(
        "peers", JsonObject.of("preferGateway", true), "gossip", JsonObject.of(key, value));

    assertThatThrownBy(() -> NodeOptions.fromJson(options))
        .hasMessageContainingAll(named, "is wrong");
  }

  @Test
  void aDeviceWithFailoverIsAnEdgeNodeThatDialsOneHub() {
    NodeOptions options =
        NodeOptions.fromJson(new FencewireOptions().setPreferGateway(true).toJson());

    assertThat(options.server().profile().isEdge()).isTrue();
    assertThat(options.gossip().prefersGateway()).isTrue();
    assertThat(options.refresh().prefersGateway()).isTrue();
    assertThat(options.refresh().dialled()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "gossip, edge, false",
    "peers, inbound, 0",
    "peers, inbound, 1025",
    "relay, rateLimit, 0"
  })
  void anOptionThatContradictsItIsNamed(String group, String key, String value) {
    JsonObject options = JsonObject.of("gossip", JsonObject.of("gateway", true))
        .mergeIn(new JsonObject("{\"%s\": {\"%s\": %s}}".formatted(group, key, value)), true);

    assertThatThrownBy(() -> NodeOptions.fromJson(options))
        .hasMessageContainingAll(group + "." + key, "a gateway");
  }
}
