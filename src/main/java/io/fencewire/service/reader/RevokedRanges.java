package io.fencewire.service.reader;

import io.fencewire.bus.message.RevocationMark;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages, or the batches, that were revoked after a reader had got them. A number is pending from a revocation
 * until its redelivery. Both raise its revision, so the copies of several JVMs or hubs merge in any order.
 */
final class RevokedRanges {
  /** A revision with more ranges drops its oldest. */
  static final int MAX = 100_000;

  private final boolean isBatches;
  // A number is in at most one of them. Any other number has revision 0.
  private final NavigableMap<Long, RangeMap<LogId>> byRevision = new TreeMap<>();

  RevokedRanges(boolean isBatches) {
    this.isBatches = isBatches;
  }

  private static boolean isPending(long revision) {
    return revision % 2 == 1;
  }

  /** Makes these numbers pending; false if all of them were. */
  boolean revoke(LogRange range) {
    boolean wasRedelivered = advance(range, false);
    return raise(range.log(), numbers(range), 1) || wasRedelivered;
  }

  /** These numbers are no longer pending. */
  void redeliver(LogRange range) {
    advance(range, true);
  }

  private boolean advance(LogRange range, boolean wasPending) {
    boolean hasChanged = false;
    for (Map.Entry<Long, RangeMap<LogId>> one : new TreeMap<>(byRevision).entrySet()) {
      if (isPending(one.getKey()) == wasPending) {
        hasChanged |= raise(
            range.log(),
            numbers(range).intersect(one.getValue().get(range.log())),
            one.getKey() + 1);
      }
    }
    return hasChanged;
  }

  /** Takes in a mark of another copy; false if it changes nothing. */
  boolean merge(RevocationMark mark) {
    return raise(mark.range().log(), numbers(mark.range()), mark.revision());
  }

  private boolean raise(LogId log, RangeSet numbers, long revision) {
    byRevision.tailMap(revision).values().forEach(later -> numbers.removeAll(later.get(log)));
    if (numbers.isEmpty()) {
      return false;
    }
    for (RangeMap<LogId> earlier : byRevision.headMap(revision).values()) {
      numbers.all().forEach((from, to) -> earlier.remove(log, from, to));
    }
    byRevision.computeIfAbsent(revision, none -> RangeMap.bounded(MAX)).addAll(log, numbers);
    byRevision.values().removeIf(RangeMap::isEmpty);
    return true;
  }

  private static RangeSet numbers(LogRange range) {
    RangeSet numbers = new RangeSet();
    numbers.add(range.from(), range.to());
    return numbers;
  }

  private Stream<RangeMap<LogId>> select(boolean pending) {
    return byRevision.entrySet().stream()
        .filter(one -> isPending(one.getKey()) == pending)
        .map(Map.Entry::getValue);
  }

  boolean hasPending(LogId log, long number) {
    return select(true).anyMatch(ranges -> ranges.has(log, number));
  }

  /** The pending numbers in these logs, or with null in all. */
  List<LogRange> pending(@Nullable Set<LogId> logs) {
    return select(true)
        .flatMap(ranges -> ranges.list(logs, LogRange::new).stream())
        .toList();
  }

  List<LogRange> redelivered() {
    return select(false).flatMap(ranges -> ranges.list(LogRange::new).stream()).toList();
  }

  /** Whether pending numbers may have been dropped. */
  boolean isFull() {
    return select(true).anyMatch(ranges -> ranges.rangeCount() >= MAX);
  }

  /** The marks of these logs, or with null of all. */
  List<RevocationMark> marks(@Nullable Set<LogId> logs) {
    List<RevocationMark> marks = new ArrayList<>();
    byRevision.forEach((revision, ranges) -> marks.addAll(ranges.list(
        logs,
        (log, from, to) -> new RevocationMark(new LogRange(log, from, to), isBatches, revision))));
    return marks;
  }
}
