package io.fencewire.service.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.AddLetter;
import io.fencewire.bus.message.ReaderMessage.ReaderChanges;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.RevocationMark;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batches;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StateFileCodec;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.LetterMarker;
import io.fencewire.storage.journal.OffsetFile;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A reader's start, gaps and dead letters are saved and passed on with its offsets. */
class ReaderStoreTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long NO_AGE = NOW - 1;
  private static final LogId LOG = Batches.LOG;

  private final FailureLog failures = new FailureLog("test", () -> 0);

  @TempDir
  private Path folder;

  private StorageDirectory disk;
  private long origins;

  /** Files with this ending can't be written. */
  private String full = "none";

  @BeforeEach
  void open() throws IOException {
    StorageDirectory real = StorageDirectory.folder(folder);
    disk = (StorageDirectory) Proxy.newProxyInstance(
        StorageDirectory.class.getClassLoader(),
        new Class<?>[] {StorageDirectory.class},
        (proxy, method, arguments) -> {
          if (method.getName().matches("replace|update")
              && ((String) arguments[0]).endsWith(full)) {
            throw new IOException("No space left on device");
          }
          try {
            return method.invoke(real, arguments);
          } catch (InvocationTargetException thrown) {
            throw thrown.getTargetException();
          }
        });
  }

  @AfterEach
  void close() throws IOException {
    disk.close();
  }

  private ReaderStore create(@Nullable StorageDirectory on) throws IOException {
    ReaderProgress first = ReaderProgress.startingAt(
        "t", "billing", 0, new ReaderStart(NOW, 0), List.of(new Position(LOG, 3, 3)));
    return ReaderStore.create(
        on == null ? null : directory(),
        first,
        ReaderRole.PLAIN,
        ++origins,
        NOW,
        failures,
        clocks());
  }

  private ReaderDirectory directory() throws IOException {
    return new ReaderDirectory(disk, DirectoryGuard.withoutClocks(disk));
  }

  private String file(String ending) throws IOException {
    return disk.names().stream().filter(name -> name.endsWith(ending)).findAny().orElseThrow();
  }

  private ReaderStore load() throws IOException, WireException {
    return ReaderStore.load(
        directory(),
        Objects.requireNonNull(ReaderDirectory.nameOf(disk, file(".reader"))),
        ++origins,
        failures,
        clocks());
  }

  private ReaderProgress afterCrash() throws IOException, WireException {
    ReaderStore loaded = load();
    loaded.close(false);
    return loaded.progress(NOW);
  }

  private static Gap lost(long from, long to) {
    return new Gap(LOG, from, to, Gap.Reason.LOST);
  }

  /** The reader gives a message up, and passes it. */
  private static void giveUp(ReaderStore store, long number) {
    store.add(new AddLetter(
        new MessageId(LOG, number),
        number,
        NOW,
        Bytes.wrap(new byte[1_000]),
        new Letter.Status(Letter.Reason.FAILED, "no such article", 3, false),
        0,
        "",
        null));
    store.put(0, new Position(LOG, number, number + 1));
    store.writeOffsets();
  }

  private static void discard(ReaderStore store, long number) {
    int count = store.withLetters(letters -> letters.discard(new MessageId(LOG, number)));
    assertThat(count).isEqualTo(1);
  }

  private static List<Long> letters(ReaderProgress progress) {
    return progress.letters().letters().stream().map(one -> one.id().number()).toList();
  }

  private static ReaderChanges changes(ReaderStore store) {
    return Objects.requireNonNull(store.takeChanges("a", false, NOW));
  }

  @Test
  void theMarksOfRevokedMessagesCoverWhatWasHandledAndOutlastASeek()
      throws IOException, WireException {
    ReaderStore store = create(disk);
    store.put(0, new Position(LOG, 5, 6));
    LogRange all = new LogRange(LOG, 1, 9);
    store.revoke(List.of(new RevokedRange("t", all, all)), false);
    store.seek(null, List.of(new Position(LOG, 20, 20)), NOW);
    store.close(true);

    LogRange handled = new LogRange(LOG, 3, 5);
    assertThat(afterCrash().revocations())
        .containsExactly(
            new RevocationMark(handled, false, 1), new RevocationMark(handled, true, 1));
  }

  @Test
  void anOffsetIsNotSavedBeforeTheGapThatItPasses() throws Exception {
    ReaderStore store = create(disk);
    store.put(0, new Position(LOG, 3, 4));
    store.writeOffsets();
    store.skip(0, List.of(lost(4, 8)), List.of(new LogRange(LOG, 4, 8)));
    store.put(0, new Position(LOG, 9, 10));
    store.writeOffsets();
    assertThat(afterCrash().offsets()).containsExactly(new Position(LOG, 3, 4));
    store.save();
    assertThat(afterCrash()).isEqualTo(store.progress(NO_AGE));
    store.close(true);
  }

  @Test
  void anOffsetIsNotSavedBeforeTheDeadLetterThatItPassesAlsoOnAFullDisk() throws Exception {
    ReaderStore store = create(disk);
    for (long number = 3; number <= 4; number++) { // the first creates the file, the second appends
      ReaderProgress before = afterCrash();
      giveUp(store, number);
      full = ".letters";
      assertThatThrownBy(store::save).hasMessageContaining("No space");
      assertThat(afterCrash()).isEqualTo(before);
      full = "none";
      store.save();
      assertThat(afterCrash()).isEqualTo(store.progress(NO_AGE));
    }
    store.close(true);
  }

  @Test
  void aCrashBetweenTheTwoFilesOfASeekDoesNotBringTheOldOffsetsBack() throws Exception {
    ReaderStore store = create(disk);
    store.put(0, new Position(LOG, 9, 10));
    store.writeOffsets();
    store.seek(null, List.of(), NOW);
    store.put(0, new Position(LOG, 10, 11)); // the old reader's last message
    store.writeOffsets();
    full = ".reader";
    assertThatThrownBy(store::save).hasMessageContaining("No space");
    store.close(false);
    full = "none";

    store = load();
    assertThat(store.progress(NOW).offsets()).isEmpty();
    store.put(NOW, new Position(LOG, 1, 2));
    store.writeOffsets();
    store.close(true);
    assertThat(afterCrash().offsets()).containsExactly(new Position(LOG, 1, 2));
  }

  @Test
  void aDamagedRecordAndAnIncompleteEndCostOnlyTheirOwnLetters() throws Exception {
    ReaderStore store = create(disk);
    List.of(3L, 4L, 5L).forEach(number -> giveUp(store, number));
    store.close(true);
    Path file = folder.resolve(file(".letters"));
    byte[] content = Files.readAllBytes(file);
    content[500] ^= 1;
    Files.write(file, Arrays.copyOf(content, content.length - 10));

    ReaderStore again = load();
    giveUp(again, 6);
    again.close(true);
    assertThat(letters(afterCrash())).containsExactly(4L, 6L);
  }

  @Test
  void theOffsetGoesBackToADamagedLetterOnlyOnce() throws Exception {
    ReaderStore store = create(disk);
    List.of(3L, 4L, 5L).forEach(number -> giveUp(store, number));
    store.close(true);
    flip(".letters", 1_500);

    ReaderStore again = load();
    assertThat(again.progress(NOW).offsets()).map(Position::message).containsExactly(4L);
    again.put(0, new Position(LOG, 8, 9));
    again.close(true);

    assertThat(afterCrash().offsets()).map(Position::message).containsExactly(9L);
    assertThat(letters(afterCrash())).containsExactly(3L, 5L);
  }

  @Test
  void allOffsetsGoBackIfNoMarkerNamesADamagedLetter() throws Exception {
    ReaderStore store = create(disk);
    LongStream.range(3, LetterMarker.COUNT_MAX + 10).forEach(number -> giveUp(store, number));
    store.close(true);
    flip(".letters", 500);

    assertThat(afterCrash().offsets()).isEmpty();
    assertThat(afterCrash().starts()).containsExactly(new Position(LOG, 3, 3));
  }

  /** The fourth release clears its markers at a stop. */
  @Test
  void withoutMarkersATruncationOfLettersRepeatsAll() throws Exception {
    ReaderStore store = create(disk);
    List.of(3L, 4L, 5L).forEach(number -> giveUp(store, number));
    store.close(true);
    new OffsetFile(disk, file(".reader"), "t", "billing", 0, store.progress(NOW).offsets()).close();
    disk.write(file(".letters"), Arrays.copyOf(disk.readAll(file(".letters")), 1_500));

    assertThat(afterCrash().offsets()).isEmpty();
  }

  @Test
  void aCrashAfterAPurgeIsNoDamage() throws Exception {
    ReaderStore store = create(disk);
    giveUp(store, 3);
    store.save();
    store.purge("t", List.of());

    assertThat(afterCrash().offsets()).map(Position::message).containsExactly(4L);
    assertThat(disk.names()).noneMatch(name -> name.endsWith(".damaged"));
    store.close(false);
  }

  @Test
  void aDeletedReaderLeavesNoLetterInACopy() throws Exception {
    ReaderStore store = create(disk);
    giveUp(store, 3);
    store.close(true);
    flip(".letters", 500);
    afterCrash();

    directory().delete(store.reader());

    assertThat(disk.names()).containsExactly(file(".damaged"), "lock");
    assertThat(disk.readAll(file(".damaged"))).isEmpty();
  }

  private void flip(String ending, int at) throws IOException {
    byte[] content = disk.readAll(file(ending));
    content[at] ^= 1;
    disk.write(file(ending), content);
  }

  @Test
  void theFileOfDeadLettersStaysSmall() throws Exception {
    ReaderStore store = create(disk);
    giveUp(store, 3);
    for (long number = 4; number < 1_000; number++) {
      giveUp(store, number);
      if (number % 20 == 0) {
        store.save();
        store.withLetters(letters -> letters.discard(null));
      }
    }
    store.close(true);
    assertThat(Files.size(folder.resolve(file(".letters")))).isLessThan(150_000);
    assertThat(afterCrash().letters()).isEqualTo(store.progress(NOW).letters());
  }

  @Test
  void aStaleJvmBringsNeitherADiscardedLetterNorAnOldOffsetBack() throws IOException {
    ReaderStore store = create(null);
    ReaderStore stale = create(null);
    giveUp(store, 3);
    giveUp(store, 4);
    stale.merge(store.progress(NOW), NOW);
    stale.withLetters(letters -> letters.retry(null));
    discard(store, 3);
    store.seek(null, List.of(), NOW);

    store.merge(stale.progress(NOW), NOW);
    stale.merge(store.progress(NOW), NOW);
    assertThat(letters(store.progress(NOW))).containsExactly(4L);
    assertThat(store.progress(NOW).offsets()).isEmpty();
    assertThat(stale.progress(NOW)).isEqualTo(store.progress(NOW));
  }

  @Test
  void twoJvmsThatGiveUpOneMessageKeepOneLetter() throws IOException {
    ReaderStore one = create(null);
    ReaderStore other = create(null);
    giveUp(one, 3);
    giveUp(other, 3);
    ReaderProgress ofOne = one.progress(NOW);
    one.merge(other.progress(NOW), NOW);
    other.merge(ofOne, NOW);
    assertThat(letters(one.progress(NOW))).containsExactly(3L);
    assertThat(one.progress(NOW)).isEqualTo(other.progress(NOW));
  }

  @Test
  void anOffsetOfAnotherJvmDoesNotPassALetterThatWasLostOnItsWay() throws IOException {
    ReaderStore store = create(null);
    ReaderStore other = create(null);
    giveUp(store, 3);
    assertThat(other.merge(changes(store), NOW)).isTrue();
    giveUp(store, 4);
    changes(store);
    store.put(0, new Position(LOG, 5, 6));
    store.writeOffsets();
    assertThat(other.merge(changes(store), NOW)).isFalse();
    assertThat(other.progress(NOW).offsets()).containsExactly(new Position(LOG, 3, 4));
  }

  @Test
  void aGapIsNewOnceAndOnlyInItsGeneration() throws IOException {
    ReaderStore store = create(null);
    List<Gap> gaps = List.of(lost(4, 8));

    assertThat(store.skip(1, gaps, List.of())).isEmpty();
    assertThat(store.skip(0, gaps, List.of())).isEqualTo(gaps);
    assertThat(store.skip(0, gaps, List.of())).isEmpty();
  }

  @Test
  void aJvmWhoseClockIsBehindGetsTheGapsAndNoLaterStart() throws IOException {
    ReaderStore store = create(null);
    store.skip(0, List.of(lost(4, 8)), List.of());
    store.put(0, new Position(LOG, 3, 9));
    store.writeOffsets();
    ReaderProgress sent =
        Objects.requireNonNull(store.takeChanges("a", false, NOW + 500)).changes();
    ReaderProgress there = ReaderStore.create(
            null, sent, ReaderRole.PLAIN, 9, 1_000, failures, clocks())
        .progress(1_000);
    assertThat(there.skipped()).containsExactly(lost(4, 8));
    assertThat(there.starts()).containsExactly(new Position(LOG, 3, 3));
    assertThat(Objects.requireNonNull(there.start()).age()).isBetween(500L, 502L);
    assertThat(store.takeChanges("a", false, NOW)).isNull();
  }

  @Test
  void aClockThatWentBackSkipsNothingForItsAge() {
    ReaderState state = new ReaderState(0, new ReaderStart(NOW, 0), NOW);
    assertThat(state.position(NOW - 1).start().ageMax()).isNegative();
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

  @Test
  void unreadableGapsAreEvictedBeforeALostOne() {
    SkippedRanges skipped = new SkippedRanges();
    skipped.add(lost(1, 2));
    for (long i = 1; i <= SkippedRanges.MAX + 1; i++) {
      skipped.add(new Gap(LOG, 10 * i, 10 * i, Gap.Reason.UNREADABLE));
    }
    assertThat(skipped.all())
        .hasSize(SkippedRanges.MAX)
        .startsWith(lost(1, 2), new Gap(LOG, 30, 30, Gap.Reason.UNREADABLE));
  }

  @Test
  void aDamagedDeadLetterLosesNoOther() throws Exception {
    ReaderStore store = create(disk);
    List.of(3, 4, 5).forEach(number -> giveUp(store, number));
    store.close(true);
    byte[] intact = disk.readAll(file(".letters"));
    int second = intact.length / 3;
    for (int at = second; at < second + 20; at++) {
      for (int width : List.of(1, 16)) {
        byte[] damaged = intact.clone();
        Arrays.fill(damaged, at, at + width, (byte) 5);
        disk.write(file(".letters"), damaged);
        assertThat(letters(afterCrash())).as("%d bytes at %d", width, at).contains(3L, 5L);
      }
    }
  }

  @Test
  void aStartHasNoAgeAfterARestartAndDoesNotGetYoungerBefore() throws Exception {
    create(disk).close(true);
    assertThat(Objects.requireNonNull(afterCrash().start()).age()).isNegative();

    SteadyClock clock = new SteadyClock();
    assertThat(clock.millis(NOW, 0)).isEqualTo(NOW);
    assertThat(clock.millis(NOW + 1, 20_000_000_000L)).isEqualTo(NOW + 20_000);
  }

  @Test
  void theSampleOfSavedAttemptsIsRead() throws Exception {
    Path sample = Path.of("src/test/resources/released/files/attempts.cursor");
    Attempts saved = Attempts.NONE.with(
        List.of(new Attempts.Count(new MessageId(LOG, 7), 2, 1, Attempts.Phase.ALONE)));
    assertThat(ReaderState.decode(Files.readAllBytes(sample)).attempts()).isEqualTo(saved);
  }

  @Test
  void aGroupOfTheFifthReleaseHasSavedTheMarksOfARevokedMessage() throws Exception {
    Path sample = Path.of("src/test/resources/released/files/fifth/hub1/messages")
        .resolve("52bc982255cb735d5d0a691bfc701ba9.cursor");

    assertThat(ReaderState.decode(Files.readAllBytes(sample)).revocations(null))
        .allMatch(mark -> mark.range().log().author().toString().startsWith("c395d6a8"))
        .allMatch(mark -> mark.range().from() == 1 && mark.range().to() == 1)
        .allMatch(mark -> mark.revision() == 1)
        .map(mark -> mark.isBatches() ? "batch" : "message")
        .containsExactly("message", "batch");
  }

  /** The third release takes the topic for a part of the body, and writes each letter as kind 1. */
  @Test
  void aDeadLetterKeepsItsTopicThroughARollback() throws Exception {
    patternReaderWithALetter().close(true);
    byte[] saved = disk.readAll(file(".letters"));
    var in =
        StateFileCodec.open(Arrays.copyOfRange(saved, Integer.BYTES, saved.length), "fwletter");
    in.u8("kind");
    byte[] record = StateFileCodec.finish(
        StateFileCodec.begin("fwletter").u8(1).bytes(in.array(in.remaining(), "letter")));
    System.arraycopy(record, 0, saved, Integer.BYTES, record.length);
    disk.write(file(".letters"), saved);
    assertThat(afterCrash().letters().letters())
        .extracting(one -> one.topic() + " " + one.body().size())
        .containsExactly("house.1 10");
  }

  @Test
  void aReaderOfTheFourthReleaseMissesItsCursorAfterOneStart() throws Exception {
    create(disk).close(true);
    byte[] unmarked = disk.readAll(file(".reader"));
    unmarked[1_023] = 0;
    disk.write(file(".reader"), unmarked);
    load().close(true);
    disk.delete(file(".cursor"));

    load().close(true);

    assertThat(file(".damaged")).contains(".cursor");
  }

  private ReaderStore patternReaderWithALetter() throws IOException {
    ReaderProgress first = ReaderProgress.startingAt(
        TopicSelector.ofPattern("house.*").name(), "climate", 0, null, List.of());
    ReaderStore store = ReaderStore.create(
        directory(), first, ReaderRole.PLAIN, ++origins, NOW, failures, clocks());
    store.add(letterOn("house.1", 3));
    store.save();
    return store;
  }

  private static AddLetter letterOn(String topic, long number) {
    return new AddLetter(
        new MessageId(LOG, number),
        number,
        NOW,
        Bytes.wrap(new byte[10]),
        new Letter.Status(Letter.Reason.FAILED, "down", 1, false),
        0,
        topic,
        null);
  }

  private static RuntimeEnvironment clocks() {
    return new RuntimeEnvironment(() -> 0, () -> NOW, () -> 0, () -> 0);
  }
}
