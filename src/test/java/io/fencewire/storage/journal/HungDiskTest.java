package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.FaultyDisk;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.storage.file.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that neither fails nor answers. */
class HungDiskTest {
  @Test
  void aHangInAnyWriteOfAStepIsAFailureUntilItEnds(@TempDir Path folder) throws IOException {
    AtomicLong now = new AtomicLong();
    AtomicReference<DiskJournal> watched = new AtomicReference<>();
    Map<String, Boolean> noticed = new HashMap<>();
    StorageDirectory disk = FaultyDisk.wrap(StorageDirectory.folder(folder), operation -> {
      if (watched.get() != null) {
        now.addAndGet(30_000_000_000L);
        noticed.merge(operation, watched.get().isFailing(), Boolean::logicalAnd);
      }
      return false;
    });
    JournalContext context = new JournalContext(
        NetworkBatchFilter.any(), null, 1 << 20, () -> 1, now::get, new Random(1));
    try (DiskJournal journal =
        DiskJournal.openStepped(disk, JournalOptions.NONE.in(folder), context, () -> {})) {
      journal.want("orders");
      journal.raiseFloor(Batches.LOG, 5);
      watched.set(journal);
      journal.awaitFsync();
      watched.set(null);
      assertThat(noticed).containsKey("fsync log").doesNotContainValue(false);
      assertThat(journal.isFailing()).isFalse();
    }
  }
}
