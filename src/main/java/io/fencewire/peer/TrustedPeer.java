package io.fencewire.peer;

import org.jspecify.annotations.Nullable;

/**
 * A peer that the operator has configured as trusted.
 *
 * @param address its listen address
 * @param identity the identity that it must have; null for any
 */
public record TrustedPeer(DialTarget address, @Nullable PeerId identity) {
  /**
   * Parses {@code host:port} or {@code identity@host:port}. A URL may stand for the host and port.
   *
   * @throws IllegalArgumentException for any other text
   */
  public static TrustedPeer parse(String text) {
    if (text == null) {
      throw new IllegalArgumentException("trusted peer must not be null; expected host:port");
    }
    int at = text.split("://", 2)[0].indexOf('@'); // a URL's path may have one
    PeerId identity = at < 0 ? null : PeerId.parse(text.substring(0, at));
    return new TrustedPeer(DialTarget.parse(text.substring(at + 1)), identity);
  }

  /** The format of {@link #parse}. */
  @Override
  public String toString() {
    return identity == null ? address.toString() : identity + "@" + address;
  }
}
