package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the peer's signature, creates ours, or does both in this order.
 *
 * @param identity verifies and signs
 * @param claim the signature to verify; null for none
 * @param ours the bytes to sign; null for none
 */
record SignatureComputation(
    SigningIdentity identity,
    @Nullable Claim claim,
    @Nullable Bytes ours) implements HandshakeComputation {
  /** A signature that is said to be this signer's. */
  record Claim(PeerId signer, Bytes message, Bytes signature) {}

  @Override
  public Result run() {
    if (claim != null && !identity.verify(claim.signer, claim.message.toArray(), claim.signature)) {
      return Result.failed(HandshakeException.judged(
          CloseReason.INVALID_CHALLENGE_RESPONSE,
          "invalid signature over our nonce from " + claim.signer));
    }
    return Result.of(ours == null ? null : identity.sign(ours.toArray()));
  }
}
