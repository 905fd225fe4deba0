package io.fencewire.storage.replica;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the disk reads of all subscribers, one at a time, and keeps the results for a moment. Thus
 * many readers of one topic read each batch once, and don't fill the worker pool.
 */
public final class ReadCache {
  private static final int BYTES_MAX = 8 * 1024 * 1024;
  private static final int OVERHEAD = 256;
  private static final long KEEP_MILLIS = 30_000;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final TaskScheduler.Task task;
  private final TaskScheduler.Task expiry;
  private final ArrayDeque<QueuedRead> queue = new ArrayDeque<>();
  private final Map<BatchId, CachedBatch> cached = new LinkedHashMap<>();
  private long bytes;
  private boolean isReading;

  private record QueuedRead(
      List<LogRange> ranges,
      int bytesMax,
      Consumer<List<StoredBatch>> result,
      Consumer<String> failure) {}

  private record CachedBatch(StoredBatch stored, long since) {}

  ReadCache(TaskScheduler clock, LocalStore store) {
    this.clock = clock;
    this.store = store;
    this.task = clock.task(this::run);
    this.expiry = clock.task(this::clear);
  }

  /** Gives a prefix of some of the ranges. The caller asks again for the others. */
  public void read(
      List<LogRange> ranges,
      int bytesMax,
      Consumer<List<StoredBatch>> result,
      Consumer<String> failure) {
    queue.add(new QueuedRead(ranges, bytesMax, result, failure));
    if (!isReading
        && queue.size() == 1
        && find(ranges.get(0).log(), ranges.get(0).from()) == null) {
      readDisk(queue.remove());
    } else {
      task.after(0); // a result comes asynchronously, as from the disk
    }
  }

  public void clear() {
    cached.clear();
    bytes = 0;
  }

  private void run() {
    while (!isReading && !queue.isEmpty()) {
      QueuedRead read = queue.remove();
      List<StoredBatch> hits = lookUp(read);
      if (hits.isEmpty()) {
        readDisk(read);
      } else {
        read.result.accept(hits);
      }
    }
  }

  private void readDisk(QueuedRead read) {
    isReading = true;
    store.read(
        read.ranges,
        read.bytesMax,
        batches -> {
          isReading = false;
          batches.forEach(this::put);
          read.result.accept(batches);
          run();
        },
        cause -> {
          isReading = false;
          read.failure.accept(cause);
          run();
        });
  }

  private List<StoredBatch> lookUp(QueuedRead read) {
    List<StoredBatch> hits = new ArrayList<>();
    long left = read.bytesMax;
    for (LogRange range : read.ranges) {
      long stop = Math.max(0, left - Math.max(1, read.bytesMax / read.ranges.size()));
      for (long number = range.from(); number <= range.to() && left > stop; number++) {
        StoredBatch next = find(range.log(), number);
        if (next == null) {
          break;
        }
        hits.add(next);
        left -= next.batch().size();
      }
    }
    return hits;
  }

  private @Nullable StoredBatch find(LogId log, long number) {
    CachedBatch hit = cached.get(new BatchId(log, number));
    return hit == null || store.nextOnDisk(log, number) != number
        ? null
        : new StoredBatch(
            hit.stored.batch(), hit.stored.age() + clock.now() - hit.since, hit.stored.order());
  }

  private void put(StoredBatch stored) {
    Batch batch = stored.batch();
    if (cached.putIfAbsent(BatchId.of(batch), new CachedBatch(stored, clock.now())) == null) {
      bytes += OVERHEAD + batch.size();
    }
    for (Iterator<CachedBatch> oldest = cached.values().iterator(); bytes > BYTES_MAX; ) {
      bytes -= OVERHEAD + oldest.next().stored.batch().size();
      oldest.remove();
    }
    expiry.after(KEEP_MILLIS);
  }
}
