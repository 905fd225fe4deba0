package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.StoreFixture.batch;
import static io.fencewire.storage.journal.StoreFixture.log;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.sim.ToyPolicy;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal hides void batches and brings them back, in closed and in open segments. */
class VoidBatchSweeperTest {
  private static final int BATCHES = 300;
  private static final List<Long> ALL =
      LongStream.rangeClosed(1, BATCHES).boxed().toList();

  /** The topic of log 2. Log 1 has another one. */
  private static final String OTHER_TOPIC = "topic 1";

  private final ToyPolicy policy =
      new ToyPolicy(log(0).author(), log(1).author(), log(2).author());
  private final StoreFixture store;

  VoidBatchSweeperTest() throws IOException {
    store = new StoreFixture(1 << 20);
    store.journal.authorize(policy.state()::current);
    for (int from = 1; from < BATCHES; from += 10) {
      store.live(1, from, from + 9, RetentionClass.WANTED);
      store.live(2, from, from + 9, RetentionClass.WANTED);
    }
    assertThat(store.files(".log")).hasSizeGreaterThan(2);
  }

  private void restart() throws IOException {
    store.restart();
    store.journal.authorize(policy.state()::current);
    store.journal.sweep(true);
  }

  @Test
  void aReadHidesVoidBatchesBeforeAnySweep() throws IOException {
    policy.allow(OTHER_TOPIC);

    assertThat(store.numbers(1)).isEmpty();
    assertThat(store.numbers(2)).isEqualTo(ALL);
  }

  @Test
  void aSweepReportsVoidBatchesAndRaisesNoFloor() throws IOException {
    policy.allow(OTHER_TOPIC);
    store.journal.sweep(true);

    assertThat(store.journal.takeVoided())
        .extracting(VoidRange::messages)
        .containsExactly(new LogRange(log(1), 1, 2 * BATCHES));
    assertThat(store.journal.storedBatches(log(1)).isEmpty()).isTrue();
    assertThat(store.journal.takeRemoved()).isEmpty();
    assertThat(store.journal.floor(log(1))).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hiddenBatchesComeBackWithTheirRight(boolean restarts) throws IOException {
    policy.allow(OTHER_TOPIC);
    store.journal.sweep(true);
    if (restarts) {
      restart();
    }
    assertThat(store.numbers(1)).isEmpty();

    policy.allow("*");

    assertThat(store.journal.sweep(false)).extracting(LogSummary::log).containsExactly(log(1));
    assertThat(store.numbers(1)).isEqualTo(ALL);
    restart();
    assertThat(store.numbers(1)).isEqualTo(ALL);
    assertThat(store.numbers(2)).isEqualTo(ALL);
  }

  @Test
  void aManifestBringsBackOnlyItsBatches() throws IOException {
    policy.allow(OTHER_TOPIC);
    store.journal.sweep(true);
    policy.keep(List.of(batch(1, 5, 1_000), batch(1, 6, 7), batch(1, BATCHES, 1_000)));
    store.journal.sweep(false);

    assertThat(store.numbers(1)).containsExactly(5L, (long) BATCHES);
    restart();
    assertThat(store.numbers(1)).containsExactly(5L, (long) BATCHES);
  }

  @Test
  void aValidBatchTakesTheNumberOfAVoidOne() throws IOException {
    Batch valid = batch(1, 6, 7);
    policy.keep(List.of(valid));
    policy.allow(OTHER_TOPIC);
    store.journal.sweep(true);
    store.journal.addFetched(new BatchStore.StoredBatch(valid, 0, 1), RetentionClass.WANTED);
    store.journal.awaitFsync();

    assertThat(store.read(1)).extracting(BatchStore.StoredBatch::batch).containsExactly(valid);
    restart();
    assertThat(store.read(1)).extracting(BatchStore.StoredBatch::batch).containsExactly(valid);
  }
}
