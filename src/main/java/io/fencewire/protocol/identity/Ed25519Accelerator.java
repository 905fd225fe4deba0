package io.fencewire.protocol.identity;

import org.jspecify.annotations.Nullable;

/** A faster Ed25519 that changes no result: Bouncy Castle does whatever it declines. Thread-safe. */
interface Ed25519Accelerator {
  /** Signs with one key. */
  interface Signer {
    /** The deterministic signature of RFC 8032; null if it declines. */
    byte @Nullable [] sign(byte[] message);
  }

  Signer signer(byte[] seed);

  /**
   * Whether S is reduced, and R is, byte for byte, SB - hA. False is no verdict.
   *
   * @param key one that Bouncy Castle finds valid: canonical, and of prime order
   * @param signature 64 bytes
   */
  boolean confirms(byte[] key, byte[] message, byte[] signature);
}
