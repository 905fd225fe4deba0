package io.fencewire.storage.cursor;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One subscriber's read-ahead: batches from disk or from a replica. It has one read in flight. */
public final class ReadBuffer {
  /** Above this size the subscriber asks for no more. The rest is for the pulls in flight. */
  private static final int BACKLOG_BYTES = 2 * 1024 * 1024;

  private static final int BYTES_MAX = 8 * 1024 * 1024;
  private static final int READ_BYTES = 256 * 1024;
  private static final int READ_RANGES = 256;
  private static final int OVERHEAD = 128;
  private static final long RETRY_MILLIS = 500;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final Consumer<LogId> loaded;
  private final Consumer<String> errors;
  private final TaskScheduler.Task task;
  private final Map<LogId, LogWindow> windows = new LinkedHashMap<>();
  private final Map<LogId, LogRange> wanted = new LinkedHashMap<>();
  private long bytes;
  private long generation;
  private long retryAt;
  private boolean isReading;

  private static final class LogWindow {
    private final TreeMap<Long, BufferedBatch> batches = new TreeMap<>();
    private long bytes;
  }

  private record BufferedBatch(StoredBatch stored, long since) {}

  ReadBuffer(
      TaskScheduler clock, LocalStore store, Consumer<LogId> loaded, Consumer<String> errors) {
    this.clock = clock;
    this.store = store;
    this.loaded = loaded;
    this.errors = errors;
    this.task = clock.task(this::read);
  }

  /** The batch if it is here or in memory, else null. */
  public @Nullable StoredBatch get(LogId log, long number) {
    LogWindow window = windows.get(log);
    BufferedBatch found = window == null ? null : window.batches.get(number);
    return found == null
        ? store.inMemory(log, number)
        : new StoredBatch(
            found.stored.batch(),
            found.stored.age() + clock.now() - found.since,
            found.stored.order());
  }

  /** When a batch of this turn was published, on the monotonic clock. Ages stop at 49 days. */
  public long publishedAt(StoredBatch stored) {
    return clock.nanos() - Math.min(stored.age(), Batch.AGE_MAX) * 1_000_000;
  }

  /** The first buffered batch from this one on; {@link RangeSet#NONE} if there is none. */
  long next(LogId log, long from) {
    LogWindow window = windows.get(log);
    Long next = window == null ? null : window.batches.ceilingKey(from);
    return next == null ? RangeSet.NONE : next;
  }

  /** The first batch from this one on that is not buffered. */
  long nextAbsent(LogId log, long from) {
    LogWindow window = windows.get(log);
    long next = from;
    while (window != null && window.batches.containsKey(next)) {
      next++;
    }
    return next;
  }

  /** Reads the start of a range from disk. Then the log is reported as loaded. */
  public void load(LogRange range) {
    wanted.put(range.log(), range);
    task.soon();
  }

  /** Drops a log's batches up to this one. */
  public void release(LogId log, long number) {
    LogWindow window = windows.get(log);
    while (window != null && !window.batches.isEmpty() && window.batches.firstKey() <= number) {
      resize(window, -cost(window.batches.pollFirstEntry().getValue().stored));
    }
    if (window != null && window.batches.isEmpty()) {
      windows.remove(log);
    }
  }

  /** Drops everything, also what is being read. */
  public void clear() {
    generation++;
    windows.clear();
    bytes = 0;
  }

  /** The subscriber is gone. */
  public void close() {
    clear();
    wanted.clear();
    task.cancel();
  }

  boolean isBacklogged() {
    return bytes > BACKLOG_BYTES;
  }

  /** Adds a batch. A log keeps its lowest numbers, and the logs that were added first go first. */
  void put(StoredBatch stored) {
    LogId log = stored.batch().log();
    LogWindow window = Objects.requireNonNullElseGet(windows.remove(log), LogWindow::new);
    windows.put(log, window);
    BufferedBatch before = window.batches.get(stored.batch().number());
    if (before != null && before.stored.batch().verdicts().hasFailed()) {
      window.batches.remove(stored.batch().number());
      resize(window, -cost(before.stored));
    }
    if (window.batches.putIfAbsent(stored.batch().number(), new BufferedBatch(stored, clock.now()))
        == null) {
      resize(window, cost(stored));
    }
    while (window.bytes > BYTES_MAX * 3 / 4 && window.batches.size() > 1) {
      resize(window, -cost(window.batches.pollLastEntry().getValue().stored));
    }
    while (bytes > BYTES_MAX && windows.size() > 1) {
      release(windows.keySet().iterator().next(), RangeSet.NONE);
    }
  }

  private static int cost(StoredBatch stored) {
    return OVERHEAD + stored.batch().size();
  }

  private void resize(LogWindow window, int change) {
    window.bytes += change;
    bytes += change;
  }

  private void read() {
    if (isReading || wanted.isEmpty()) {
      return;
    }
    if (clock.now() < retryAt) {
      task.at(retryAt);
      return;
    }
    List<LogRange> ranges = wanted.values().stream().limit(READ_RANGES).toList();
    // Many logs share the buffer. A larger read would push out what the others have read.
    int share = BACKLOG_BYTES / 2 / (windows.size() + wanted.size());
    long readIn = generation;
    isReading = true;
    store
        .cache()
        .read(
            ranges,
            Math.max(1, Math.min(READ_BYTES, Math.max(1_024, share) * ranges.size())),
            batches -> {
              if (readIn == generation) {
                batches.forEach(this::put);
              }
              finished(ranges);
            },
            cause -> {
              retryAt = clock.now() + RETRY_MILLIS;
              errors.accept(cause);
              finished(ranges);
            });
  }

  private void finished(List<LogRange> ranges) {
    isReading = false;
    for (LogRange range : ranges) {
      if (wanted.remove(range.log()) != null) {
        loaded.accept(range.log());
      }
    }
    task.soon();
  }
}
