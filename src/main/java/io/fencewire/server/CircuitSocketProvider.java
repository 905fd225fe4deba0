package io.fencewire.server;

import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;

/** Provides sockets that run through relays. Its methods are called on the server's event loop. */
interface CircuitSocketProvider extends SocketProvider {
  /** Accepts an inbound circuit through a relay. */
  void accept(RelayCircuit circuit, PeerId relay);

  /** Registers an outbound circuit, and returns the address at which to dial it. */
  Future<ListenAddress> lead(RelayCircuit circuit, PeerId relay);
}
