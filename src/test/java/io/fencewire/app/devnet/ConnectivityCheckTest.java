package io.fencewire.app.devnet;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.devnet.DevnetReport.Formed;
import io.fencewire.peer.Direction;
import org.junit.jupiter.api.Test;

class ConnectivityCheckTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT = 10 * SECOND;

  private final ThreadLagMonitor lateness = new ThreadLagMonitor();
  private final ConnectivityCheck formation = new ConnectivityCheck(6, 2, TIMEOUT, lateness);
  private long now = 3 * SECOND;

  @Test
  void itHasFormedOnceEachHasEnoughPeersAndAllAreOneNetwork() {
    formation.begins(now);
    triangle(0, 1, 2);
    triangle(3, 4, 5);
    assertThat(formation.isDecided(now)).as("two networks").isFalse();
    now += 2 * SECOND;
    formation.connected(2, 3, now);

    assertThat(formation.isDecided(now)).isTrue();
    assertThat(formation.report()).isEqualTo(new Formed(2.0, 2.0, 0, 0, true, 2));
  }

  @Test
  void whatFormedBeforeTheLastNodeStartedTookNoTime() {
    ring();
    formation.begins(now);
    assertThat(formation.report().seconds()).isZero();
  }

  @Test
  void anotherConnectionToTheSameNodeIsNoOtherPeer() {
    formation.begins(now);
    formation.connected(0, 1, now);
    formation.connected(1, 0, now);
    assertThat(formation.connectivity()).isEqualTo(new ConnectivityCheck.Connectivity(4, 6, false));
    formation.disconnected(0, 1, now);
    assertThat(formation.connectivity().alone()).as("one is left").isEqualTo(4);
  }

  @Test
  void atTheDeadlineItIsReportedAsItIsThen() {
    formation.begins(now);
    triangle(0, 1, 2);
    formation.connected(3, 4, now);
    now += TIMEOUT - 1;
    assertThat(formation.isDecided(now)).isFalse();
    now += 1;
    assertThat(formation.isDecided(now)).isTrue();
    assertThat(formation.report()).isEqualTo(new Formed(null, 10, 1, 3, false, 2));
  }

  @Test
  void whatComesAfterTheDeadlineChangesTheTimeAlone() {
    formation.begins(now);
    now += 12 * SECOND;
    ring();
    assertThat(formation.report()).isEqualTo(new Formed(12.0, 12, 6, 6, false, 2));
    assertThat(formation.report().isInTime()).isFalse();
  }

  @Test
  void aLateMachineHasMoreTimeButNotForEver() {
    formation.begins(now);
    lateness.done(now, now + 5 * SECOND);
    assertThat(formation.isDecided(now + 14 * SECOND)).isFalse();
    assertThat(formation.isDecided(now + 15 * SECOND)).isTrue();

    ConnectivityCheck other = new ConnectivityCheck(6, 2, TIMEOUT, lateness);
    other.begins(now);
    lateness.done(now, now + 80 * SECOND);
    assertThat(other.isDecided(now + 59 * SECOND)).isFalse();
    assertThat(other.isDecided(now + 60 * SECOND)).isTrue();
  }

  @Test
  void theAuditorTellsWhichConnectionsAreLiveAtBothEnds() {
    Story story = new Story();
    story.live(1, 0, 1, Direction.OUTBOUND);
    assertThat(story.formation.connectivity().alone()).isEqualTo(4);
    story.live(1, 1, 0, Direction.INBOUND).connect(2, 2, 3);
    assertThat(story.formation.connectivity())
        .isEqualTo(new ConnectivityCheck.Connectivity(0, 0, false));
    story.rotate(1);
    assertThat(story.formation.connectivity().alone()).isEqualTo(2);
  }

  private void triangle(int one, int two, int three) {
    formation.connected(one, two, now);
    formation.connected(two, three, now);
    formation.connected(three, one, now);
  }

  private void ring() {
    for (int node = 0; node < 6; node++) {
      formation.connected(node, (node + 1) % 6, now);
    }
  }
}
