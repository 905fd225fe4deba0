package io.fencewire.storage.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Which batches a table has applied, which another table stood in for, and which it refused. */
public final class TableProgress {
  /** Beyond this many ranges, the refused batches of a log are remembered as one range. */
  private static final int REFUSED_RANGES_MAX = 16_384;

  /** Beyond this many ranges, no further claim of another table is recorded. */
  private static final int COVERED_RANGES_MAX = 262_144;

  private final RangeMap<LogId> known = new RangeMap<>(); // applied or covered
  private final RangeMap<LogId> applied = new RangeMap<>();
  private final RangeMap<LogId> refused = new RangeMap<>();
  private final RangeMap<LogId> refusedSinceOpen = new RangeMap<>();
  private final RangeMap<LogId> forgotten = new RangeMap<>();

  /** Adds what a file says. */
  void restore(Coverage saved) {
    RangeMap.of(saved.refused()).without(settled(), LogRange::new).forEach(refused::add);
    saved.forgotten().forEach(forgotten::add);
    saved.applied().forEach(this::apply);
    saved.covered().forEach(this::cover);
  }

  /** The table is opened again, perhaps with more space, so it wants what it refused. */
  void reopen() {
    refusedSinceOpen.clear();
  }

  boolean wants(LogRange batch) {
    return !applied.has(batch) && !forgotten.has(batch);
  }

  void apply(LogRange range) {
    applied.add(range);
    known.add(range);
    refused.remove(range);
    refusedSinceOpen.remove(range);
  }

  void refuse(LogRange batch) {
    LogRange range =
        refused.rangeCount() < REFUSED_RANGES_MAX ? batch : refused.span(batch, LogRange::new);
    refused.add(range);
    refusedSinceOpen.add(range);
    applied.remove(range);
    known.remove(range);
  }

  /** Covers a range, except what was refused or forgotten in it. */
  void cover(LogRange range) {
    LogId log = range.log();
    long from = range.from();
    while (from <= range.to() && canCover()) {
      long stop = Math.min(
          range.to() + 1, Math.min(refusedSinceOpen.next(log, from), forgotten.next(log, from)));
      if (stop > from) {
        known.add(new LogRange(log, from, stop - 1));
        refused.remove(new LogRange(log, from, stop - 1));
      }
      from = Math.max(refusedSinceOpen.nextAbsent(log, stop), forgotten.nextAbsent(log, stop));
    }
  }

  boolean canCover() {
    return known.rangeCount() - applied.rangeCount() < COVERED_RANGES_MAX;
  }

  /** What is applied or covered. The caller must not change it. */
  RangeMap<LogId> known() {
    return known;
  }

  /** What is applied, covered, refused or forgotten. */
  RangeMap<LogId> settled() {
    RangeMap<LogId> all = RangeMap.of(known.list(LogRange::new));
    refused.list(LogRange::new).forEach(all::add);
    forgotten.list(LogRange::new).forEach(all::add);
    return all;
  }

  /** The holes before the last known batch of each log. */
  public List<LogRange> uncovered() {
    List<LogRange> holes = new ArrayList<>();
    LogRange before = null;
    for (LogRange range : settled().list(LogRange::new)) {
      long from = before != null && before.log().equals(range.log()) ? before.to() + 1 : 1;
      if (from < range.from()) {
        holes.add(new LogRange(range.log(), from, range.from() - 1));
      }
      before = range;
    }
    return holes;
  }

  /** Whether a message was refused since the table was opened. */
  public boolean isFull() {
    return !refusedSinceOpen.isEmpty();
  }

  /** Whether a message is missing for lack of space. */
  public boolean hasRefused() {
    return !refused.isEmpty();
  }

  public TableState cursor(String name, boolean isListed, boolean isStale, long traits) {
    List<LogRange> ignored = new ArrayList<>(forgotten.list(LogRange::new));
    ignored.addAll(refusedSinceOpen.list(LogRange::new));
    return new TableState(
        name,
        applied.list(LogRange::new),
        known.without(applied, LogRange::new),
        ignored,
        List.of(),
        isListed,
        isStale,
        traits);
  }

  Coverage save(
      TombstoneHorizon horizon,
      long coveredAt,
      List<String> staleKeys,
      LackingBatchTracker lacking) {
    return new Coverage(
        applied.list(LogRange::new),
        known.without(applied, LogRange::new),
        refused.list(LogRange::new),
        forgotten.list(LogRange::new),
        horizon.ranges(),
        horizon.times(),
        horizon.time(),
        coveredAt,
        staleKeys,
        lacking.ranges(),
        lacking.dismissed());
  }

  /** The topic was deleted: what the table had is neither wanted nor served. */
  void forget() {
    settled().list(LogRange::new).forEach(forgotten::add);
    clear();
  }

  /** Wants the batches of these authors again. */
  void reset(Set<PeerId> authors) {
    List.of(known, applied, refused, refusedSinceOpen)
        .forEach(set -> set.removeKeys(log -> authors.contains(log.author())));
  }

  /** Drops all but the forgotten ranges. */
  void clear() {
    List.of(known, applied, refused, refusedSinceOpen).forEach(RangeMap::clear);
  }
}
