package io.fencewire.protocol.wire;

import java.util.Locale;

/** Requests the blocks from start (inclusive) to end (exclusive), as u32 heights. */
public record AleoBlockRequest(long start, long end) implements WireMessage {
  /** The most blocks that one answer may have. */
  public static final int BLOCKS_MAX = 5;

  /** Checks that the heights are u32 and that there is a block between them. */
  public AleoBlockRequest {
    checkHeights(start, end);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(start).u32(end);
  }

  static AleoBlockRequest decode(ByteReader in) throws WireException {
    return new AleoBlockRequest(in.u32("start"), in.u32("end"));
  }

  static void checkHeights(long start, long end) {
    FieldRangeCheck.u32(start, "start");
    FieldRangeCheck.u32(end, "end");
    if (start >= end) {
      throw new IllegalArgumentException(String.format(
          Locale.ROOT, "start is %d and end is %d; expected start < end", start, end));
    }
  }
}
