package io.fencewire.protocol.wire;

import java.util.List;

/** Announces batches that the sender has, and sends only on request. */
public record HaveBatchesMessage(List<LogRange> ranges) implements WireMessage {
  /** Checks their number. */
  public HaveBatchesMessage {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    LogRange.encode(ranges, out);
  }

  static HaveBatchesMessage decode(ByteReader in) throws WireException {
    return new HaveBatchesMessage(LogRange.decode(in));
  }
}
