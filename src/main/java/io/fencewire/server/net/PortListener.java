package io.fencewire.server.net;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.BindException;
import java.security.SecureRandom;

/**
 * The listen port that all servers of a node share in one Vert.x instance. Accepted sockets are
 * distributed round-robin.
 */
public final class PortListener {
  private final String ip;
  private final int port;

  /**
   * Port 0 takes a free one. Vert.x shares none that was asked for as 0, but it takes a negative
   * number for a free port that is shared by all servers that name the same number.
   */
  public PortListener(ListenAddress wanted) {
    this.ip = wanted.ip();
    this.port =
        wanted.port() != 0 ? wanted.port() : -1 - new SecureRandom().nextInt(Integer.MAX_VALUE);
  }

  /** Adds a listening server; its sockets arrive on the calling context. */
  public Future<NetServer> listen(Vertx vertx, Handler<NetSocket> handler) {
    NetServer listener =
        vertx.createNetServer(new NetServerOptions().setTcpKeepAlive(true).setTcpNoDelay(true));
    return listener
        .connectHandler(handler)
        .listen(port, ip)
        .recover(problem -> Future.failedFuture(
            problem instanceof BindException
                ? new BindException(
                    "can't listen at " + ip + ", port " + port + ": " + problem.getMessage())
                : problem));
  }

  /** One end of a socket, without its IPv6 zone, which has only local meaning. */
  public static ListenAddress end(SocketAddress end) {
    String ip = end.hostAddress();
    int zone = ip.indexOf('%');
    return new ListenAddress(zone < 0 ? ip : ip.substring(0, zone), end.port());
  }
}
