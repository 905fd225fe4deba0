package io.fencewire.protocol.wire;

import io.fencewire.peer.Failure;
import org.jspecify.annotations.Nullable;

/**
 * Aborts a stream in both directions.
 *
 * @param failure REFUSED, NO_HANDLER or BUSY
 * @param code an error code that the sender's application defines
 */
public record StreamReset(long id, Failure failure, long code) implements WireMessage {
  /** Checks that it can travel. */
  public StreamReset {
    FieldRangeCheck.u32(id, "the id of a stream");
    FieldRangeCheck.u32(code, "the code of a reset");
    checkTold(failure);
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(id).u8(failure.code()).u32(code);
  }

  static StreamReset decode(ByteReader in) throws WireException {
    return new StreamReset(in.u32("id"), failure(in.u8("failure")), in.u32("code"));
  }

  /** A peer reports only failures that have a code. Each end finds out the others by itself. */
  static void checkTold(@Nullable Failure failure) {
    if (failure != null && failure.code() == 0) {
      throw new IllegalArgumentException(
          "the failure sent to a peer must be REFUSED, NO_HANDLER or BUSY, not " + failure);
    }
  }

  static Failure failure(int code) throws WireException {
    Failure failure = Failure.ofCode(code);
    if (failure == null) {
      throw new WireException("the failure is " + code + "; expected 1 to 3");
    }
    return failure;
  }
}
