package io.fencewire.service.reach;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A way that may lead to a peer.
 *
 * @param relay the peer that passes the connection on; null if the peer itself is dialled
 * @param address where to dial; null if the relay is connected already
 */
record PeerRoute(@Nullable PeerId relay, @Nullable ListenAddress address) {}
