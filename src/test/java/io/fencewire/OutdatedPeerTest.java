package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.DialException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.Ping;
import io.fencewire.protocol.wire.Pong;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A peer with the extensions of a release before 0.6.0 is refused after its authentication. */
class OutdatedPeerTest {
  private static final String CURE = "upgrade it to 0.6.0 or later";
  private static final int OUTDATED = CloseReason.OUTDATED_VERSION.code(true);

  private final Vertx vertx = Vertx.vertx();
  private final LoggedWarnings warnings = new LoggedWarnings();

  @AfterEach
  void close() {
    warnings.close();
    await(vertx.close());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5, 6})
  void aPeerThatDialsGetsAVerdictAndIsNamedInOneWarning(int version) throws IOException {
    Node node = plainNode();
    for (int attempt = 0; attempt < 3; attempt++) {
      try (RawPeer peer = RawPeer.dial(ListenAddress.parse(node.address()), 10)) {
        peer.send(peer.challenge(version));

        assertThat(peer.next(HandshakeVerdict.class))
            .isEqualTo(new HandshakeVerdict(false, OUTDATED));
      }
    }

    assertThat(await(node.network().peers())).isEmpty();
    assertThat(refusals())
        .singleElement()
        .asString()
        .contains(
            "node " + RawPeer.identity(10).peerId() + " at 127.0.0.1:",
            version == 6 ? "runs 0.5.0" : "runs a release before 0.5.0",
            CURE);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 7, 8, 9})
  void aPlainPeerAndOneFromVersionSevenOnAreAdmitted(int version) throws IOException {
    Node node = plainNode();
    try (RawPeer peer = RawPeer.dial(ListenAddress.parse(node.address()), 10)) {
      peer.send(peer.challenge(version), new Ping(17, NodeType.CLIENT, null));
      peer.await(Pong.class);

      assertThat(await(node.network().peers()).getFirst().connection().traits().extensions())
          .isEqualTo(Math.min(version, HandshakeSettings.EXTENSION_VERSION));
    }
  }

  @Test
  void aDialFailsWithTheCureAndThePeerGetsTheReason() throws IOException {
    Node node = plainNode();
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + listener.getLocalPort();
      Future<?> dial = node.network().connect(address);
      try (RawPeer peer = RawPeer.over(listener.accept(), RawPeer.identity(10))) {
        peer.respond(6);

        assertThat(peer.next(Disconnect.class).code()).isEqualTo(OUTDATED);
      }
      assertThatThrownBy(() -> await(dial))
          .hasMessageContainingAll(
              DialException.class.getSimpleName(), address, "runs 0.5.0", CURE);
      assertThat(refusals()).singleElement().asString().contains(address, CURE);
    }
  }

  @Test
  @Tag("slow")
  void aRelayedConnectionIsRefusedInBothDirections() {
    // A relay of 0.6.0 has old peers. This one gets its peer while that still announces a current
    // version.
    try (HiddenNodes nodes = new HiddenNodes()) {
      NodeOptions options = new FencewireOptions()
          .setName("old")
          .setBootstrap(nodes.hub.address())
          .set("peers.inbound", 0)
          .set("peers.outbound", 1)
          .forNode();
      PeerId old = RawPeer.identity(10).peerId();
      await(nodes.vertx.deployVerticle(new NodeVerticle(options, RawPeer.identity(10))));
      PeerNetwork network = PeerNetwork.of(nodes.vertx, "old");
      await(network.connect(nodes.hub.address()));
      announce(options, 6);
      Promise<PeerEvent.Abandoned> refusal = Promise.promise();
      nodes.bob.network().onEvent(event -> {
        if (event instanceof PeerEvent.Abandoned abandoned) {
          refusal.tryComplete(abandoned);
        }
      });

      assertThatThrownBy(() -> await(nodes.alice.network().request(old, "sum", Buffer.buffer())))
          .hasMessageContaining(CURE);
      assertThatThrownBy(() -> await(network.request(nodes.bob.identity(), "sum", Buffer.buffer())))
          .hasMessageContaining(CloseReason.OUTDATED_VERSION.name());

      assertThat(await(refusal.future()).reason()).isEqualTo(CloseReason.OUTDATED_VERSION);
      assertThat(refusals()).hasSize(2).allMatch(line -> line.contains(old.toString()));
    }
  }

  @Test
  @Tag("slow")
  void theHubsNameARefusedMemberInTheLogAndInTheDeviceList(@TempDir Path directory) {
    try (FleetFixture fleet = new FleetFixture(directory)) {
      NodeOptions options =
          fleet.invite("station", List.of("locker-1")).getFirst().forNode();
      announce(options, 6);
      await(fleet.vertx.deployVerticle(new NodeVerticle(options, null)));

      fleet.untilListed("locker-1", device -> device.state() == DeviceState.SILENT);

      DeviceStatus device = await(
              fleet.hubs.getFirst().network().devices(new DeviceQuery().setDevice("locker-1")))
          .devices()
          .getFirst();
      assertThat(device.summary()).contains("refused it, because it runs 0.5.0");
      assertThat(device.toJson().getJsonObject("left").getString("reason"))
          .isEqualTo("outdated_version");
      assertThat(device.toJson().getString("advice")).contains("Upgrade it to 0.6.0");
      assertThat(refusals()).isNotEmpty().allMatch(line -> line.contains("member 'locker-1'"));
    }
  }

  /** The node of these options announces this extension version in its next handshakes. */
  private static void announce(NodeOptions options, int version) {
    options.server().profile().genesis().unwrap()[32] = (byte) version;
  }

  private Node plainNode() {
    return await(Fencewire.start(vertx, new FencewireOptions().set("listen.transport", "plain")));
  }

  private List<String> refusals() {
    return warnings.lines().stream()
        .filter(line -> line.startsWith("refused") && line.contains("OUTDATED_VERSION"))
        .toList();
  }
}
