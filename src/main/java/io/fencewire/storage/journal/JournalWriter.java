package io.fencewire.storage.journal;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.storage.file.WriteMonitor;
import io.fencewire.storage.journal.BatchIndex.Removal;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The write queue, with group commit. Queued records are written and fsynced together: once a
 * second, or immediately if a caller waits. While the disk fails, a new segment is tried every few
 * seconds.
 */
final class JournalWriter {
  private static final Logger LOG = LoggerFactory.getLogger(DiskJournal.class);
  private static final long SECOND_NANOS = 1_000_000_000L;

  /** A queue of this size is written without waiting for the full second. */
  private static final long EARLY_BYTES = 8L << 20;

  /** How many bytes of fetched batches may wait, besides the live ones. */
  static final long BACKFILL_MAX = 16L << 20;

  private static final int LOGS_MAX = 65_536;

  private final SegmentStore store;
  private final BatchReader reader;
  private final ActiveSegments files;
  private final LongSupplier nanoTime;
  private final long liveMax;
  private final long retryNanos;
  private final long expiryNanos;
  private final Runnable wakeListener;
  private final WriteMonitor monitor;

  // Guarded by this.
  private final ArrayDeque<QueuedRecord> waiting = new ArrayDeque<>();
  private final List<Runnable> callbacks = new ArrayList<>();
  private long liveBytes;
  private long backfillBytes;
  private boolean isDirty;
  private long dirtySince;
  private @Nullable String toDelete;
  private boolean closing;
  private boolean hasTriedLast;
  private boolean ended;
  private String trouble = "";
  private long troubleAt;

  private long dropped;
  private long addedBytes;
  private long expiredAt;

  // For each log, the last message that was dropped while the disk failed.
  private final Map<LogId, Long> lastDropped = new BoundedMap<>(LOGS_MAX, true);

  // After a failure the state file waits for the timer.
  private boolean isStateSaved = true;

  /** What one step does. */
  private record Work(
      List<QueuedRecord> group,
      List<Runnable> callbacks,
      @Nullable String toDelete,
      boolean isTimerDue,
      boolean isLast) {}

  JournalWriter(SegmentStore store, BatchReader reader, long retryNanos, Runnable wakeListener) {
    this.store = store;
    this.reader = reader;
    this.files = new ActiveSegments(store);
    this.nanoTime = store.context.nanoTime();
    this.liveMax = store.context.queueBytes();
    this.retryNanos = retryNanos;
    this.expiryNanos = store.options.expiryIntervalMillis() * 1_000_000;
    this.wakeListener = wakeListener;
    this.monitor = new WriteMonitor(nanoTime);
    this.expiredAt = nanoTime.getAsLong();
  }

  // The queue.

  /** Adds a live batch unless the disk is behind. */
  synchronized boolean offer(QueuedRecord record) {
    if (trouble.isEmpty() && liveBytes > liveMax) {
      dropped++;
      return false;
    }
    add(record);
    return true;
  }

  synchronized void add(QueuedRecord record) {
    boolean wasLong = isLong();
    record.queuedMillis = store.context.wallMillis().getAsLong();
    record.queuedUptimeMillis = store.retention.uptimeMillis();
    store.index.enqueue(record);
    addedBytes += record.size();
    waiting.add(record);
    count(record, 1);
    while (!trouble.isEmpty()
        && (liveBytes > liveMax || backfillBytes > 2 * BACKFILL_MAX)
        && waiting.size() > 1) {
      QueuedRecord oldest = waiting.remove();
      count(oldest, -1);
      store.index.drop(oldest, Removal.LOST);
      Batch batch = oldest.batch;
      if (batch != null && !oldest.isBackfill) {
        lastDropped.merge(batch.log(), batch.first() + batch.count() - 1, Math::max);
      }
      dropped++;
    }
    markDirty();
    if (!wasLong && isLong()) {
      wake();
    }
  }

  private void count(QueuedRecord record, long sign) {
    if (record.isBackfill) {
      backfillBytes += sign * record.size();
    } else {
      liveBytes += sign * record.size();
    }
  }

  private boolean isLong() {
    return liveBytes > Math.min(EARLY_BYTES, liveMax / 4)
        || backfillBytes > Math.min(BACKFILL_MAX, store.options.keepBytes()) / 16;
  }

  /** Whether the disk works, and fewer bytes of fetched batches wait. */
  synchronized boolean isBackfillBelow(long bytes) {
    return trouble.isEmpty() && !closing && backfillBytes < bytes;
  }

  /** Makes a step due within a second. */
  synchronized void markDirty() {
    if (!isDirty) {
      isDirty = true;
      dirtySince = nanoTime.getAsLong();
      wake();
    }
  }

  private synchronized void wake() {
    notifyAll();
    wakeListener.run();
  }

  synchronized void afterFsync(Runnable callback) {
    if (ended) {
      callback.run();
      return;
    }
    callbacks.add(callback);
    wake();
  }

  synchronized String failureOf(MessageId first) {
    if (!trouble.isEmpty()) {
      return trouble;
    }
    if (ended && !waiting.isEmpty()) {
      return "the journal is closed";
    }
    return lastDropped.getOrDefault(first.log(), 0L) >= first.number() ? DiskJournal.DROPPED : "";
  }

  /** The next step closes the segments, so that they can be rewritten without this topic. */
  synchronized void prepareDelete(String topic) {
    toDelete = topic;
  }

  synchronized void close() {
    closing = true;
    wake();
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  synchronized String trouble() {
    return trouble;
  }

  synchronized long addedBytes() {
    return addedBytes;
  }

  synchronized long dropped() {
    return dropped;
  }

  // Writing, on one thread.

  /** Steps until the journal is closed. */
  void run() {
    while (awaitStep()) {
      step();
    }
  }

  private synchronized boolean awaitStep() {
    for (long millis = millisUntilStep(); millis > 0 && !ended; millis = millisUntilStep()) {
      try {
        wait(millis);
      } catch (InterruptedException nobodyDoesThat) {
        LOG.debug("interrupted", nobodyDoesThat);
      }
    }
    return !ended;
  }

  synchronized long millisUntilStep() {
    if (ended) {
      return Long.MAX_VALUE;
    }
    return closing || !callbacks.isEmpty()
        ? 0
        : Math.max(0, Math.min(millisUntilWrite(), millisUntilTimer()));
  }

  private long millisUntilWrite() {
    if (!isDirty) {
      return Long.MAX_VALUE;
    }
    if (!trouble.isEmpty()) {
      return millisUntil(troubleAt + retryNanos);
    }
    return isLong() ? 0 : millisUntil(dirtySince + SECOND_NANOS);
  }

  private long millisUntilTimer() {
    return millisUntil(expiredAt + expiryNanos);
  }

  private long millisUntil(long nanos) {
    return (nanos - nanoTime.getAsLong() + 999_999) / 1_000_000;
  }

  void step() {
    Work work = take();
    monitor.begin();
    store.evictAwaited();
    try {
      if (!work.group.isEmpty()) {
        if (work.group.stream()
            .anyMatch(one -> one.batch != null && !one.batch.verdicts().isEmpty())) {
          store.state.save(); // else a crash could turn the accepted messages into a gap
        }
        files.put(work.group);
        recovered();
      }
    } catch (IOException | RuntimeException problem) {
      failed(problem, work.group);
    }
    if (work.toDelete != null) {
      files.close();
      dropUnwritten(work.toDelete);
    }
    if (work.isLast) {
      files.close();
    } else if (work.isTimerDue) {
      expire();
    }
    if (isStateSaved || work.isTimerDue || work.isLast) {
      isStateSaved = store.saveState();
    }
    if (work.isTimerDue || work.isLast) {
      retryIndexes();
    }
    if (work.isLast) {
      saveSegmentList();
    }
    monitor.end(trouble().isEmpty());
    work.callbacks.forEach(Runnable::run);
  }

  private void saveSegmentList() {
    try {
      new SegmentListFile(store.disk, store.guard).save();
    } catch (IOException problem) {
      store.failures.report("list the segments", problem);
    }
  }

  private synchronized Work take() {
    long now = nanoTime.getAsLong();
    ended = hasTriedLast;
    hasTriedLast = closing;
    Work work = new Work(
        new ArrayList<>(), List.copyOf(callbacks), toDelete, millisUntilTimer() <= 0, ended);
    long delay = callbacks.isEmpty() ? retryNanos : retryNanos / 10;
    callbacks.clear();
    toDelete = null;
    expiredAt = work.isTimerDue ? now : expiredAt;
    if (!ended && (trouble.isEmpty() || now - troubleAt >= delay || closing)) {
      work.group.addAll(waiting);
      if (waiting.isEmpty() && !trouble.isEmpty()) {
        work.group.add(probe());
      }
      waiting.clear();
      liveBytes = 0;
      backfillBytes = 0;
      isDirty = false;
    }
    return work;
  }

  /**
   * An empty metadata record. Without a write, a node that only fetches would never see its disk
   * recover.
   */
  private QueuedRecord probe() {
    return new QueuedRecord(store.context.wallMillis().getAsLong(), "", Bytes.EMPTY);
  }

  private void retryIndexes() {
    try {
      store.retryIndexes();
    } catch (IOException | RuntimeException problem) {
      store.failures.report("write an index file", problem);
    }
  }

  private void expire() {
    try {
      files.expire();
    } catch (IOException | RuntimeException problem) {
      store.failures.report("expire old messages", problem);
      files.close();
    }
    try {
      reader.expire();
    } catch (IOException | RuntimeException problem) {
      store.failures.report("expire old messages", problem);
    }
  }

  /** A retry must not bring a deleted topic back. */
  private synchronized void dropUnwritten(String topic) {
    for (int left = trouble.isEmpty() ? 0 : waiting.size(); left > 0; left--) {
      QueuedRecord record = waiting.remove();
      if (record.batch != null && record.batch.topic().equals(topic)) {
        count(record, -1);
        store.index.drop(record, Removal.DISCARDED);
      } else {
        waiting.add(record);
      }
    }
  }

  private void recovered() {
    String before;
    synchronized (this) {
      before = trouble;
      trouble = "";
    }
    if (!before.isEmpty()) {
      LOG.info("{}: the disk is writable again; messages are persisted", store.disk);
    }
  }

  private void failed(Exception problem, List<QueuedRecord> group) {
    String why = reason(problem);
    store.failures.report("write messages", problem);
    boolean isNew;
    synchronized (this) {
      isNew = trouble.isEmpty();
      trouble = why;
      troubleAt = nanoTime.getAsLong();
      for (int i = group.size() - 1; i >= 0; i--) {
        waiting.addFirst(group.get(i));
        count(group.get(i), 1);
      }
      isDirty = true;
    }
    if (isNew) {
      LOG.error(
          "{} can't be written: {}. Messages stay in memory only until a retry succeeds",
          store.disk,
          why,
          problem);
    }
    files.close();
    store.removeMissing();
    files.reserveSpace();
  }

  /** The message of a file system's exception may be a path alone; its class names the cause. */
  private static String reason(Exception problem) {
    String text = problem.getMessage();
    return text == null || text.isEmpty() || problem instanceof FileSystemException
        ? problem.toString()
        : text;
  }

  boolean isFailing() {
    return monitor.isFailing();
  }

  /** Whether a write hangs, or has been due for as long and has not begun. */
  boolean isHanging() {
    return monitor.isHanging() || isOverdue(WriteMonitor.HUNG_NANOS);
  }

  /** Whether no write has succeeded for some seconds, although one is due. */
  boolean isStalled() {
    return monitor.isStalled() || isOverdue(WriteMonitor.STALLED_NANOS);
  }

  private synchronized boolean isOverdue(long nanos) {
    return isDirty && trouble.isEmpty() && nanoTime.getAsLong() - dirtySince >= nanos;
  }
}
