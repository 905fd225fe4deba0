package io.fencewire.protocol.wire;

/** The answer to a NoncePing. */
public record NoncePong(long nonce) implements WireMessage {
  @Override
  public void encode(ByteWriter out) {
    out.u64(nonce);
  }

  static NoncePong decode(ByteReader in) throws WireException {
    return new NoncePong(in.u64("nonce"));
  }
}
