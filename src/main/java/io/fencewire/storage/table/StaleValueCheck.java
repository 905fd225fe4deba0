package io.fencewire.storage.table;

import io.fencewire.bus.message.CursorEvent.FromSnapshot;
import io.fencewire.bus.message.CursorEvent.RangeRefused;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.table.LastValueMap.Version;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One check of a table's stale values. The ranges that may have dropped tombstones are read again.
 * Where only compacted tables cover them, those are asked whether they hold the values.
 */
public final class StaleValueCheck {
  private final Map<LogId, TreeMap<Long, List<Version>>> suspects = new LinkedHashMap<>();
  private final List<Version> values;
  private final List<LogRange> ignored;
  private final Map<LogId, Long> dropTimes;
  // The time of each batch that was read directly behind an unread one.
  private final Map<LogId, TreeMap<Long, Long>> timesAfterHoles = new LinkedHashMap<>();
  private final long imports;
  private final RangeMap<LogId> unread; // with its tombstones
  private final RangeMap<LogId> uncovered; // not even by a compacted table
  private final Set<Version> inReply = new HashSet<>();
  private final Set<Version> held = new HashSet<>();
  private final Set<Version> disputed = new HashSet<>();
  private long horizon = Compaction.NO_HORIZON;

  /**
   * Checks these values against these ranges.
   *
   * @param dropTimes for each log, the latest time of a dropped tombstone
   * @param imports how many horizons the table had imported; a further one voids the result
   */
  StaleValueCheck(
      List<Version> values,
      List<LogRange> ranges,
      List<LogRange> ignored,
      Map<LogId, Long> dropTimes,
      long imports) {
    this.values = values;
    this.ignored = ignored;
    this.dropTimes = dropTimes;
    this.imports = imports;
    this.unread = RangeMap.of(ranges);
    this.uncovered = RangeMap.of(ranges);
    for (Version value : values) {
      suspects
          .computeIfAbsent(value.batch().log(), none -> new TreeMap<>())
          .computeIfAbsent(value.batch().number(), none -> new ArrayList<>())
          .add(value);
    }
  }

  long imports() {
    return imports;
  }

  public TableState cursor(String name) {
    List<LogRange> spans = new ArrayList<>();
    suspects.forEach((log, some) -> spans.add(new LogRange(log, some.firstKey(), some.lastKey())));
    return new TableState(name, List.of(), List.of(), ignored, spans, false, false);
  }

  /** Takes a part from the audit's cursor. The caller applies the removals in it. */
  void take(Delivery.Part part) {
    if (part.batch() != null) {
      read(part.batch(), part.event() instanceof FromSnapshot source ? source : null);
    } else if (part.event() instanceof RangesCovered covered) {
      cover(covered);
    } else if (part.event() instanceof RangeRefused invalid) {
      read(invalid.range());
    }
  }

  private void read(Batch batch, @Nullable FromSnapshot source) {
    LogRange range = LogRange.of(batch);
    read(range);
    if (unread.next(batch.log(), batch.number() - 1) < batch.number()) {
      timesAfterHoles
          .computeIfAbsent(batch.log(), none -> new TreeMap<>())
          .put(batch.number(), batch.time());
    }
    if (source != null) {
      BitSet mask = BitSet.valueOf(source.mask().toArray());
      within(range).filter(value -> mask.get(value.index())).forEach(inReply::add);
    }
  }

  /** This range has no further tombstone. */
  private void read(LogRange range) {
    unread.remove(range);
    uncovered.remove(range);
  }

  /** A reply of another table is complete. */
  private void cover(RangesCovered covered) {
    horizon = Math.max(horizon, covered.horizon());
    for (LogRange range : covered.ranges()) {
      if (covered.horizon() == Compaction.NO_HORIZON) {
        read(range);
      } else {
        uncovered.remove(range);
        within(range)
            .filter(value -> value.batch().time() <= covered.horizon())
            .forEach(value -> (inReply.contains(value) ? held : disputed).add(value));
      }
    }
    inReply.clear();
  }

  private Stream<Version> within(LogRange range) {
    TreeMap<Long, List<Version>> some = suspects.get(range.log());
    return some == null
        ? Stream.empty()
        : some.subMap(range.from(), true, range.to(), true).values().stream().flatMap(List::stream);
  }

  /** The values that no dropped tombstone beats, unless the audit has just applied it. */
  List<Version> confirmed() {
    long unreadTime = latestTombstone(unread);
    long uncoveredTime = latestTombstone(uncovered);
    return values.stream()
        .filter(value -> value.batch().time() > uncoveredTime)
        .filter(value -> value.batch().time() > Math.min(unreadTime, horizon)
            || (held.contains(value) && !disputed.contains(value)))
        .toList();
  }

  /** No dropped tombstone in these batches is later: a log's times ascend. */
  private long latestTombstone(RangeMap<LogId> batches) {
    long latest = Long.MIN_VALUE;
    for (LogRange range : batches.list(LogRange::new)) {
      TreeMap<Long, Long> times = timesAfterHoles.get(range.log());
      Map.Entry<Long, Long> next = times == null ? null : times.higherEntry(range.to());
      long dropped = dropTimes.getOrDefault(range.log(), Long.MAX_VALUE);
      latest = Math.max(latest, next == null ? dropped : Math.min(dropped, next.getValue()));
    }
    return latest;
  }

  /** The values that a compacted table covers and does not hold. */
  List<Version> disputed() {
    return values.stream().filter(disputed::contains).toList();
  }
}
