package io.fencewire.app.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.options.AdminOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the admin port says of a node. */
class NodeDescriptionTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void stop() {
    vertx.close().await();
  }

  @Test
  void itHasTheIdentityAndThePortThatWasChosen() {
    Node node = Fencewire.start(
            vertx, new FencewireOptions().setName("alpha").setListen("127.0.0.1", 0))
        .await();
    AdminVerticle admin = new AdminVerticle(AdminOptions.at(0), List.of("alpha"), new JsonObject());
    vertx.deployVerticle(admin).await();
    Http http = new Http(vertx, admin.port());
    String address = String.valueOf(node.address());
    Patience.until(
        () -> http.get("/api/v1/node").text().contains("heartbeat\",\"gossip\",\"refresh"),
        () -> http.get("/api/v1/node").text());

    assertThat(http.get("/api/v1/node").json())
        .isEqualTo(JsonObject.of(
            "identity",
            node.identity().toString(),
            "isPrivate",
            false,
            "listen",
            JsonArray.of(address),
            "bootstrap",
            address,
            "isLoopback",
            true,
            "isWitness",
            false,
            "jvms",
            JsonArray.of(JsonObject.of(
                "id",
                "",
                "isLocal",
                true,
                "components",
                JsonArray.of("server", "heartbeat", "gossip", "refresh")))));
    vertx
        .eventBus()
        .consumer(
            new NodeBus(vertx, "alpha").addresses().presence(), asked -> asked.fail(1, "busy"));
    assertThat(http.get("/api/v1/node").json().getBoolean("isWitness")).isTrue();
    node.close().await();
    assertThat(http.get("/api/v1/node").status()).isEqualTo(503);
  }

  @Test
  void aServerOfRelayedConnectionsHasNoAddress() throws IOException {
    List<RoleMessage.Snapshot> servers = Stream.of(
            ListenAddress.NOWHERE, new ListenAddress("0.0.0.0", 4130))
        .map(at -> new RoleMessage.Snapshot(
            new ServerId(0, at.port()), "jvm", at, List.of(), List.of(), 0))
        .toList();

    JsonObject node = NodeDescription.of(
        new RoleAnswer.Identified(PeerId.parse("ab".repeat(32)), Bytes.EMPTY), servers, "jvm");

    assertThat(node.getJsonArray("listen")).containsExactly("0.0.0.0:4130");
    assertThat(node.getString("bootstrap")).endsWith(":4130").doesNotStartWith("0.");
  }
}
