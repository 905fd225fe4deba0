package io.fencewire.protocol.identity;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;

/**
 * A node's key pair: it signs, and verifies other nodes' signatures of the same scheme.
 * Thread-safe.
 */
public interface SigningIdentity {
  /** Who we are: the address that goes into the handshake. */
  PeerId peerId();

  /** Whether there can be a signer by this name at all, as far as a quick look shows. */
  default boolean canBe(PeerId signer) {
    return true;
  }

  /** Signs a message with our key. */
  Bytes sign(byte[] message);

  /** Whether the signature over the message was made by this signer; false for malformed input. */
  boolean verify(PeerId signer, byte[] message, Bytes signature);
}
