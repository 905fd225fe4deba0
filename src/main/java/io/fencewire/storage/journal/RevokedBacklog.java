package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Measures the void own batches that a refusing rule keeps for lack of a copy. Only the index files list them. Blocks. */
final class RevokedBacklog {
  private final SegmentStore store;
  // The last results hold while these numbers stay the same, so that an index file is read once.
  private Map<LogId, List<Map<Long, Long>>> measuredFor = Map.of();
  private final Map<SegmentInfo, VoidShare> shares = new HashMap<>();

  /**
   * The void batches of one segment.
   *
   * @param hasSurplus whether some of them need not stay
   */
  record VoidShare(Map<PeerId, Long> keptBytes, boolean hasSurplus, long segmentBytes) {}

  RevokedBacklog(SegmentStore store) {
    this.store = store;
  }

  /** The shares of those segments that have void batches. The caller holds the file lock. */
  Map<SegmentInfo, VoidShare> measure(
      Set<SegmentInfo> segments, RangeMap<LogId> hidden, Map<LogId, LogBacklog> backlogs)
      throws IOException {
    Map<LogId, RangeSet> uncopied = new HashMap<>();
    Map<LogId, List<Map<Long, Long>>> inputs = new HashMap<>();
    hidden.forEach((log, batches) -> {
      LogBacklog backlog = backlogs.get(log);
      if (backlog != null && !backlog.uncopied().isEmpty()) {
        uncopied.put(log, backlog.uncopied());
        inputs.put(
            log,
            List.of(Map.copyOf(batches.all()), Map.copyOf(backlog.uncopied().all())));
      }
    });
    boolean isSame = inputs.equals(measuredFor);
    measuredFor = inputs;
    shares
        .entrySet()
        .removeIf(one -> !isSame
            || !segments.contains(one.getKey())
            || one.getKey().bytes != one.getValue().segmentBytes);
    for (SegmentInfo segment : uncopied.isEmpty() ? Set.<SegmentInfo>of() : segments) {
      if (segment.hasVoid && !shares.containsKey(segment) && store.index.isListed(segment)) {
        shares.put(segment, measure(segment, hidden, uncopied));
      }
    }
    return shares;
  }

  private VoidShare measure(
      SegmentInfo segment, RangeMap<LogId> hidden, Map<LogId, RangeSet> uncopied)
      throws IOException {
    SegmentSummary summary = store.readSummary(segment);
    if (summary == null) {
      store.rebuild(segment);
      throw rebuilt(segment);
    }
    Map<PeerId, Long> keptBytes = new HashMap<>();
    boolean hasSurplus = false;
    for (SegmentSummary.LogExtents one : summary.logs) {
      RangeSet batches = hidden.get(one.log());
      RangeSet messages = uncopied.getOrDefault(one.log(), new RangeSet());
      for (SegmentBatchRange extent :
          batches.isEmpty() ? List.<SegmentBatchRange>of() : one.extents()) {
        List<IndexEntry> entries = store.entries(one.log(), extent, extent.from(), extent.to());
        if (entries == null) {
          throw rebuilt(segment);
        }
        for (IndexEntry entry :
            entries.stream().filter(any -> batches.has(any.number())).toList()) {
          SegmentBatchRange batch = SegmentBatchRange.of(segment, entry, SegmentBatchRange.UNSAVED);
          if (messages.next(batch.firstMessage()) < batch.nextMessage()) {
            keptBytes.merge(
                one.log().author(), (long) entry.size() + BatchStore.BATCH_OVERHEAD, Long::sum);
          } else {
            hasSurplus = true;
          }
        }
      }
    }
    return new VoidShare(keptBytes, hasSurplus, segment.bytes);
  }

  private static IOException rebuilt(SegmentInfo segment) {
    return new IOException(segment.indexName() + " was damaged, and is rebuilt");
  }
}
