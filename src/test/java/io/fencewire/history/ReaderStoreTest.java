package io.fencewire.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.journal.Disk;
import io.fencewire.journal.FailureLog;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.ReaderMessage.ReaderProgress;
import io.fencewire.message.ReaderMessage.ReaderStart;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.wire.Batches;
import io.fencewire.wire.WireException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader's start and gaps are saved and passed on with its offsets. */
class ReaderStoreTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final LogId LOG = Batches.LOG;

  private final FailureLog failures = new FailureLog("test", () -> 0);

  private ReaderStore create(@Nullable Disk disk) throws IOException {
    return ReaderStore.create(
        disk,
        new ReaderProgress(
            "t",
            "billing",
            new ReaderStart(NOW, 0),
            List.of(new Position(LOG, 3, 3)),
            List.of(),
            List.of()),
        NOW,
        failures);
  }

  private ReaderProgress afterCrash(Disk disk) throws IOException, WireException {
    ReaderStore loaded = ReaderStore.load(
        disk,
        disk.names().stream().filter(name -> name.endsWith(".reader")).findAny().orElseThrow(),
        failures);
    loaded.close(false);
    return loaded.progress(NOW);
  }

  private static Gap lost(long from, long to) {
    return new Gap(LOG, from, to, Gap.Reason.LOST);
  }

  @Test
  void anOffsetIsNotSavedBeforeTheGapThatItPasses(@TempDir Path folder) throws Exception {
    try (Disk disk = Disk.folder(folder)) {
      ReaderStore store = create(disk);
      store.put(new Position(LOG, 3, 4));
      store.skip(lost(4, 8));
      store.put(new Position(LOG, 9, 10));
      assertThat(afterCrash(disk).offsets()).containsExactly(new Position(LOG, 3, 4));
      store.save();
      assertThat(afterCrash(disk)).isEqualTo(store.progress(NOW));
      store.close(true);
    }
  }

  @Test
  void aJvmWhoseClockIsBehindGetsTheGapsAndNoLaterStart() throws IOException {
    ReaderStore store = create(null);
    store.skip(lost(4, 8));
    store.put(new Position(LOG, 3, 9));
    ReaderProgress there = ReaderStore.create(
            null, Objects.requireNonNull(store.takeChanges(NOW + 500)), 1_000, failures)
        .progress(1_000);
    assertThat(there.skipped()).containsExactly(lost(4, 8));
    assertThat(there.starts()).containsExactly(new Position(LOG, 3, 3));
    assertThat(Objects.requireNonNull(there.start()).age()).isBetween(500L, 502L);
    assertThat(store.takeChanges(NOW)).isNull();
  }

  @Test
  void aClockThatWentBackSkipsNothingForItsAge() {
    assertThat(new ReaderState(new ReaderStart(NOW, 0), NOW).start(NOW - 1).ageMax())
        .isNegative();
  }

  @Test
  void gapsAreMergedAndTheOldestGoesAtTheLimit() {
    SkippedRanges skipped = new SkippedRanges();
    List.of(lost(1, 2), lost(6, 7), lost(3, 5), lost(2, 6)).forEach(skipped::add);
    assertThat(skipped.all()).containsExactly(lost(1, 7));
    for (long i = 1; i <= SkippedRanges.MAX; i++) {
      skipped.add(lost(10 * i, 10 * i));
    }
    assertThat(skipped.all()).hasSize(SkippedRanges.MAX).startsWith(lost(10, 10));
  }
}
