package io.fencewire.protocol.wire;

import java.util.List;

/** The sender was asked for these batches and does not have them. */
public record Gone(List<LogRange> ranges) implements WireMessage {
  /** Checks their number. */
  public Gone {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    LogRange.encode(ranges, out);
  }

  static Gone decode(ByteReader in) throws WireException {
    return new Gone(LogRange.decode(in));
  }
}
