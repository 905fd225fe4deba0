package io.fencewire.protocol.handshake;

import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;

/**
 * What a handshake established about the peer.
 *
 * @param peer its identity, authenticated by its signature over our nonce
 * @param listenPort its claimed listen port, unverified; 0 if unknown
 * @param traits its claimed properties, also unverified
 * @param session the first 8 bytes, big-endian, of the SHA-256 of the initiator's challenge nonce
 *     and the responder's, 8 bytes little-endian each: the same at both ends, and different for
 *     each handshake
 */
public record AuthenticatedPeer(PeerId peer, int listenPort, PeerTraits traits, long session) {}
