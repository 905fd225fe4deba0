package io.fencewire.protocol.wire;

/** The last message on a connection: the close reason. The port is used only with code 14. */
public record Disconnect(int code, int port) implements WireMessage {
  /** "Your port is closed": the one reason that is followed by a port. */
  private static final int PORT_IS_CLOSED = 14;

  /** "You are connected already": the last reason there is. */
  private static final int LAST_REASON = 18;

  /** Checks the ranges, and that a port comes with code 14 alone. */
  public Disconnect {
    FieldRangeCheck.u8(code, "code");
    FieldRangeCheck.check(
        port, 0, code == PORT_IS_CLOSED ? 0xffff : 0, "port (code is " + code + ")");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u8(code);
    if (code == PORT_IS_CLOSED) {
      out.u16(port);
    }
  }

  static Disconnect decode(ByteReader in) throws WireException {
    int code = in.u8("code");
    return new Disconnect(code, code == PORT_IS_CLOSED ? in.u16("port") : 0);
  }

  /** A reason of later versions may be followed by anything. */
  static Disconnect decodeLonger(ByteReader in) throws WireException {
    Disconnect disconnect = decode(in);
    if (disconnect.code > LAST_REASON) {
      in.bytes(in.remaining(), "trailing bytes");
    }
    return disconnect;
  }
}
