package io.fencewire.protocol.wire;

/**
 * Opens a stream. The peer accepts it with a {@link StreamCredit}, or refuses it with a
 * {@link StreamReset}.
 *
 * @param id odd if the sender dialled the connection, else even; higher for each stream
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
