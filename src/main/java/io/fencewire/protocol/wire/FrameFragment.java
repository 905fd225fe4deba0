package io.fencewire.protocol.wire;

/**
 * The next bytes of a long frame. On a slow link, short frames pass between two fragments. One frame
 * at a time is sent in fragments.
 */
public record FrameFragment(Bytes body) implements WireMessage {
  /** The size of each fragment but a frame's last, at least. */
  public static final int BODY_MIN = 512;

  /** With its header, the longest fragment fills one TLS record. */
  public static final int BODY_MAX = 16 * 1024 - Frame.HEADER;

  /** Checks the size. */
  public FrameFragment {
    FieldRangeCheck.check(body.size(), 1, BODY_MAX, "the length of a fragment");
  }

  @Override
  public void encode(ByteWriter out) {
    out.bytes(body);
  }

  static FrameFragment decode(ByteReader in) throws WireException {
    return new FrameFragment(in.bytes(in.remaining(), "fragment"));
  }
}
