package io.fencewire.storage.journal;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.ReadMonitor;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.BatchMark;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The journal on disk. Thread-safe. docs/internals/formats.md describes its files. */
public final class DiskJournal implements BatchStore, Closeable {
  /** The reason that {@link #whenStored} gives if the write is not retried. */
  public static final String DROPPED = "the write queue overflowed while the disk failed";

  private static final Logger LOG = LoggerFactory.getLogger(DiskJournal.class);

  /** The retry delay after a disk failure; a tenth of it if a caller waits. */
  private static final long RETRY_NANOS = 10_000_000_000L;

  /** A higher age is stored as this one, about 35,000 years, so that no sum overflows. */
  private static final long AGE_MAX = 1L << 50;

  private final SegmentStore store;
  private final BatchIndex index;
  private final BatchReader reader;
  private final List<OwnMessages> discardedAtStart;
  private final ReadMonitor reads;
  private final VoidBatchSweeper sweeper;
  private final JournalWriter writer;
  private final SegmentScrubber scrubber;
  private final @Nullable Thread thread;
  private volatile BatchListener batchListener = (batch, age, retentionClass) -> {};

  // Held while a topic is deleted or compacted: a copy must not bring deleted messages back.
  private final Object rewriting = new Object();
  private final Map<RetentionClass, BacklogSweeper> backlogSweepers = new HashMap<>();

  /**
   * Opens or creates the journal in its directory. Intact records are used, and damage is reported.
   *
   * @param memory how many bytes may wait for the disk
   */
  public static DiskJournal open(JournalOptions options, long memory, LongSupplier wallMillis)
      throws IOException {
    StorageDirectory folder = StorageDirectory.folder(
        Objects.requireNonNull(options.folder(), "storage.directory is not set"));
    return open(folder, options, JournalContext.standalone(memory, wallMillis));
  }

  /** The same on any disk. The journal closes the disk, also if this fails. */
  public static DiskJournal open(
      StorageDirectory disk, JournalOptions options, JournalContext context) throws IOException {
    return openStepped(disk, options, context, null);
  }

  /**
   * Opens a journal whose owner calls {@link #step}. Methods that wait for a write step themselves.
   *
   * @param listener called under a lock when a step may be due earlier; if null, a thread steps
   */
  public static DiskJournal openStepped(
      StorageDirectory disk,
      JournalOptions options,
      JournalContext context,
      @Nullable Runnable listener)
      throws IOException {
    try {
      return new DiskJournal(disk, options, context, RETRY_NANOS, listener);
    } catch (IOException | RuntimeException problem) {
      disk.close();
      throw problem;
    }
  }

  /** The same with this delay between retries of a failed write. */
  DiskJournal(
      StorageDirectory disk,
      JournalOptions options,
      JournalContext context,
      long retryNanos,
      @Nullable Runnable listener)
      throws IOException {
    store = new SegmentStore(disk, options, context);
    index = store.index;
    reader = new BatchReader(store);
    sweeper = new VoidBatchSweeper(store, reader);
    reader.expire();
    discardedAtStart = new StartupReader(store).discardedOf(store.takeOwnAtStart());
    scrubber = new SegmentScrubber(store);
    reads = new ReadMonitor(store.context.nanoTime());
    writer = new JournalWriter(store, reader, retryNanos, listener == null ? () -> {} : listener);
    long free = disk.freeBytes();
    if (options.keepBytes() - bytes() > free) {
      LOG.warn(
          "{}: storage.maxBytes is {} MiB, but the volume has space for {} MiB. Lower it, or the disk"
              + " will be full before old messages are evicted",
          disk,
          options.keepBytes() >> 20,
          (free + bytes()) >> 20);
    }

    thread = listener == null ? new Thread(writer::run, "fencewire-journal") : null;
    if (thread != null) {
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Milliseconds until {@link #step} is due; {@code Long.MAX_VALUE} if it never is. */
  public long millisUntilStep() {
    return writer.millisUntilStep();
  }

  /** Does the work that is due, unless the journal has a thread for that. */
  public void step() {
    if (thread == null && millisUntilStep() == 0) {
      writer.step();
    }
  }

  private long now() {
    return store.context.wallMillis().getAsLong();
  }

  // Writing.

  @Override
  public boolean addLive(Batch batch, long order, RetentionClass retentionClass, boolean isOwn) {
    QueuedRecord record = new QueuedRecord(
        new SegmentKind(retentionClass, false), new JournalRecord(batch, now(), order), false);
    if (isOwn) {
      writer.add(record);
    } else if (!writer.offer(record)) {
      return false;
    }
    batchListener.added(batch, batch.age(), retentionClass);
    return true;
  }

  @Override
  public AddResult addFetched(StoredBatch fetched, RetentionClass retentionClass) {
    return add(fetched, new SegmentKind(retentionClass, true), UnaryOperator.identity());
  }

  @Override
  public boolean takesUploads(RetentionClass retentionClass) {
    return retentionClass == RetentionClass.WANTED && store.options.rules().retainsAll();
  }

  @Override
  public AddResult addUpload(StoredBatch batch, boolean lacksCopy) {
    return add(batch, SegmentKind.WANTED, plan -> store.eviction.forUpload(plan, lacksCopy));
  }

  @Override
  public long uploadAgeMax(boolean lacksCopy) {
    return ageMax(RetentionClass.WANTED, plan -> store.eviction.forUpload(plan, lacksCopy));
  }

  private AddResult add(
      StoredBatch fetched, SegmentKind kind, UnaryOperator<EvictionPolicy.Plan> adjustment) {
    RetentionClass retentionClass = kind.retentionClass();
    long age = Math.max(0, Math.min(AGE_MAX, fetched.age()));
    QueuedRecord record = new QueuedRecord(
        kind, new JournalRecord(fetched.batch().aged(0), now() - age, fetched.order()), true);
    synchronized (writer) {
      synchronized (index) {
        if (index.has(fetched.batch())) {
          return AddResult.STORED;
        }
        boolean isHistory = isHistory(fetched);
        EvictionPolicy.Plan plan =
            adjustment.apply(store.eviction.plan(retentionClass, record.diskBytes(), isHistory));
        if (age > plan.ageMax()) {
          return AddResult.TOO_OLD;
        }
        if (plan.isBlocked() || !writer.isBackfillBelow(JournalWriter.BACKFILL_MAX)) {
          return AddResult.LATER;
        }
        if (plan.victims().stream().anyMatch(one -> !store.reservedTopics(one).isEmpty())) {
          store.awaitEviction(() -> {
            EvictionPolicy.Plan later = adjustment.apply(
                store.eviction.plan(retentionClass, record.diskBytes(), isHistory));
            return later.isBlocked() || now() - record.time > later.ageMax()
                ? List.of()
                : later.victims();
          });
          writer.markDirty();
          return AddResult.LATER;
        }
        writer.add(record);
        plan.victims().forEach(one -> store.remove(one, BatchIndex.Removal.DISCARDED));
        // The files of an upload are evicted in the order of arrival too.
        batchListener.added(fetched.batch(), kind.isFetched() ? age : 0, retentionClass);
        return AddResult.STORED;
      }
    }
  }

  @Override
  public AddResult addIfSpare(StoredBatch fetched, RetentionClass retentionClass) {
    synchronized (writer) {
      synchronized (index) {
        return store.eviction.hasSpareRoom(retentionClass, fetched.batch().size())
            ? addFetched(fetched, retentionClass)
            : AddResult.TOO_OLD;
      }
    }
  }

  @Override
  public boolean isHistory(StoredBatch batch) {
    return store.usePeriod(batch.batch().topic()).isHistory(batch.age(), now());
  }

  @Override
  public long fetchAgeMax(RetentionClass retentionClass) {
    return ageMax(retentionClass, UnaryOperator.identity());
  }

  private long ageMax(
      RetentionClass retentionClass, UnaryOperator<EvictionPolicy.Plan> adjustment) {
    if (!writer.isBackfillBelow(JournalWriter.BACKFILL_MAX / 4)) {
      return -1;
    }
    synchronized (index) {
      EvictionPolicy.Plan plan = adjustment.apply(store.eviction.plan(retentionClass));
      return plan.isBlocked() ? -1 : plan.ageMax();
    }
  }

  @Override
  public @Nullable RangeMap<LogId> unreplicatedVictims(RetentionClass retentionClass, long bytes) {
    if (!writer.trouble().isEmpty()) {
      return null; // the write queue would drop its oldest batches
    }
    synchronized (index) {
      EvictionPolicy.Plan plan = store.eviction.plan(retentionClass, bytes);
      return plan.fits() ? index.unreplicated(plan.victims()) : null;
    }
  }

  @Override
  public void markReplicated(LogId log, RangeSet batches) {
    index.markReplicated(log, batches);
  }

  @Override
  public void clearReplicated(LogId log) {
    index.clearReplicated(log);
  }

  @Override
  public void raiseFloor(LogId log, long number) {
    store.state.raiseFloor(log, Math.min(number, LogLocations.NUMBER_MAX));
    writer.markDirty();
  }

  @Override
  public void removeRefused(BatchId batch) {
    store.state.removeMixed(batch);
  }

  @Override
  public void addRefused(RefusedBatch batch) {
    store.state.addRefused(batch);
    writer.markDirty();
  }

  /** Stores a metadata record, replacing the last one of its name. An empty one deletes it. */
  public void putMetadata(String name, Bytes value) {
    store.putMetadata(name, value);
    writer.add(new QueuedRecord(now(), name, value));
  }

  /** Runs this, on another thread, when all is on disk that was added so far, or can't be. */
  public void afterFsync(Runnable done) {
    writer.afterFsync(done);
  }

  /**
   * Calls back on another thread: with an empty string once a log's messages from this one on are
   * fsynced, or with the reason why they are not.
   */
  public void whenStored(MessageId first, Consumer<String> failure) {
    afterFsync(() -> failure.accept(writer.failureOf(first)));
  }

  /** Waits until all is on disk that was added so far, or can't be. Not for an event loop. */
  public void awaitFsync() throws IOException {
    CountDownLatch done = new CountDownLatch(1);
    afterFsync(done::countDown);
    step();
    try {
      done.await();
    } catch (InterruptedException problem) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", problem);
    }
  }

  /** Saves that a topic is in use. Its batches stay when their segments of other topics are evicted. */
  public void want(String topic) {
    putMetadata(TopicUsePeriod.PREFIX + topic, store.usePeriod(topic).extended(now()));
  }

  /** The last use of each topic, in milliseconds since 1970. */
  public Map<String, Long> lastUses() {
    Map<String, Long> uses = new HashMap<>();
    metadata(TopicUsePeriod.PREFIX)
        .forEach((topic, record) -> uses.put(topic, TopicUsePeriod.of(record).last()));
    return uses;
  }

  @Override
  public long usedBytes(RetentionClass retentionClass) {
    synchronized (index) {
      return index.bytes(retentionClass) + index.queuedBytes(retentionClass);
    }
  }

  @Override
  public BacklogSize free(
      RetentionClass retentionClass, Map<LogId, LogBacklog> backlogs, long targetBytes)
      throws IOException {
    if (usedBytes(retentionClass) > targetBytes
        && index.queuedBytes(retentionClass) > store.options.segmentBytes(retentionClass)) {
      awaitFsync(); // only closed segments can be freed
    }
    synchronized (rewriting) {
      return writer.hasEnded()
          ? BacklogSize.NONE
          : sweeperOf(retentionClass).sweep(backlogs, targetBytes);
    }
  }

  @Override
  public BacklogSize measure(RetentionClass retentionClass, Map<LogId, LogBacklog> backlogs)
      throws IOException {
    synchronized (rewriting) {
      return writer.hasEnded() ? BacklogSize.NONE : sweeperOf(retentionClass).measure(backlogs);
    }
  }

  private BacklogSweeper sweeperOf(RetentionClass retentionClass) {
    return backlogSweepers.computeIfAbsent(
        retentionClass, none -> new BacklogSweeper(store, this, retentionClass));
  }

  /** Deletes a topic, and raises the floors of its logs. */
  public void delete(String topic) throws IOException {
    synchronized (rewriting) {
      writer.prepareDelete(topic);
      awaitFsync();
      if (writer.hasEnded()) {
        throw new IOException("the journal is closed");
      }
      new TopicPurger(store, topic).run();
    }
  }

  // Reading.

  @Override
  public Inventory inventory() throws IOException {
    return new StartupReader(store).inventory(reader, discardedAtStart);
  }

  /** Reads the newest live batches, up to slightly more than this many bytes. */
  public RecoveredBatches recover(long bytes) throws IOException {
    return new StartupReader(store).recover(bytes);
  }

  @Override
  public List<StoredBatch> read(List<LogRange> ranges, int bytesMax) throws IOException {
    List<StoredBatch> all = new ArrayList<>();
    long left = bytesMax;
    for (int i = 0; i < ranges.size() && (left > 0 || all.isEmpty()); i++) {
      LogRange range = ranges.get(i);
      long share = left / (ranges.size() - i);
      for (BatchReader.Found one : reads.watch(() -> reader.read(range, share))) {
        all.add(new StoredBatch(one.stored().batch(), one.age(), one.stored().order()));
        left -= one.stored().batch().size();
      }
    }
    return all;
  }

  @Override
  public @Nullable BatchMark find(MessageId message) throws IOException {
    return reader.find(message);
  }

  @Override
  public @Nullable BatchMark lastBefore(LogId log, long order) throws IOException {
    return order <= 0 ? null : reader.lastUpTo(log, order - 1);
  }

  @Override
  public RangeSet fsyncedMessages(LogId log) {
    return index.messages(log, false);
  }

  @Override
  public RangeSet storedMessages(LogId log) {
    return index.messages(log, true);
  }

  /** What is stored of a topic, or waits for the disk. Blocks. */
  public TopicSize size(String topic) throws IOException {
    return new TopicSizeReader(store).read(topic);
  }

  @Override
  public List<LogRange> takeRemoved() {
    return index.takeRemoved();
  }

  /** The network is private: from now on a read hides void batches. */
  public void authorize(Supplier<Authorizer> authorizer) {
    store.authorizer = authorizer;
  }

  /** Takes all void batches out of the index, and waits until they are on disk. */
  public void hideVoid() throws IOException {
    sweeper.hideAll();
    awaitFsync();
  }

  /** The first ranges of the void batches that were evicted since the start. */
  public List<LogRange> evictedVoid() throws IOException {
    return sweeper.evicted();
  }

  /** The next batches that have left the index as void, by log and number. Empty at the end. */
  public List<Batch> readVoid(LogId fromLog, long fromNumber, int bytesMax) throws IOException {
    return sweeper.readHidden(fromLog, fromNumber, bytesMax);
  }

  @Override
  public List<VoidRange> takeVoided() {
    return index.takeVoided();
  }

  @Override
  public List<LogSummary> sweep(boolean mayVoid) throws IOException {
    if (!store.index.hidden((log, one) -> true).isEmpty()) {
      awaitFsync(); // a sweep finds hidden batches only in segments, and would forget a queued one
    }
    return sweeper.sweep(mayVoid);
  }

  /** The logs that have batches here. */
  public List<LogId> logs() {
    return index.logs().stream().map(log -> log.id).toList();
  }

  @Override
  public RangeSet storedBatches(LogId log) {
    return index.batches(log);
  }

  @Override
  public void onRemoved(Runnable listener) {
    index.onRemoved(listener);
  }

  @Override
  public LogFloor floorOf(LogId log) {
    return store.state.floorOf(log);
  }

  @Override
  public @Nullable StoredBatch end(LogId log) {
    return store.ends.get(log);
  }

  @Override
  public boolean hasLostEnd(LogId log) {
    return store.state.hasLost(log);
  }

  @Override
  public void keepEnd(Batch batch, long ageMillis) {
    store.ends.keep(batch, ageMillis);
  }

  @Override
  public List<LogId> takeChangedEnds() {
    return store.ends.takeChanged();
  }

  @Override
  public long floor(LogId log) {
    return store.state.floor(log);
  }

  /** What keeps the journal from being written; empty if nothing does. */
  public String trouble() {
    return writer.trouble();
  }

  @Override
  public boolean isFailing() {
    return writer.isFailing();
  }

  @Override
  public boolean isHanging() {
    return writer.isHanging();
  }

  @Override
  public boolean isStalled() {
    return writer.isStalled() || reads.isStalled();
  }

  /** How many batches were dropped because the disk did not take them in time. */
  public long dropped() {
    return writer.dropped();
  }

  /** How many damaged bytes were found since the start. */
  public long damaged() {
    return store.recovery.damagedBytes();
  }

  /** How many bytes were added since the start. */
  public long addedBytes() {
    return writer.addedBytes();
  }

  /** The size of all segments. */
  public long bytes() {
    return store.options.retentionClasses().stream().mapToLong(this::bytes).sum();
  }

  /** The size of one retention class's segments, live and fetched. */
  public long bytes(RetentionClass retentionClass) {
    return index.bytes(retentionClass);
  }

  /** Is told of each batch that is added. It runs on the message path, and must not block. */
  public interface BatchListener {
    void added(Batch batch, long ageMillis, RetentionClass retentionClass);
  }

  /** Sets the one listener for added batches. */
  public void onBatch(BatchListener listener) {
    batchListener = listener;
  }

  /** The metadata records whose names have this prefix. */
  public Map<String, Bytes> metadata(String prefix) {
    Map<String, Bytes> some = new LinkedHashMap<>();
    store.metadata().forEach((name, value) -> {
      if (name.startsWith(prefix)) {
        some.put(name.substring(prefix.length()), value);
      }
    });
    return some;
  }

  /** The directory, which also holds offset and table files. */
  public StorageDirectory disk() {
    return store.disk;
  }

  /** The damaged files and the failed writes of that directory. */
  public DirectoryGuard guard() {
    return store.guard;
  }

  /** What verifies the segments of earlier runs, when its caller steps it. */
  public SegmentScrubber scrubber() {
    return scrubber;
  }

  public JournalOptions options() {
    return store.options;
  }

  public NetworkBatchFilter network() {
    return store.context.network();
  }

  /** Where failed operations on the directory are reported. */
  public FailureLog failures() {
    return store.failures;
  }

  /** Writes the queued records, and unlocks the directory. */
  @Override
  public void close() throws IOException {
    scrubber.close();
    writer.close();
    try {
      if (thread == null) {
        writer.run();
      } else {
        thread.join();
      }
    } catch (InterruptedException problem) {
      Thread.currentThread().interrupt();
    }
    store.guard.close();
    store.disk.close();
  }
}
