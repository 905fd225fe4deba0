package io.fencewire.protocol.wire;

import java.util.List;

/**
 * Requests these batches.
 *
 * @param follow whether it also requests all later batches of the same logs
 */
public record WantBatchesMessage(List<LogRange> ranges, boolean follow) implements WireMessage {
  /** Checks their number. */
  public WantBatchesMessage {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(follow ? 1 : 0);
    LogRange.encode(ranges, out);
  }

  static WantBatchesMessage decode(ByteReader in) throws WireException {
    boolean follow = in.flag("follow");
    return new WantBatchesMessage(LogRange.decode(in), follow);
  }
}
