package io.fencewire.protocol.wire;

/**
 * A request to the peer.
 *
 * @param id chosen by the sender; the id of a recent request that is still in flight is not reused
 * @param call the same for every retry of a request, on any connection
 * @param timeout the timeout in milliseconds
 */
public record Request(long id, long call, long timeout, String topic, Bytes body)
    implements WireMessage {
  /** Checks that it can travel. */
  public Request {
    FieldRangeCheck.u32(id, "the id of a request");
    FieldRangeCheck.check(timeout, 1, FieldRangeCheck.U32_MAX, "the timeout of a request");
    TopicMessage.check(topic);
    FieldRangeCheck.check(body.size(), 0, WireLimits.PRIVATE_BODY_MAX, "the length of a request");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u64(call).u32(timeout);
    TopicMessage.encode(topic, out);
    out.u32(body.size()).bytes(body);
  }

  static Request decode(ByteReader in) throws WireException {
    return new Request(
        in.u32("id"),
        in.u64("call"),
        in.u32("timeout"),
        TopicMessage.decode(in),
        in.bytes(in.u32("length of the body"), "body"));
  }
}
