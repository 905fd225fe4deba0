package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Holding;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.refresh.PeerRotation.Phase;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How one rotation goes, and how it ends. */
class PeerRotationTest extends RotationStage {
  @Test
  void theReplacementIsLiveBeforeTheOldConnectionIsClosed() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    assertThat(dialed).containsExactly(address(9));
    assertThat(closed).isEmpty();

    step();
    assertThat(closed).as("the dial is not answered yet").isEmpty();

    ConnectionToken replacement = live(9);
    rotation.dialed(address(9), replacement, now);
    step();
    assertThat(closed).hasSize(1).doesNotContain(replacement);

    gone(closed.get(0));
    step();
    assertThat(phases).containsExactly(Phase.DIALING, Phase.CLOSING, Phase.WAITING);
    assertThat(rotation.completedCount()).isEqualTo(1);
  }

  @Test
  void nothingHappensBeforeItsTime() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    assertThat(dialed).as("the first comes within the first interval").hasSize(1);
    rotation.dialFailed(address(9));
    step();
    assertThat(phase()).as("with no further candidate").isEqualTo(Phase.WAITING);

    candidates.add(address(7));
    now += (long) (options.interval().toNanos() * (1 - PeerRotation.JITTER)) - 1;
    step();
    assertThat(dialed).as("earlier than the shortest interval").hasSize(1);
    now += (long) (options.interval().toNanos() * 2 * PeerRotation.JITTER) + 1;
    step();
    assertThat(dialed).hasSize(2);
  }

  @Test
  void itDoesNotBeginWhilePeersAreMissing() {
    livePeers(2);
    candidates.add(address(9));
    stepAfterAnInterval();
    assertThat(dialed).isEmpty();
  }

  @Test
  void withNobodyToRotateToItLeavesEverybodyAlone() {
    livePeers(3);
    stepAfterAnInterval();
    stepAfterAnInterval();
    assertThat(phases).isEmpty();
    assertThat(closed).isEmpty();
  }

  @Test
  void aBusyPeerIsNotChosenAndTheRotationWaitsForAnIdleOne() {
    for (int i = 1; i <= 3; i++) {
      hold(i, ConnectionState.LIVE, true);
    }
    candidates.add(address(9));
    stepAfterAnInterval();
    assertThat(dialed).isEmpty();
    held.replaceAll(one -> new Holding(one.connection(), one.state(), Lease.NONE, false));
    step();
    assertThat(dialed).as("without waiting for another interval").hasSize(1);
  }

  /** Else whoever comes back at once pushes the others out. */
  @Test
  void onlyAPeerThatHasBeenThereForAThirdOfTheIntervalIsChosen() {
    for (int seed = 0; seed < 60; seed++) {
      held.clear();
      closed.clear();
      candidates.add(address(9));
      rotation = newRotation(options, seed);
      List<ConnectionToken> settled = List.of(live(1), live(2));
      look();
      now += options.interval().toNanos();
      live(3);
      look();
      now += options.interval().toNanos() / 4;
      step();
      rotation.dialed(address(9), live(9), now);
      step();
      assertThat(closed).as("seed %d", seed).hasSize(1).isSubsetOf(settled);
    }
  }

  @Test
  void aFailedDialLeavesTheVictimAloneAndAFewOthersAreTried() {
    livePeers(3);
    for (int i = 0; i < 5; i++) {
      candidates.add(address(20 + i));
    }
    stepAfterAnInterval();
    for (int i = 0; i < 5; i++) {
      rotation.dialFailed(dialed.get(dialed.size() - 1));
      step();
    }
    assertThat(dialed).hasSize(PeerRotation.TRIES_MAX).doesNotHaveDuplicates();
    assertThat(closed).isEmpty();
    assertThat(phases).containsExactly(Phase.DIALING, Phase.WAITING);
  }

  @Test
  void aVictimThatLeavesByItselfEndsTheRotation() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    held.clear();
    livePeers(3);
    step();
    assertThat(phase()).isEqualTo(Phase.WAITING);
    rotation.dialed(address(9), live(9), now);
    step();
    assertThat(closed).isEmpty();
    assertThat(rotation.completedCount()).isZero();
  }

  @Test
  void aReplacementThatIsGoneAgainIsNoReasonToCloseAnybody() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    rotation.dialed(address(9), Stage.connection(77, 9).token(), now);
    now++;
    step();
    assertThat(closed).isEmpty();
    assertThat(phase()).isEqualTo(Phase.WAITING);
  }

  @Test
  void aSnapshotThatWasAskedForBeforeTheReplacementWasLiveSaysNothingAboutIt() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    rotation.dialed(address(9), Stage.connection(77, 9).token(), now + 5);
    step();
    assertThat(phase()).isEqualTo(Phase.DIALING);
  }

  @Test
  void theVictimIsKeptIfOthersLeftMeanwhile() {
    live(1); // the only one that is not busy: the victim
    List<ConnectionToken> others =
        List.of(hold(2, ConnectionState.LIVE, true), hold(3, ConnectionState.LIVE, true));
    candidates.add(address(9));
    stepAfterAnInterval();
    rotation.dialed(address(9), live(9), now);
    others.forEach(this::gone);
    step();
    assertThat(closed).isEmpty();
    assertThat(phases).containsExactly(Phase.DIALING, Phase.WAITING);
  }

  @Test
  void aCloseIsRepeatedUntilASnapshotNoLongerShowsTheVictim() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    rotation.dialed(address(9), live(9), now);
    step();
    step();
    step();
    assertThat(closed).hasSize(3);
    assertThat(new HashSet<>(closed)).hasSize(1);
  }

  @Test
  void aCloseIsNotRepeatedOnceTheVictimIsNeeded() {
    livePeers(3);
    candidates.add(address(9));
    stepAfterAnInterval();
    rotation.dialed(address(9), live(9), now);
    step();
    held.removeIf(one -> one.connection().address().equals(address(9)));
    step();
    assertThat(closed).hasSize(1);
    assertThat(phase()).isEqualTo(Phase.WAITING);
  }
}
