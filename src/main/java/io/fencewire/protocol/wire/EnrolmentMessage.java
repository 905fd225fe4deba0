package io.fencewire.protocol.wire;

/** A step of an enrolment, within a handshake. The responder sends an empty one, and then the answer to the application that this invites. */
public record EnrolmentMessage(Bytes body) implements WireMessage {
  /** The longest body. */
  public static final int BYTES_MAX = 4_096;

  /** Checks the length. */
  public EnrolmentMessage {
    FieldRangeCheck.check(body.size(), 0, BYTES_MAX, "the length of an enrolment's step");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(body.size()).bytes(body);
  }

  static EnrolmentMessage decode(ByteReader in) throws WireException {
    return new EnrolmentMessage(in.bytes(in.u32("length of the step"), "step"));
  }
}
