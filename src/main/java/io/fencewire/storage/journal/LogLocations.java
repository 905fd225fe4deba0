package io.fencewire.storage.journal;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Where the batches of one log are: in segments, possibly twice, and in the write queue. */
final class LogLocations {
  static final long NUMBER_MAX = Long.MAX_VALUE / 2;

  /** A part of an extent, or one queued batch. */
  record Location(
      long from,
      long to,
      @Nullable SegmentBatchRange extent,
      @Nullable QueuedRecord queued) {}

  private static final long[] NO_SUMS = {};

  final LogId id;
  final String topic;

  /** Its position among the logs of its topic. */
  int position;

  /** The lowest batch that was ever indexed, and its author's time. */
  long firstNumber = Long.MAX_VALUE;

  long firstTime;

  @Nullable
  RangeSet replicated;

  /** The cache of {@link TopicSizeReader}. The array is replaced, never changed. */
  @SuppressWarnings("VolatileArray")
  volatile long[] byteSums = NO_SUMS;

  // Sorted by first batch. They may overlap, so a search starts earlier by the longest one.
  private final ExtentList extents = new ExtentList();
  private int longest;
  private @Nullable TreeMap<Long, QueuedRecord> queued;

  LogLocations(LogId id, String topic) {
    this.id = id;
    this.topic = topic;
  }

  boolean isEmpty() {
    return extents.isEmpty() && queued == null;
  }

  boolean has(long number) {
    if (queued != null && queued.containsKey(number)) {
      return true;
    }
    Location found = locate(number);
    return found != null && found.from == number;
  }

  /** Whether a segment has this batch or a later one. A queued one may be lost in a crash. */
  boolean hasWrittenFrom(long number) {
    for (int i = extents.size() - 1; i >= 0 && extents.from(i) + longest > number; i--) {
      if (extents.to(i) >= number) {
        return true;
      }
    }
    return false;
  }

  void enqueue(long number, QueuedRecord record) {
    if (queued == null) {
      queued = new TreeMap<>();
    }
    queued.put(number, record);
  }

  void dequeue(long number, QueuedRecord record) {
    if (queued != null && queued.remove(number, record) && queued.isEmpty()) {
      queued = null;
    }
  }

  /** The space that its queued batches will take. */
  long queuedBytes() {
    return queued == null
        ? 0
        : queued.values().stream().mapToLong(QueuedRecord::diskBytes).sum();
  }

  private int countBelow(long number) {
    int low = 0;
    int high = extents.size();
    if (high == 0 || extents.from(high - 1) < number) {
      return high; // most batches are appended
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (extents.from(middle) < number) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  void add(SegmentBatchRange extent) {
    extents.add(countBelow(extent.from() + 1), extent);
    longest = Math.max(longest, extent.count());
  }

  boolean remove(SegmentBatchRange extent) {
    return extents
        .subList(countBelow(extent.from()), countBelow(extent.from() + 1))
        .remove(extent);
  }

  /** Adds a batch of an open segment, and joins it with its neighbours there. */
  void append(SegmentInfo segment, SegmentIndex entries, IndexEntry entry) {
    long number = entry.number();
    SegmentBatchRange joined = SegmentBatchRange.of(segment, entry, SegmentBatchRange.UNSAVED);
    SegmentBatchRange copy = extentAt(segment, number);
    if (copy != null) {
      remove(copy);
      add(SegmentBatchRange.of(
              segment,
              entries.entries(id, copy.from(), copy.to()),
              SegmentBatchRange.UNSAVED,
              all -> true)
          .get(0));
      return;
    }
    SegmentBatchRange before = extentAt(segment, number - 1);
    if (before != null && remove(before)) {
      joined = before.join(joined);
    }
    SegmentBatchRange after = extentAt(segment, number + 1);
    if (after != null && remove(after)) {
      joined = joined.join(after);
    }
    add(joined);
  }

  @Nullable
  SegmentBatchRange extentAt(SegmentInfo segment, long number) {
    for (int i = countBelow(number + 1) - 1; i >= 0; i--) {
      if (extents.segment(i).equals(segment) || extents.from(i) + longest <= number) {
        return extents.to(i) >= number
            ? extents.get(i)
            : null; // those of one segment don't overlap
      }
    }
    return null;
  }

  ExtentList extents() {
    return extents;
  }

  List<SegmentBatchRange> extents(SegmentInfo segment) {
    List<SegmentBatchRange> found = new ArrayList<>(1);
    for (int i = 0; i < extents.size(); i++) {
      if (extents.segment(i).equals(segment)) {
        found.add(extents.get(i));
      }
    }
    return found;
  }

  /** Removes the extents of a segment, and returns their batches. */
  RangeSet removeAll(SegmentInfo segment) {
    RangeSet numbers = new RangeSet();
    extents(segment).forEach(one -> numbers.add(one.from(), one.to()));
    extents.removeSegments(segment::equals);
    return numbers;
  }

  /** The batches of a range that have a copy of such a kind. */
  RangeSet batches(long from, long to, Predicate<SegmentKind> kinds) {
    RangeSet numbers = new RangeSet();
    int end = countBelow(to + 1);
    for (int i = countBelow(from - longest + 1); i < end; i++) {
      long last = extents.to(i);
      if (last >= from && kinds.test(extents.segment(i).kind)) {
        numbers.add(Math.max(from, extents.from(i)), Math.min(to, last));
      }
    }
    if (queued != null) {
      queued.subMap(from, true, to, true).forEach((number, record) -> {
        if (kinds.test(record.kind)) {
          numbers.add(number);
        }
      });
    }
    return numbers;
  }

  /** The numbers of the messages in segments, and optionally of those in the write queue. */
  RangeSet messages(boolean withQueued) {
    RangeSet numbers = extents.messages();
    if (withQueued && queued != null) {
      for (QueuedRecord record : queued.values()) {
        Batch batch = Objects.requireNonNull(record.batch);
        numbers.add(batch.first(), batch.first() + batch.count() - 1);
      }
    }
    return numbers;
  }

  /** The first batches from this number on, in their latest copy; null if there are none. */
  @Nullable
  Location locate(long number) {
    Map.Entry<Long, QueuedRecord> waiting = queued == null ? null : queued.ceilingEntry(number);
    long end = waiting == null ? Long.MAX_VALUE : waiting.getKey();
    long from = number;
    SegmentBatchRange best = null;
    for (int i = countBelow(number - longest + 1); i < extents.size(); i++) {
      long first = extents.from(i);
      if (best != null && first > from) {
        end = Math.min(end, first);
        break;
      }
      if (extents.to(i) >= from
          && (best == null || extents.segment(i).number > best.segment().number)) {
        best = extents.get(i);
        from = Math.max(from, first);
      }
    }
    if (best != null && from < end) {
      return new Location(from, Math.min(best.to(), end - 1), best, null);
    }
    return waiting == null
        ? null
        : new Location(waiting.getKey(), waiting.getKey(), null, waiting.getValue());
  }
}
