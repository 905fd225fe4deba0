package io.fencewire.protocol.wire;

/** Requests addresses of other peers. The protocol calls it PeerRequest. */
public record AddressRequest() implements WireMessage {
  /** Appends nothing: the message has no body. */
  @Override
  public void encode(ByteWriter out) {}
}
