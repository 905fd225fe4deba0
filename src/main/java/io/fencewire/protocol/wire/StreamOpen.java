package io.fencewire.protocol.wire;

/**
 * The sender opens a stream. The peer takes it with a {@link StreamCredit}, or refuses it with a
 * {@link StreamReset}.
 *
 * @param id an odd number if the sender has dialled the connection, else an even one, and higher
 *     each time
 */
public record StreamOpen(long id, String topic) implements WireMessage {
  /** Checks that it can travel. */
  public StreamOpen {
    FieldRangeCheck.u32(id, "the id of a stream");
    TopicMessage.check(topic);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id);
    TopicMessage.encode(topic, out);
  }

  static StreamOpen decode(ByteReader in) throws WireException {
    return new StreamOpen(in.u32("id"), TopicMessage.decode(in));
  }
}
