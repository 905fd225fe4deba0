package io.fencewire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.DirectRequestOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.Pong;
import io.fencewire.protocol.wire.Request;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A peer with the extensions of 0.5.0 would ignore a deadline. */
class ReleasedPeerDeadlineTest {
  private final Vertx vertx = Vertx.vertx();

  @AfterEach
  void close() {
    Ear.await(vertx.close());
  }

  @Test
  void onlyARequestWithoutADeadlineIsSentToIt() throws IOException {
    Node node =
        Ear.await(Fencewire.start(vertx, new FencewireOptions().set("listen.transport", "plain")));
    try (RawPeer peer = RawPeer.dial(ListenAddress.parse(node.address()), 10)) {
      peer.send(peer.challenge(6), new Ping(17, NodeType.CLIENT, null));
      peer.await(Pong.class);

      assertThatThrownBy(() -> Ear.await(node.network()
              .requestPeer(
                  peer.peerId(),
                  "doors",
                  Buffer.buffer("first"),
                  new DirectRequestOptions().setDeadline(true))))
          .hasMessageContaining("UNSUPPORTED")
          .hasMessageContaining("setDeadline(false)");
      var unused = node.network()
          .requestPeer(
              peer.peerId(),
              "doors",
              Buffer.buffer("second"),
              new DirectRequestOptions().setDeadline(false));

      Request sent = peer.await(Request.class);
      while (!sent.topic().equals("doors")) {
        sent = peer.await(Request.class);
      }
      assertThat(sent.body().toArray()).asString(StandardCharsets.UTF_8).isEqualTo("second");
    }
  }
}
