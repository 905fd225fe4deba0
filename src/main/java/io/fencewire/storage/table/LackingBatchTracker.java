package io.fencewire.storage.table;

import io.fencewire.bus.message.SyncMessage.Compaction;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The batches that a table covers, but whose values it may lack. A table with a coarser key has
 * stood in for them, or their undecodable messages had no space.
 */
public final class LackingBatchTracker {
  /** Beyond this many ranges, the skipped or dismissed batches of a log are one range. */
  private static final int RANGES_MAX = 16_384;

  private static final int KEY_TAGS_MAX = 64;

  private final RangeMap<LogId> lacking = new RangeMap<>();
  private final RangeMap<LogId> skipped = new RangeMap<>(); // no other table's claim clears these
  private final RangeMap<LogId> dismissed = new RangeMap<>();
  private final RangeMap<LogId> masked = new RangeMap<>(); // new in the reply that is being read
  private final Map<SourceKey, KeyVerdict> verdicts = new BoundedMap<>(KEY_TAGS_MAX);
  // Covered before the table had a value to compare the keys with.
  private final Map<SourceKey, RangeMap<LogId>> undecided = new BoundedMap<>(KEY_TAGS_MAX);

  /**
   * The key of another table.
   *
   * @param mergesAuthors whether it has dropped tombstones, and with them the values of all authors
   */
  public record SourceKey(int tag, boolean mergesAuthors) {
    public static SourceKey of(int tag, long horizon) {
      return new SourceKey(tag, horizon != Compaction.NO_HORIZON);
    }
  }

  /** How another table's key compared when this one had so many keys. */
  private record KeyVerdict(boolean isCoarser, int keys) {}

  /** Whether to compare this key with the table's: at first, and when the table has doubled. */
  public boolean needsVerdict(SourceKey source, int keys) {
    KeyVerdict known = verdicts.get(source);
    return source.tag != TableRevision.NO_KEY_TAG
        && (known == null || (!known.isCoarser && keys > 2L * known.keys));
  }

  public List<SourceKey> undecidedSources() {
    return undecided.isEmpty() ? List.of() : List.copyOf(undecided.keySet());
  }

  /** Takes the result of a comparison. */
  public void decide(SourceKey source, boolean isCoarser, int keys) {
    verdicts.put(source, new KeyVerdict(isCoarser, keys));
    RangeMap<LogId> waiting = undecided.remove(source);
    if (waiting != null && isCoarser) {
      waiting.forEach(lacking::addAll);
    }
  }

  /** A table with this key stands in for a range. The {@code known} batches did not need that. */
  void covered(LogRange range, SourceKey source, RangeMap<LogId> known) {
    KeyVerdict verdict = verdicts.get(source);
    if (verdict == null && source.tag != TableRevision.NO_KEY_TAG) {
      addNew(undecided.computeIfAbsent(source, none -> new RangeMap<>()), range, known);
    } else if (verdict != null && verdict.isCoarser) {
      lack(range, known);
    } else {
      without(range, skipped).forEach(this::supplied);
    }
  }

  /** Another table has dropped values of this range, or lacks them itself. */
  void lack(LogRange range, RangeMap<LogId> known) {
    addNew(lacking, range, known);
  }

  private void addNew(RangeMap<LogId> target, LogRange range, RangeMap<LogId> known) {
    without(range, known).forEach(target::add);
    masked.forEach(target::addAll);
    masked.clear();
  }

  private static List<LogRange> without(LogRange range, RangeMap<LogId> other) {
    List<LogRange> rest = new ArrayList<>();
    LogId log = range.log();
    long from = other.nextAbsent(log, range.from());
    while (from <= range.to()) {
      long to = Math.min(range.to(), other.next(log, from) - 1);
      rest.add(new LogRange(log, from, to));
      from = other.nextAbsent(log, to + 1);
    }
    return rest;
  }

  /** Another table has sent a new batch, and holds only some of its values. */
  void masked(LogRange batch) {
    masked.add(batch);
  }

  /** A message of this batch has no verdict, or was undecodable and had no space. */
  void skipped(LogRange batch) {
    LogRange range = widened(skipped, batch);
    skipped.add(range);
    lacking.add(range);
  }

  /** The table has all values of this range that count. */
  void supplied(LogRange range) {
    lacking.remove(range);
    skipped.remove(range);
    masked.remove(range);
    undecided.values().forEach(waiting -> waiting.remove(range));
  }

  void dismiss(LogRange range) {
    dismissed.add(widened(dismissed, range));
    supplied(range);
  }

  private static LogRange widened(RangeMap<LogId> all, LogRange range) {
    return all.rangeCount() < RANGES_MAX ? range : all.span(range, LogRange::new);
  }

  boolean isDismissed(LogRange batch) {
    return dismissed.has(batch);
  }

  public boolean isEmpty() {
    return lacking.isEmpty();
  }

  /** Whether no batch is lacking, and none awaits a verdict. */
  boolean isSettled() {
    return lacking.isEmpty() && undecided.values().stream().allMatch(RangeMap::isEmpty);
  }

  public boolean hasSkipped() {
    return !skipped.isEmpty();
  }

  public List<LogRange> ranges() {
    return lacking.list(LogRange::new);
  }

  List<LogRange> dismissed() {
    return dismissed.list(LogRange::new);
  }

  /** Of the known batches, those that another table may rely on, and those that can be sent. */
  RangeMap<LogId> served(RangeMap<LogId> known, LastValueMap table) {
    if (lacking.isEmpty()) {
      return known;
    }
    RangeMap<LogId> served = RangeMap.of(known.without(lacking, LogRange::new));
    for (LogRange range : ranges()) {
      Batch held = table.nextBatch(range.log(), range.from());
      while (held != null && held.number() <= range.to()) {
        served.add(LogRange.of(held));
        held = table.nextBatch(range.log(), held.number() + 1);
      }
    }
    return served;
  }

  /** The batches of these authors are read again. */
  void reset(Set<PeerId> authors) {
    List.of(lacking, skipped, masked)
        .forEach(set -> set.removeKeys(log -> authors.contains(log.author())));
  }

  /** Drops all but the dismissals. */
  void clear() {
    List.of(lacking, skipped, masked).forEach(RangeMap::clear);
    undecided.clear();
  }
}
