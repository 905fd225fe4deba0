package io.fencewire.app.devnet;

import static io.fencewire.app.devnet.Story.SECOND;
import static io.fencewire.app.devnet.Story.facts;
import static io.fencewire.app.devnet.Story.identity;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerEvent.Abandoned;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class DevnetAuditorTest {
  private final Story story = new Story();

  @Test
  void aRotationThatBothEndsTellIsExplainedAndCountsOnce() {
    story.connect(1, 0, 1).rotate(1).finish().isNotStrange();
    assertThat(story.auditor.opened()).isEqualTo(1);
    assertThat(story.auditor.closes()).isEqualTo(Map.of(CloseReason.ROTATION, 1));
  }

  @Test
  void theEndThatWasToldMayBeHeardFirst() {
    story
        .connect(1, 0, 1)
        .oneCloses(1, CloseReason.SURPLUS, CloseOrigin.PEER)
        .zeroCloses(1, CloseReason.SURPLUS, CloseOrigin.SERVER)
        .finish()
        .isNotStrange();
    assertThat(story.auditor.closes()).isEqualTo(Map.of(CloseReason.SURPLUS, 1));
  }

  @Test
  void bothEndsMayCloseItAtTheSameMomentForReasonsOfTheirOwn() {
    story
        .connect(1, 0, 1)
        .oneCloses(1, CloseReason.SURPLUS, CloseOrigin.SERVER)
        .later(SECOND)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .finish()
        .isNotStrange();
    assertThat(story.auditor.closes()).isEqualTo(Map.of(CloseReason.SURPLUS, 1));
  }

  @Test
  void bothEndsClosingItForThemselvesAtDifferentTimesIsUnexplained() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .later(3 * SECOND)
        .oneCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .finish()
        .hasOneUnexplainedClose("at different times");
  }

  @Test
  void aReasonThatOnlyOneEndTellsIsUnexplained() {
    story
        .live(1, 0, 1, Direction.OUTBOUND)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .finish()
        .hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void aDialerThatGivesUpBeforeItIsKnownIsExplainedIfItsReasonIs() {
    long attempt = 1;
    story.tells(
        0,
        new PeerEvent.Abandoned(
            attempt, Story.identity(1), CloseReason.SURPLUS, CloseOrigin.SERVER));
    story.finish().isNotStrange();
  }

  @Test
  void aDialerThatGivesUpForABadReasonIsUnexplained() {
    long attempt = 1;
    story.tells(
        0,
        new PeerEvent.Abandoned(
            attempt, Story.identity(1), CloseReason.PROTOCOL_VIOLATION, CloseOrigin.SERVER));
    story.finish().hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void anEndThatNeverNoticesIsFoundOutAfterTheGrace() {
    story.connect(1, 0, 1).zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND);
    story.later(DevnetAuditor.GRACE_NANOS).sweep().isNotStrange();
    story.later(1).sweep().hasOneUnexplainedClose("the other end never noticed");
  }

  @ParameterizedTest
  @EnumSource(CloseOrigin.class)
  void aSocketThatJustEndedAtTheOtherEndIsUnexplained(CloseOrigin origin) {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.ROTATION, origin)
        .oneCloses(1, CloseReason.SOCKET_CLOSED, CloseOrigin.SOCKET)
        .finish();
    assertThat(story.auditor.unexplained()).isEqualTo(1);
  }

  @Test
  void aCloseThatNeitherEndOwnsUpToIsUnexplained() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.PEER)
        .oneCloses(1, CloseReason.ROTATION, CloseOrigin.PEER)
        .finish()
        .hasOneUnexplainedClose("neither end closed it");
  }

  @Test
  void differentReasonsAreUnexplained() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.ROTATION, CloseOrigin.COMMAND)
        .oneCloses(1, CloseReason.SURPLUS, CloseOrigin.PEER)
        .finish()
        .hasOneUnexplainedClose("the ends give different reasons");
  }

  @ParameterizedTest
  @EnumSource(
      value = CloseReason.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {"ROTATION", "SURPLUS", "EVICTED"})
  void noOtherReasonIsGoodByItself(CloseReason reason) {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, reason, CloseOrigin.SERVER)
        .oneCloses(1, reason, CloseOrigin.PEER)
        .finish();
    assertThat(story.auditor.unexplained()).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "TIE_BREAK, TIE_BREAK",
    "SUPERSEDED, SUPERSEDED",
    "ALREADY_CONNECTED, ALREADY_CONNECTED",
    "ALREADY_CONNECTED, TIE_BREAK",
    "ALREADY_CONNECTING, ALREADY_CONNECTING"
  })
  void aDuplicateIsResolvedByClosingOneOfTwo(CloseReason one, CloseReason other) {
    story
        .connect(1, 0, 1)
        .tells(0, new Abandoned(2, identity(1), one, CloseOrigin.SERVER))
        .tells(1, new Abandoned(2, identity(0), other, CloseOrigin.PEER))
        .later(5 * SECOND)
        .rotate(1)
        .finish()
        .isNotStrange();
    assertThat(story.auditor.closes()).isEqualTo(Map.of(CloseReason.ROTATION, 1));
  }

  @Test
  void theOtherOfTwoMayComeLiveALittleLater() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.TIE_BREAK, CloseOrigin.SERVER)
        .oneCloses(1, CloseReason.TIE_BREAK, CloseOrigin.SERVER)
        .later(2 * SECOND)
        .connect(2, 1, 0)
        .later(DevnetAuditor.GRACE_NANOS)
        .sweep()
        .isNotStrange();
  }

  @Test
  void aDuplicateOfAnotherPairExplainsNothing() {
    story
        .connect(1, 0, 2)
        .connect(2, 0, 1)
        .zeroCloses(2, CloseReason.TIE_BREAK, CloseOrigin.SERVER)
        .oneCloses(2, CloseReason.TIE_BREAK, CloseOrigin.PEER)
        .later(DevnetAuditor.GRACE_NANOS + 1)
        .sweep()
        .hasOneUnexplainedClose("there was no other connection of this pair");
  }

  @Test
  void aConnectionThatEndedLongBeforeIsNoDuplicate() {
    story
        .connect(1, 0, 1)
        .rotate(1)
        .later(DevnetAuditor.RIVAL_SLACK_NANOS + 1)
        .connect(2, 0, 1)
        .zeroCloses(2, CloseReason.TIE_BREAK, CloseOrigin.SERVER)
        .oneCloses(2, CloseReason.TIE_BREAK, CloseOrigin.PEER)
        .finish()
        .hasOneUnexplainedClose("there was no other connection of this pair");
  }

  @Test
  void aShutdownIsExplainedOnceShuttingDownHasBegun() {
    story
        .connect(1, 0, 1)
        .shutdownBegins()
        .zeroCloses(1, CloseReason.SHUTDOWN, CloseOrigin.SERVER)
        .oneCloses(1, CloseReason.SHUTDOWN, CloseOrigin.PEER)
        .finish()
        .isNotStrange();
  }

  @Test
  void aShutdownMayCrossACloseThatWasJustBeforeIt() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.SURPLUS, CloseOrigin.SERVER)
        .later(1)
        .shutdownBegins()
        .oneCloses(1, CloseReason.SHUTDOWN, CloseOrigin.COMMAND)
        .finish()
        .isNotStrange();
  }

  @Test
  void aShutdownBeforeThatIsUnexplained() {
    story
        .connect(1, 0, 1)
        .zeroCloses(1, CloseReason.SHUTDOWN, CloseOrigin.SERVER)
        .oneCloses(1, CloseReason.SHUTDOWN, CloseOrigin.PEER)
        .later(1)
        .shutdownBegins()
        .finish()
        .hasOneUnexplainedClose("nobody was shutting down");
  }

  @Test
  void aConnectionThatNeverWasLiveIsJudgedButNotCountedAsOpenedOrClosed() {
    story
        .tells(0, new Abandoned(1, identity(1), CloseReason.SURPLUS, CloseOrigin.SERVER))
        .tells(1, new Abandoned(1, identity(0), CloseReason.SURPLUS, CloseOrigin.PEER))
        .tells(2, new Abandoned(2, identity(3), CloseReason.SILENT, CloseOrigin.SERVER))
        .tells(3, new Abandoned(2, identity(2), CloseReason.SILENT, CloseOrigin.PEER))
        .finish()
        .hasOneUnexplainedClose("SILENT is no reason of a healthy network");
    assertThat(story.auditor.opened()).isZero();
    assertThat(story.auditor.closes()).isEmpty();
  }

  @Test
  void aConnectionThroughAnotherNodeMakesNoPeersAndEndsWithThatNodesConnections() {
    story.connect(1, 0, 3).connect(2, 1, 3);
    cutThrough(3, 3);
    story.closes(facts(2, 1, 3, Direction.OUTBOUND), CloseReason.ROTATION, CloseOrigin.COMMAND);
    story.closes(facts(2, 3, 1, Direction.INBOUND), CloseReason.ROTATION, CloseOrigin.PEER);
    story.later(DevnetAuditor.GRACE_NANOS + 1).sweep().isNotStrange();
    assertThat(story.auditor.live().now()).isEqualTo(1);
    assertThat(story.auditor.counters(0).peers().now()).isEqualTo(1);
    assertThat(story.auditor.relayed()).isEqualTo(1);
  }

  @Test
  void whileThatNodeIsConnectedWithBothItsEndIsUnexplained() {
    story.connect(1, 0, 3).connect(2, 1, 3);
    cutThrough(3, 3);
    story
        .later(DevnetAuditor.GRACE_NANOS + 1)
        .sweep()
        .hasOneUnexplainedClose("neither end closed it");
  }

  private void cutThrough(int relay, long session) {
    var one = Story.relayed(session, 0, 1, relay, Direction.OUTBOUND);
    var other = Story.relayed(session, 1, 0, relay, Direction.INBOUND);
    story.tells(0, new PeerEvent.Connected(one)).tells(1, new PeerEvent.Connected(other));
    assertThat(story.auditor.live().now()).isEqualTo(2);
    story.closes(one, CloseReason.SOCKET_FAILED, CloseOrigin.SOCKET);
    story.closes(other, CloseReason.SOCKET_FAILED, CloseOrigin.SOCKET);
  }

  @ParameterizedTest
  @CsvSource({
    "SOCKET_FAILED, SOCKET, 0",
    "ALREADY_CONNECTED, SERVER, 0",
    "ALREADY_CONNECTING, SERVER, 0",
    "TIE_BREAK, SERVER, 0",
    "PROTOCOL_VIOLATION, SERVER, 1"
  })
  void aRelayedConnectionExplainsTheDialsThatItCancels(
      CloseReason acceptor, CloseOrigin origin, int unexplained) {
    connectByRelay(1);
    story.tells(1, new Abandoned(2, identity(0), acceptor, origin));
    failDial();
    assertThat(story.auditor.unexplained()).isEqualTo(unexplained);
  }

  @Test
  void aDialMayBeCancelledBeforeTheAcceptorKnowsTheDialer() {
    connectByRelay(1);
    failDial().isNotStrange();
  }

  @Test
  void aDirectConnectionCancelsNoDial() {
    story.connect(1, 0, 1);
    failDial().hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void aRelayedConnectionOfAnotherPairCancelsNoDial() {
    connectByRelay(2);
    failDial().hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void anOldRelayedConnectionCancelsNoDial() {
    connectByRelay(1);
    story.later(3 * SECOND);
    failDial().hasOneUnexplainedClose("only one end tells it");
  }

  @Test
  void aLiveConnectionIsNoCancelledDial() {
    connectByRelay(1);
    story
        .live(2, 1, 0, Direction.INBOUND)
        .oneCloses(2, CloseReason.SOCKET_FAILED, CloseOrigin.SOCKET);
    failDial().hasOneUnexplainedClose("neither end closed it");
  }

  private void connectByRelay(int peer) {
    story
        .tells(0, new PeerEvent.Connected(Story.relayed(1, 0, peer, 3, Direction.OUTBOUND)))
        .tells(peer, new PeerEvent.Connected(Story.relayed(1, peer, 0, 3, Direction.INBOUND)));
  }

  /** The socket of node 0 fails in a handshake with node 1, and the auditor checks that. */
  private Story failDial() {
    return story
        .tells(0, new Abandoned(2, identity(1), CloseReason.SOCKET_FAILED, CloseOrigin.SOCKET))
        .later(DevnetAuditor.GRACE_NANOS + 1)
        .sweep();
  }

  @Test
  void aConnectionIsJudgedOnce() {
    story.connect(1, 0, 1).rotate(1);
    for (int second = 0; second < 60; second++) {
      story.later(SECOND).sweep();
    }
    story.finish().isNotStrange();
    assertThat(story.auditor.closes()).isEqualTo(Map.of(CloseReason.ROTATION, 1));
  }

  @Test
  void connectionsAndPeersAreCountedWhileSomebodyWatches() {
    DevnetAuditor auditor = story.connect(1, 0, 1).auditor;
    auditor.watchBegins();
    story.connect(2, 0, 2).connect(3, 3, 0);
    story.rotate(1);
    auditor.watchEnds();
    story.closes(facts(2, 0, 2, Direction.OUTBOUND), CloseReason.ROTATION, CloseOrigin.COMMAND);

    assertThat(auditor.live().min()).isEqualTo(1);
    assertThat(auditor.live().max()).isEqualTo(3);
    assertThat(auditor.live().now()).isEqualTo(1);
    NodeCounters zero = auditor.counters(0);
    assertThat(zero.peers().max()).isEqualTo(3);
    assertThat(zero.inbound()).isEqualTo(1);
    assertThat(zero.outbound()).isZero();
    assertThat(zero.rotations()).isEqualTo(2);
    assertThat(auditor.counters(1).rotations()).isZero();
    assertThat(auditor.counters(1).peers().min()).isZero();
  }
}
