package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.journal.RetentionClass;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a log keeps in memory. */
class LogStateTest {
  @Test
  void theHeldSizeGrowsBeyondTwoGibibytes() throws ReflectiveOperationException {
    Batch batch = batch(1);
    LogState log = new LogState(batch, null, 0);
    Field heldBytes = LogState.class.getDeclaredField("heldBytes"); // real batches need that heap
    heldBytes.setAccessible(true);
    heldBytes.setInt(log, Integer.MAX_VALUE);

    accept(log, batch);

    assertThat(log.heldSize(0, 0).bytes()).isEqualTo((long) Integer.MAX_VALUE + batch.size());
  }

  @Test
  void refusedBatchesBehindTheWindowLeaveWithTheCachedOnes() {
    LogState log = new LogState(batch(1), null, 0);
    List<CachedBatch> cached = new ArrayList<>();
    for (int number = 1; number < 4 * LogState.WINDOW; number += 2) {
      cached.add(accept(log, batch(number)));
      log.refuse(batch(number + 1));
    }
    assertThat(log.refused(1, Long.MAX_VALUE)).hasSize(2 * LogState.WINDOW);

    cached.forEach(log::drop);

    assertThat(log.refused(1, Long.MAX_VALUE)).hasSize(LogState.WINDOW / 2 + 1);
  }

  @Test
  void aStuckValidatorFillsOnlyTheWindow() {
    LogState log = new LogState(batch(1), null, 0);

    for (int number = 1; number <= 4 * LogState.WINDOW; number++) {
      log.lose(batch(number));
    }

    assertThat(log.refused(1, Long.MAX_VALUE).size()).isLessThanOrEqualTo(LogState.WINDOW + 2);
  }

  @Test
  void refusedRangesAreLimitedAlsoAmongCachedBatches() {
    LogState log = new LogState(batch(1), null, 0);

    for (int number = 1; number < 10_000; number += 2) {
      accept(log, batch(number));
      log.refuse(batch(number + 1));
    }

    assertThat(log.refused(1, Long.MAX_VALUE)).hasSize(4_096);
  }

  private static CachedBatch accept(LogState log, Batch batch) {
    CachedBatch entry = new CachedBatch(
        log, batch, 0, 0, List.of(), CachedBatch.Use.ALL, List.of(), RetentionClass.WANTED);
    log.accept(entry, 0);
    return entry;
  }

  static Batch batch(long number) {
    return Batch.signed(
        Bytes.EMPTY,
        new LogId(PeerId.of(new byte[PeerId.SIZE]), 1),
        number,
        number,
        0,
        "orders",
        List.of(Bytes.EMPTY),
        digest -> Bytes.wrap(new byte[64]));
  }
}
