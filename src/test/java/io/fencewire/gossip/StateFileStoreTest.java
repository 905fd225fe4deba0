package io.fencewire.gossip;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.copy.CopyFile;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.journal.DiskJournal;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.JournalContext;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.NetworkBatchFilter;
import io.fencewire.storage.replica.IncrementalFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StateFileStoreTest {
  private static final String DELTA = IncrementalFile.deltaName(CopyFile.NAME);

  private final Vertx vertx = Vertx.vertx();
  private final ForgetfulDisk disk = new ForgetfulDisk();

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  @Test
  void aDeltaStaysUntilItsWholeFileIsReplaced() throws IOException {
    DiskJournal journal = DiskJournal.openStepped(
        disk,
        JournalOptions.NONE.keeping(1 << 20),
        new JournalContext(
            NetworkBatchFilter.any(),
            PeerId.of(new byte[PeerId.SIZE]),
            1 << 20,
            () -> 0,
            () -> 0,
            new Random(1)),
        () -> {});
    StateFileStore files =
        new StateFileStore(journal, new DiskExecutor(vertx), new FailureLog("test", () -> 0));
    files.save(CopyFile.NAME, new byte[10_000]);
    await(files.append(DELTA, new byte[] {1}, true));
    byte[] saved = disk.readAll(DELTA);

    disk.leave(5_000);
    files.save(CopyFile.NAME, new byte[20_000]);
    files.delete(DELTA);
    await(files.whenSaved());
    disk.leave(Long.MAX_VALUE);
    boolean isAppended =
        await(files.append(DELTA, new byte[] {2}, true).map(true).otherwise(false));

    assertThat(isAppended).as("its record would fit no file on the disk").isFalse();
    assertThat(disk.readAll(DELTA)).isEqualTo(saved);

    files.save(CopyFile.NAME, new byte[20_000]);
    files.delete(DELTA);
    await(files.whenSaved());

    assertThat(disk.has(DELTA)).isFalse();
    journal.close();
  }
}
