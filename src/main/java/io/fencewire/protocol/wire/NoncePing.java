package io.fencewire.protocol.wire;

/** A ping whose pong echoes the nonce. */
public record NoncePing(long nonce) implements WireMessage {
  /** Asks only for a sign of life. Its pong measures nothing, and the heartbeat does not get it. */
  public static final NoncePing PROBE = new NoncePing(0x70726f6265L);

  @Override
  public void encode(ByteWriter out) {
    out.u64(nonce);
  }

  static NoncePing decode(ByteReader in) throws WireException {
    return new NoncePing(in.u64("nonce"));
  }
}
