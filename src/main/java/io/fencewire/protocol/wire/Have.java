package io.fencewire.protocol.wire;

import java.util.List;

/** Announces batches that the sender has, and sends only on request. */
public record Have(List<LogRange> ranges) implements WireMessage {
  /** Checks their number. */
  public Have {
    ranges = LogRange.checked(ranges);
  }

  @Override
  public void encode(ByteWriter out) {
    LogRange.encode(ranges, out);
  }

  static Have decode(ByteReader in) throws WireException {
    return new Have(LogRange.decode(in));
  }
}
