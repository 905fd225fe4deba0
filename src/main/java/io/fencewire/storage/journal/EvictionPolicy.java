package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the segments to evict. The retention class of a rule has its own quota. The two shared
 * classes have all the space that the rules don't use. The caller holds the lock of the index.
 */
final class EvictionPolicy {
  /** Fetched batches leave this fraction free for headers and metadata records. */
  private static final int RESERVE = 64;

  /**
   * What a new batch would evict.
   *
   * @param ageMax the highest age that may do so
   * @param isBlocked whether it must wait for the disk, or for a replica of own batches
   * @param fits whether the victims make enough room
   */
  record Plan(List<SegmentInfo> victims, long ageMax, boolean isBlocked, boolean fits) {}

  private final BatchIndex index;
  private final SegmentExpiryTracker retention;
  private final JournalOptions options;

  EvictionPolicy(BatchIndex index, SegmentExpiryTracker retention, JournalOptions options) {
    this.index = index;
    this.retention = retention;
    this.options = options;
  }

  /**
   * The next segment to evict while a retention class is too large with these extra bytes; null if
   * none.
   */
  @Nullable
  SegmentInfo surplus(Map<RetentionClass, Long> extraBytes) {
    ToLongFunction<RetentionClass> size =
        retentionClass -> index.bytes(retentionClass) + extraBytes.getOrDefault(retentionClass, 0L);
    for (RetentionClass retentionClass : options.rules().retentionClasses()) {
      SegmentInfo victim = !retentionClass.refuses()
              && size.applyAsLong(retentionClass) > options.keepBytes(retentionClass)
          ? oldest(retentionClass, List.of(), false)
          : null;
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
    for (RetentionClass retentionClass : options.rules().retentionClasses()) {
      left -= Math.min(options.keepBytes(retentionClass), size.applyAsLong(retentionClass));
    }
    return left;
  }

  private long withQueue(RetentionClass retentionClass) {
    return index.bytes(retentionClass) + index.queuedBytes(retentionClass);
  }

  /** The plan for a batch of a usual size. */
  Plan plan(RetentionClass retentionClass) {
    return plan(
        retentionClass, Math.min(Batch.SIZE_MAX, options.keepBytes(retentionClass) / RESERVE));
  }

  /** Whether these bytes leave a quarter free, of the class and of the directory. */
  boolean hasSpareRoom(RetentionClass retentionClass, long bytes) {
    long total = options.retentionClasses().stream().mapToLong(this::withQueue).sum();
    return total + bytes <= options.keepBytes() / 4 * 3
        && (retentionClass.rule() == null
            || withQueue(retentionClass) + bytes <= options.keepBytes(retentionClass) / 4 * 3);
  }

  Plan plan(RetentionClass retentionClass, long bytes) {
    return plan(retentionClass, bytes, false);
  }

  /** History, which is older than its topic's use, takes no share back from newer batches. */
  Plan plan(RetentionClass retentionClass, long bytes, boolean isHistory) {
    boolean isShared = retentionClass.rule() == null;
    long keepBytes = isShared ? sharedBytes(this::withQueue) : options.keepBytes(retentionClass);
    long others = withQueue(RetentionClass.OTHERS);
    long total =
        bytes + (isShared ? others + withQueue(RetentionClass.WANTED) : withQueue(retentionClass));
    others += retentionClass == RetentionClass.OTHERS ? bytes : 0;
    List<SegmentInfo> victims = new ArrayList<>();
    long ageMax = options.keepMillis(retentionClass);
    boolean isBlocked = false;
    while (!retentionClass.refuses() && total > keepBytes - keepBytes / RESERVE) {
      RetentionClass from = isShared ? RetentionClass.tooLarge(others, keepBytes) : retentionClass;
      boolean reclaimsShare =
          !isHistory && retentionClass == RetentionClass.WANTED && from == RetentionClass.OTHERS;
      SegmentInfo victim = oldest(from, victims, reclaimsShare);
      if (victim == null) { // unless the queue has that space, the batch is too large for good
        return new Plan(victims, index.queuedBytes(from) > 0 ? ageMax : -1, true, false);
      }
      if (!reclaimsShare || !victim.kind.isFetched()) {
        ageMax = Math.min(ageMax, age(victim));
      }
      isBlocked |= index.hasUnreplicated(victim);
      victims.add(victim);
      total -= victim.bytes;
      others -= from == RetentionClass.OTHERS ? victim.bytes : 0;
    }
    return new Plan(victims, ageMax, isBlocked, true);
  }

  /**
   * Turns a plan into that of an upload. Like a live batch, it does not wait for a replica of own batches, because a sole hub
   * has none.
   *
   * @param evictsNewer whether only the retention time limits its age
   */
  Plan forUpload(Plan plan, boolean evictsNewer) {
    long ageMax =
        evictsNewer && plan.ageMax >= 0 ? options.keepMillis(RetentionClass.WANTED) : plan.ageMax;
    return new Plan(plan.victims, ageMax, !plan.fits, plan.fits);
  }

  /** Live segments are evicted in the order of their numbers, whatever the clock did. */
  private @Nullable SegmentInfo oldest(
      RetentionClass retentionClass, List<SegmentInfo> except, boolean fetchedFirst) {
    SegmentInfo metadataSegment = index.metadataSegment();
    SegmentInfo live = null;
    SegmentInfo fetched = null;
    for (SegmentInfo one : index.segments()) {
      if (one.kind.retentionClass() != retentionClass
          || one.isOpen()
          || one.equals(metadataSegment)
          || except.contains(one)) {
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
