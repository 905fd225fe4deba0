package io.fencewire.storage.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Consecutive batches of one log in one segment.
 *
 * @param slot the position of the first one's entry in the index file; {@link #UNSAVED} until then
 * @param oldest their lowest timestamp
 */
record SegmentBatchRange(
    SegmentInfo segment,
    long from,
    int count,
    int slot,
    long firstMessage,
    long nextMessage,
    long oldest,
    long maxOrder) {
  static final int UNSAVED = -1;

  static SegmentBatchRange of(SegmentInfo segment, IndexEntry entry, int slot) {
    return new SegmentBatchRange(
        segment,
        entry.number(),
        1,
        slot,
        entry.nextMessage() - entry.messages(),
        entry.nextMessage(),
        entry.time(),
        entry.order());
  }

  /** The extents of some of these sorted entries, the first of which has this slot. */
  static List<SegmentBatchRange> of(
      SegmentInfo segment, List<IndexEntry> entries, int slot, Predicate<IndexEntry> filter) {
    List<SegmentBatchRange> extents = new ArrayList<>(1);
    for (int i = 0; i < entries.size(); i++) {
      IndexEntry entry = entries.get(i);
      if (filter.test(entry)) {
        SegmentBatchRange one = of(segment, entry, slot == UNSAVED ? UNSAVED : slot + i);
        int last = extents.size() - 1;
        if (last >= 0 && extents.get(last).to() + 1 == one.from) {
          extents.set(last, extents.get(last).join(one));
        } else {
          extents.add(one);
        }
      }
    }
    return extents;
  }

  long to() {
    return from + count - 1;
  }

  SegmentBatchRange join(SegmentBatchRange next) {
    return new SegmentBatchRange(
        segment,
        from,
        count + next.count,
        slot,
        firstMessage,
        next.nextMessage,
        Math.min(oldest, next.oldest),
        Math.max(maxOrder, next.maxOrder));
  }
}
