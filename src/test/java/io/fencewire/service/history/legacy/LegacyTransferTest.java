package io.fencewire.service.history.legacy;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.batch;
import static io.fencewire.service.history.SyncSamples.batches;
import static io.fencewire.service.history.SyncSamples.log;
import static io.fencewire.service.history.SyncSamples.page;
import static io.fencewire.service.history.SyncSamples.pull;
import static io.fencewire.service.history.SyncSamples.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.service.history.legacy.LegacyCodec.LogListing;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is asked of a released node, and in which order it is served. */
class LegacyTransferTest {
  @Test
  void aPullAsksForWhatFitsAndSortsIt() {
    LegacyPull pull = new LegacyPull(pull(1, 1_000, 5_000), 1_000);
    assertThat(pull.query().logs().get(0).ranges()).containsExactly(new LogRange(LOG, 1, 5));
    List<AgedBatch> all = batches(6, 10);
    Stream.of(4, 0, 5, 1).map(all::get).forEach(pull::add);
    assertThat(pull.reply())
        .isEqualTo(reply(List.of(all.get(0), all.get(1), all.get(4)), new LogRange(LOG, 3, 4)));
  }

  @Test
  void aTransferThatWasCutOffProvesNoAbsence() {
    LegacyPull pull = new LegacyPull(pull(1, 1_000, 500_000), 200);
    int number = 2;
    while (pull.add(batch(LOG, number, 100_000, 0))) {
      number++;
    }
    assertThat(pull.reply()).isInstanceOf(SyncFailure.class);
    assertThat(pull.meanSize()).isGreaterThan(100_000);
  }

  @Test
  void authorsAreMergedOldestFirstAndRunsStayInOrder() {
    List<AgedBatch> all = List.of(
        batch(LOG, 1, 1, 90),
        batch(log(2, 0), 1, 1, 80),
        batch(LOG, 2, 1, 70),
        batch(log(1, 1), 1, 1, 99),
        batch(log(2, 0), 3, 1, 60));
    assertThat(serve(all, List.of(log(1, 1), log(2, 0), LOG))).isEqualTo(all);
  }

  @Test
  void moreAuthorsThanTheBufferHoldsAreAllServed() {
    List<LogId> logs = IntStream.range(0, 40).mapToObj(i -> log(i, 0)).toList();
    List<AgedBatch> all = logs.stream().map(one -> batch(one, 2, 100_000, 0)).toList();
    assertThat(serve(all, logs)).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  void aListOfTheNewestMessagesEndsEachLog() {
    assertThat(LegacyReplay.listing(page(1, new LogRange(LOG, 1, 5), new LogRange(LOG, 8, 9)), 3)
            .get(0)
            .ranges())
        .containsExactly(new LogRange(LOG, 5, 5), new LogRange(LOG, 8, 9));
  }

  /** The store answers for one batch at a time. */
  private static List<AgedBatch> serve(List<AgedBatch> store, List<LogId> logs) {
    List<LogListing> listed = logs.stream()
        .map(one -> new LogListing(one, 0, List.of(new LogRange(one, 1, 3))))
        .toList();
    LegacyReplay replay = new LegacyReplay(listed, listed);
    List<AgedBatch> sent = new ArrayList<>();
    for (PullRequest next = replay.nextPull(); next != null; next = replay.nextPull()) {
      LogRange range = next.ranges().get(0);
      List<AgedBatch> found = store.stream()
          .filter(
              one -> one.batch().log().equals(range.log()) && one.batch().number() == range.from())
          .toList();
      replay.pulled(
          found.isEmpty()
              ? reply(found, new LogRange(range.log(), range.from(), range.from()))
              : reply(found),
          0);
      sent.addAll(replay.take(0));
    }
    return sent;
  }
}
