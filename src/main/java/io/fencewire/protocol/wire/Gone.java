package io.fencewire.protocol.wire;

import java.util.List;

/** The sender does not have these requested batches. */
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
