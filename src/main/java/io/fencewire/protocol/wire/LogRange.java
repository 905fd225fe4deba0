package io.fencewire.protocol.wire;

import io.fencewire.common.RangeMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Consecutive batches of one log. In acknowledgements, consecutive messages.
 *
 * @param from the number of the first, at least 1
 * @param to the number of the last, at most 2⁶² − 1
 */
public record LogRange(LogId log, long from, long to) implements RangeMap.KeyedRange<LogId> {
  /** How many one message may name. */
  public static final int RANGES_MAX = 1_024;

  /** The highest number of a batch or a message: from there on one can still count on. */
  public static final long NUMBER_MAX = Long.MAX_VALUE / 2;

  /** What one takes on the wire. */
  static final int SIZE = PeerId.SIZE + 3 * Long.BYTES;

  /** Checks that there is at least one. */
  public LogRange {
    if (from < 1 || to < from || to > NUMBER_MAX) {
      throw new IllegalArgumentException("a range of batches must ascend within 1 to " + NUMBER_MAX
          + ", not from " + from + " to " + to);
    }
  }

  static void encode(List<LogRange> ranges, ByteWriter out) {
    out.u16(ranges.size());
    for (LogRange range : ranges) {
      out.log(range.log).u64(range.from).u64(range.to);
    }
  }

  static List<LogRange> decode(ByteReader in) throws WireException {
    int count = in.room(in.u16("number of ranges"), SIZE, "ranges");
    List<LogRange> ranges = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      ranges.add(new LogRange(in.log(), in.u64("first number"), in.u64("last number")));
    }
    return Collections.unmodifiableList(ranges);
  }

  static List<LogRange> checked(List<LogRange> ranges) {
    FieldRangeCheck.check(ranges.size(), 1, RANGES_MAX, "the number of ranges");
    return List.copyOf(ranges);
  }

  /** The numbers of a batch's messages. */
  public static LogRange messagesOf(Batch batch) {
    return new LogRange(
        batch.log(), batch.first(), Math.min(batch.first() + batch.count() - 1, NUMBER_MAX));
  }

  /** The number of one batch. */
  public static LogRange of(Batch batch) {
    return new LogRange(batch.log(), batch.number(), batch.number());
  }

  @Override
  public LogId key() {
    return log;
  }
}
