package io.fencewire.service.reader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.SyncMessage.OffsetsAtTime;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.service.reader.SeekPlanner.SeekPlan;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A reader is at the end of one log, in which it has passed a gap, and far behind in another. */
class SeekPlannerTest {
  private static final LogId DONE = Batches.LOG;
  private static final LogId BEHIND = new LogId(DONE.author(), DONE.run() + 1);
  private static final LogId FORMER = new LogId(DONE.author(), DONE.run() + 2);
  private static final Gap GAP = new Gap(DONE, 2, 3, Gap.Reason.LOST);
  private static final ReaderStart START = new ReaderStart(1_000, 50);

  private final SeekPlanner planner = new SeekPlanner(
      new ReaderProgress(
          "t",
          "billing",
          0,
          null,
          List.of(),
          List.of(at(DONE, 11), at(BEHIND, 3), at(FORMER, 7)),
          List.of(GAP),
          List.of(new LogRange(DONE, 2, 3)),
          List.of(),
          Letter.Changes.NONE,
          null,
          List.of(new LogRange(BEHIND, 5, 5)),
          List.of()),
      List.of(at(DONE, 11), at(BEHIND, 11)),
      FORMER::equals);

  private static Position at(LogId log, long number) {
    return new Position(log, number, number);
  }

  private SeekPlan toTime(List<Position> starts, List<Position> firstNew, boolean hasHistory) {
    return planner.toTime(900, START, new OffsetsAtTime(starts, firstNew), hasHistory);
  }

  @Test
  void aRewindMovesNoLogForwardAndStillAwaitsItsGaps() {
    SeekPlan plan = toTime(List.of(at(DONE, 8), at(BEHIND, 11)), List.of(at(DONE, 8)), true);

    assertThat(plan.skipped()).isZero();
    assertThat(plan.progress().start()).isNull();
    assertThat(plan.progress().offsets()).containsOnly(at(DONE, 8), at(BEHIND, 3), at(FORMER, 7));
    assertThat(plan.progress().finished()).containsExactly(new LogRange(BEHIND, 5, 5));
    assertThat(plan.progress().skipped()).containsExactly(GAP);
    assertThat(plan.progress().missed()).containsExactly(new LogRange(DONE, 2, 3));
  }

  @Test
  void aRewindToAMessageMovesNoLogForward() {
    SeekPlan plan =
        planner.toMessage(new MessageId(DONE, 8), List.of(at(DONE, 8), at(BEHIND, 11)), false);

    assertThat(plan.skipped()).isZero();
    assertThat(plan.progress().offsets()).containsOnly(at(DONE, 8), at(BEHIND, 3), at(FORMER, 7));
  }

  @Test
  void whereTheAgeIsUnknownOnlyPassedMessagesMayBeSkipped() {
    SeekPlan plan = toTime(List.of(at(DONE, 1), at(BEHIND, 11)), List.of(at(DONE, 8)), true);

    assertThat(plan.progress().start()).isEqualTo(new ReaderStart(900, 50, List.of(at(DONE, 11))));
  }

  @Test
  void aSkipCountsAndListsOnlyUnhandledMessages() {
    SeekPlan plan = toTime(List.of(at(DONE, 11), at(BEHIND, 8)), List.of(at(BEHIND, 8)), true);

    assertThat(plan.skipped()).isEqualTo(4);
    assertThat(plan.skipsLate()).isFalse();
    assertThat(plan.progress().starts()).containsExactly(at(BEHIND, 8));
    assertThat(plan.progress().skipped())
        .containsOnly(
            GAP,
            new Gap(BEHIND, 3, 4, Gap.Reason.TOO_LATE),
            new Gap(BEHIND, 6, 7, Gap.Reason.TOO_LATE));
  }

  @Test
  void aReaderWhoseLagIsOnOtherNodesSkipsByAge() {
    SeekPlan plan = toTime(List.of(at(DONE, 11), at(BEHIND, 3)), List.of(), false);

    assertThat(plan.skipsLate()).isTrue();
    assertThat(plan.progress().start()).isEqualTo(START);
  }

  @Test
  void aSeekToTheStartKeepsOnlyTheOffsetsOfFormerTopics() {
    ReaderProgress progress = planner.toStart().progress();

    assertThat(progress.offsets()).containsExactly(at(FORMER, 7));
    assertThat(progress.missed()).isEmpty();
  }

  @Test
  void aSeekToAnUnhandledMessageSkipsAlthoughALaterOneHasOvertakenIt() {
    SeekPlan plan = planner.toMessage(new MessageId(BEHIND, 4), List.of(at(BEHIND, 4)), true);

    assertThat(plan.skipped()).isOne();
    assertThat(plan.progress().starts()).containsExactly(at(BEHIND, 4));
    assertThat(plan.progress().offsets())
        .as("those of other topics")
        .containsExactlyInAnyOrder(at(DONE, 11), at(FORMER, 7));
  }

  @Test
  void aRewindCountsTheUnhandledMessagesThatItLeavesBeforeItsTarget() {
    assertThat(toTime(List.of(at(DONE, 8), at(BEHIND, 8)), List.of(at(DONE, 8)), true)
            .spared())
        .isEqualTo(4);
  }
}
