package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.storage.file.DirectoryGuard;
import io.fencewire.storage.file.FileKind;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storage.journal.SegmentSummary.LogExtents;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Finds the damage that a node would find in its journal, without changing a file. The methods block. */
public final class JournalCheck {
  private final StorageDirectory disk;
  private final DirectoryGuard guard;
  private final BiConsumer<String, String> affected;
  private final RangeMap<LogId> stored = new RangeMap<>();
  private @Nullable StateFile state;

  /** The listener gets a file's name with each topic that its damage may affect. */
  public JournalCheck(
      StorageDirectory disk, DirectoryGuard guard, BiConsumer<String, String> listener) {
    this.disk = disk;
    this.guard = guard;
    this.affected = listener;
  }

  /** Verifies each record of a segment, and compares them with its index. */
  public void checkSegment(String name) throws IOException {
    SegmentInfo segment = Objects.requireNonNull(SegmentInfo.of(name));
    SegmentScan scan = SegmentScan.of(segment, disk.open(name), NetworkBatchFilter.any());
    SegmentSummary found = scan.entries().summary;
    SegmentSummary expected = scan.expectedBy(readIndex(segment));
    found.logs.forEach(
        log -> log.extents().forEach(one -> stored.add(log.log(), one.from(), one.to())));
    String problem = scan.problem(expected);
    if (!problem.isEmpty()) {
      List<LogExtents> incomplete = scan.incomplete(expected);
      affects(name, incomplete.isEmpty() ? found.logs : incomplete);
      guard.damage().damaged(name, problem);
    } else if (found.damaged > expected.damaged) {
      guard.damage().torn(name, scan.tornBytes());
    } else if (found.damaged > 0) {
      guard
          .damage()
          .outdated(
              name, "a node has already skipped " + found.damaged + " unreadable bytes in it");
    }
  }

  /** Reads {@code store.state}, after all segments. */
  public void checkState() throws IOException {
    state = new StateFile(disk, guard, () -> 1);
    LogEndFile.checkPresent(state, guard);
    List<BatchStore.LostEnd> lost = state.lost().stream()
        .filter(end -> stored.get(end.log()).last() < end.number())
        .toList();
    if (!lost.isEmpty()) {
      lost.forEach(end -> affected.accept(StateFile.NAME, end.topic()));
      guard
          .damage()
          .outdated(
              StateFile.NAME,
              "it records messages that earlier damage has cost; readers get a gap unless another node has them");
    }
  }

  /** Reads {@code segments.state}, and looks for the files that it names. */
  public void checkList() throws IOException {
    new SegmentListFile(disk, guard).reportLost();
  }

  /** Reads {@code ends.state}. */
  public void checkEnds() throws IOException {
    new LogEndFile(disk, guard, NetworkBatchFilter.any())
        .read()
        .forEach(end -> affected.accept(LogEndFile.NAME, end.batch().topic()));
  }

  /** Verifies an index file, after all segments and the state. Its segment may be lost. */
  public void checkIndex(String name) throws IOException {
    SegmentInfo segment = SegmentInfo.ofIndex(name);
    SegmentSummary summary = segment == null ? null : readIndex(segment);
    if (segment != null && summary != null && !disk.has(segment.name())) {
      List<LogExtents> lost =
          summary.lacking(stored::get, log -> state == null ? 0 : state.floor(log));
      affects(segment.name(), lost);
      SegmentRecovery.reportMissing(
          guard.damage(),
          segment,
          lost,
          state != null && SegmentRecovery.mayLackEvicted(disk, state));
    } else if (segment == null || summary == null || !hasEntries(segment, summary)) {
      guard.damage().outdated(name, "it is incomplete or damaged; " + FileKind.INDEX.consequence());
    }
  }

  private boolean hasEntries(SegmentInfo segment, SegmentSummary summary) throws IOException {
    segment.update(summary);
    try (StorageDirectory.Input file = disk.open(segment.indexName())) {
      for (LogExtents log : summary.logs) {
        for (SegmentBatchRange extent : log.extents()) {
          if (IndexFile.readEntries(file, extent, extent.from(), extent.to()) == null) {
            return false;
          }
        }
      }
    }
    return true;
  }

  private void affects(String name, List<LogExtents> logs) {
    logs.forEach(log -> affected.accept(name, log.topic()));
  }

  private @Nullable SegmentSummary readIndex(SegmentInfo segment) throws IOException {
    try (StorageDirectory.Input file = disk.open(segment.indexName())) {
      return IndexFile.readSummary(file, segment, null, false);
    } catch (NoSuchFileException notClosed) {
      return null;
    }
  }
}
