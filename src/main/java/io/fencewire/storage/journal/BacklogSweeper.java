package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Measures the backlog of one refusing rule, and frees the segments that have none of it. If that
 * is not enough, it compacts: a few unread batches must not hold a whole segment. Blocks.
 */
final class BacklogSweeper {

  private static final int SPARE_SEGMENTS = 4;

  private final SegmentStore store;
  private final BatchIndex index;

  private final DiskJournal journal;
  private final RetentionClass retentionClass;
  private final RevokedBacklog revoked;
  // The sizes of the extents that the last sweep kept whole, so that an index file is read once.
  private Map<SegmentBatchRange, Long> sizes = Map.of();

  // The segments whose files still have freed batches, because their rewrite has failed.
  private final Set<SegmentInfo> unfinished = new HashSet<>();

  /** An extent with batches to free, and its parts that stay. */
  private record ExtentCut(LogId log, SegmentBatchRange extent, List<SegmentBatchRange> kept) {}

  /** The backlog in one segment. */
  private static final class SegmentBacklog {
    private final List<ExtentCut> cuts = new ArrayList<>();
    private long bytes;
    private long letterBytes;
    private boolean hasBatches;
    private boolean hasSurplusVoid;

    private boolean isOnlyLetters() {
      return letterBytes > 0 && letterBytes == bytes && cuts.isEmpty();
    }
  }

  BacklogSweeper(SegmentStore store, DiskJournal journal, RetentionClass retentionClass) {

    this.store = store;
    this.index = store.index;

    this.journal = journal;
    this.retentionClass = retentionClass;
    this.revoked = new RevokedBacklog(store);
  }

  /** See {@link BatchStore#measure}. */
  BacklogSize measure(Map<LogId, LogBacklog> backlogs) throws IOException {
    return measure(index.logsOf(backlogs.keySet()), backlogs, closedSegments());
  }

  private Map<SegmentInfo, SegmentBacklog> closedSegments() {
    Authorizer policy = store.authorizer.get();
    Map<SegmentInfo, SegmentBacklog> closed = new LinkedHashMap<>();
    if (policy.isOpen() || policy.isComplete()) { // else valid batches may be hidden
      index.segments().stream()
          .filter(one -> one.kind.retentionClass() == retentionClass && !one.isOpen())
          .forEach(one -> closed.put(one, new SegmentBacklog()));
    }
    return closed;
  }

  /** See {@link BatchStore#free}. */
  BacklogSize sweep(Map<LogId, LogBacklog> backlogs, long targetBytes) throws IOException {
    Map<SegmentInfo, SegmentBacklog> closed = closedSegments();
    BacklogSize size = measure(index.logs(), backlogs, closed);
    List<Map.Entry<SegmentInfo, SegmentBacklog>> emptiestFirst = new ArrayList<>(closed.entrySet());
    emptiestFirst.sort(Comparator.comparingLong(one -> one.getValue().bytes));
    // The owner may still approve void batches, so they go last.
    emptiestFirst.sort(Comparator.comparing(one -> one.getKey().hasVoid));
    for (Map.Entry<SegmentInfo, SegmentBacklog> one : emptiestFirst) {
      SegmentInfo segment = one.getKey();
      SegmentBacklog backlog = one.getValue();
      if (journal.usedBytes(retentionClass) <= targetBytes && !isVolumeShort()) {
        break;
      }
      if (!backlog.hasBatches) {
        store.remove(segment, BatchIndex.Removal.DISCARDED);
        store.tryDeleteRemoved();
      } else if (isToCompact(segment, backlog)) {
        compact(segment, backlog, backlogs);
      }
    }
    unfinished.removeIf(segment -> !index.isListed(segment));
    return size;
  }

  /** The volume may fill before the rule does. Freeing begins early, because a compaction needs space too. */
  private boolean isVolumeShort() {
    return store.disk.freeBytes()
        < SPARE_SEGMENTS * store.options.segmentBytes(retentionClass)
            + index.queuedBytes(retentionClass);
  }

  /** A small gain is worth a rewrite only when even awaited batches have no space. */
  private boolean isToCompact(SegmentInfo segment, SegmentBacklog backlog) {
    return (!backlog.cuts.isEmpty() || backlog.hasSurplusVoid || unfinished.contains(segment))
        && (backlog.bytes <= segment.bytes * 3 / 4
            || journal.usedBytes(retentionClass) >= store.options.keepBytes(retentionClass));
  }

  /** Fills in the backlog of these segments. */
  private BacklogSize measure(
      List<LogLocations> logs,
      Map<LogId, LogBacklog> backlogs,
      Map<SegmentInfo, SegmentBacklog> closed)
      throws IOException {
    Map<PeerId, Long> authors = new HashMap<>();
    Map<SegmentBatchRange, Long> whole = new HashMap<>();
    SegmentBacklog others = new SegmentBacklog();
    boolean hasQueued = false;
    // A batch may be hidden or restored meanwhile, so both ends of the measurement count.
    RangeMap<LogId> hidden = index.hidden((log, one) -> true);
    for (LogLocations log : logs) {
      if (store.ruleOf(log.id, log.topic) != retentionClass) {
        continue;
      }
      List<SegmentBatchRange> extents;
      long bytes;
      synchronized (index) {
        extents = List.copyOf(log.extents());
        bytes = log.queuedBytes();
      }
      hasQueued |= bytes > 0;
      LogBacklog backlog = backlogs.get(log.id);
      for (SegmentBatchRange extent : extents) {
        SegmentBacklog ofSegment = closed.getOrDefault(extent.segment(), others);
        long lettersBefore = ofSegment.letterBytes;
        long kept;
        if (backlog == null || backlog.hasAll(extent) || backlog.hasOnlyLetters(extent)) {
          kept = size(log.id, extent);
          ofSegment.letterBytes += backlog != null && backlog.hasOnlyLetters(extent) ? kept : 0;
          whole.put(extent, kept);
          ofSegment.hasBatches = true;
        } else {
          kept = measurePart(log.id, extent, backlog, ofSegment);
        }
        ofSegment.bytes += kept;
        bytes += kept - (ofSegment.letterBytes - lettersBefore);
      }
      authors.merge(log.id.author(), bytes, Long::sum);
    }
    sizes = whole;
    synchronized (store.fileLock) {
      index.hidden((log, one) -> true).forEach(hidden::addAll);
      revoked.measure(closed.keySet(), hidden, backlogs).forEach((segment, share) -> {
        SegmentBacklog ofSegment = Objects.requireNonNull(closed.get(segment));
        ofSegment.hasSurplusVoid = share.hasSurplus();
        share.keptBytes().forEach((author, bytes) -> {
          ofSegment.hasBatches = true;
          ofSegment.bytes += bytes;
          authors.merge(author, bytes, Long::sum);
        });
      });
    }
    // A segment that has nothing else stays for them with its header and its index.
    return new BacklogSize(
        authors,
        others.letterBytes
            + closed.entrySet().stream()
                .mapToLong(
                    one -> one.getValue().isOnlyLetters() && !hasOtherLog(one.getKey(), backlogs)
                        ? one.getKey().bytes
                        : one.getValue().letterBytes)
                .sum(),
        hasQueued,
        isVolumeShort());
  }

  /** Whether a segment has batches of a log that was not measured. */
  private boolean hasOtherLog(SegmentInfo segment, Map<LogId, LogBacklog> backlogs) {
    synchronized (index) {
      return index.logsOf(segment).stream()
          .anyMatch(log -> !backlogs.containsKey(log.id)
              && log.extents().stream().anyMatch(one -> one.segment().equals(segment)));
    }
  }

  private long size(LogId log, SegmentBatchRange extent) throws IOException {
    Long known = sizes.get(extent);
    return known != null
        ? known
        : entries(log, extent).stream()
            .mapToLong(entry -> entry.size() + BatchStore.BATCH_OVERHEAD)
            .sum();
  }

  private long measurePart(
      LogId log, SegmentBatchRange extent, LogBacklog backlog, SegmentBacklog into)
      throws IOException {
    RangeSet kept = new RangeSet();
    List<IndexEntry> entries = List.of();
    long bytes = 0;
    if (backlog.hasAny(extent)) {
      kept.add(extent.from(), extent.to());
      entries = entries(log, extent);
      for (IndexEntry entry : entries) {
        SegmentBatchRange batch =
            SegmentBatchRange.of(extent.segment(), entry, SegmentBatchRange.UNSAVED);
        if (backlog.hasAny(batch)) {
          bytes += entry.size() + BatchStore.BATCH_OVERHEAD;
          into.letterBytes +=
              backlog.hasOnlyLetters(batch) ? entry.size() + BatchStore.BATCH_OVERHEAD : 0;
        } else {
          kept.remove(entry.number(), entry.number());
        }
      }
    }
    into.hasBatches |= !kept.isEmpty();
    if (kept.count() < extent.count()) {
      into.cuts.add(new ExtentCut(
          log,
          extent,
          SegmentBatchRange.of(
              extent.segment(), entries, extent.slot(), entry -> kept.has(entry.number()))));
    }
    return bytes;
  }

  /** The segment may have been closed, indexed again or deleted since the extent was listed. */
  private List<IndexEntry> entries(LogId log, SegmentBatchRange extent) throws IOException {
    synchronized (store.fileLock) {
      SegmentBatchRange current = index.extentAt(log, extent.segment(), extent.to());
      List<IndexEntry> entries = current == null
          ? List.of()
          : store.entries(log, current, Math.max(current.from(), extent.from()), extent.to());
      if (entries == null) {
        throw new IOException(extent.segment().indexName() + " was damaged, and is rebuilt");
      }
      return entries;
    }
  }

  private static boolean lacksCopy(Batch batch, @Nullable LogBacklog backlog) {
    return backlog != null
        && backlog.uncopied().next(batch.first()) < batch.first() + batch.count();
  }

  /** The backlog stays under its file name, so a backup that runs meanwhile has it. */
  private void compact(
      SegmentInfo segment, SegmentBacklog backlog, Map<LogId, LogBacklog> backlogs) {
    backlog.cuts.forEach(
        cut -> index.shrink(cut.log, cut.extent, cut.kept, BatchIndex.Removal.DISCARDED));
    store.saveState();
    try {
      store.rewriter.rewrite(segment, reader -> {
        Batch batch = reader.batch();
        return batch != null
            && index.extentAt(batch.log(), segment, batch.number()) == null
            && !(segment.hasVoid && lacksCopy(batch, backlogs.get(batch.log())));
      });
      unfinished.remove(segment);
    } catch (IOException problem) {
      unfinished.add(segment);
      store.failures.report("compact a segment", problem);
    }
  }
}
