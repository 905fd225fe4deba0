package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** A journal without a thread, on a {@link ForgetfulDisk}, with clocks that a test moves. */
final class StoreFixture {
  final Random random;
  private JournalOptions options;
  private final long queueBytes;
  private long millis;
  long clockStep;
  ForgetfulDisk disk = new ForgetfulDisk();
  DiskJournal journal;

  StoreFixture(long seed, long keepBytes, @Nullable Duration keepFor, long queueBytes)
      throws IOException {
    this.random = new Random(seed);
    this.options = new JournalOptions(null, keepBytes, keepFor, 1, 1, true);
    this.queueBytes = queueBytes;
    this.journal = open();
  }

  StoreFixture(long keepBytes) throws IOException {
    this(1, keepBytes, null, 1 << 20);
  }

  /** Log 0 is the node's own. */
  static LogId log(int number) {
    return new LogId(PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(number).array()), number);
  }

  /** A batch of two messages. Two logs share a topic. */
  static Batch batch(int log, long number, int size) {
    return Batch.signed(
        Bytes.EMPTY,
        log(log),
        number,
        2 * number - 1,
        number,
        "topic " + log / 2,
        List.of(Bytes.wrap(new byte[size]), Bytes.EMPTY),
        digest -> Bytes.wrap(new byte[64]));
  }

  static LogRange whole(int log) {
    return new LogRange(log(log), 1, LogLocations.NUMBER_MAX);
  }

  /** Opens the journal with other rules, on a disk that may wrap its own. */
  void open(StorageDirectory wrapped, RetentionRule... rules) throws IOException {
    options = options.with(new StorageRules(List.of(rules), List.of()));
    journal = open(wrapped, options);
  }

  private DiskJournal open() throws IOException {
    return open(disk, options);
  }

  private DiskJournal open(StorageDirectory folder, JournalOptions told) throws IOException {
    JournalContext context = new JournalContext(
        NetworkBatchFilter.any(),
        log(0).author(),
        queueBytes,
        this::now,
        () -> millis * 1_000_000,
        random);
    return DiskJournal.openStepped(folder, told, context, () -> {});
  }

  long now() {
    return 1_800_000_000_000L + millis + clockStep;
  }

  void pass(long time) {
    millis += time;
    journal.step();
  }

  void restart() throws IOException {
    journal.close();
    journal = open();
  }

  void restart(RetentionRule... rules) throws IOException {
    journal.close();
    open(disk, rules);
  }

  void restartWithLimit(long keepBytes) throws IOException {
    options = new JournalOptions(null, keepBytes, options.keepFor(), 1, 1, true);
    restart();
  }

  void cutPower() throws IOException {
    disk = disk.afterPowerCut(random);
    journal = open();
  }

  /** Adds batches of 1,000 bytes, a millisecond apart, and writes them. */
  void live(int log, long from, long to, RetentionClass row) throws IOException {
    for (long number = from; number <= to; number++) {
      journal.addLive(batch(log, number, 1_000), now() * BatchStore.ORDER_PER_MILLI, row, log == 0);
      pass(1);
    }
    journal.awaitFsync();
  }

  /** Adds fetched batches from number 1 on, until one is not stored. */
  AddResult fetch(int log, long to, long age, RetentionClass row) throws IOException {
    AddResult result = AddResult.STORED;
    for (long number = 1; number <= to && result == AddResult.STORED; number++) {
      result = journal.addFetched(new StoredBatch(batch(log, number, 1_000), age, number), row);
      journal.step();
    }
    journal.awaitFsync();
    return result;
  }

  List<StoredBatch> read(int log) throws IOException {
    return journal.read(List.of(whole(log)), Integer.MAX_VALUE);
  }

  List<Long> numbers(int log) throws IOException {
    return read(log).stream().map(one -> one.batch().number()).toList();
  }

  List<String> files(String suffix) {
    return disk.names().stream().filter(name -> name.endsWith(suffix)).toList();
  }
}
