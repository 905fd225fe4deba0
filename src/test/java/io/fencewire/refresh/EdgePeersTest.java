package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.protocol.wire.TopicFilter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whom an edge node dials and keeps. */
class EdgePeersTest {
  private static final int HUB = 1;
  private static final int OTHER_HUB = 2;
  private static final int NEIGHBOUR = 3;

  @Test
  void aFleetSpreadsOverTwoHubsAndDoesSoAgainAfterEachFailover() {
    int onFirst = 0;
    for (int seed = 0; seed < 200; seed++) {
      Stage stage = stage(seed, 1, HUB, OTHER_HUB, NEIGHBOUR);
      List<Integer> own = hubs(run(stage, 90, Set.of()));
      assertThat(own).as("seed %d", seed).hasSize(1);
      onFirst += own.contains(HUB) ? 1 : 0;
      for (int down : List.of(HUB, OTHER_HUB, HUB, OTHER_HUB)) {
        assertThat(hubs(run(stage, 15, Set.of(down)))).as("seed %d", seed).hasSize(1);
        assertThat(hubs(run(stage, 90, Set.of()))).as("seed %d", seed).isEqualTo(own);
      }
    }
    assertThat(onFirst).isBetween(80, 120);
  }

  @Test
  void aConfiguredNeighbourStaysBesideTheHub() {
    Stage stage = stage(1, 3, HUB, NEIGHBOUR);

    assertThat(run(stage, 60, Set.of())).containsExactlyInAnyOrder(HUB, NEIGHBOUR);
    assertThat(stage.refresh.counters()).containsEntry("dials", 2L);
  }

  @Test
  void aDeviceWithAGatewayDoesNotWarn() {
    Stage stage = stage(1, 1, NEIGHBOUR);
    stage.asEdge(NEIGHBOUR, TopicFilter.ofGateway(Stream.of(Stage.id(HUB))));
    stage.tickAfter(60);

    assertThat(stage.refresh.explainUplink(stage.now)).isNull();
    assertThat(stage.refresh.isShort()).isFalse();
  }

  @Test
  void aTrustedPeerIsDialledSoonAfterALongOutage() {
    for (int seed = 0; seed < 10; seed++) {
      Stage stage =
          new Stage(Stage.options(0, List.of(), List.of(address(HUB), address(NEIGHBOUR))), seed);
      run(stage, 1_800, seed % 2 == 0 ? Set.of(HUB, NEIGHBOUR) : Set.of(NEIGHBOUR));
      assertThat(run(stage, 31, Set.of())).as("seed %d", seed).hasSize(2);
    }
  }

  @Test
  void aGatewayBehindAGatewayWarnsAndLooksForAHub() {
    Stage stage = stage(1, 1, NEIGHBOUR);
    stage.asEdge(NEIGHBOUR, TopicFilter.ofGateway(Stream.of(Stage.id(HUB))));
    stage.asEdge(4, Direction.INBOUND, TopicFilter.NONE, TopicFilter.ofGateway(Stream.empty()));
    stage.tick();
    stage.tickAfter(60);

    assertThat(stage.refresh.isShort()).isTrue();
    assertThat(stage.refresh.explainUplink(stage.now)).startsWith("this node has no uplink");
  }

  private static Stage stage(int seed, int outbound, int... bootstrap) {
    List<DialTarget> addresses =
        IntStream.of(bootstrap).<DialTarget>mapToObj(Stage::address).toList();
    return new Stage(
        new RefreshOptions(outbound, Duration.ofDays(3_000), addresses, List.of(), null, false),
        seed);
  }

  private static List<Integer> hubs(List<Integer> peers) {
    return peers.stream().filter(peer -> peer != NEIGHBOUR).toList();
  }

  /** Returns the peers at the end. */
  private static List<Integer> run(Stage stage, int seconds, Set<Integer> down) {
    List.copyOf(stage.held).stream()
        .filter(one -> down.contains(number(one.connection().address())))
        .forEach(one -> end(stage, one.connection().token(), CloseReason.SOCKET_CLOSED));
    for (int second = 0; second < seconds; second++) {
      PeerSelector.Actions actions = stage.tickAfter(1);
      for (DialTarget target : actions.dials()) {
        int number = number(target);
        if (down.contains(number)) {
          stage.refused(target, CloseReason.DIAL_FAILED);
        } else {
          stage.met(target, number, stage.asEdge(number, number == NEIGHBOUR));
        }
      }
      actions.closes().forEach(close -> end(stage, close.token(), close.reason()));
    }
    return stage.held.stream().map(one -> number(one.connection().address())).toList();
  }

  private static void end(Stage stage, ConnectionToken token, CloseReason reason) {
    stage.gone(token);
    stage.refresh.ended(token, reason, stage.now);
  }

  private static int number(DialTarget target) {
    return target.port() - address(0).port();
  }
}
