package io.fencewire.service.table;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.TOPIC;
import static io.fencewire.service.history.SyncSamples.batch;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.NetworkBatchFilter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A save writes what has changed, and the files open as the table that was saved last. */
class TableChangeFileTest {
  private static final String STEM = "bb5392d85a72b95c20b848b2404b1cbc";
  private static final String CHANGES = STEM + TableChangeFile.ENDING;
  private static final Path SAMPLES = Path.of("src/test/resources/released/files/table-changes");
  private static final int KEYS = 40;

  private final ForgetfulDisk disk = new ForgetfulDisk();
  private final TableStore store = TableStores.on(disk, NetworkBatchFilter.any());

  /** Each step replaces a value, and changes each field of the coverage. */
  private static Saved table(int step) {
    Random random = new Random(step);
    List<List<LogRange>> lists = new ArrayList<>();
    for (int i = 0; i < 7; i++) {
      lists.add(List.of(new LogRange(LOG, 1 + random.nextInt(9), 10 + random.nextInt(9))));
    }
    return new Saved(
        LongStream.rangeClosed(step + 1L, (long) step + KEYS)
            .mapToObj(number -> new Kept(
                batch(LOG, number, 100, 0).batch(),
                List.of(new Mark(0, "k" + number % KEYS, number % 3 == 0))))
            .toList(),
        new Coverage(
            lists.get(0),
            lists.get(1),
            lists.get(2),
            lists.get(3),
            lists.get(4),
            Map.of(LOG, step / 2L),
            step,
            step + 1L,
            List.of("k" + step),
            lists.get(5),
            lists.get(6),
            Bytes.EMPTY));
  }

  private void save(int... steps) throws IOException {
    for (int step : steps) {
      store.saveChanges(TOPIC, "open", () -> table(step));
    }
  }

  private Saved reopened() throws IOException {
    return Objects.requireNonNull(
        TableStores.on(disk, NetworkBatchFilter.any()).load(TOPIC, "open", 0));
  }

  @Test
  void mostSavesLeaveTheSnapshotAsItIs() throws IOException {
    int snapshots = 0;
    for (int step = 0; step < 30; step++) {
      save(step);
      assertThat(reopened()).isEqualTo(table(step));
      snapshots += disk.has(CHANGES) ? 0 : 1;
    }
    assertThat(snapshots).isBetween(2, 10);
  }

  @Test
  void aTornRecordLosesOnlyItselfAndHidesNoLaterSave() throws IOException {
    save(0, 1, 2);
    byte[] whole = disk.readAll(CHANGES);
    disk.replace(CHANGES, Arrays.copyOf(whole, whole.length - 1));
    TableStore next = TableStores.on(disk, NetworkBatchFilter.any());

    assertThat(next.load(TOPIC, "open", 0)).isEqualTo(table(1));
    next.saveChanges(TOPIC, "open", () -> table(3));
    assertThat(reopened()).isEqualTo(table(3));
  }

  @Test
  void theChangesOfAnEarlierSnapshotAreIgnored() throws IOException {
    save(0, 1);
    byte[] earlier = disk.readAll(CHANGES);
    store.save(TOPIC, "open", () -> table(5));
    assertThat(disk.has(CHANGES)).isFalse();
    disk.replace(CHANGES, earlier);

    assertThat(reopened()).isEqualTo(table(5));
  }

  @Test
  void aPurgeDeletesBothFiles() throws IOException {
    save(0, 1);
    store.delete(TOPIC);
    assertThat(disk.names()).isEmpty();

    save(2);
    assertThat(reopened()).isEqualTo(table(2));
  }

  @Test
  void theSampleOpensWhole() throws IOException {
    for (String file : List.of(STEM + TableFile.ENDING, CHANGES)) {
      disk.replace(file, Files.readAllBytes(SAMPLES.resolve(file)));
    }

    assertThat(reopened()).isEqualTo(table(2));
  }
}
