package io.fencewire.server;

import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import io.fencewire.server.net.ProxyRules;
import io.vertx.core.Context;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** Accepts and dials the sockets of a server. */
interface SocketProvider {
  /**
   * Listens. The events of every socket, accepted or dialled, are delivered on this context.
   *
   * @return the listen address
   */
  Future<ListenAddress> listen(Context context, SocketEvents events);

  /** Starts to open a socket; the events report the result. */
  SocketPort dial(ListenAddress address);

  /** The same for an address of this host name. TLS sends the name, because an ingress may route by it. */
  default SocketPort dial(ListenAddress address, String serverName) {
    return dial(address);
  }

  /** The same for a URL, at one of the addresses of its host name. */
  default SocketPort dialUrl(ListenAddress url, ListenAddress via) {
    return dial(url);
  }

  /**
   * Starts to open a socket from this local port to a peer that does the same; the events report the result.
   *
   * @param isClient whether this end begins the handshake
   */
  default SocketPort punch(SocketEnds ends, boolean isClient, long timeoutNanos) {
    throw new UnsupportedOperationException("these sockets have no ports");
  }

  /** The proxy of its dials, or null. */
  default @Nullable ProxyRules proxy() {
    return null;
  }

  /** Where it accepts WebSockets, once it listens; null if nowhere. */
  default @Nullable ListenAddress webSocketAddress() {
    return null;
  }

  /** Makes it notice a lost local address sooner. Call it before {@link #listen}. */
  default void pollOften() {}

  /** Stops accepting and dialling. */
  Future<?> close();

  /** Sockets that are open. */
  int sockets();

  /** Armed timers of connections. */
  int timers();
}
