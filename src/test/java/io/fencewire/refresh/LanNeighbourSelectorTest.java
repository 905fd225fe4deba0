package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.SECOND;
import static io.fencewire.refresh.Stage.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.LanPeer.Kind;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerConnection;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UplinkStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which neighbours a node dials and closes, on LANs that are too large for the simulator. */
class LanNeighbourSelectorTest {
  private final LanPeerTable table = new LanPeerTable();
  private final LanNeighbourSelector selector =
      new LanNeighbourSelector(id(0), true, table, new SplittableRandom(1), 0);
  private final List<Holding> connections = new ArrayList<>();
  private long now;

  private void hear(Kind kind, int from, int to) {
    IntStream.range(from, to)
        .forEach(number -> table.heard(
            new LanPeer(
                id(number),
                new ListenAddress("10.0." + number / 256 + "." + number % 256, number),
                kind),
            now));
  }

  private static Holding held(
      PeerConnection connection, Kind kind, boolean isResponsive, boolean isIdle) {
    return new Holding(
        connection,
        ConnectionState.LIVE,
        Lease.NONE,
        false,
        null,
        Holding.Traffic.NONE,
        List.of(),
        kind == Kind.FULL ? null : TopicFilter.NONE,
        null,
        null,
        null,
        isResponsive,
        isIdle,
        PathKind.DIRECT,
        UplinkStatus.WORKING,
        UplinkStatus.WORKING);
  }

  private static Holding hub(boolean isResponsive) {
    return held(Stage.connection(9_000, 9_000), Kind.FULL, isResponsive, true);
  }

  /** Every dial and every close succeeds. */
  private void run(Kind kind, int seconds) {
    for (long end = now + seconds * SECOND; now < end; now += SECOND / 4) {
      LanNeighbourSelector.Actions actions = selector.tick(kind, connections, false, now);
      connections.removeIf(one -> actions.closes().contains(one.connection().token()));
      actions.dials().forEach(this::accept);
    }
  }

  private void accept(LanPeer peer) {
    int number = peer.target().port();
    PeerConnection connection = Stage.connection(number, number, peer.target(), Direction.OUTBOUND);
    connections.add(held(connection, peer.kind(), true, true));
    selector.dialed(peer.target(), ConnectAnswer.live(connection, now), now);
  }

  @Test
  void anEdgeNodeDialsNeighboursOnlyWhileItsHubDoesNotRespond() {
    hear(Kind.EDGE, 1, 30);
    connections.add(hub(true));
    run(Kind.EDGE, 5);
    assertThat(selector.dialCount()).isZero();

    connections.set(0, hub(false));
    run(Kind.EDGE, 1);
    assertThat(selector.dialCount()).as("the other half dials first").isBetween(10L, 19L);
    run(Kind.EDGE, 3);
    assertThat(connections).hasSize(30);

    connections.set(0, hub(true));
    Holding inUse = held(connections.get(1).connection(), Kind.EDGE, true, false);
    connections.set(1, inUse);
    run(Kind.EDGE, 25);
    assertThat(connections).hasSize(30);
    run(Kind.EDGE, 10);
    assertThat(connections).containsExactly(hub(true), inUse);
  }

  @Test
  void anEdgeNodeAmongTooManyKeepsItsLimitAndWarnsOnce() {
    hear(Kind.EDGE, 1, 301);
    run(Kind.EDGE, 20);

    assertThat(connections).hasSize(LanNeighbourSelector.EDGES_MAX);
    assertThat(selector.warning(now)).contains("may not reach 252 other nodes");
    assertThat(selector.warning(now + SECOND)).isNull();
  }

  @Test
  void aFullNodeWithEnoughNeighboursStillDialsTheNextOfAnotherGroup() {
    hear(Kind.FULL, 1, 9);
    run(Kind.FULL, 35);
    assertThat(connections).hasSize(LanNeighbourSelector.FULL_MAX);

    hear(Kind.FULL, 9, 200);
    run(Kind.FULL, 35);

    assertThat(selector.dialCount()).isEqualTo(LanNeighbourSelector.FULL_MAX + 1);
    assertThat(connections)
        .hasSize(LanNeighbourSelector.FULL_MAX)
        .anyMatch(one -> one.connection().address().port() >= 9);
  }

  @Test
  void dialsThatHangAtOneHostLeaveRoomForOthers() {
    IntStream.range(1, 100)
        .forEach(port ->
            table.heard(new LanPeer(id(port), new ListenAddress("10.9.9.9", port), Kind.EDGE), 0));
    hear(Kind.EDGE, 100, 101);

    List<LanPeer> dials =
        new ArrayList<>(selector.tick(Kind.EDGE, List.of(), false, 0).dials());
    dials.addAll(selector.tick(Kind.EDGE, List.of(), false, 2 * SECOND).dials());

    assertThat(dials)
        .hasSize(LanNeighbourSelector.IN_FLIGHT_PER_HOST_MAX + 1)
        .anyMatch(peer -> peer.identity().equals(id(100)));
  }

  @Test
  void requestsToAllNeighboursAtOnceKeepTheLimitOfDialsAndAreAllAnswered() {
    hear(Kind.EDGE, 1, 30);
    List<ConnectAnswer> answers = new ArrayList<>();
    table.peers(now).forEach(peer -> selector.request(peer.target(), answers::add, now));

    List<LanPeer> first = selector.tick(Kind.EDGE, connections, false, now).dials();
    assertThat(first).hasSize(LanNeighbourSelector.IN_FLIGHT_MAX);
    first.forEach(this::accept);
    run(Kind.EDGE, 4);

    assertThat(selector.dialCount()).isEqualTo(29);
    assertThat(answers).hasSize(29).allMatch(answer -> answer.token() != null);
  }

  @Test
  void aRequestBesideAHubIsDialledWithoutWaitingForTheOtherEnd() {
    hear(Kind.EDGE, 1, 6);
    connections.add(hub(true));
    table.peers(now).forEach(peer -> selector.request(peer.target(), answer -> {}, now));

    assertThat(selector.tick(Kind.EDGE, connections, false, now).dials()).hasSize(5);
  }

  @Test
  void aRequestForANodeThatIsNoLongerHeardIsAnswered() {
    List<ConnectAnswer> answers = new ArrayList<>();
    selector.request(new ListenAddress("10.0.0.1", 1), answers::add, now);
    run(Kind.EDGE, 1);

    assertThat(answers).singleElement().matches(answer -> answer.token() == null);
  }

  @Test
  void aGatewayDialsNoNeighbour() {
    hear(Kind.EDGE, 1, 5);
    hear(Kind.GATEWAY, 5, 7);
    run(Kind.GATEWAY, 5);

    assertThat(connections).isEmpty();
  }
}
