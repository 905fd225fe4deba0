package io.fencewire.service.table;

import static io.fencewire.service.history.SyncSamples.LOG;
import static io.fencewire.service.history.SyncSamples.TOPIC;
import static io.fencewire.service.history.SyncSamples.batch;
import static io.fencewire.service.history.SyncSamples.log;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.PackedLogMap;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.journal.ForgetfulDisk;
import io.fencewire.storage.journal.NetworkBatchFilter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The sample of a table file with a trailer opens whole. */
class TableFileTest {
  private static final Path SAMPLE =
      Path.of("src/test/resources/released/files/table/bb5392d85a72b95c20b848b2404b1cbc.table");

  static final Bytes NETWORK = Bytes.parse("5a".repeat(32));

  /** No two fields are equal, so a change of their order shows. */
  static final Saved CONTENT = new Saved(
      List.of(
          new Kept(batch(LOG, 1, 8, 0).batch(), List.of(new Mark(0, "café", false))),
          new Kept(batch(LOG, 2, 3, 0).batch(), List.of(new Mark(0, "tea", true)))),
      new Coverage(
          List.of(new LogRange(LOG, 1, 2), new LogRange(log(2, 1), 4, 6)),
          List.of(new LogRange(LOG, 3, 20)),
          List.of(new LogRange(LOG, 21, 22)),
          List.of(new LogRange(log(2, 1), 1, 3)),
          List.of(new LogRange(LOG, 5, 9)),
          Map.of(LOG, 1_800_000_000_001L),
          1_800_000_000_002L,
          1_800_000_000_003L,
          List.of("café"),
          List.of(),
          List.of(),
          Bytes.EMPTY));

  @Test
  void theSampleOpensWithItsValuesItsNetworkAndItsCoverage() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    disk.replace(SAMPLE.getFileName().toString(), Files.readAllBytes(SAMPLE));
    // No signature passes, so only the trailer can say that the batches are of this network.
    TableStore store = TableStores.on(disk, new NetworkBatchFilter(NETWORK, batch -> false));

    Saved opened = Objects.requireNonNull(store.load(TOPIC, "open", 7));

    assertThat(TableFile.decode(Files.readAllBytes(SAMPLE)).table()).isEqualTo(CONTENT);
    assertThat(opened.batches()).isEqualTo(CONTENT.batches());
  }

  @Test
  void onlyThePurgeOfItsOwnTopicEmptiesADamagedTable() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    byte[] damaged = Files.readAllBytes(SAMPLE);
    damaged[damaged.length - 1] ^= 1;
    disk.replace(SAMPLE.getFileName().toString(), damaged);
    TableStore store = TableStores.on(disk, NetworkBatchFilter.any());
    String copy = SAMPLE.getFileName() + ".1.damaged";

    store.delete("another topic");
    assertThat(disk.readAll(copy)).isEqualTo(damaged);
    store.delete(TOPIC);
    assertThat(disk.readAll(copy)).isEmpty();
  }

  @Test
  void aFailedLastSaveIsRetriedUnlessItsTopicIsPurged() throws Exception {
    for (boolean isPurged : List.of(false, true)) {
      ForgetfulDisk disk = new ForgetfulDisk();
      DirectoryGuard guard = DirectoryGuard.withoutClocks(disk);
      TableStore store = new TableStore(disk, guard, NetworkBatchFilter.any());
      disk.leave(0);
      assertThatThrownBy(() -> store.save(TOPIC, "open", () -> CONTENT))
          .hasMessageContaining("No space");
      assertThat(store.load(TOPIC, "open", 0)).isEqualTo(CONTENT);
      store.delete(isPurged ? TOPIC : "another topic");
      disk.leave(Long.MAX_VALUE);
      guard.close();

      assertThat(TableStores.on(disk, NetworkBatchFilter.any()).load(TOPIC, "open", 0))
          .isEqualTo(isPurged ? null : CONTENT);
      assertThat(guard.failingFiles()).isEmpty();
    }
  }

  @Test
  void aTableOfAnotherNetworkIsNotListedButItsTopicStaysInUse() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    disk.replace(SAMPLE.getFileName().toString(), Files.readAllBytes(SAMPLE));
    TableStore store =
        TableStores.on(disk, new NetworkBatchFilter(Bytes.parse("6b".repeat(32)), batch -> true));

    assertThat(store.list()).isEmpty();
    assertThat(store.topics()).containsExactly(TOPIC);
  }

  @Test
  void aFileWithoutItsNameIsListedAndGetsTheNameWhenItIsSaved() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    disk.replace(SAMPLE.getFileName().toString(), Files.readAllBytes(SAMPLE));
    NetworkBatchFilter network = new NetworkBatchFilter(NETWORK, batch -> false);
    TableStore store = TableStores.on(disk, network);

    TableStore.StoredTable old = store.list().get(0);
    assertThat(old.name()).isNull();
    assertThat(old.isOf(TOPIC, "open")).isTrue();

    store.save(TOPIC, "open", () -> CONTENT);
    assertThat(TableStores.on(disk, network).list())
        .isEqualTo(store.list())
        .extracting(TableStore.StoredTable::name)
        .containsExactly("open");
  }

  @Test
  void aNameThatDoesNotFitIsOmitted() throws Exception {
    String longest = "é".repeat(32_767) + "n";

    assertThat(TableFile.encode(CONTENT, NETWORK, longest + "n"))
        .hasSameSizeAs(TableFile.encode(CONTENT, NETWORK, ""));
    assertThat(TableFile.decode(TableFile.encode(CONTENT, NETWORK, longest)))
        .isEqualTo(new TableFile.Content(CONTENT, NETWORK, longest, false));
  }

  @Test
  void finishedLogsAreSaved() throws Exception {
    PackedLogMap finished = new PackedLogMap();
    finished.put(log(3, 1), 9, 4);
    List<LogRange> none = List.of();
    Saved table = new Saved(
        CONTENT.batches(),
        new Coverage(
            none,
            none,
            none,
            none,
            none,
            Map.of(),
            0,
            0,
            List.of(),
            none,
            none,
            finished.encode()));
    assertThat(TableFile.decode(TableFile.encode(table, NETWORK, "")))
        .isEqualTo(new TableFile.Content(table, NETWORK, null, false));
  }

  @Test
  void whatRelease3HasAppliedIsReadOnceMore() throws Exception {
    ForgetfulDisk disk = new ForgetfulDisk();
    disk.replace(SAMPLE.getFileName().toString(), Files.readAllBytes(SAMPLE));
    TableStore store = TableStores.on(disk, new NetworkBatchFilter(NETWORK, batch -> false));

    Coverage opened = store.load(TOPIC, "open", 7).coverage();
    assertThat(opened.applied()).isEmpty();
    assertThat(opened.covered()).isEqualTo(CONTENT.coverage().known());

    store.save(TOPIC, "open", () -> CONTENT);
    assertThat(store.load(TOPIC, "open", 7)).isEqualTo(CONTENT);
  }
}
