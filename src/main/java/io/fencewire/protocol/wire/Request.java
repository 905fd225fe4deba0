package io.fencewire.protocol.wire;

/**
 * The sender asks the peer something.
 *
 * @param id of the sender's choice; one of its last ones that are open is not used again
 * @param call the same when the same request is tried again, on this connection or another
 * @param patience for how many milliseconds the answer is waited for
 */
public record Request(long id, long call, long patience, String topic, Bytes body)
    implements WireMessage {
  /** Checks that it can travel. */
  public Request {
    FieldRangeCheck.u32(id, "the id of a request");
    FieldRangeCheck.check(patience, 1, FieldRangeCheck.U32_MAX, "the timeout of a request");
    TopicMessage.check(topic);
    FieldRangeCheck.check(body.size(), 0, WireLimits.PRIVATE_BODY_MAX, "the length of a request");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u64(call).u32(patience);
    TopicMessage.encode(topic, out);
    out.u32(body.size()).bytes(body);
  }

  static Request decode(ByteReader in) throws WireException {
    return new Request(
        in.u32("id"),
        in.u64("call"),
        in.u32("patience"),
        TopicMessage.decode(in),
        in.bytes(in.u32("length of the body"), "body"));
  }
}
