package io.fencewire.journal;

import io.fencewire.wire.Batch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Chooses the segments that make room. The caller holds the lock of the index. */
final class EvictionPolicy {
  /** Fetched batches leave this fraction free for headers and notes. */
  private static final int RESERVE = 64;

  /**
   * What a fetched batch would evict.
   *
   * @param ageMax the highest age that may do so
   * @param isBlocked whether it must wait for the disk, or for a replica of own batches
   */
  record Plan(List<SegmentInfo> victims, long ageMax, boolean isBlocked) {}

  private final BatchIndex index;
  private final RetentionPolicy retention;
  private final long keepBytes;

  EvictionPolicy(BatchIndex index, RetentionPolicy retention, long keepBytes) {
    this.index = index;
    this.retention = retention;
    this.keepBytes = keepBytes;
  }

  /** The next segment to evict while the journal is too large with these bytes; null if none. */
  @Nullable
  SegmentInfo surplus(long extraBytes) {
    long others = index.bytes(Row.OTHERS);
    return others + index.bytes(Row.WANTED) + extraBytes <= keepBytes
        ? null
        : oldest(Row.tooLarge(others, keepBytes), List.of(), false);
  }

  /** The plan for a batch of a usual size. */
  Plan plan(Row row) {
    return plan(row, Math.min(Batch.SIZE_MAX, keepBytes / RESERVE));
  }

  Plan plan(Row row, long bytes) {
    long others = index.bytes(Row.OTHERS) + index.queuedBytes(Row.OTHERS);
    long total = others + index.bytes(Row.WANTED) + index.queuedBytes(Row.WANTED) + bytes;
    others += row == Row.OTHERS ? bytes : 0;
    List<SegmentInfo> victims = new ArrayList<>();
    long ageMax = retention.keepMillis();
    boolean isBlocked = false;
    while (total > keepBytes - keepBytes / RESERVE) {
      Row from = Row.tooLarge(others, keepBytes);
      boolean reclaimsShare = row == Row.WANTED && from == Row.OTHERS;
      SegmentInfo victim = oldest(from, victims, reclaimsShare);
      if (victim == null) { // unless the queue has that space, the batch is too large for good
        return new Plan(victims, index.queuedBytes(from) > 0 ? ageMax : -1, true);
      }
      if (!reclaimsShare || !victim.kind.isFetched) {
        ageMax = Math.min(ageMax, age(victim));
      }
      isBlocked |= index.hasUnreplicated(victim);
      victims.add(victim);
      total -= victim.bytes;
      others -= from == Row.OTHERS ? victim.bytes : 0;
    }
    return new Plan(victims, ageMax, isBlocked);
  }

  /** Live segments go in the order of their numbers, whatever the clock did. */
  private @Nullable SegmentInfo oldest(Row row, List<SegmentInfo> except, boolean fetchedFirst) {
    SegmentInfo notes = index.lastNotes();
    SegmentInfo live = null;
    SegmentInfo fetched = null;
    for (SegmentInfo one : index.segments()) {
      if (one.kind.row != row || one.isOpen() || one.equals(notes) || except.contains(one)) {
        continue;
      }
      if (!one.kind.isFetched) {
        live = live == null ? one : live;
      } else if (fetched == null || age(one) > age(fetched)) {
        fetched = one;
      }
    }
    if (live == null || fetched == null) {
      return live == null ? fetched : live;
    }
    return fetchedFirst || age(fetched) >= age(live) || index.hasUnreplicated(live)
        ? fetched
        : live;
  }

  /** The age of its newest batch. */
  private long age(SegmentInfo segment) {
    return segment.hasMessages()
        ? retention.age(segment, segment.foreign > 0 ? segment.to : segment.newestBatch)
        : Long.MAX_VALUE;
  }
}
