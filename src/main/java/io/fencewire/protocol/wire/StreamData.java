package io.fencewire.protocol.wire;

/**
 * A chunk of a stream, within its {@link StreamCredit}.
 *
 * @param last whether it is the last chunk in this direction
 */
public record StreamData(long id, boolean last, Bytes body) implements WireMessage {
  /** What stands before the bytes. */
  static final int HEADER = 2 * Integer.BYTES + 1;

  /**
   * The most that one message carries: pings and other streams get in between. Its frame just fills
   * a record of TLS, so that neither end has to cut it or put it together.
   */
  public static final int BODY_MAX = 16 * 1024 - Frame.HEADER - HEADER;

  /** Checks that it can travel. */
  public StreamData {
    FieldRangeCheck.u32(id, "the id of a stream");
    FieldRangeCheck.check(body.size(), 0, BODY_MAX, "the length of a chunk");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u8(last ? 1 : 0).u32(body.size()).bytes(body);
  }

  static StreamData decode(ByteReader in) throws WireException {
    return new StreamData(
        in.u32("id"), in.flag("last"), in.bytes(in.u32("length of the body"), "body"));
  }
}
