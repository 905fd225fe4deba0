package io.fencewire.storage.journal;

import io.fencewire.peer.LogId;
import io.fencewire.storage.file.DamageHandler;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.BatchStore.LostEnd;
import io.fencewire.storage.journal.SegmentSummary.LogExtents;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Handles damaged and missing segments. Their index says what they had, so the ends of their logs are
 * saved before it is replaced. What no replica has then becomes a gap. The methods block.
 */
final class SegmentRecovery {
  private final SegmentStore store;
  private final StorageDirectory disk;
  private final DamageHandler damage;
  private final AtomicLong damagedBytes = new AtomicLong();

  SegmentRecovery(SegmentStore store) {
    this.store = store;
    this.disk = store.disk;
    this.damage = store.guard.damage();
  }

  /** How many damaged bytes were found since the start. */
  long damagedBytes() {
    return damagedBytes.get();
  }

  /** Reads a segment, and handles what it lacks of its index file. */
  SegmentIndex inspect(SegmentInfo segment) throws IOException {
    SegmentScan scan = store.scan(segment, segment.name());
    return handle(segment, scan, scan.expectedBy(store.savedSummary(segment)));
  }

  /** The same with the index in memory, for a closed segment that is in use. */
  SegmentIndex inspectListed(SegmentInfo segment) throws IOException {
    return handle(segment, store.scan(segment, segment.name()), store.index.summaryOf(segment));
  }

  private SegmentIndex handle(SegmentInfo segment, SegmentScan scan, SegmentSummary expected) {
    SegmentSummary found = scan.entries().summary;
    String problem = scan.problem(expected);
    long bytes = found.damaged
        + Math.max(0, scan.expectedBy(expected).bytes - found.bytes)
        - expected.damaged;
    damagedBytes.addAndGet(
        Math.max(0, bytes) + (scan.isRecovered() ? SegmentWriter.HEADER_SIZE : 0));
    segment.damaged = found.damaged;
    if (found.damaged > 0) {
      segment.isTorn = true;
    }
    saveEnds(scan.incomplete(expected));
    if (!problem.isEmpty()) {
      damage.damaged(segment.name(), problem);
    } else if (bytes > 0) {
      damage.torn(segment.name(), scan.tornBytes());
    }
    if (scan.isRecovered()) {
      repairHeader(segment, found.syncMarker);
    }
    return scan.entries();
  }

  /** Release 4 would delete the segment. After a failure the next start recovers it again. */
  private void repairHeader(SegmentInfo segment, int syncMarker) {
    try (StorageDirectory.Output file = disk.update(segment.name())) {
      file.write(SegmentWriter.header(segment.number, syncMarker), 0);
      file.fsync();
    } catch (IOException failure) {
      store.failures.report("repair the header of a segment", failure);
    }
  }

  /** Sets a segment without a usable record aside, unless a crash explains it. False if it must stay. */
  boolean setAside(SegmentInfo segment) {
    try {
      String problem = store.scan(segment, segment.name()).problem(new SegmentSummary());
      if (!problem.isEmpty()) {
        damage.unusable(segment.name(), problem);
      }
      return true;
    } catch (IOException failure) {
      store.failures.report("set a damaged segment aside", failure);
      return false;
    }
  }

  /** A record of the segment that is being written is damaged. */
  void lostRecord(SegmentInfo segment, LogId log, IndexEntry entry) {
    List<LogExtents> affected = store.index.summaryOf(segment).logs.stream()
        .filter(one -> one.log().equals(log))
        .toList();
    damagedBytes.addAndGet(entry.end() - entry.offset());
    segment.damaged += entry.end() - entry.offset();
    saveEnds(affected);
    if (!segment.isTorn) { // one copy is enough of a file that still grows
      segment.isTorn = true;
      damage.damaged(segment.name(), "it has lost " + SegmentScan.messagesOf(affected));
    }
  }

  /** A segment with these logs has disappeared. */
  void lostSegment(SegmentInfo segment, List<LogExtents> logs) {
    saveEnds(logs);
    reportMissing(damage, segment, logs, false);
  }

  private void saveEnds(List<LogExtents> logs) {
    for (LogExtents log : logs) {
      SegmentBatchRange last = log.extents().get(log.extents().size() - 1);
      store.state.addLost(
          new LostEnd(log.log(), log.topic(), log.time(), last.to(), last.nextMessage()));
    }
  }

  /**
   * The index files that have no segment.
   *
   * @param mayBeEvicted see {@link #mayLackEvicted}
   */
  record Orphans(Map<SegmentInfo, SegmentSummary> summaries, boolean mayBeEvicted) {}

  /** Reads them before the start gives their names to other files. */
  Orphans readOrphans() throws IOException {
    Map<SegmentInfo, SegmentSummary> orphans = new LinkedHashMap<>();
    for (String name : disk.names()) {
      SegmentInfo segment = SegmentInfo.ofIndex(name);
      if (segment != null && !disk.has(segment.name())) {
        orphans.put(
            segment,
            Objects.requireNonNullElseGet(store.savedSummary(segment), SegmentSummary::new));
      }
    }
    return new Orphans(orphans, !orphans.isEmpty() && mayLackEvicted(disk, store.state));
  }

  /** Whether this may be the backup of a running node that evicts. That can have an index, and miss its segment. */
  static boolean mayLackEvicted(StorageDirectory disk, StateFile state) throws IOException {
    return state.hasFloors()
        && disk.names().stream()
            .map(SegmentInfo::of)
            .anyMatch(one -> one != null && !disk.has(one.indexName()));
  }

  static void reportMissing(
      DamageHandler damage, SegmentInfo segment, List<LogExtents> logs, boolean mayBeEvicted) {
    String problem = "it is missing, with " + SegmentScan.messagesOf(logs);
    if (!logs.isEmpty() && mayBeEvicted) {
      damage.outdated(
          segment.name(),
          problem
              + ", as if it was evicted during a backup; they are fetched again, or become a gap");
    } else if (!logs.isEmpty()) {
      damage.damaged(segment.name(), problem);
    }
  }

  /** Reports what is lost with them, and deletes them. All segments are in the index. */
  void handleOrphans(Orphans orphans) throws IOException {
    orphans.summaries.forEach((segment, summary) -> {
      List<LogExtents> lost = summary.lacking(store.index::batches, store.state::floor);
      saveEnds(lost);
      reportMissing(damage, segment, lost, orphans.mayBeEvicted);
    });
    if (!orphans.summaries.isEmpty() && store.saveState()) {
      for (SegmentInfo segment : orphans.summaries.keySet()) {
        if (!disk.has(segment.name())) {
          disk.delete(segment.indexName());
        }
      }
    }
  }

  /** The lost ends that no signed batch proves. The others are forgotten. */
  List<LostEnd> unprovenEnds() {
    for (LostEnd end : store.state.lost()) {
      BatchStore.StoredBatch kept = store.ends.get(end.log());
      if (Math.max(
              store.index.batches(end.log()).last(),
              kept == null ? 0 : kept.batch().number())
          >= end.number()) {
        store.state.removeLost(end);
      }
    }
    return store.state.lost();
  }
}
