package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;

/** Converts sets of message numbers to and from the lists in acknowledgements. */
final class MessageRanges {
  private MessageRanges() {}

  static RangeSet toSet(List<LogRange> ranges) {
    RangeSet numbers = new RangeSet();
    ranges.forEach(range -> numbers.add(range.from(), range.to()));
    return numbers;
  }

  static long count(List<LogRange> ranges) {
    return ranges.stream().mapToLong(range -> range.to() - range.from() + 1).sum();
  }

  /** The first ranges that reach up to {@code first}, as many as a message may have. */
  static List<LogRange> toList(LogId log, RangeSet numbers, long first) {
    return numbers.all().entrySet().stream()
        .filter(range -> range.getValue() >= first)
        .limit(AckRequest.RANGES_MAX)
        .map(range ->
            new LogRange(log, range.getKey(), Math.min(range.getValue(), LogRange.NUMBER_MAX)))
        .toList();
  }

  /** A full list says nothing of the messages after its last range. */
  static long lastCovered(List<LogRange> ranges) {
    return ranges.size() < AckRequest.RANGES_MAX
        ? LogRange.NUMBER_MAX
        : ranges.get(ranges.size() - 1).to();
  }

  /** The lowest numbers of a set. */
  static RangeSet first(RangeSet numbers, int count) {
    RangeSet first = new RangeSet();
    long number = numbers.next(0);
    for (int left = count; left > 0 && number != RangeSet.NONE; left--) {
      first.add(number);
      number = numbers.next(number + 1);
    }
    return first;
  }

  /** All ranges of a set. */
  static List<LogRange> toFullList(LogId log, RangeSet numbers) {
    return numbers.all().entrySet().stream()
        .map(range -> new LogRange(log, range.getKey(), range.getValue()))
        .toList();
  }
}
