package io.fencewire.protocol.handshake;

import io.fencewire.common.EnumNames;

/** Which handshake we begin when we dial; a peer that dials begins either where both are known. */
public enum HandshakeKind {
  /** The challenge handshake. */
  CHALLENGE,
  /** The Noise handshake that snarkOS's sources have since July 2026. */
  NOISE;

  @Override
  public String toString() {
    return EnumNames.of(this);
  }
}
