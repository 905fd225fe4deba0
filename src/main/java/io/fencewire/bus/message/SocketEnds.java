package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;

/**
 * The two ends of a plain TCP connection, as this machine sees them.
 *
 * @param remote has the port from which the peer has dialled, or at which we have dialled it
 */
public record SocketEnds(ListenAddress local, ListenAddress remote) {}
