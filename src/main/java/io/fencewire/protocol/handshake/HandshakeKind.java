package io.fencewire.protocol.handshake;

import io.fencewire.common.EnumNames;

/**
 * The handshake that we start when we dial. An inbound peer may use either if the network has both.
 */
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
