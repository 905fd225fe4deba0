package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ListenAddress;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Several connections between two nodes, of which one is slow or dead: a good one must not give way
 * to that. Which of two is the stronger is chance, so there are several pairs.
 */
class SlowDialTest {
  /** Two keys; what the node dials is stronger than what its peer does. */
  private static final int NODE = 2;

  private static final int PEER = 1;

  private final ToyNetwork network = new ToyNetwork();

  static IntStream pairs() {
    return IntStream.range(10, 18);
  }

  /** Another server of the node with this key, or its next start. */
  private ToyServer server(int number, int key) {
    return new ToyServer(
        network, number, key, ServerOptions.at(new ListenAddress("127.0.0.1", 4000 + number)));
  }

  /** Lets a busy server prove who it is, and no more. */
  private void show(ToyServer busy, ServerConnection dial) {
    while (!dial.isProven()) {
      busy.proofs.remove().run();
      network.settle();
    }
  }

  /** Meanwhile the other end hears nothing from us on it, and would give it up. */
  @ParameterizedTest
  @MethodSource("pairs")
  void aConnectionWaitsOnlyAMomentForADialThatLacksItsLastWord(int number) {
    ToyServer node = server(number, NODE);
    ToyServer slow = server(20, PEER);
    slow.busy = true;
    show(slow, node.dial(slow));
    ServerConnection good = node.dial(server(21, PEER));

    network.advance(Duration.ofMillis(1_100));

    assertThat(good.state()).isEqualTo(ConnectionState.LIVE);
  }

  /** A request on the weaker connection would be lost when the Verdict arrives. */
  @Test
  void aConnectionWaitsLongerForADialThatHasJustMadeProgress() {
    ToyServer node = server(10, NODE);
    ToyServer slow = server(20, PEER);
    slow.busy = true;
    ServerConnection stronger = node.dial(slow);
    stronger.expect(slow.identity().peerId());
    stronger.mayCross(true);
    ServerConnection weaker = server(21, PEER).dial(node);
    network.advance(Duration.ofMillis(700));
    show(slow, stronger);

    network.advance(Duration.ofMillis(700));

    assertThat(weaker.state()).isEqualTo(ConnectionState.HANDSHAKING);
    slow.busy = false;
    slow.proofs.remove().run();
    network.settle();
    assertThat(node.only()).isSameAs(stronger);
  }

  /** The peer has given the dead one up, or it would not have taken on another. */
  @ParameterizedTest
  @MethodSource("pairs")
  void aDialThatWasTakenOnIsNoTieWithAConnectionThatIsAskedForASignOfLife(int number) {
    ToyServer node = server(number, NODE);
    ServerConnection dead = node.dial(server(20, PEER));
    node.socketOf(dead).cut = true;
    node.socketOf(dead).other().cut = true;
    server(21, PEER).dial(node); // is why the dead one is asked
    ServerConnection good = node.dial(server(22, PEER));

    network.advance(Duration.ofMillis(2_600));

    assertThat(good.state()).isEqualTo(ConnectionState.LIVE);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void aDialIsNotGivenUpWhileItWaitsForAnOlderConnectionsSignOfLife(int number) {
    ToyServer node = server(number, NODE);
    ServerConnection dead = node.dial(server(20, PEER));
    network.advance(Duration.ofSeconds(10));
    node.socketOf(dead).cut = true;
    node.socketOf(dead).other().cut = true;
    ToyServer restarted = server(21, PEER);
    restarted.busy = true;
    ServerConnection good = node.dial(restarted);
    show(restarted, good);
    network.advance(Duration.ofSeconds(2)); // a slow handshake
    restarted.busy = false;
    restarted.proofs.remove().run();

    network.advance(Duration.ofMillis(2_100));

    assertThat(good.state()).isEqualTo(ConnectionState.LIVE);
  }

  @Test
  void aDialIsNotGivenUpWhileThePeerWaitsForAnOlderConnectionsSignOfLife() {
    ToyServer peer = server(2, PEER);
    ServerConnection dead = server(20, NODE).dial(peer);
    network.advance(Duration.ofSeconds(10));
    peer.socketOf(peer.only()).cut = true;
    peer.socketOf(peer.only()).other().cut = true;
    peer.busy = true;
    ServerConnection good = server(21, NODE).dial(peer);
    show(peer, good);
    network.advance(Duration.ofSeconds(2)); // a slow handshake
    peer.busy = false;
    peer.proofs.remove().run();

    network.advance(Duration.ofMillis(2_100));

    assertThat(dead.state()).isNotEqualTo(ConnectionState.CLOSED); // nobody has told it
    assertThat(good.state()).isEqualTo(ConnectionState.LIVE);
  }

  /** For so long its other end may wait, too. */
  @Test
  void aConnectionThatHasWaitedIsAskedAsLongAsANewOne() {
    ToyServer peer = server(2, PEER);
    server(20, NODE).dial(peer);
    network.advance(Duration.ofSeconds(10));
    peer.socketOf(peer.only()).cut = true;
    peer.socketOf(peer.only()).other().cut = true;
    server(21, NODE).dial(peer);
    network.advance(Duration.ofMillis(2_100));
    peer.socketOf(peer.only()).cut = true;
    ServerConnection next = server(22, NODE).dial(peer);

    network.advance(Duration.ofMillis(2_300));
    assertThat(next.state()).isEqualTo(ConnectionState.HANDSHAKING);
    network.advance(Duration.ofMillis(300));
    assertThat(next.state()).isEqualTo(ConnectionState.LIVE);
  }

  /** A fresh connection counts as alive, but not while it is asked for a sign of life. */
  @Test
  void noOtherServerGivesWayToAConnectionThatIsAskedForASignOfLife() {
    ToyBus bus = new ToyBus(network);
    ToyServer node = server(1, NODE);
    ToyServer sibling = server(10, NODE);
    bus.join(node);
    bus.join(sibling);
    bus.tellAll();
    ServerConnection dead = node.dial(server(20, PEER));
    node.socketOf(dead).cut = true;
    node.socketOf(dead).other().cut = true;
    server(21, PEER).dial(node); // is why the dead one is asked
    ServerConnection good = server(22, PEER).dial(sibling);

    network.advance(Duration.ofMillis(2_600));

    assertThat(good.state()).isEqualTo(ConnectionState.LIVE);
  }
}
