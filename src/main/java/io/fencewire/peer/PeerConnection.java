package io.fencewire.peer;

/**
 * An immutable description of one connection. The server sends it to the other roles when it
 * prepares the connection.
 *
 * @param token the connection's fencing token
 * @param peer the authenticated identity of the other end
 * @param address outbound, the dialled address. Inbound, the listen address that the peer claims:
 *     it is unverified, and its port may be 0 (unknown). For a relayed connection,
 *     {@link ListenAddress#relay()} names the relay
 * @param direction which end dialled
 * @param traits what the peer announced in the handshake
 * @param session the same number at both ends: the first 8 bytes of the SHA-256 of both nonces
 */
public record PeerConnection(
    ConnectionToken token,
    PeerId peer,
    ListenAddress address,
    Direction direction,
    PeerTraits traits,
    long session) {
  /** Whether the connection is a circuit through another node. A node opens those for requests, and closes them when they are idle. */
  public boolean isRelayed() {
    return address.isThrough();
  }
}
