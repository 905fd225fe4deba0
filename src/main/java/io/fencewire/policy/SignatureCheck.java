package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;

/** Verifies signatures. Thread-safe. */
@FunctionalInterface
public interface SignatureCheck {
  /** Whether this signer has signed the message. */
  boolean verify(PeerId signer, byte[] message, Bytes signature);
}
