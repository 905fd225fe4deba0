package io.fencewire.storage.table;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A set of batch numbers, by log. */
final class BatchSet {
  private final Map<LogId, RangeSet> logs = new LinkedHashMap<>();
  private int size;

  BatchSet() {}

  BatchSet(List<LogRange> ranges) {
    ranges.forEach(this::add);
  }

  static LogRange rangeOf(Batch batch) {
    return new LogRange(batch.log(), batch.number(), batch.number());
  }

  void add(LogRange range) {
    RangeSet numbers = logs.computeIfAbsent(range.log(), none -> new RangeSet());
    size -= numbers.all().size();
    numbers.add(range.from(), range.to());
    size += numbers.all().size();
  }

  void remove(LogRange range) {
    RangeSet numbers = logs.get(range.log());
    if (numbers != null) {
      size -= numbers.all().size();
      numbers.remove(range.from(), range.to());
      size += numbers.all().size();
      if (numbers.isEmpty()) {
        logs.remove(range.log());
      }
    }
  }

  /** Removes all logs of these authors. */
  void removeAuthors(Set<PeerId> authors) {
    ranges().stream().filter(range -> authors.contains(range.log().author())).forEach(this::remove);
  }

  boolean has(LogRange range) {
    return nextAbsent(range.log(), range.from()) > range.to();
  }

  /** The lowest number from this one on that is in the set; {@link RangeSet#NONE} if there is none. */
  long next(LogId log, long from) {
    RangeSet numbers = logs.get(log);
    return numbers == null ? RangeSet.NONE : numbers.next(from);
  }

  /** The lowest number from this one on that is not in the set. */
  long nextAbsent(LogId log, long from) {
    RangeSet numbers = logs.get(log);
    return numbers == null ? from : numbers.nextAbsent(from);
  }

  /** The smallest range that has this one and all numbers of its log. */
  LogRange span(LogRange range) {
    RangeSet numbers = logs.get(range.log());
    return numbers == null
        ? range
        : new LogRange(
            range.log(),
            Math.min(range.from(), numbers.next(1)),
            Math.max(range.to(), numbers.last()));
  }

  /** How many ranges it has. */
  int size() {
    return size;
  }

  List<LogRange> ranges() {
    List<LogRange> ranges = new ArrayList<>(size);
    logs.forEach((log, numbers) ->
        numbers.all().forEach((from, to) -> ranges.add(new LogRange(log, from, to))));
    return ranges;
  }

  List<LogRange> without(List<LogRange> others) {
    BatchSet rest = new BatchSet(ranges());
    others.forEach(rest::remove);
    return rest.ranges();
  }

  void clear() {
    logs.clear();
    size = 0;
  }
}
