package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a {@link Request}.
 *
 * @param id the id of the request
 * @param failure null on success
 * @param body the reply, or an error message
 */
public record Reply(long id, @Nullable Failure failure, Bytes body) implements WireMessage {
  /** The bytes before the body. */
  static final int HEADER = 2 * Integer.BYTES + 1;

  /** Checks that it can travel. */
  public Reply {
    FieldRangeCheck.u32(id, "the id of a request");
    FieldRangeCheck.check(body.size(), 0, WireLimits.PRIVATE_BODY_MAX, "the length of a reply");
    StreamReset.checkTold(failure);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u8(failure == null ? 0 : failure.code()).u32(body.size()).bytes(body);
  }

  static Reply decode(ByteReader in) throws WireException {
    long id = in.u32("id");
    int code = in.u8("failure");
    return new Reply(
        id,
        code == 0 ? null : StreamReset.failure(code),
        in.bytes(in.u32("length of the body"), "body"));
  }
}
