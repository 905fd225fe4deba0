package io.fencewire.storage.journal;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.storage.journal.LogLocations.Location;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * Measures a topic from the index, without reading a segment. Only index entries have the sizes of
 * batches and their lowest order key, so each log caches those. A later call reads only the entries
 * that are new.
 */
final class TopicSizeReader {
  /** How many entries are read while the file lock is held. */
  private static final int ENTRIES_MAX = 4_096;

  /** A cached sum has its first batch, its last batch, their bytes and their lowest order key. */
  private static final int SUM_LONGS = 4;

  private final SegmentStore store;
  private final BatchIndex index;

  TopicSizeReader(SegmentStore store) {
    this.store = store;
    this.index = store.index;
  }

  /** What is in segments and in the write queue. A batch with two copies counts once. */
  TopicSize read(String topic) throws IOException {
    TopicSize size = TopicSize.EMPTY;
    for (LogLocations log : index.logsOf(topic)) {
      size = size.plus(read(log));
    }
    return size;
  }

  private TopicSize read(LogLocations log) throws IOException {
    long[] cached = log.byteSums;
    LongStream.Builder sums = LongStream.builder();
    TopicSize size = TopicSize.EMPTY;
    int slot = 0;
    for (Location at = index.locate(log.id, 1);
        at != null;
        at = index.locate(log.id, at.to() + 1)) {
      SegmentBatchRange extent = at.extent();
      if (extent == null) {
        QueuedRecord queued = Objects.requireNonNull(at.queued());
        size = size.plus(size(queued.size(), queued.time, queued.order, queued.order));
        continue;
      }
      while (slot < cached.length && cached[slot] < at.from()) {
        slot += SUM_LONGS;
      }
      boolean isCached =
          slot < cached.length && cached[slot] == at.from() && cached[slot + 1] <= at.to();
      Sum sum = extend(
          log,
          isCached
              ? new Sum(cached[slot + 1], cached[slot + 2], cached[slot + 3])
              : new Sum(at.from() - 1, 0, extent.maxOrder()),
          at.to());
      sums.add(at.from()).add(sum.last).add(sum.bytes).add(sum.minOrder);
      size = size.plus(size(sum.bytes, extent.oldest(), sum.minOrder, extent.maxOrder()));
    }
    log.byteSums = sums.build().toArray();
    return size.bytes() == 0
        ? TopicSize.EMPTY
        : new TopicSize(
            index.messages(log.id, true).count(),
            size.bytes(),
            size.oldestMillis(),
            size.newestMillis());
  }

  /**
   * Both may be later than the publish: the timestamp if gossip brought the batch, and the order
   * key if it is backfill. So the earlier one counts.
   */
  private static TopicSize size(long bytes, long minTime, long minOrder, long maxOrder) {
    long oldest = Math.min(minTime, minOrder / BatchStore.ORDER_PER_MILLI);
    return new TopicSize(0, bytes, oldest, maxOrder / BatchStore.ORDER_PER_MILLI);
  }

  /** The bytes and the lowest order key of consecutive batches up to this one. */
  private record Sum(long last, long bytes, long minOrder) {}

  /** Adds the batches up to a number. It stops early at one that was removed meanwhile. */
  private Sum extend(LogLocations log, Sum known, long to) throws IOException {
    long last = known.last;
    long bytes = known.bytes;
    long minOrder = known.minOrder;
    while (last < to) {
      synchronized (store.fileLock) {
        Location at = index.locate(log.id, last + 1);
        if (at == null || at.from() != last + 1) {
          break;
        }
        SegmentBatchRange extent = at.extent();
        long end = Math.min(Math.min(to, at.to()), last + ENTRIES_MAX);
        List<IndexEntry> entries = extent == null
            ? List.of(Objects.requireNonNull(at.queued()).entry())
            : store.entries(log.id, extent, at.from(), end);
        if (entries != null) { // else the index was damaged, and is rebuilt now
          for (IndexEntry entry : entries) {
            bytes += entry.size();
            minOrder = Math.min(minOrder, entry.order());
          }
          last = end;
        }
      }
    }
    return new Sum(last, bytes, minOrder);
  }
}
