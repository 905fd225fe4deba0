package io.fencewire.server;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.Context;
import io.vertx.core.Future;

/** Accepts and dials the sockets of a server. */
interface SocketProvider {
  /**
   * Listens. What happens on each socket, accepted or dialled, is told on this context.
   *
   * @return where it listens
   */
  Future<ListenAddress> listen(Context context, SocketEvents events);

  /** Begins to open a socket; the events say what becomes of it. */
  SocketPort dial(ListenAddress address);

  /** Accepts and opens no more. */
  Future<?> close();

  /** Sockets that are open. */
  int sockets();

  /** Armed timers of connections. */
  int timers();
}
