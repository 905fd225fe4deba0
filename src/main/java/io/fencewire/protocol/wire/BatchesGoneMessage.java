package io.fencewire.protocol.wire;

import java.util.List;

/** The sender does not have these requested batches. */
public record BatchesGoneMessage(List<LogRange> ranges) implements WireMessage {
  /** Checks their number. */
  public BatchesGoneMessage {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    LogRange.encode(ranges, out);
  }

  static BatchesGoneMessage decode(ByteReader in) throws WireException {
    return new BatchesGoneMessage(LogRange.decode(in));
  }
}
