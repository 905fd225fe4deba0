package io.fencewire.protocol.wire;

/** A ping whose pong echoes the nonce. */
public record NoncePing(long nonce) implements WireMessage {
  @Override
  public void encode(ByteWriter out) {
    out.u64(nonce);
  }

  static NoncePing decode(ByteReader in) throws WireException {
    return new NoncePing(in.u64("nonce"));
  }
}
