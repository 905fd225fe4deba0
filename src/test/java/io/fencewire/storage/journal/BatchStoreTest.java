package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.StoreFixture.batch;
import static io.fencewire.storage.journal.StoreFixture.log;
import static io.fencewire.storage.journal.StoreFixture.whole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.VerdictMask;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The store's rules for fetched batches, damage and floors, and what a read costs. */
class BatchStoreTest {
  private static final int MIB = 1 << 20;
  private static final long YEAR = Duration.ofDays(365).toMillis();

  @Test
  void aFullStoreTakesNewerBatchesAndEvictsNothingForOlderOnes() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.live(1, 1, 600, RetentionClass.WANTED);
    store.pass(60_000);
    assertThat(store.fetch(2, 200, YEAR, RetentionClass.WANTED)).isEqualTo(AddResult.STORED);
    assertThat(store.fetch(3, 1_000, 2 * YEAR, RetentionClass.WANTED))
        .isIn(AddResult.STORED, AddResult.TOO_OLD);
    assertThat(store.numbers(1)).hasSize(600);
    assertThat(store.read(2)).hasSize(200).allMatch(one -> one.age() == YEAR);
    assertThat(store.fetch(4, 500, 1_000, RetentionClass.WANTED)).isEqualTo(AddResult.STORED);
    assertThat(store.numbers(2)).isEmpty();
    assertThat(store.numbers(1)).hasSizeBetween(200, 400).endsWith(600L);
    assertThat(store.fetch(5, 100, YEAR, RetentionClass.WANTED)).isEqualTo(AddResult.TOO_OLD);
    assertThat(store.journal.fetchAgeMax(RetentionClass.WANTED)).isBetween(60_000L, 61_000L);
    assertThat(store.journal.bytes()).isLessThanOrEqualTo(MIB);
    store.live(1, 601, 700, RetentionClass.WANTED);
    assertThat(store.numbers(4)).hasSize(500);
  }

  @Test
  void aTopicIsAsOldAsItsFirstPublishAndNotItsFirstArrival() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    long first = store.now() - 60_000;
    for (int number = 1; number <= 3; number++) {
      long published = first + (number - 1) * 1_000L;
      store.journal.addLive(
          batch(1, number, 10),
          published * BatchStore.ORDER_PER_MILLI,
          RetentionClass.WANTED,
          false);
      assertThat(store.journal.size("topic 0").oldestMillis()).isEqualTo(first);
      store.journal.awaitFsync();
      assertThat(store.journal.size("topic 0").oldestMillis()).isEqualTo(first);
    }
    store.restart();
    assertThat(store.journal.size("topic 0").oldestMillis()).isEqualTo(first);
    assertThat(store.journal.size("topic 0").newestMillis()).isEqualTo(first + 2_000);

    // Backfill sorts after what an application has seen, so its order key is too late.
    long order = store.now() * BatchStore.ORDER_PER_MILLI;
    store.journal.addFetched(new StoredBatch(batch(2, 1, 10), YEAR, order), RetentionClass.WANTED);
    store.journal.awaitFsync();
    assertThat(store.journal.size("topic 1").oldestMillis()).isEqualTo(store.now() - YEAR);
  }

  @Test
  void indexFilesDoNotFillAVolumeThatHasSpaceForTheMessages() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.disk.resize(MIB + MIB / 8);

    addSmallBatches(store);

    assertThat(store.journal.failures().count()).isZero();
    assertThat(store.journal.bytes()).isGreaterThan(MIB * 3 / 4);
  }

  @Test
  void aVolumeThatIndexFilesHaveFilledOpensWholeAndRecovers() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    addSmallBatches(store);
    store.restart();
    List<Long> before = store.numbers(1);
    store.disk.resize(MIB + MIB / 16);
    store.restart();
    assertThat(store.numbers(1)).isEqualTo(before);

    store.live(2, 1, 1, RetentionClass.WANTED);
    store.pass(10_000);

    assertThat(store.journal.trouble()).isEmpty();
  }

  private static void addSmallBatches(StoreFixture store) throws IOException {
    for (int number = 1; number <= 8_000; number++) {
      store.journal.addLive(batch(1, number, 10), number, RetentionClass.WANTED, false);
      store.pass(10);
    }
    store.journal.awaitFsync();
  }

  @Test
  void fetchedBatchesWaitUntilOwnOnesHaveAReplica() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.live(0, 1, 880, RetentionClass.WANTED);
    store.restart();
    assertThat(store.fetch(2, 200, 0, RetentionClass.WANTED)).isEqualTo(AddResult.LATER);
    assertThat(store.journal.fetchAgeMax(RetentionClass.WANTED)).isNegative();
    assertThat(store.numbers(0)).hasSize(880);
    RangeSet replicated = new RangeSet();
    replicated.add(1, 400);
    store.journal.markReplicated(log(0), replicated);
    assertThat(store.fetch(2, 200, 0, RetentionClass.WANTED)).isEqualTo(AddResult.STORED);
    store.fetch(3, 1_000, 0, RetentionClass.WANTED);
    assertThat(store.journal.floor(log(0))).isBetween(200L, 400L);
  }

  @Test
  void fetchedBatchesOfOtherTopicsLeaveThreeQuartersToThoseInUse() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.fetch(2, 1_000, 0, RetentionClass.OTHERS);
    store.journal.close();
    store.files(".idx").forEach(store.disk::delete);
    store.restart();
    assertThat(store.fetch(4, 600, YEAR, RetentionClass.WANTED)).isEqualTo(AddResult.STORED);
    store.fetch(3, 1_000, 0, RetentionClass.OTHERS);
    assertThat(store.numbers(4)).hasSize(600);
  }

  @Test
  void aBusyQueueStopsPullsLongBeforeItRefusesBatches() throws IOException {
    DiskJournal journal = new StoreFixture(1 << 30).journal;
    int afterStop = 0;
    for (int i = 1;
        journal.addFetched(new StoredBatch(batch(1, i, MIB), 0, i), RetentionClass.WANTED)
            == AddResult.STORED;
        i++) {
      afterStop += journal.fetchAgeMax(RetentionClass.WANTED) < 0 ? 1 : 0;
    }
    assertThat(afterStop).isBetween(8, 16);
    assertThat(journal.addLive(batch(2, 1, 10), 1, RetentionClass.WANTED, false))
        .isTrue();
  }

  @Test
  void aDamagedRecordLeavesWithoutAFloorAndCanBeStoredAgain() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.live(1, 1, 3, RetentionClass.WANTED);
    store.restart();
    store.disk.damage(store.files(".log").get(0), 1_500);
    assertThat(store.numbers(1)).containsExactly(1L, 3L);
    assertThat(store.journal.takeRemoved()).containsExactly(new LogRange(log(1), 2, 2));
    assertThat(store.journal.damaged())
        .isEqualTo(SegmentWriter.RECORD + batch(1, 2, 1_000).size());
    store.restart();
    assertThat(store.journal.inventory().logs().get(0).batches().count()).isEqualTo(2);
    assertThat(store.journal.floor(log(1))).isZero();
    store.fetch(1, 3, 0, RetentionClass.WANTED);
    assertThat(store.numbers(1)).containsExactly(1L, 2L, 3L);
  }

  @Test
  void aReadErrorRemovesNothing() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.live(1, 1, 3, RetentionClass.WANTED);
    store.restart();
    store.disk.failReads(true);
    assertThatThrownBy(() -> store.read(1)).isInstanceOf(IOException.class);
    store.disk.failReads(false);
    assertThat(store.journal.takeRemoved()).isEmpty();
    assertThat(store.numbers(1)).hasSize(3);
  }

  @Test
  void whatTheQueueDropsIsReportedWithoutAFloor() throws IOException {
    StoreFixture store = new StoreFixture(1, MIB, null, 3_000);
    store.disk.leave(0);
    store.live(1, 1, 10, RetentionClass.WANTED);
    assertThat(store.journal.takeRemoved()).containsExactly(new LogRange(log(1), 1, 8));
    assertThat(store.numbers(1)).containsExactly(9L, 10L);
    assertThat(store.journal.floor(log(1))).isZero();
    assertThat(store.fetch(2, 1, 0, RetentionClass.WANTED)).isEqualTo(AddResult.LATER);
  }

  @Test
  void theTimerRemovesExpiredBatches() throws IOException {
    StoreFixture store = new StoreFixture(1, MIB, Duration.ofMinutes(1), MIB);
    store.live(1, 1, 10, RetentionClass.WANTED);
    store.pass(59_995);
    assertThat(store.journal.takeRemoved()).containsExactly(new LogRange(log(1), 1, 5));
    assertThat(store.journal.floor(log(1))).isEqualTo(5);
    assertThat(store.fetch(2, 1, 60_001, RetentionClass.WANTED)).isEqualTo(AddResult.TOO_OLD);
  }

  @Test
  void floorsVerdictsAndTheIdSurviveAPowerCutInABoundedFile() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    long id = store.journal.inventory().store();
    RefusedBatch refused = new RefusedBatch(log(2), "topic 1", 3, 5, 7, VerdictMask.NONE);
    store.journal.addRefused(refused);
    for (int floor = 1; floor <= 20_000; floor++) {
      store.journal.raiseFloor(log(1), floor);
      store.pass(10);
    }
    store.pass(1_000);
    assertThat(store.disk.readAll(StateFile.NAME).length).isLessThan(64 * 1024);
    store.disk.leave(100); // enough for one change
    store.journal.raiseFloor(log(3), 9);
    store.pass(1_000);
    store.cutPower();
    assertThat(store.journal.inventory())
        .isEqualTo(new Inventory(id, List.of(), List.of(refused), List.of(), List.of()));
    assertThat(store.journal.floor(log(1))).isEqualTo(20_000);
    assertThat(store.journal.floor(log(3))).isEqualTo(9);
    store.journal.delete("topic 1");
    assertThat(store.disk.readAll(StateFile.NAME))
        .asString(StandardCharsets.ISO_8859_1)
        .doesNotContain("topic 1");
  }

  @Test
  void theOldestFloorIsForgottenAtTheLimit() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    for (int log = 0; log <= StateFile.FLOORS_MAX; log++) {
      store.journal.raiseFloor(log(log), 7);
    }
    store.restart();
    assertThat(store.journal.floor(log(0))).isZero();
    assertThat(store.journal.floor(log(1))).isEqualTo(7);
  }

  @Test
  void theFirstFormatOfIndexAndStateFilesIsRead() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.journal.close();
    try (Stream<Path> files = Files.list(Path.of("src/test/resources/released/files/indexed"))) {
      for (Path file : files.toList()) {
        store.disk.write(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    store.restart();
    assertThat(store.disk.bytesRead()).as("no segment was scanned").isLessThan(1_000);
    assertThat(store.numbers(1)).containsExactly(1L, 2L);
    assertThat(store.read(2)).map(StoredBatch::order).containsExactly(1L, 2L);
    assertThat(store.journal.floor(log(3))).isEqualTo(5);
    assertThat(store.journal.inventory().refused())
        .containsExactly(new RefusedBatch(log(1), "topic 0", 3, 5, 7, VerdictMask.NONE));
  }

  @Test
  void rangesShareTheBytesOfARead() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    store.live(1, 1, 10, RetentionClass.WANTED);
    store.live(2, 1, 10, RetentionClass.OTHERS);
    List<LogRange> both = List.of(whole(2), whole(1));
    assertThat(store.journal.read(both, 5_000))
        .map(one -> one.batch().log().run())
        .containsExactly(2L, 2L, 1L, 1L);
    assertThat(store.journal.read(both, 1_500)).hasSize(2);
    assertThat(store.journal.read(both, 1)).hasSize(1);
  }

  @Test
  void aThousandReadersReadTheJournalAboutOnce() throws IOException {
    StoreFixture store = new StoreFixture(1 << 30);
    for (int i = 0; i < 22_000; i++) {
      store.journal.addLive(
          batch(i % 1_000 * 2, i / 1_000 + 1, 100),
          store.now() * BatchStore.ORDER_PER_MILLI,
          RetentionClass.WANTED,
          false);
      store.pass(1);
    }
    store.restart();
    for (int topic = 0; topic < 1_000; topic++) {
      assertThat(store.read(2 * topic)).hasSize(22);
    }
    assertThat(store.disk.bytesRead())
        .isBetween(store.journal.bytes(), store.journal.bytes() * 6 / 5);
  }

  @Test
  void aMixedBatchIsFoundAlthoughRelease3HasLeftItOutOfTheIndex() throws IOException {
    StoreFixture store = new StoreFixture(MIB);
    Batch mixed =
        batch(1, 1, 10).withVerdicts(new VerdictMask(BitSet.valueOf(new byte[] {1}), new BitSet()));
    store.journal.addRefused(RefusedBatch.of(mixed));
    store.journal.addLive(
        mixed, store.now() * BatchStore.ORDER_PER_MILLI, RetentionClass.WANTED, false);
    store.journal.close();
    SegmentInfo segment = store.disk.names().stream()
        .map(SegmentInfo::of)
        .filter(Objects::nonNull)
        .findFirst()
        .orElseThrow();
    byte[] records = store.disk.readAll(segment.name());
    SegmentIndex empty = new SegmentIndex();
    empty.summary.bytes = records.length;
    empty.summary.syncMarker =
        ByteBuffer.wrap(records).order(ByteOrder.LITTLE_ENDIAN).getInt(12);
    byte[] index = IndexFile.encode(empty, NetworkBatchFilter.any().id());
    index[Long.BYTES] = 2;
    store.disk.write(segment.indexName(), index);

    store.restart();

    assertThat(store.numbers(1)).containsExactly(1L);
    assertThat(store.disk.readAll(segment.indexName())[Long.BYTES])
        .as("with an index that it can read, release 3 delivers the refused messages")
        .isNotEqualTo((byte) 2);
  }

  @Test
  void aClockStepWhileABatchWaitsForTheDiskChangesNoAge() throws IOException {
    StoreFixture stepped = new StoreFixture(64 << 20);
    stepped.journal.addLive(StoreFixture.batch(1, 1, 10), 1, RetentionClass.WANTED, false);
    stepped.clockStep = 400_000;
    stepped.live(1, 2, 2, RetentionClass.WANTED);
    stepped.pass(5_000);
    stepped.live(1, 3, 3, RetentionClass.WANTED);

    assertThat(stepped.read(1)).extracting(one -> one.age() / 1_000).containsExactly(5L, 5L, 0L);
  }
}
