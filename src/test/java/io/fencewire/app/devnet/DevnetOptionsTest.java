package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DevnetOptionsTest {
  private static final List<ListenAddress> BOOTSTRAP =
      List.of(new ListenAddress("127.0.0.1", 4130));

  @Test
  void fromTwelveNodesOnEachNodeIsANewcomerWithTheDefaults() {
    NodeOptions node = DevnetNode.nodeOptions("devnet-1", options(12, 1_800_000), false, BOOTSTRAP);
    NodeOptions usual = NodeOptions.fromJson(new JsonObject());

    assertThat(node.server().inboundMax()).isEqualTo(usual.server().inboundMax());
    assertThat(node.server().times()).isEqualTo(usual.server().times());
    assertThat(node.server().queues()).isEqualTo(usual.server().queues());
    assertThat(node.server().admission()).isEqualTo(usual.server().admission());
    assertThat(node.heartbeat()).isEqualTo(usual.heartbeat());
    assertThat(node.gossip().journalBytes()).isEqualTo(usual.gossip().journalBytes());
    assertThat(node.refresh())
        .usingRecursiveComparison()
        .ignoringFields("bootstrap", "book")
        .isEqualTo(usual.refresh());
  }

  @Test
  void fewerNodesDialFewerPeers() {
    NodeOptions node = DevnetNode.nodeOptions("devnet-1", options(11, 500), false, BOOTSTRAP);
    assertThat(node.refresh().dialled()).isEqualTo(2);
  }

  @Test
  void enoughPeersAreNoMoreThanThereAre() {
    assertThat(options(2, 500).peersMin()).isEqualTo(1);
    assertThat(options(11, 500).peersMin()).isEqualTo(2);
    assertThat(options(12, 500).peersMin()).isEqualTo(3);
  }

  @Test
  void theLastOnesAreHiddenAndEnoughPeersAreThoseThatTheyCanDial() {
    DevnetOptions options = options(5, 3, 500);
    assertThat(options.isHidden(1)).isFalse();
    assertThat(options.isHidden(2)).isTrue();
    assertThat(options(4, 3, 500).peersMin()).isEqualTo(1);
    assertThat(DevnetNode.nodeOptions("devnet-4", options, true, BOOTSTRAP)
            .server()
            .inboundMax())
        .isZero();
    assertThatThrownBy(() -> options(5, 4, 500))
        .hasMessage("--hidden must be 0 to 3 of 5 nodes, not 4");
  }

  @Test
  void aNodeIsToldWhatTheDevnetWasTold() {
    NodeOptions node = DevnetNode.nodeOptions("devnet-1", options(20, 500), false, BOOTSTRAP);
    assertThat(node.node()).isEqualTo("devnet-1");
    assertThat(node.server().listen()).isEqualTo(new ListenAddress("127.0.0.1", 0));
    assertThat(node.server().transport()).isEqualTo(Transport.TLS);
    assertThat(node.server().loops()).isEqualTo(2);
    assertThat(node.refresh().interval()).isEqualTo(Duration.ofMillis(500));
    assertThat(node.refresh().bootstrap()).isEqualTo(BOOTSTRAP);
    assertThat(node.refresh().book()).isNull();
  }

  private static DevnetOptions options(int nodes, long rotateMillis) {
    return options(nodes, 0, rotateMillis);
  }

  private static DevnetOptions options(int nodes, int hidden, long rotateMillis) {
    Duration interval = Duration.ofMillis(rotateMillis);
    return new DevnetOptions(
        nodes,
        hidden,
        Duration.ofSeconds(30),
        20,
        interval,
        0,
        Transport.TLS,
        2,
        DevnetOptions.NO_ADMIN,
        1,
        null,
        null);
  }

  @Test
  void aFullMeshCannotRotate() {
    assertThat(rotating(5).rotationObstacle().orElseThrow()).contains("all connect to each other");
    assertThat(rotating(24).rotationObstacle()).isEmpty();
  }

  private static DevnetOptions rotating(int nodes) {
    Duration time = Duration.ofSeconds(30);
    Duration every = Duration.ofSeconds(2);
    return new DevnetOptions(nodes, 0, time, 20, every, 0, Transport.PLAIN, 1, 0, 7, null, null);
  }
}
