package io.fencewire.protocol.wire;

import java.util.List;

/**
 * The sender asks for these batches.
 *
 * @param follow whether it asks for all that follow in the same logs, too
 */
public record Want(List<LogRange> ranges, boolean follow) implements WireMessage {
  /** Checks their number. */
  public Want {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(follow ? 1 : 0);
    LogRange.encode(ranges, out);
  }

  static Want decode(ByteReader in) throws WireException {
    boolean follow = in.flag("follow");
    return new Want(LogRange.decode(in), follow);
  }
}
