package io.fencewire.protocol.wire;

/** Requests the puzzle of the epoch. */
public record AleoPuzzleRequest() implements WireMessage {
  /** Appends nothing: the message has no body. */
  @Override
  public void encode(ByteWriter out) {}
}
