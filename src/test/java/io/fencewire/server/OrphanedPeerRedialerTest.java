package io.fencewire.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.peer.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which server dials the peers of one that is gone, and when. */
class OrphanedPeerRedialerTest {
  private static final ServerId GONE = new ServerId(9, 9);
  private static final ServerId A = new ServerId(0x1111_0000_1234L, 77);
  private static final ServerId B = new ServerId(0x2222_9999_0000L, 78);
  private static final ServerId C = new ServerId(0x3333_0000_5678L, 79);

  private final ServerCounters counters = new ServerCounters();

  @Test
  void eachPeerIsDialledByOneServerAtATimeAndByAllInTheEnd() {
    List<PeerConnection> lost =
        IntStream.range(0, 60).mapToObj(OrphanedPeerRedialerTest::connection).toList();
    List<OrphanedPeerRedialer> all = List.of(heir(A), heir(B), heir(C));
    all.get(0).inherit(lost, List.of(B, C), 0);
    all.get(1).inherit(lost, List.of(C, A), 0);
    all.get(2).inherit(lost, List.of(A, B), 0);

    for (int turn = 0; turn < 3; turn++) {
      List<ListenAddress> dialled = new ArrayList<>();
      for (OrphanedPeerRedialer heir : all) {
        List<ListenAddress> own = drain(heir, turn * OrphanedPeerRedialer.TURN_NANOS);
        assertThat(own).as("the share of one server in turn %d", turn).hasSizeBetween(8, 32);
        dialled.addAll(own);
      }
      assertThat(dialled)
          .containsExactlyInAnyOrderElementsOf(
              lost.stream().map(PeerConnection::address).toList());
    }
  }

  @Test
  void aPeerThatWasNotReachedIsDialledOnceMoreAndThenLeftToTheRefresher() {
    OrphanedPeerRedialer heir = heir(A);
    heir.inherit(List.of(connection(1)), List.of(), 0);
    assertThat(heir.due(0)).hasSize(1);
    assertThat(heir.due(OrphanedPeerRedialer.TURN_NANOS - 1)).isEmpty();
    assertThat(heir.due(OrphanedPeerRedialer.TURN_NANOS)).hasSize(1);
    assertThat(heir.due(Long.MAX_VALUE / 2)).isEmpty();
  }

  @Test
  void trustedPeersComeFirstAndNotAllAreDialledInOneGo() {
    OrphanedPeerRedialer heir = new OrphanedPeerRedialer(A, peer(39)::equals, counters);
    heir.inherit(
        IntStream.range(0, 40).mapToObj(OrphanedPeerRedialerTest::connection).toList(),
        List.of(),
        0);
    List<ListenAddress> first = heir.due(0);
    assertThat(first).hasSize(OrphanedPeerRedialer.AT_ONCE);
    assertThat(first.get(0)).isEqualTo(connection(39).address());
    assertThat(heir.due(0))
        .hasSize(OrphanedPeerRedialer.AT_ONCE)
        .doesNotContainAnyElementsOf(first);
  }

  @Test
  void whereNobodyCanListenNobodyIsDialled() {
    OrphanedPeerRedialer heir = heir(A);
    heir.inherit(List.of(at(1, new ListenAddress("0.0.0.0", 4130))), List.of(), 0);
    heir.inherit(List.of(at(1, new ListenAddress("10.0.0.1", 0))), List.of(), 0);
    assertThat(heir.due(Long.MAX_VALUE / 2)).isEmpty();
  }

  @Test
  void peersBeyondTheBoundAreCountedAndNotRemembered() {
    OrphanedPeerRedialer heir =
        new OrphanedPeerRedialer(A, peer(OrphanedPeerRedialer.SIZE_MAX)::equals, counters);
    List<PeerConnection> many = IntStream.range(0, OrphanedPeerRedialer.SIZE_MAX + 3)
        .mapToObj(OrphanedPeerRedialerTest::connection)
        .toList();
    heir.inherit(many, List.of(), 0);
    assertThat(heir.due(0))
        .doesNotContain(many.get(OrphanedPeerRedialer.SIZE_MAX).address());
    assertThat(counters.list()).containsEntry("bequests_refused", 3L);
  }

  private OrphanedPeerRedialer heir(ServerId self) {
    return new OrphanedPeerRedialer(self, nobody -> false, counters);
  }

  private static List<ListenAddress> drain(OrphanedPeerRedialer heir, long now) {
    List<ListenAddress> all = new ArrayList<>();
    List<ListenAddress> some = heir.due(now);
    while (!some.isEmpty()) {
      all.addAll(some);
      some = heir.due(now);
    }
    return all;
  }

  private static PeerConnection connection(int number) {
    return at(
        number,
        new ListenAddress(
            "10." + number / 40_000 + "." + number / 200 % 200 + "." + number % 200, 4130));
  }

  private static PeerConnection at(int number, ListenAddress address) {
    return new PeerConnection(
        new ConnectionToken(GONE, number),
        peer(number),
        address,
        Direction.INBOUND,
        new PeerTraits(NodeType.CLIENT, 1, 0),
        number);
  }

  private static PeerId peer(int number) {
    byte[] bytes = new byte[PeerId.SIZE];
    bytes[0] = (byte) number;
    bytes[1] = (byte) (number >> 8);
    bytes[2] = (byte) (number >> 16);
    return PeerId.of(bytes);
  }
}
