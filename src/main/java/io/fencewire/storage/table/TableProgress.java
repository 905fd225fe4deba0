package io.fencewire.storage.table;

import io.fencewire.bus.TableService.Coverage;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.TableSummary;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.PackedLogMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which batches a table has applied, which another table stood in for, and which it refused. */
public final class TableProgress {
  /** Beyond this many ranges, the refused batches of a log are remembered as one range. */
  private static final int REFUSED_RANGES_MAX = 16_384;

  /** Beyond this many ranges, no further claim of another table is recorded. */
  private static final int COVERED_RANGES_MAX = 262_144;

  /** Beyond this many, the oldest are forgotten. A batch of theirs that turns up is applied again. */
  private static final int FINISHED_MAX = 262_144;

  private final RangeMap<LogId> known = new RangeMap<>(); // applied or covered
  private final RangeMap<LogId> applied = new RangeMap<>();
  private final RangeMap<LogId> refused = new RangeMap<>();
  private final RangeMap<LogId> refusedSinceOpen = new RangeMap<>();
  private final RangeMap<LogId> forgotten = new RangeMap<>();
  // Logs whose values are all replaced, as in TableSummary. No other map has them.
  private PackedLogMap finished = new PackedLogMap();

  /** Adds what a file says. */
  void restore(Coverage saved) {
    RangeMap.of(saved.refused()).without(settled(), LogRange::new).forEach(refused::add);
    boolean isNew = known.isEmpty() && finished.isEmpty() && forgotten.isEmpty();
    saved.forgotten().forEach(forgotten::add);
    saved.applied().forEach(this::apply);
    saved.covered().forEach(this::cover);
    if (isNew) {
      finished = PackedLogMap.decode(saved.finished());
    } else {
      PackedLogMap.decode(saved.finished()).forEach(this::add);
    }
  }

  /**
   * Packs the logs without a hole of which the table holds nothing. The first and last few stay listed: they show a
   * table with a finer key that this one has dropped values.
   */
  void pack(LastValueMap table) {
    List<LogId> replaced = known.keys().stream()
        .filter(log -> table.fingerprint(log) == 0
            && known.nextAbsent(log, 1) > known.get(log).last())
        .toList();
    // Each packing costs a snapshot of the table.
    if (replaced.size() < 2 * TableSummary.LOGS_MIN + table.bytes() / 65_536) {
      return;
    }
    for (LogId log :
        replaced.subList(TableSummary.LOGS_MIN / 2, replaced.size() - TableSummary.LOGS_MIN / 2)) {
      finished.put(
          log, known.get(log).last(), known.get(log).minus(applied.get(log)).last());
      known.removeKey(log);
      applied.removeKey(log);
    }
    finished.trim(FINISHED_MAX, any -> false);
  }

  /** Brings a finished log back into {@link #known}. */
  void unpack(LogId log) {
    PackedLogMap.Entry packed = finished.remove(log);
    if (packed != null) {
      add(packed);
    }
  }

  void unpackAll() {
    PackedLogMap all = finished;
    finished = new PackedLogMap();
    all.forEach(this::add);
  }

  private void add(PackedLogMap.Entry packed) {
    unpack(packed.log());
    known.add(packed.log(), 1, packed.first());
    applied.add(packed.log(), packed.second() + 1, packed.first());
  }

  /** The last batch of a finished log; 0 for any other. */
  long finishedAt(LogId log) {
    PackedLogMap.Entry packed = finished.get(log);
    return packed == null ? 0 : packed.first();
  }

  TableSummary summary(long tick, LastValueMap table) {
    Map<LogId, Long> fingerprints = new LinkedHashMap<>();
    known.keys().forEach(log -> fingerprints.put(log, table.fingerprint(log)));
    return new TableSummary(tick, fingerprints, finished.encode());
  }

  /** The table is opened again, perhaps with more space, so it wants what it refused. */
  void reopen() {
    refusedSinceOpen.clear();
  }

  boolean wants(LogRange batch) {
    return !applied.has(batch) && !forgotten.has(batch);
  }

  void apply(LogRange range) {
    unpack(range.log());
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
    unpack(log);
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

  /** What is applied or covered, without the finished logs. The caller must not change it. */
  RangeMap<LogId> known() {
    return known;
  }

  /** What is applied, covered, refused or forgotten. */
  RangeMap<LogId> settled() {
    RangeMap<LogId> all = RangeMap.of(known.list(LogRange::new));
    refused.list(LogRange::new).forEach(all::add);
    forgotten.list(LogRange::new).forEach(all::add);
    finished.forEach(log -> all.add(log.log(), 1, log.first()));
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

  public TableState cursor(
      String name, boolean isListed, boolean isStale, long traits, TableSummary summary) {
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
        traits,
        summary);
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
        lacking.dismissed(),
        finished.encode());
  }

  /** The topic was deleted: what the table had is neither wanted nor served. */
  void forget() {
    settled().list(LogRange::new).forEach(forgotten::add);
    clear();
  }

  /** Wants the batches of these authors again. */
  void reset(Set<PeerId> authors) {
    unpackAll();
    List.of(known, applied, refused, refusedSinceOpen)
        .forEach(set -> set.removeKeys(log -> authors.contains(log.author())));
  }

  /** Drops all but the forgotten ranges. */
  void clear() {
    finished = new PackedLogMap();
    List.of(known, applied, refused, refusedSinceOpen).forEach(RangeMap::clear);
  }
}
