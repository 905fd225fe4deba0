package io.fencewire.refresh;

import static io.fencewire.refresh.Stage.SECOND;
import static io.fencewire.refresh.Stage.address;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What follows from a dial that was refused, and from a connection that ended. */
class RefusalTest {
  private static final ListenAddress BOOTSTRAP = address(100);
  private static final ListenAddress TRUSTED = address(200);
  private static final HostAddress NAME = new HostAddress("nodes.example.org", 4130);

  private Stage stage = new Stage(Stage.options(3), 1);

  @ParameterizedTest
  @CsvSource({"DIAL_FAILED, 40", "SHUTDOWN, 40", "SURPLUS, 0"})
  void withFullSlotsABootstrapPeerIsDialledUntilItRefersUs(CloseReason reason, int expected) {
    stage = new Stage(
        new RefreshOptions(1, Duration.ofDays(100), List.of(BOOTSTRAP), List.of(), null, false), 1);
    assertThat(stage.tick().dials()).containsExactly(BOOTSTRAP);
    stage.refused(BOOTSTRAP, reason, address(1));
    stage.live(1);
    int dials = 0;
    for (int second = 0; second < 600; second += 5) {
      if (stage.tickAfter(5).dials().contains(BOOTSTRAP)) {
        dials++;
        stage.refused(BOOTSTRAP, reason);
      }
    }
    assertThat(dials).isEqualTo(expected);
  }

  @Test
  void anAuthenticatedPeerThatDoesNotAdmitUsIsRetriedWithinSeconds() {
    stage.tickAfter(600);
    stage.know(2);
    assertThat(stage.tick().dials()).containsExactly(address(2));
    stage.refresh.dialed(
        address(2),
        ConnectAnswer.refused(Stage.id(2), CloseReason.NOT_ADMITTED, "", stage.now),
        stage.now);
    assertThat(stage.tick().dials()).isEmpty();
    assertThat(stage.tickAfter(2).dials()).containsExactly(address(2));
  }

  @Test
  void anAddressThatIsOurOwnIsNeverDialledAgain() {
    stage.know(2);
    assertThat(stage.tick().dials()).containsExactly(address(2));
    end(address(2), CloseReason.SELF_CONNECTION);
    stage.know(2);
    assertThat(stage.tickAfter(1000).dials()).isEmpty();
  }

  @Test
  void aNameThatLeadsToNobodyButUsIsAskedAgain() {
    stage = new Stage(Stage.options(3, List.of(NAME), List.of()), 1);
    assertThat(stage.tick().dials()).containsExactly(NAME);
    stage.refused(NAME, CloseReason.SELF_CONNECTION);
    assertThat(stage.tickAfter(3).dials()).as("another node may have started").contains(NAME);
  }

  @Test
  void anAddressWhoseConnectionNoServerShowsIsDialledLessAndLess() {
    stage.live(1);
    stage.know(2);
    int dials = 0;
    for (int second = 0; second < 120; second++) {
      if (stage.tickAfter(1).dials().contains(address(2))) {
        dials++;
        stage.met(address(2), 2, Stage.connection(99, 2).token());
      }
    }
    assertThat(dials).as("in two minutes").isBetween(2, 15);
  }

  @ParameterizedTest
  @EnumSource(
      value = CloseReason.class,
      names = {"ALREADY_CONNECTED", "TIE_BREAK", "SURPLUS", "SHUTDOWN", "PENDING_FULL"})
  void aPeerThatIsThereIsNotBlamedForARefusal(CloseReason reason) {
    stage.live(1);
    stage.know(2);
    for (int i = 0; i < 50; i++) {
      assertThat(stage.tickAfter(200).dials()).containsExactly(address(2));
      end(address(2), reason);
      assertThat(stage.tick().dials()).as("not at once").isEmpty();
    }
    assertThat(stage.refresh.counters()).containsEntry("dial_failures", 50L);
  }

  @ParameterizedTest
  @EnumSource(
      value = CloseReason.class,
      names = {"DIAL_FAILED", "DIAL_TIMEOUT", "OTHER_NETWORK", "BANNED"})
  void anAddressThatFailsTimeAndAgainIsStruckOut(CloseReason reason) {
    stage.live(1);
    stage.know(2);
    int tries = 0;
    while (tries < 50 && !stage.tickAfter(601).dials().isEmpty()) {
      end(address(2), reason);
      tries++;
    }
    assertThat(tries).isEqualTo(AddressBook.FAILURES_MAX);
  }

  @Test
  void whoDoesNotAdmitUsIsLeftAloneForFiveMinutesAndStruckOutInTheEnd() {
    CloseReason reason = CloseReason.NOT_ADMITTED;
    stage.tickAfter(600); // a new node retries sooner
    stage.know(2);
    assertThat(stage.tick().dials()).containsExactly(address(2));
    end(address(2), reason);
    assertThat(stage.tickAfter(299).dials()).as("not even below the minimum").isEmpty();

    stage.live(1);
    int tries = 0;
    while (tries < 50 && !stage.tickAfter(600).dials().isEmpty()) {
      end(address(2), reason);
      tries++;
    }
    assertThat(tries).isEqualTo(AddressBook.FAILURES_MAX);
  }

  @Test
  void whoIsBannedIsDialledLessAndLessAlsoByANodeWithoutPeers() {
    stage.know(2);
    int dials = 0;
    for (int second = 0; second < 120; second++) {
      if (!stage.tickAfter(1).dials().isEmpty()) {
        dials++;
        end(address(2), CloseReason.BANNED);
      }
    }
    assertThat(dials).as("in two minutes").isBetween(5, 9);
  }

  @Test
  void whoFellOffTheListIsRetriedLessAndLess() {
    stage.tickAfter(600); // a new node retries sooner
    stage.live(1);
    ConnectionToken token = stage.live(2);
    stage.tick();
    stage.gone(token);
    stage.refresh.ended(token, CloseReason.NOT_ADMITTED, stage.now);

    int dials = 0;
    for (int second = 0; second < 600; second++) {
      if (stage.tickAfter(1).dials().contains(address(2))) {
        dials++;
        stage.refused(address(2), CloseReason.NOT_ADMITTED);
      }
    }
    assertThat(dials).isBetween(3, 10);
  }

  @Test
  void nobodyIsBlamedWhileOurOwnNetworkMayBeTheOneThatIsDown() {
    stage.know(2);
    for (int i = 0; i < 50; i++) {
      assertThat(stage.tickAfter(601).dials()).containsExactly(address(2));
      end(address(2), CloseReason.DIAL_FAILED);
    }
  }

  @Test
  void bootstrapAndTrustedPeersAreNeverStruckOut() {
    stage = new Stage(Stage.options(3, List.of(BOOTSTRAP), List.of(TRUSTED)), 1);
    stage.live(1);
    for (int i = 0; i < 50; i++) {
      assertThat(stage.tickAfter(601).dials()).containsExactlyInAnyOrder(BOOTSTRAP, TRUSTED);
      end(BOOTSTRAP, CloseReason.DIAL_FAILED);
      end(TRUSTED, CloseReason.DIAL_FAILED);
    }
  }

  @Test
  void aDialThatNobodyAnsweredForIsTriedAgainSoon() {
    stage.know(2);
    stage.tick();
    stage.refused(address(2), null);
    assertThat(stage.tickAfter(2).dials()).containsExactly(address(2));
  }

  @Test
  void aPeerThatRotatedUsAwayIsLeftAloneForTwoIntervals() {
    stage = new Stage(Stage.options(4), 1);
    stage.live(1);
    stage.live(3);
    stage.live(4);
    ConnectionToken token = stage.live(2);
    stage.tick();
    stage.gone(token);
    stage.refresh.ended(token, CloseReason.ROTATION, stage.now);
    assertThat(stage.tickAfter(199).dials()).isEmpty();
    assertThat(stage.tickAfter(1).dials()).containsExactly(address(2));
  }

  @Test
  void aTrustedPeerThatRotatedUsAwayIsDialledAgainSoon() {
    stage = new Stage(Stage.options(1, List.of(), List.of(TRUSTED)), 1);
    stage.live(1);
    stage.tick();
    ConnectionToken token = stage.inbound(200);
    stage.met(TRUSTED, 200, token);
    assertThat(stage.tickAfter(100).dials()).as("it dialled us").isEmpty();
    stage.gone(token);
    stage.refresh.ended(token, CloseReason.ROTATION, stage.now);
    assertThat(stage.tickAfter(2).dials()).containsExactly(TRUSTED);
  }

  @Test
  void aTrustedPeerIsDialledAgainSoonHoweverOftenItsConnectionHasBroken() {
    for (DialTarget trusted : List.of(TRUSTED, NAME)) {
      for (Direction direction : Direction.values()) {
        stage = new Stage(Stage.options(1, List.of(), List.of(trusted)), 1);
        stage.live(1);
        for (int day = 0; day < 20; day++) {
          assertThat(stage.tickAfter(2).dials()).as("%s, day %s", trusted, day).contains(trusted);
          ConnectionToken token = stage.at(200, TRUSTED, direction);
          stage.met(trusted, 200, token);
          stage.tickAfter(1);
          stage.tickAfter(86_400);
          stage.gone(token);
          stage.refresh.ended(token, CloseReason.SOCKET_CLOSED, stage.now);
        }
      }
    }
  }

  @Test
  void theEndMayBeToldJustAfterTheFirstSnapshotWithoutTheConnection() {
    stage = new Stage(Stage.options(4), 1);
    stage.live(1);
    stage.live(3);
    stage.live(4);
    ConnectionToken token = stage.live(2);
    stage.tick();
    stage.gone(token);
    stage.tick();
    stage.refused(address(2), null);
    stage.refresh.ended(token, CloseReason.ROTATION, stage.now);
    assertThat(stage.tickAfter(199).dials()).isEmpty();
  }

  @Test
  void belowTheMinimumEvenARotatedPeerIsBetterThanNone() {
    stage = new Stage(Stage.options(1), 1);
    ConnectionToken first = stage.live(1);
    ConnectionToken second = stage.live(2);
    stage.tick();
    stage.refresh.ended(first, CloseReason.ROTATION, stage.now);
    stage.now += 10 * SECOND;
    stage.refresh.ended(second, CloseReason.ROTATION, stage.now);
    stage.held.clear();
    assertThat(stage.tick().dials()).as("the longest rested").containsExactly(address(1));
    assertThat(stage.tick().dials()).as("no more than the minimum").isEmpty();
  }

  @Test
  void aNodeThatIsAloneDialsTheOnlyAddressItHasEveryFewSecondsHoweverOftenItFailed() {
    stage = new Stage(Stage.options(3, List.of(BOOTSTRAP), List.of()), 1);
    assertThat(longestPause(BOOTSTRAP)).isLessThanOrEqualTo(3);
    stage.live(1);
    assertThat(longestPause(BOOTSTRAP)).as("beside a peer there is time").isBetween(10, 15);
  }

  @Test
  void aNodeThatIsAloneTriesOneAfterTheOtherOfThoseThatFailed() {
    stage.know(2, 3, 4, 5);
    longestPause(address(2));
    for (int second = 0; second < 100; second++) {
      assertThat(dialInVain()).hasSizeLessThanOrEqualTo(1);
    }
  }

  /**
   * How many seconds went by at most between two dials of this address, within an hour of failures.
   */
  private int longestPause(ListenAddress address) {
    int longest = 0;
    int pause = 0;
    for (int second = 0; second < 3_600; second++) {
      pause = dialInVain().contains(address) ? 0 : pause + 1;
      longest = Math.max(longest, pause);
    }
    return longest;
  }

  /** Whom it dials a second later; none of them completes the handshake. */
  private List<DialTarget> dialInVain() {
    List<DialTarget> dials = stage.tickAfter(1).dials();
    dials.forEach(target -> stage.refused(target, CloseReason.HANDSHAKE_TIMEOUT));
    return dials;
  }

  private void end(ListenAddress address, CloseReason refusal) {
    stage.refused(address, refusal);
  }
}
