package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.LogRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the backlog of one refusing rule, and frees the segments that have none of it. If that
 * is not enough, it compacts: a few unread batches must not hold a whole segment. Blocks.
 */
final class BacklogSweeper {
  private static final int COPY_BYTES = 1 << 20;

  private final SegmentStore store;
  private final BatchIndex index;
  private final BatchReader reader;
  private final JournalWriter writer;
  private final DiskJournal journal;
  private final RetentionClass retentionClass;
  // The sizes of the extents that the last sweep kept whole, so that an index file is read once.
  private Map<SegmentBatchRange, Long> sizes = Map.of();

  /** The backlog in one segment. */
  private static final class SegmentBacklog {
    private final List<LogRange> batches = new ArrayList<>();
    private long bytes;
    private boolean hasReleased;
  }

  BacklogSweeper(
      SegmentStore store,
      BatchReader reader,
      JournalWriter writer,
      DiskJournal journal,
      RetentionClass retentionClass) {
    this.store = store;
    this.index = store.index;
    this.reader = reader;
    this.writer = writer;
    this.journal = journal;
    this.retentionClass = retentionClass;
  }

  /** See {@link BatchStore#free}. */
  Map<PeerId, Long> sweep(Map<LogId, LogBacklog> backlogs, long targetBytes) throws IOException {
    Authorizer policy = store.authorizer.get();
    Map<SegmentInfo, SegmentBacklog> closed = new LinkedHashMap<>();
    if (policy.isOpen() || policy.isComplete()) { // else valid batches may be hidden
      index.segments().stream()
          .filter(one -> one.kind.retentionClass() == retentionClass && !one.isOpen())
          .forEach(one -> closed.put(one, new SegmentBacklog()));
    }
    Map<PeerId, Long> authors = measure(backlogs, closed);
    List<Map.Entry<SegmentInfo, SegmentBacklog>> emptiestFirst = new ArrayList<>(closed.entrySet());
    emptiestFirst.sort(Comparator.comparingLong(one -> one.getValue().bytes));
    for (Map.Entry<SegmentInfo, SegmentBacklog> one : emptiestFirst) {
      SegmentInfo segment = one.getKey();
      SegmentBacklog backlog = one.getValue();
      if (journal.usedBytes(retentionClass) > targetBytes
          && (backlog.batches.isEmpty()
              || (isToCompact(segment, backlog) && move(segment, backlog.batches)))) {
        store.remove(segment, BatchIndex.Removal.DISCARDED);
        store.tryDeleteRemoved();
      }
    }
    return authors;
  }

  /** A small gain is worth a rewrite only when even awaited batches have no space. */
  private boolean isToCompact(SegmentInfo segment, SegmentBacklog backlog) {
    return backlog.hasReleased
        && (backlog.bytes <= segment.bytes * 3 / 4
            || journal.usedBytes(retentionClass) >= store.options.keepBytes(retentionClass));
  }

  /** Fills in the backlog of these segments. Returns that of each author, in bytes. */
  private Map<PeerId, Long> measure(
      Map<LogId, LogBacklog> backlogs, Map<SegmentInfo, SegmentBacklog> closed) throws IOException {
    Map<PeerId, Long> authors = new HashMap<>();
    Map<SegmentBatchRange, Long> whole = new HashMap<>();
    for (LogLocations log : index.logs()) {
      if (store.options.rules().retentionClass(log.topic) != retentionClass) {
        continue;
      }
      List<SegmentBatchRange> extents;
      long bytes;
      synchronized (index) {
        extents = List.copyOf(log.extents());
        bytes = log.queuedBytes();
      }
      LogBacklog backlog = backlogs.get(log.id);
      for (SegmentBatchRange extent : extents) {
        SegmentBacklog ofSegment = closed.getOrDefault(extent.segment(), new SegmentBacklog());
        long kept;
        if (backlog == null || backlog.hasAll(extent)) {
          kept = size(log.id, extent);
          whole.put(extent, kept);
          ofSegment.batches.add(new LogRange(log.id, extent.from(), extent.to()));
        } else {
          kept = measurePart(log.id, extent, backlog, ofSegment);
        }
        ofSegment.bytes += kept;
        bytes += kept;
      }
      authors.merge(log.id.author(), bytes, Long::sum);
    }
    sizes = whole;
    return authors;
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
    long bytes = 0;
    if (backlog.hasAny(extent)) {
      kept.add(extent.from(), extent.to());
      for (IndexEntry entry : entries(log, extent)) {
        if (backlog.hasAny(
            SegmentBatchRange.of(extent.segment(), entry, SegmentBatchRange.UNSAVED))) {
          bytes += entry.size() + BatchStore.BATCH_OVERHEAD;
        } else {
          kept.remove(entry.number(), entry.number());
        }
      }
    }
    kept.all().forEach((from, to) -> into.batches.add(new LogRange(log, from, to)));
    into.hasReleased |= kept.count() < extent.count();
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

  /** Copies batches out of a segment. Returns whether all of them are fsynced in another. */
  private boolean move(SegmentInfo segment, List<LogRange> batches) throws IOException {
    for (LogRange range : batches) {
      for (long from = range.from(); from <= range.to(); ) {
        if (!writer.isBackfillBelow(COPY_BYTES)) {
          journal.awaitFsync();
        }
        List<BatchReader.Found> found =
            reader.read(new LogRange(range.log(), from, range.to()), COPY_BYTES);
        if (found.isEmpty() || !writer.trouble().isEmpty()) {
          return false;
        }
        for (BatchReader.Found one : found) {
          copy(one.stored());
          from = one.stored().batch().number() + 1;
        }
      }
    }
    journal.awaitFsync();
    RangeMap<LogId> left = RangeMap.of(batches);
    for (LogLocations log : index.logsOf(segment)) {
      synchronized (index) {
        log.extents().stream()
            .filter(extent -> !extent.segment().equals(segment))
            .forEach(extent -> left.remove(log.id, extent.from(), extent.to()));
      }
    }
    return left.isEmpty();
  }

  private void copy(JournalRecord stored) {
    synchronized (writer) {
      synchronized (index) {
        if (index.has(stored.batch())) { // else it was reported as removed
          writer.add(new QueuedRecord(new SegmentKind(retentionClass, true), stored, true));
        }
      }
    }
  }
}
