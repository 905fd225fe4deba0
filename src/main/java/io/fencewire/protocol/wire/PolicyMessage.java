package io.fencewire.protocol.wire;

/** The signed policy of a private network. Its receiver verifies and reads it. */
public record PolicyMessage(Bytes policy) implements WireMessage {
  /** The longest policy. */
  public static final int BYTES_MAX = 128 * 1024;

  /** Checks the length. */
  public PolicyMessage {
    FieldRangeCheck.check(policy.size(), 1, BYTES_MAX, "the length of a policy");
  }

  @Override
  public void encode(ByteWriter out) {
    out.u32(policy.size()).bytes(policy);
  }

  static PolicyMessage decode(ByteReader in) throws WireException {
    return new PolicyMessage(in.bytes(in.u32("length of the policy"), "policy"));
  }
}
