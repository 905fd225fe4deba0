package io.fencewire.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.common.PrivateFiles;
import io.fencewire.house.Platform;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storm.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages on disk, and what is left of them after everything that can happen to a disk. */
class DiskJournalTest {
  private static final JournalOptions OPTIONS = JournalOptions.NONE;
  private static final long MEMORY = 1 << 24;

  private final Map<String, Long> numbers = new HashMap<>();
  private ForgetfulDisk disk = new ForgetfulDisk();
  private volatile long nanos;
  private volatile long wall = 1_800_000_000_000L;

  private Batch next(String topic, int author, int size) {
    LogId log = log(topic, author);
    long number = numbers.merge(topic + author, 1L, Long::sum);
    Bytes body = Bytes.wrap(new byte[size]);
    return Batch.signed(
        Bytes.EMPTY,
        log,
        number,
        number,
        wall,
        topic,
        List.of(body),
        digest -> Bytes.wrap(new byte[64]));
  }

  private JournalContext context(long memory) {
    return new JournalContext(
        NetworkBatchFilter.any(), null, memory, () -> wall, () -> nanos, new Random());
  }

  private void add(DiskJournal journal, Batch batch, RetentionClass row) {
    journal.addLive(batch, wall * BatchStore.ORDER_PER_MILLI + batch.number() - 1, row, false);
  }

  private static LogId log(String topic, int author) {
    byte[] name = new byte[PeerId.SIZE];
    name[0] = (byte) author;
    return new LogId(PeerId.of(name), topic.hashCode());
  }

  private DiskJournal open(JournalOptions options) {
    try {
      return new DiskJournal(disk, options, context(MEMORY), 1, null);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  @Test
  void whatThisNodePublishesIsThereHoweverSlowTheDisk() throws Exception {
    try (DiskJournal journal =
        new DiskJournal(disk, JournalOptions.NONE, context(1_000), 1, null)) {
      for (int i = 0; i < 1_000; i++) {
        journal.addLive(next("prices", 1, 900), i + 1, RetentionClass.WANTED, true);
      }
      settle(journal);
      assertThat(read(journal, "prices")).isEqualTo(upTo(1_000));
      assertThat(journal.dropped()).isZero();
    }
  }

  private synchronized void jumpDays(int days) {
    wall += Duration.ofDays(days).toMillis();
  }

  private synchronized void pass(Duration time) {
    wall += time.toMillis();
    nanos += time.toNanos();
  }

  private static void settle(DiskJournal journal) throws InterruptedException {
    CountDownLatch kept = new CountDownLatch(1);
    journal.afterFsync(kept::countDown);
    assertThat(kept.await(30, TimeUnit.SECONDS)).isTrue();
  }

  private static List<Long> read(DiskJournal journal, String topic) throws IOException {
    return journal
        .read(List.of(new LogRange(log(topic, 1), 1, LogLocations.NUMBER_MAX)), Integer.MAX_VALUE)
        .stream()
        .map(one -> one.batch().number())
        .toList();
  }

  private static List<Long> upTo(long last) {
    List<Long> all = new ArrayList<>();
    for (long number = 1; number <= last; number++) {
      all.add(number);
    }
    return all;
  }

  @Test
  void aTopicIsThereAfterARestartInTheOrderInWhichItCame() throws Exception {
    for (int day = 0; day < 3; day++) {
      try (DiskJournal journal = open(OPTIONS)) {
        for (int i = 0; i < 100; i++) {
          add(journal, next("prices", 1, 100), RetentionClass.WANTED);
          add(journal, next("others", 1, 100), RetentionClass.OTHERS);
        }
      }
    }
    try (DiskJournal journal = open(OPTIONS)) {
      assertThat(read(journal, "prices")).isEqualTo(upTo(300));
      assertThat(journal.damaged()).isZero();
    }
  }

  @Test
  @Tag("slow")
  void whatWasKeptIsThereAfterAPowerCut() throws Exception {
    long seed = Long.getLong("journal.seed", new Random().nextLong());
    Random random = new Random(seed);
    int rounds = Integer.getInteger("journal.cuts", 200);
    long kept = 0;
    for (int round = 0; round < rounds; round++) {
      DiskJournal journal = open(OPTIONS.keeping(1 << 24));
      for (int i = random.nextInt(20); i > 0; i--) {
        add(journal, next("prices", 1, random.nextInt(3_000)), RetentionClass.WANTED);
      }
      settle(journal);
      kept = numbers.getOrDefault("prices1", 0L);
      for (int i = random.nextInt(20); i > 0; i--) {
        add(journal, next("prices", 1, random.nextInt(3_000)), RetentionClass.WANTED);
      }
      ForgetfulDisk after = disk.afterPowerCut(random);
      journal.close();
      disk = after;
      try (DiskJournal again = open(OPTIONS.keeping(1 << 24))) {
        List<Long> found = read(again, "prices");
        assertThat(found).as("seed %d, round %d", seed, round).isSorted();
        long last = found.isEmpty() ? 0 : found.get(found.size() - 1);
        assertThat(last).as("seed %d, round %d", seed, round).isGreaterThanOrEqualTo(kept);
        assertThat(found)
            .as("seed %d, round %d", seed, round)
            .containsAll(upTo(kept)
                .subList(
                    (int) Math.max(0, Math.min(kept, found.isEmpty() ? 0 : found.get(0) - 1)), (int)
                        kept));
        numbers.put("prices1", last);
      }
    }
    assertThat(kept).isPositive();
  }

  @Test
  void aDamagedFileLosesOnlyWhatIsDamaged() throws Exception {
    try (DiskJournal journal = open(OPTIONS)) {
      for (int i = 0; i < 12; i++) {
        add(journal, next("t", 1, i), RetentionClass.WANTED);
      }
    }
    String name =
        disk.names().stream().filter(one -> one.endsWith(".log")).findFirst().orElseThrow();
    ByteBuffer whole = ByteBuffer.allocate(1 << 16);
    disk.open(name).read(whole, 0);
    byte[] good = Arrays.copyOf(whole.array(), whole.position());
    List<Integer> ends = ends(good);
    assertThat(ends).hasSize(12);
    Random random = new Random(1);
    for (int at = 0; at < good.length; at++) {
      int place = at;
      long before = ends.stream().filter(end -> end <= place).count();
      byte[] cut = Arrays.copyOf(good, at);
      byte[] zeroed = Arrays.copyOf(cut, good.length);
      byte[] garbled = good.clone();
      byte[] garbage = new byte[good.length - at];
      random.nextBytes(garbage);
      System.arraycopy(garbage, 0, garbled, at, garbage.length);
      byte[] altered = good.clone();
      altered[at] ^= 1;
      long intact = at < SegmentWriter.HEADER_SIZE ? 0 : before;
      assertThat(count(cut)).as("cut at %d", at).isEqualTo(intact);
      assertThat(count(zeroed)).as("zeroed from %d", at).isBetween(intact, intact + 1);
      assertThat(count(garbled)).as("garbage from %d", at).isBetween(intact, intact + 1);
      assertThat(count(altered))
          .as("altered at %d", at)
          .isEqualTo(at < SegmentWriter.HEADER_SIZE ? 12 : 11);
    }
  }

  private static List<Integer> ends(byte[] file) {
    List<Integer> ends = new ArrayList<>();
    ByteBuffer bytes = ByteBuffer.wrap(file).order(java.nio.ByteOrder.LITTLE_ENDIAN);
    int at = SegmentWriter.HEADER_SIZE;
    while (at + SegmentWriter.RECORD < file.length && bytes.getInt(at + 4) > 0) {
      boolean isBatch = file[at + SegmentWriter.RECORD - 1] == SegmentWriter.BATCH;
      at += SegmentWriter.RECORD + bytes.getInt(at + 4);
      if (isBatch && at <= file.length) {
        ends.add(at);
      }
    }
    return ends;
  }

  private static long count(byte[] file) throws IOException {
    ForgetfulDisk other = new ForgetfulDisk();
    other.write("f", file);
    long count = 0;
    try (SegmentReader reader = new SegmentReader(other.open("f"))) {
      while (reader.next()) {
        count += reader.kind() == SegmentWriter.BATCH ? 1 : 0;
      }
      assertThat(reader.damaged() > 0 || count == 12 || file.length == 0 || endsEmpty(file))
          .isTrue();
    }
    return count;
  }

  /** Behind its last record it ends, or has zeros: as far as anybody can tell it is whole. */
  private static boolean endsEmpty(byte[] file) {
    List<Integer> ends = ends(file);
    int last = ends.isEmpty() ? SegmentWriter.HEADER_SIZE : ends.get(ends.size() - 1);
    for (int at = last; at < file.length; at++) {
      if (file[at] != 0) {
        return false;
      }
    }
    return true;
  }

  @Test
  @Timeout(30)
  void whileTheDiskIsFullMessagesGoOnAndLaterTheyAreWritten() throws Exception {
    DiskJournal journal = open(OPTIONS);
    add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    settle(journal);
    disk.leave(0);
    add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    settle(journal); // nobody has to wait for a disk that takes nothing
    while (journal.trouble().isEmpty()) {
      settle(journal);
    }
    assertThat(journal.trouble()).contains("No space left");
    add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    disk.leave(Long.MAX_VALUE);
    while (!journal.trouble().isEmpty()) {
      settle(journal);
    }
    settle(journal);
    assertThat(read(journal, "prices")).isEqualTo(upTo(3));
    journal.close();
  }

  @Test
  void aFolderThatWasDeletedIsMadeAnew() throws Exception {
    DiskJournal journal = open(OPTIONS);
    add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    settle(journal);
    disk.clear();
    add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    settle(journal); // fails
    settle(journal);
    assertThat(journal.trouble()).isEmpty();
    assertThat(read(journal, "prices")).containsExactly(2L);
    journal.close();
  }

  @Test
  void topicsInUseHaveThreeQuartersOfTheRoom() throws Exception {
    long room = 1 << 20;
    try (DiskJournal journal = open(OPTIONS.keeping(room))) {
      for (int i = 0; i < 500; i++) {
        add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
      }
      for (int i = 0; i < 100; i++) {
        for (int k = 0; k < 100; k++) {
          add(journal, next("loud", 2, 1_000), RetentionClass.OTHERS);
        }
        settle(journal);
      }
      assertThat(read(journal, "prices")).isEqualTo(upTo(500));
      assertThat(journal.bytes(RetentionClass.WANTED) + journal.bytes(RetentionClass.OTHERS))
          .isLessThan(room * 9 / 8);
      for (int i = 0; i < 10; i++) {
        for (int k = 0; k < 200; k++) {
          add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
        }
        settle(journal);
      }
      List<Long> left = read(journal, "prices");
      assertThat(left).endsWith(2_500L);
      assertThat((long) left.size() * 1_000).isBetween(room / 2, room * 7 / 8);
    }
  }

  @Test
  void aTopicThatComesIntoUseKeepsWhatThereIsOfIt() throws Exception {
    try (DiskJournal journal = open(OPTIONS.keeping(1 << 20))) {
      for (int i = 0; i < 50; i++) {
        add(journal, next("prices", 1, 1_000), RetentionClass.OTHERS);
      }
      settle(journal);
      journal.want("prices");
      for (int i = 0; i < 50; i++) {
        for (int k = 0; k < 100; k++) {
          add(journal, next("loud", 2, 1_000), RetentionClass.OTHERS);
        }
        settle(journal);
      }
      assertThat(read(journal, "prices")).isEqualTo(upTo(50));
    }
  }

  @Test
  void aTopicCanBeDeletedAndTheOthersStay() throws Exception {
    try (DiskJournal journal = open(OPTIONS)) {
      for (int i = 0; i < 50; i++) {
        add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
        add(journal, next("secrets", 1, 1_000), RetentionClass.WANTED);
      }
      long before = journal.bytes(RetentionClass.WANTED);
      journal.delete("secrets");
      assertThat(read(journal, "secrets")).isEmpty();
      assertThat(read(journal, "prices")).isEqualTo(upTo(50));
      add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
      settle(journal);
      assertThat(before).isZero();
    }
    for (String name : disk.names()) {
      ByteBuffer bytes = ByteBuffer.allocate(1 << 20);
      disk.open(name).read(bytes, 0);
      String text = new String(
          bytes.array(), 0, bytes.position(), java.nio.charset.StandardCharsets.ISO_8859_1);
      assertThat(text).as(name).doesNotContain("secrets");
    }
    try (DiskJournal journal = open(OPTIONS)) {
      assertThat(read(journal, "prices")).isEqualTo(upTo(51));
    }
  }

  @Test
  void whatIsTooOldIsNotGivenAndItsFilesGo() throws Exception {
    JournalOptions aDay = new JournalOptions(null, 1 << 24, Duration.ofDays(1), 1, 1, true);
    try (DiskJournal journal = open(aDay)) {
      for (int hour = 0; hour < 100; hour++) {
        add(journal, next("prices", 1, 100), RetentionClass.WANTED);
        settle(journal);
        pass(Duration.ofHours(1));
      }
      assertThat(read(journal, "prices")).hasSizeBetween(23, 25).endsWith(100L);
      assertThat(disk.names().stream().filter(name -> name.endsWith(".log"))).hasSizeLessThan(15);
    }
  }

  @Test
  void notesAreThereAfterARestart() throws Exception {
    for (int i = 0; i < 3; i++) {
      try (DiskJournal journal = open(OPTIONS.keeping(1 << 20))) {
        journal.putMetadata("reader a", Bytes.wrap(new byte[] {(byte) i}));
        journal.putMetadata("gone", Bytes.wrap(new byte[] {1}));
        for (int k = 0; k < 1_000; k++) { // several files
          add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
        }
        settle(journal);
        journal.putMetadata("gone", Bytes.EMPTY);
      }
      try (DiskJournal journal = open(OPTIONS.keeping(1 << 20))) {
        assertThat(journal.metadata("reader ")).containsOnlyKeys("a");
        assertThat(Objects.requireNonNull(journal.metadata("reader ").get("a")).toArray())
            .containsExactly(i);
        assertThat(journal.metadata("")).doesNotContainKey("gone");
      }
    }
  }

  /** An application may have a topic for each of its orders. */
  @Test
  void notesLeaveRoomForMessages() throws Exception {
    try (DiskJournal journal = open(OPTIONS.keeping(1 << 20))) {
      for (int i = 0; i < 20_000; i++) {
        journal.putMetadata("used " + i, Bytes.wrap(new byte[8]));
      }
      settle(journal);
      for (int k = 0; k < 500; k++) {
        add(journal, next("prices", 1, 1_000), RetentionClass.WANTED);
      }
      settle(journal);
      assertThat(journal.metadata("used ")).hasSizeLessThan(1_000).containsKey("19999");
    }
    try (DiskJournal journal = open(OPTIONS.keeping(1 << 20))) {
      assertThat(read(journal, "prices")).hasSize(500);
    }
  }

  @Test
  void twoNodesCantShareAFolderAndNobodyElseReadsIt(@TempDir Path folder) throws Exception {
    Path path = folder.resolve("messages");
    try (DiskJournal journal = DiskJournal.open(OPTIONS.in(path), MEMORY, () -> wall)) {
      assertThatThrownBy(() -> DiskJournal.open(OPTIONS.in(path), MEMORY, () -> wall))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("another node");
      Platform.assertPrivate(path);
      add(journal, next("prices", 1, 10), RetentionClass.WANTED);
    }
    try (DiskJournal journal = DiskJournal.open(OPTIONS.in(path), MEMORY, () -> wall)) {
      assertThat(read(journal, "prices")).containsExactly(1L);
    }
  }

  private static JournalOptions keepFor(Duration time) {
    return new JournalOptions(null, 1 << 24, time, 1, 1, true);
  }

  private void runWithOneMessage(JournalOptions options) throws IOException {
    try (DiskJournal journal = open(options)) {
      add(journal, next("prices", 1, 100), RetentionClass.WANTED);
    }
  }

  @Test
  void anIdleJournalDeletesExpiredMessagesAndKeepsItsNotes() throws Exception {
    try (DiskJournal journal = open(keepFor(Duration.ofSeconds(1)))) {
      journal.putMetadata("note", Bytes.wrap(new byte[1]));
      add(journal, next("prices", 1, 100), RetentionClass.WANTED);
      settle(journal);
      String segment = disk.names().get(0);
      pass(Duration.ofSeconds(2));
      Patience.until(() -> !disk.has(segment), () -> disk.names().toString());
    }
    try (DiskJournal journal = open(OPTIONS)) {
      assertThat(read(journal, "prices")).isEmpty();
      assertThat(journal.metadata("")).containsOnlyKeys("note");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-20_000, -30, 30, 20_000})
  void startsWithAWrongClockLoseNothing(int days) throws Exception {
    JournalOptions aDay = keepFor(Duration.ofDays(1));
    for (int jump : new int[] {0, 0, days, 0, 0, -days}) {
      jumpDays(jump);
      runWithOneMessage(aDay);
    }
    try (DiskJournal journal = open(aDay)) {
      assertThat(read(journal, "prices")).isEqualTo(upTo(6));
      pass(Duration.ofHours(25));
      assertThat(read(journal, "prices")).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-30, 30})
  void aClockJumpWhileItRunsExpiresNothing(int days) throws Exception {
    try (DiskJournal journal = open(keepFor(Duration.ofDays(1)))) {
      for (int jump : new int[] {0, days, -days}) {
        jumpDays(jump);
        add(journal, next("prices", 1, 100), RetentionClass.WANTED);
        settle(journal);
        assertThat(read(journal, "prices")).isEqualTo(upTo(numbers.get("prices1")));
      }
    }
  }

  @Test
  void segmentsWithOtherDigitsAndOrphanedDraftsAreRecoveredInOrder() throws Exception {
    for (int run = 0; run < 3; run++) {
      runWithOneMessage(OPTIONS);
      pass(Duration.ofSeconds(1));
    }
    String first = new SegmentInfo(1, SegmentKind.WANTED).name();
    // Arabic and Persian digits. A runtime may lack the locales that print them.
    disk.rename(first, "\u0660".repeat(18) + "\u0662-wanted.log");
    disk.rename(
        new SegmentInfo(2, SegmentKind.WANTED).name(), "\u06f0".repeat(18) + "\u06f1-wanted.log");
    disk.rename(new SegmentInfo(3, SegmentKind.WANTED).name(), first + SegmentInfo.DRAFT);
    try (DiskJournal journal = open(OPTIONS)) {
      assertThat(read(journal, "prices")).isEqualTo(upTo(3));
    }
  }

  @Test
  void anExistingFolderKeepsItsModeAndItsFilesArePrivate(@TempDir Path path) throws Exception {
    Platform.setMode(path, "rwxrwx---");
    try (DiskJournal journal = DiskJournal.open(OPTIONS.in(path), MEMORY, () -> wall)) {
      add(journal, next("prices", 1, 10), RetentionClass.WANTED);
    }
    Platform.assertPrivate(path.resolve(new SegmentInfo(1, SegmentKind.WANTED).name()));
    if (PrivateFiles.isPosix(path)) {
      assertThat(Files.getPosixFilePermissions(path)).hasSize(6);
    }
  }

  @Test
  void deletingATopicOnAFullDiskBeginsWithTheSmallestCopy() throws Exception {
    try (DiskJournal journal = open(OPTIONS)) {
      add(journal, next("prices", 1, 20_000), RetentionClass.WANTED);
      add(journal, next("films", 1, 100), RetentionClass.WANTED);
    }
    try (DiskJournal journal = open(OPTIONS)) {
      add(journal, next("films", 1, 50_000), RetentionClass.WANTED);
      settle(journal);
      disk.leave(2_000); // this disk does not reuse freed space
      assertThatThrownBy(() -> journal.delete("films")).hasMessageContaining("No space");
      assertThat(journal.bytes()).isLessThan(25_000);
      disk.leave(50_000);
      journal.delete("films");
      assertThat(read(journal, "films")).isEmpty();
      assertThat(read(journal, "prices")).containsExactly(1L);
    }
  }
}
