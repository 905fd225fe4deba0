package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The way to a peer, on a clock of the test. */
class RouteLookupTest {
  private static final PeerId ANN = peer(1);
  private static final PeerId BEN = peer(2);
  private static final PeerRoute THROUGH_ANN = new PeerRoute(ANN, null);
  private static final PeerRoute THROUGH_BEN = new PeerRoute(BEN, null);
  private static final PeerRoute OWN = new PeerRoute(null, new ListenAddress("203.0.113.7", 4130));

  private final List<String> events = new ArrayList<>();
  private final Set<PeerId> doubtful = new java.util.HashSet<>();
  private long now = Long.MAX_VALUE - 1_000_000; // the clock of the JVM may overflow

  private static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    bytes[0] = (byte) number;
    return PeerId.of(bytes);
  }

  private final RouteLookup.Port port = new RouteLookup.Port() {
    @Override
    public void ask(PeerId neighbour) {
      events.add("ask " + neighbour.toBytes()[0]);
    }

    @Override
    public void askNetwork(PeerId neighbour) {
      events.add("publish " + neighbour.toBytes()[0]);
    }

    @Override
    public void tryRoute(PeerRoute way) {
      events.add(way.relay() == null ? "dial" : "through " + way.relay().toBytes()[0]);
    }

    @Override
    public void end(boolean connected, String why) {
      events.add(connected ? "found" : why);
    }
  };

  private RouteLookup search(PeerId... neighbours) {
    return new RouteLookup(
        List.of(), List.of(neighbours), List.of(neighbours), doubtful::contains, port, now);
  }

  /** Goes on to the next time for which the search waits. */
  private void later(RouteLookup search) {
    now = search.deadline(now).orElseThrow();
    search.wake(now);
  }

  @Test
  void theFirstNeighbourThatKnowsThePeerPassesTheRequestOn() {
    RouteLookup search = search(ANN, BEN);
    search.answered(BEN, true, now);
    search.found();
    search.answered(ANN, true, now);

    assertThat(events).containsExactly("ask 1", "ask 2", "through 2", "found");
    assertThat(search.deadline(now)).isEmpty();
  }

  @Test
  void whereThePeerWasLatelyIsTriedOnceBeforeTheNetworkIsAsked() {
    RouteLookup search = search(ANN);
    search.remember(OWN);
    search.answered(ANN, false, now);
    assertThat(events).containsExactly("ask 1", "dial");
    search.routeFailed(OWN, now);
    search.recordReceived(new PeerRouteRecord(List.of(OWN, THROUGH_BEN)), now);

    assertThat(events).containsExactly("ask 1", "dial", "publish 1", "through 2");
  }

  @Test
  void theLanIsTriedBeforeAnyNeighbourIsAsked() {
    ListenAddress near = new ListenAddress("10.0.0.2", 4130);
    RouteLookup search =
        new RouteLookup(List.of(near), List.of(ANN), List.of(ANN), doubtful::contains, port, now);
    assertThat(events).containsExactly("dial");

    later(search);
    search.answered(ANN, true, now);

    assertThat(events).containsExactly("dial", "ask 1", "through 1");
  }

  @Test
  void aNeighbourThatKnowsThePeerIsBetterThanMemory() {
    RouteLookup search = search(ANN);
    search.remember(OWN);
    search.answered(ANN, true, now);
    assertThat(events).containsExactly("ask 1", "through 1");
  }

  @Test
  void aWayThatBringsNothingGetsCompany() {
    RouteLookup search = search(ANN, BEN);
    search.answered(ANN, true, now);
    search.answered(BEN, true, now);
    assertThat(events).doesNotContain("through 2");
    long begun = now;
    later(search);
    assertThat(now - begun).as("within a second").isLessThan(1_000_000_000L);

    assertThat(events).containsExactly("ask 1", "ask 2", "through 1", "through 2");
  }

  @Test
  void aSlowRelayIsTriedAgainOnlyAfterItHasFailed() {
    RouteLookup search = search(ANN);
    search.answered(ANN, true, now);
    later(search);
    search.recordReceived(new PeerRouteRecord(List.of(new PeerRoute(ANN, OWN.address()))), now);
    assertThat(events).containsExactly("ask 1", "through 1", "publish 1");

    search.routeFailed(THROUGH_ANN, now);

    assertThat(events).endsWith("publish 1", "through 1");
  }

  @Test
  void aNeighbourWhosePromisesLedNowhereIsTriedLast() {
    doubtful.add(ANN);
    RouteLookup search = search(ANN, BEN, peer(3));
    search.answered(BEN, true, now);
    search.answered(peer(3), true, now);
    search.answered(ANN, true, now);
    search.routeFailed(THROUGH_BEN, now);
    search.routeFailed(new PeerRoute(peer(3), null), now);

    assertThat(events).endsWith("through 2", "through 3", "through 1");
  }

  @Test
  void aSilentRelayDoesNotKeepTheNetworkFromBeingAsked() {
    RouteLookup search = search(ANN, BEN);
    search.answered(ANN, true, now);
    search.answered(BEN, false, now);
    later(search);

    assertThat(events).endsWith("through 1", "publish 1");
  }

  @Test
  void theNetworkIsAskedOnceNoNeighbourKnowsThePeer() {
    RouteLookup search = search(ANN, BEN);
    search.answered(ANN, false, now);
    assertThat(events).containsExactly("ask 1", "ask 2");
    search.answered(BEN, false, now);
    search.recordReceived(new PeerRouteRecord(List.of(OWN)), now);
    search.routeFailed(OWN, now);

    assertThat(events).containsExactly("ask 1", "ask 2", "publish 1", "dial", "publish 2");
  }

  @Test
  void aSlowNeighbourIsNotWaitedForButHeard() {
    RouteLookup search = search(ANN, BEN);
    later(search);
    assertThat(events).endsWith("publish 1");
    search.answered(BEN, true, now);

    assertThat(events).endsWith("publish 1", "through 2");
  }

  @Test
  void itEndsOnceNothingIsLeftToWaitFor() {
    RouteLookup search = search(ANN);
    search.answered(ANN, true, now);
    search.routeFailed(THROUGH_ANN, now);
    later(search);

    assertThat(events).containsExactly("ask 1", "through 1", "publish 1", "no route was found");
  }

  @Test
  void aNodeWithoutNeighboursFindsNobody() {
    search();

    assertThat(events).containsExactly("no route was found");
  }

  @Test
  void aFullRelayIsRetriedWithoutAskingTheNetworkAndIsNamedAtTheTimeout() {
    RouteLookup search = search(ANN);
    long until = now + 1_500;
    search.answered(ANN, true, now);
    search.relayFull(THROUGH_ANN, now, 1_000, until);
    later(search);
    search.relayFull(THROUGH_ANN, now, 1_000, until);
    later(search);

    assertThat(now).isEqualTo(until);
    assertThat(events)
        .containsExactly(
            "ask 1",
            "through 1",
            "through 1",
            "the relay is full, or the peer is; see relay.maxCircuits and relay.maxCircuitsPerPeer");
  }

  @Test
  void aNeighbourCannotEndOrFloodALookupWithForgedRecords() {
    RouteLookup search = search(ANN);
    search.answered(ANN, false, now);
    search.recordForwarded(BEN, new PeerRouteRecord(List.of()), now);
    search.recordForwarded(BEN, new PeerRouteRecord(List.of(THROUGH_BEN)), now);
    search.recordForwarded(ANN, new PeerRouteRecord(List.of(OWN)), now);
    assertThat(events).containsExactly("ask 1", "publish 1", "dial");
  }
}
