package io.fencewire.app.devnet;

import static io.fencewire.app.devnet.Story.SECOND;
import static io.fencewire.app.devnet.Story.identity;

import io.fencewire.app.devnet.CloseChecker.Excuse;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerEvent.Abandoned;
import org.junit.jupiter.api.Test;

/** What the auditor forgives if the machine was late, and only then. */
class LateMachineTest {
  private static final long HALF = SECOND / 2;

  private final Story story = new Story();

  @Test
  void aGoodbyeThatWasNotReadInTimeIsLost() {
    rotatedAndUnheard(story, HALF).wasLate(HALF).finish().isDueToALateMachine(Excuse.LOST_GOODBYE);
  }

  @Test
  void onAMachineThatWasInTimeItIsUnexplained() {
    rotatedAndUnheard(story, HALF).finish().hasOneUnexplainedClose("was not told why");
  }

  @Test
  void lateLongBeforeExplainsNothing() {
    story.wasLate(HALF).later(5 * SECOND);
    rotatedAndUnheard(story, HALF).finish().hasOneUnexplainedClose("was not told why");
  }

  @Test
  void aSocketThatEndedAtOnceWasGivenNoGoodbyeHoweverLateTheMachineWas() {
    rotatedAndUnheard(story, HALF - 1)
        .wasLate(HALF - 1)
        .finish()
        .hasOneUnexplainedClose("was not told why");
  }

  @Test
  void anAuditorThatHearsLateCannotSayThatItEndedAtOnce() {
    story.connect(1, 0, 1).later(10 * SECOND).heardLate(HALF);
    story
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .oneCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .finish()
        .isDueToALateMachine(Excuse.LOST_GOODBYE);
  }

  @Test
  void aBadReasonStaysBadOnALateMachine() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.PROTOCOL_VIOLATION, CloseOrigin.SERVER)
        .later(SECOND)
        .oneCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .wasLate(SECOND)
        .finish()
        .hasOneUnexplainedClose("was not told why");
  }

  @Test
  void socketsThatEndAtBothEndsForNoReasonStayUnexplained() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .later(SECOND)
        .oneCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .wasLate(SECOND)
        .finish()
        .hasOneUnexplainedClose("neither end closed it");
  }

  @Test
  void aHandshakeMayTakeTooLong() {
    handshakeTimesOut().wasLate(HALF).finish().isDueToALateMachine(Excuse.SLOW_HANDSHAKE);
  }

  @Test
  void aHandshakeMayWaitForItsThreadsAndAGoodbyeNeedsNone() {
    handshakeTimesOut().handshakesWaited(HALF).finish().isDueToALateMachine(Excuse.SLOW_HANDSHAKE);
    Story other = new Story();
    rotatedAndUnheard(other, HALF)
        .handshakesWaited(HALF)
        .finish()
        .hasOneUnexplainedClose("was not told why");
  }

  @Test
  void onAMachineThatWasInTimeItMayNot() {
    handshakeTimesOut().finish().hasOneUnexplainedClose("different reasons");
  }

  @Test
  void whoGivesUpBeforeItKnowsWhoDialsCannotTell() {
    story
        .tells(0, new Abandoned(1, identity(1), CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET))
        .wasLate(HALF)
        .finish()
        .isDueToALateMachine(Excuse.SLOW_HANDSHAKE);
  }

  @Test
  void aLiveConnectionOfWhichOnlyOneEndTellsIsNoSlowHandshake() {
    story
        .live(1, 0, 1, Direction.OUTBOUND)
        .zeroCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .wasLate(HALF)
        .finish()
        .hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void theOtherEndHasLongerToNoticeIfTheMachineIsLate() {
    story.connect(1, 0, 1).zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND);
    story.later(DevnetAuditor.GRACE_NANOS + SECOND).wasLate(SECOND).sweep().isNotStrange();
    story.later(1).sweep().hasOneUnexplainedClose("the other end never noticed");
  }

  private static Story rotatedAndUnheard(Story story, long later) {
    return story
        .connect(1, 0, 1)
        .later(10 * SECOND)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .later(later)
        .oneCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET);
  }

  /** The dialer has waited for too long, and the other end was LIVE already. */
  private Story handshakeTimesOut() {
    return story
        .live(1, 1, 0, Direction.INBOUND)
        .tells(0, new Abandoned(1, identity(1), CloseReason.HANDSHAKE_TIMEOUT, CloseOrigin.SERVER))
        .oneCloses(1, CloseReason.NO_REASON_GIVEN, CloseOrigin.PEER);
  }
}
