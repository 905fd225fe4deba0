package io.fencewire.protocol.wire;

/** A message as it goes on the wire: length (u32), id (u16), body. */
public final class Frame {
  private Frame() {}

  /** What a frame has beside the body. */
  static final int HEADER = Integer.BYTES + Short.BYTES;

  /** How long the frame of a message is. */
  public static int length(WireMessage message) {
    int known = knownLength(message);
    return known > 0 ? known : encode(message).length;
  }

  /** The length for the types that carry much data, or else 0. */
  private static int knownLength(WireMessage message) {
    if (message instanceof Batch batch) {
      return HEADER + batch.size();
    } else if (message instanceof StreamData data) {
      return HEADER + StreamData.HEADER + data.body().size();
    }
    return message instanceof Reply reply ? HEADER + Reply.HEADER + reply.body().size() : 0;
  }

  /** Length, id and body of the message. */
  public static byte[] encode(WireMessage message) {
    int known = knownLength(message); // an array of the exact size is not copied again
    ByteWriter out = new ByteWriter(known > 0 ? known : 64);
    encode(message, out);
    return out.toArray();
  }

  /** Appends length, id and body of the message. */
  public static void encode(WireMessage message, ByteWriter out) {
    int start = out.size();
    out.u32(0).u16(message.type().id());
    message.encode(out);
    out.u32At(start, out.size() - start - Integer.BYTES);
  }

  /** The message that {@link #encode(WireMessage, ByteWriter)} wrote; it may have any length. */
  public static WireMessage decode(ByteReader in) throws WireException {
    ByteReader frame = in.part(in.u32("length of the message"), "message");
    int id = frame.u16("message id");
    MessageType type = MessageType.ofId(id);
    if (type == null) {
      throw new WireException("the message id " + id + " was found; expected " + MessageType.IDS);
    }
    return decode(type, frame);
  }

  /** The message of this type whose body {@code in} reads, to the last byte. */
  static WireMessage decode(MessageType type, ByteReader in) throws WireException {
    return decode(type, in, false);
  }

  /**
   * The same.
   *
   * @param longer whether it may have the form of 2025 and later
   */
  static WireMessage decode(MessageType type, ByteReader in, boolean longer) throws WireException {
    try {
      WireMessage message = type.decodeBody(in, longer);
      in.end();
      return message;
    } catch (IllegalArgumentException e) {
      // the record has checked itself: what it refuses can't have been meant
      throw new WireException(String.valueOf(e.getMessage()));
    }
  }
}
