package io.fencewire.storage.journal;

import static io.fencewire.storage.journal.RetentionClass.OTHERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** However a segment's damage is found, it is set aside, and the end of its log stays known. */
class SegmentRecoveryTest {
  private static final int MIB = 1 << 20;

  private final StoreFixture store = new StoreFixture(1, 16 * MIB, Duration.ofHours(1), MIB);
  private final String segment;

  SegmentRecoveryTest() throws IOException {
    store.live(2, 1, 2, OTHERS);
    store.live(1, 1, 10, OTHERS);
    segment = store.files(".log").get(0);
  }

  private void damageLastRecord() throws IOException {
    store.disk.damage(segment, (int) store.journal.bytes() - 200);
  }

  private List<String> damage() {
    return store.journal.guard().damagedFiles();
  }

  private void assertLastBatchIsKnownLost() throws IOException {
    store.restart();
    assertThat(store.journal.inventory().lost())
        .map(end -> end.topic() + ": " + end.number() + ", " + end.nextMessage())
        .containsExactly("topic 0: 10, 21");
    assertThat(store.numbers(1)).hasSize(9);
    assertThat(damage()).isNotEmpty();
  }

  @Test
  void aZeroedFirstBlockCostsOnlyItsRecords() throws IOException {
    store.journal.close();
    byte[] content = store.disk.readAll(segment);
    Arrays.fill(content, 0, 4_096, (byte) 0);
    store.disk.write(segment, content);
    store.files(".idx").forEach(store.disk::delete);
    store.restart();

    assertThat(store.numbers(1)).containsExactly(3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
    assertThat(store.disk.readAll(store.files(".damaged").get(0))).isEqualTo(content);
    assertThat(store.disk.readAll(segment))
        .asString(StandardCharsets.ISO_8859_1)
        .startsWith("fwjournl");
  }

  @Test
  void aReadFindsItAndAFetchEndsTheLoss() throws IOException {
    store.restart();
    damageLastRecord();
    store.read(1);
    assertLastBatchIsKnownLost();

    store.fetch(1, 10, 0, OTHERS);
    store.restart();

    assertThat(store.journal.inventory().lost()).isEmpty();
  }

  @Test
  void theScrubberFindsItWithoutARead() throws IOException {
    store.restart();
    damageLastRecord();
    store.journal.scrubber().step();

    assertThat(store.journal.scrubber().isDone()).isTrue();
    assertLastBatchIsKnownLost();
  }

  @Test
  void aSplitFindsIt() throws IOException {
    store.restart();
    damageLastRecord();
    store.restart(new RetentionRule("topic 1", MIB, null));

    assertLastBatchIsKnownLost();
  }

  @Test
  void aMergeFindsIt() throws IOException {
    store.restart();
    damageLastRecord();
    for (int run = 1; run <= SegmentMerger.SEGMENTS_MIN; run++) {
      store.live(4, run, run, OTHERS);
      store.restart();
    }

    assertLastBatchIsKnownLost();
  }

  @Test
  void thePurgeOfAnotherTopicFindsItAndLeavesNoCopyOfThatTopic() throws IOException {
    store.restart();
    damageLastRecord();
    store.journal.delete("topic 1");

    assertLastBatchIsKnownLost();
    for (String file : store.disk.names()) {
      assertThat(store.disk.readAll(file))
          .asString(StandardCharsets.ISO_8859_1)
          .as(file)
          .doesNotContain("topic 1");
    }
  }

  @Test
  void aStartOnAFullDiskKeepsTheIndexThatKnowsTheLoss() throws IOException {
    store.journal.close();
    store.disk.write(
        segment, Arrays.copyOf(store.disk.readAll(segment), (int) store.journal.bytes() - 200));
    store.disk.leave(0);
    store.restart();
    store.journal.close();
    store.disk.leave(Long.MAX_VALUE);

    assertLastBatchIsKnownLost();
  }

  @Test
  void aCopyExpiresWithItsMessages() throws IOException {
    damageLastRecord();
    store.read(1);
    String copy = store.files(".damaged").get(0);
    store.pass(Duration.ofMinutes(59).toMillis());
    assertThat(store.disk.readAll(copy)).isNotEmpty();

    store.pass(Duration.ofMinutes(2).toMillis());

    assertThat(store.disk.readAll(copy)).isEmpty();
  }

  @Test
  void aFlippedBitInTheLastRecordBeforeACrashIsDamage() throws IOException {
    byte[] text = "x".repeat(600).getBytes(StandardCharsets.UTF_8);
    Batch last = Batch.signed(
        Bytes.EMPTY,
        StoreFixture.log(1),
        11,
        21,
        1,
        "topic 0",
        List.of(Bytes.wrap(text)),
        digest -> Bytes.wrap(Arrays.copyOf(text, 64)));
    store.journal.addLive(last, 1, OTHERS, false);
    store.journal.awaitFsync();
    damageLastRecord();
    store.cutPower();

    assertThat(damage()).singleElement().asString().contains("messages of 'topic 0'");
    assertThat(store.journal.inventory().lost())
        .map(BatchStore.LostEnd::nextMessage)
        .containsExactly(22L);
  }

  @Test
  void aLongRunOfZerosIsNoTornWrite() throws IOException {
    store.live(1, 11, 100, OTHERS);
    byte[] content = store.disk.readAll(segment);
    Arrays.fill(content, 8_192, content.length, (byte) 0);
    store.disk.replace(segment, content);
    store.cutPower();

    assertThat(damage()).singleElement().asString().contains("bytes are unreadable");
  }

  @Test
  void aSegmentThatWasEvictedDuringABackupIsAGapButNoDamage() throws IOException {
    store.journal.raiseFloor(StoreFixture.log(8), 1);
    store.restart();
    store.live(4, 1, 1, OTHERS);
    ForgetfulDisk backup = new ForgetfulDisk();
    for (String file : store.disk.names()) {
      backup.write(file, store.disk.readAll(file));
    }
    backup.delete(segment);
    store.disk = backup;
    store.restart();

    assertThat(store.journal.inventory().lost())
        .map(BatchStore.LostEnd::number)
        .containsExactly(2L, 10L);
    assertThat(damage()).isEmpty();
  }

  @Test
  void aWriteThatACrashTearsAtAnySectorIsNoDamage() throws IOException {
    byte[] whole = store.disk.readAll(segment);
    for (int size = 512; size < whole.length; size += 512) {
      for (int fileSize : List.of(size, whole.length)) {
        store.disk = new ForgetfulDisk();
        store.disk.write(segment, Arrays.copyOf(Arrays.copyOf(whole, size), fileSize));
        store.restart();

        assertThat(damage()).as("torn at %d of %d", size, fileSize).isEmpty();
      }
    }
  }

  @ParameterizedTest(name = "{0} bytes of the segment and {1} of its index are left; -1 is no file")
  @CsvSource({"-1, -1", "-1, 0", "0, 0", "5000, -1"})
  void aSegmentThatIsLostWithItsIndexIsDamage(int segmentBytes, int indexBytes) throws IOException {
    store.journal.close();
    truncate(store.files(".idx").get(0), indexBytes);
    truncate(segment, segmentBytes);
    store.restart();

    assertThat(damage()).singleElement().asString().contains(segment, "may get no gap");
  }

  private void truncate(String file, int bytes) throws IOException {
    if (bytes < 0) {
      store.disk.delete(file);
    } else {
      store.disk.replace(file, Arrays.copyOf(store.disk.readAll(file), bytes));
    }
  }

  @Test
  void aReadErrorThatStaysIsDamage() throws IOException {
    store.restart();
    store.disk.failReads(true);
    store.journal.scrubber().step();
    assertThat(damage()).isEmpty();

    while (!store.journal.scrubber().isDone()) {
      store.journal.scrubber().step();
    }

    assertThat(damage()).singleElement().asString().contains("Input/output error");
  }

  /** Release 4 leaves the list of segments as it finds it. */
  @Test
  void segmentsThatExpireOrMergeDuringARollbackAreNoDamage() throws IOException {
    for (boolean expires : List.of(true, false)) {
      store.live(expires ? 4 : 6, 1, 1, OTHERS);
      store.journal.close();
      byte[] outdated = store.disk.readAll("segments.state");
      String oldest = store.files(".log").get(0);
      store.restart();
      if (expires) {
        store.pass(Duration.ofHours(2).toMillis());
      }
      for (int run = 1; !expires && run <= SegmentMerger.SEGMENTS_MIN; run++) {
        store.live(8, run, run, OTHERS);
        store.restart();
      }
      store.journal.close();
      store.disk.replace("segments.state", outdated);
      store.restart();

      assertThat(store.files(".log")).doesNotContain(oldest);
      assertThat(damage()).isEmpty();
    }
  }
}
