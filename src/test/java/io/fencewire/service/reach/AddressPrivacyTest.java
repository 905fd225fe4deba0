package io.fencewire.service.reach;

import static io.fencewire.service.reach.Outlaw.await;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerPath;
import io.fencewire.peer.PathKind;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A relay shows a source address only to the other end of a circuit, and only if both have agreed. */
class AddressPrivacyTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node relay = await(Fencewire.start(vertx));
  private final Node alice = hidden(true);
  private final Node bob = hidden(false);

  private Node hidden(boolean sharesAddresses) {
    Node node = await(Fencewire.start(
        vertx,
        new FencewireOptions().set("peers.inbound", 0).setDirectConnections(sharesAddresses)));
    await(node.network().connect(relay.address()));
    await(node.network().onStream("files", stream -> {}));
    return node;
  }

  @AfterEach
  void close() {
    await(vertx.close());
  }

  @Test
  void aPeerWithoutTheKeyStaysRelayedAndHidden() throws WireException {
    await(alice.network().openStream(bob.identity(), "files"));

    assertThat(pathTo(alice, bob).kind()).isEqualTo(PathKind.RELAYED);
    until(
        () -> pathTo(alice, bob).reason().startsWith("discovery.direct is off on the peer"),
        () -> pathTo(alice, bob).reason());
    assertThat(pathTo(bob, alice).reason()).isEqualTo("discovery.direct is off on this node");
    assertThat(observe(alice, bob))
        .isNotNull()
        .extracting(RelayObservation::other)
        .isNull();
  }

  @Test
  void withoutACircuitNobodyGetsAnAddress() throws WireException {
    assertThat(observe(alice, bob)).isNull();
    assertThat(observe(bob, alice)).isNull();
  }

  @Test
  void theSecondToAskGetsBothAddresses() throws WireException {
    await(bob.network().openStream(alice.identity(), "files"));

    RelayObservation first = Objects.requireNonNull(observe(bob, alice));
    RelayObservation second = Objects.requireNonNull(observe(alice, bob));

    assertThat(first.other()).isNull();
    assertThat(second.other()).isEqualTo(first.own()).isNotEqualTo(second.own());
  }

  private @Nullable RelayObservation observe(Node asker, Node peer) throws WireException {
    Buffer request = ReachRequestCodec.OBSERVE.of(
        peer.identity(), pathTo(asker, relay).connection().session());
    return RelayObservation.decode(
        await(asker.network().request(relay.identity(), NeighbourClient.TOPIC, request))
            .getBytes());
  }

  private static PeerPath pathTo(Node from, Node to) {
    return await(from.network().paths()).stream()
        .filter(path -> path.connection().peer().equals(to.identity()))
        .findFirst()
        .orElseThrow();
  }
}
