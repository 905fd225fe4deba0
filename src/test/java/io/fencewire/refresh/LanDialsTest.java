package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.LanPeer.Kind;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An edge node dials the full nodes and gateways that beacons announce, beside false beacons. */
class LanDialsTest {
  private static final ListenAddress REAL = new ListenAddress("11.0.1.1", 4130);

  private int beacons;

  @Test
  void aFullNodeIsDialledAfterOneFalseAddressAlthoughAFloodEvictsThat() {
    Stage stage = edge(false);
    flood(stage, Kind.FULL);
    List<DialTarget> first = stage.tick().dials();
    assertThat(first).hasSize(1);

    stage.lan.heard(new LanPeer(id(0), REAL, Kind.FULL), stage.now);
    flood(stage, Kind.FULL);
    assertThat(stage.tickAfter(2).dials()).isEmpty();

    stage.refused(first.get(0), CloseReason.DIAL_TIMEOUT);
    assertThat(stage.tickAfter(1).dials()).containsExactly(REAL);
  }

  @Test
  void theDialsOfGatewaysKeepTheirLimitAlthoughAFloodEvictsThem() {
    Stage stage = edge(true);
    flood(stage, Kind.GATEWAY);
    List<DialTarget> first = stage.tick().dials();
    assertThat(first).hasSize(3);

    flood(stage, Kind.GATEWAY);
    assertThat(stage.tickAfter(2).dials()).isEmpty();

    stage.refused(first.get(0), CloseReason.DIAL_TIMEOUT);
    assertThat(stage.tickAfter(1).dials()).hasSize(1);
  }

  private static Stage edge(boolean prefersGateway) {
    Stage stage = new Stage(
        new RefreshOptions(
            1, Duration.ofMinutes(30), List.of(), List.of(), null, false, prefersGateway),
        1);
    stage.refresh.planner().setLanKind(Kind.EDGE);
    return stage;
  }

  /** One host announces as many new addresses as the table holds. */
  private void flood(Stage stage, Kind kind) {
    for (int left = LanPeerTable.SIZE_MAX; left > 0; left--) {
      beacons++;
      stage.lan.heard(
          new LanPeer(id(beacons), new ListenAddress("11.0.9.1", beacons), kind), ++stage.now);
    }
  }
}
