package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the segments to evict. A rule's row competes with nothing else. The two shared rows have all
 * that the rules don't use. The caller holds the lock of the index.
 */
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
  private final JournalOptions options;

  EvictionPolicy(BatchIndex index, RetentionPolicy retention, JournalOptions options) {
    this.index = index;
    this.retention = retention;
    this.options = options;
  }

  /** The next segment to evict while a row is too large with these extra bytes; null if none. */
  @Nullable
  SegmentInfo surplus(Map<RetentionClass, Long> extraBytes) {
    ToLongFunction<RetentionClass> size =
        row -> index.bytes(row) + extraBytes.getOrDefault(row, 0L);
    for (RetentionClass row : options.rules().rows()) {
      SegmentInfo victim =
          size.applyAsLong(row) > options.keepBytes(row) ? oldest(row, List.of(), false) : null;
      if (victim != null) {
        return victim;
      }
    }
    long keepBytes = sharedBytes(size);
    return size.applyAsLong(RetentionClass.OTHERS) + size.applyAsLong(RetentionClass.WANTED)
            <= keepBytes
        ? null
        : oldest(
            RetentionClass.tooLarge(index.bytes(RetentionClass.OTHERS), keepBytes),
            List.of(),
            false);
  }

  /** The space that the rules leave at present. */
  private long sharedBytes(ToLongFunction<RetentionClass> size) {
    long left = options.keepBytes();
    for (RetentionClass row : options.rules().rows()) {
      left -= Math.min(options.keepBytes(row), size.applyAsLong(row));
    }
    return left;
  }

  private long withQueue(RetentionClass row) {
    return index.bytes(row) + index.queuedBytes(row);
  }

  /** The plan for a batch of a usual size. */
  Plan plan(RetentionClass row) {
    return plan(row, Math.min(Batch.SIZE_MAX, options.keepBytes(row) / RESERVE));
  }

  Plan plan(RetentionClass row, long bytes) {
    boolean isShared = row.rule() == null;
    long keepBytes = isShared ? sharedBytes(this::withQueue) : options.keepBytes(row);
    long others = withQueue(RetentionClass.OTHERS);
    long total = bytes + (isShared ? others + withQueue(RetentionClass.WANTED) : withQueue(row));
    others += row == RetentionClass.OTHERS ? bytes : 0;
    List<SegmentInfo> victims = new ArrayList<>();
    long ageMax = options.keepMillis(row);
    boolean isBlocked = false;
    while (total > keepBytes - keepBytes / RESERVE) {
      RetentionClass from = isShared ? RetentionClass.tooLarge(others, keepBytes) : row;
      boolean reclaimsShare = row == RetentionClass.WANTED && from == RetentionClass.OTHERS;
      SegmentInfo victim = oldest(from, victims, reclaimsShare);
      if (victim == null) { // unless the queue has that space, the batch is too large for good
        return new Plan(victims, index.queuedBytes(from) > 0 ? ageMax : -1, true);
      }
      if (!reclaimsShare || !victim.kind.isFetched()) {
        ageMax = Math.min(ageMax, age(victim));
      }
      isBlocked |= index.hasUnreplicated(victim);
      victims.add(victim);
      total -= victim.bytes;
      others -= from == RetentionClass.OTHERS ? victim.bytes : 0;
    }
    return new Plan(victims, ageMax, isBlocked);
  }

  /** Live segments go in the order of their numbers, whatever the clock did. */
  private @Nullable SegmentInfo oldest(
      RetentionClass row, List<SegmentInfo> except, boolean fetchedFirst) {
    SegmentInfo notes = index.lastNotes();
    SegmentInfo live = null;
    SegmentInfo fetched = null;
    for (SegmentInfo one : index.segments()) {
      if (one.kind.row() != row || one.isOpen() || one.equals(notes) || except.contains(one)) {
        continue;
      }
      if (!one.kind.isFetched()) {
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
