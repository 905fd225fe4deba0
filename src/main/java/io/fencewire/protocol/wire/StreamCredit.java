package io.fencewire.protocol.wire;

/**
 * Flow control of a stream: what the sender's application has consumed, and its receive window.
 *
 * @param taken bytes consumed since the start
 * @param room the window: bytes that may follow those
 */
public record StreamCredit(long id, long taken, long room) implements WireMessage {
  /** Checks that it can travel. */
  public StreamCredit {
    FieldRangeCheck.u32(id, "the id of a stream");
    FieldRangeCheck.check(taken, 0, Long.MAX_VALUE / 2, "the number of bytes consumed");
    FieldRangeCheck.u32(room, "the window of a stream");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u64(taken).u32(room);
  }

  static StreamCredit decode(ByteReader in) throws WireException {
    return new StreamCredit(in.u32("id"), in.u64("taken"), in.u32("room"));
  }
}
