package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A candidate route to a peer.
 *
 * @param relay the peer that relays the connection; null for a direct dial
 * @param address where to dial; null if the relay is already connected
 */
record PeerRoute(@Nullable PeerId relay, @Nullable ListenAddress address) {}
