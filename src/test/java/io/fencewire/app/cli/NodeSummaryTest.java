package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.options.AdminOptions;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a started node prints. */
class NodeSummaryTest {
  @Test
  void aHubBehindAnIngressIsJoinedAtItsUrl() {
    NodeOptions hub = NodeOptions.fromJson(JsonObject.of(
        "webSocket", JsonObject.of("port", 4140, "url", "wss://hub.example.org/peers")));

    List<String> lines = new NodeSummary(hub, PeerId.of(new byte[PeerId.SIZE]), "hives")
        .lines(
            ListenAddress.parse("127.0.0.1:4130"),
            ListenAddress.parse("127.0.0.1:4140"),
            AdminOptions.at(4180),
            4180);

    assertThat(lines)
        .endsWith(
            "address   127.0.0.1:4130",
            "websocket ws://127.0.0.1:4140, reached at wss://hub.example.org/peers",
            "join      fencewire run --bootstrap 'wss://hub.example.org/peers' --data peer-data --invitation FILE");
  }
}
