package io.fencewire.server.net;

import io.fencewire.peer.ListenAddress;
import io.netty.channel.Channel;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The listen port that all servers of a node share in one Vert.x instance. Accepted sockets are
 * distributed round-robin.
 */
public final class PortListener {
  private final String ip;
  private final int port;
  private final AtomicInteger servers = new AtomicInteger();

  // Vert.x shows the listening channel only as the parent of a socket.
  private final AtomicReference<@Nullable Channel> channel = new AtomicReference<>();
  private final @Nullable HandshakeSlots slotsAtAccept;
  private final HandshakeSlots slots = new HandshakeSlots(System::nanoTime);
  private @Nullable PortListener webSocket;

  /**
   * Port 0 takes a free one. Vert.x shares none that was asked for as 0, but it takes a negative
   * number for a free port that is shared by all servers that name the same number.
   */
  public PortListener(ListenAddress wanted) {
    this(wanted, true);
  }

  private PortListener(ListenAddress wanted, boolean knowsPeerAtAccept) {
    this.slotsAtAccept = knowsPeerAtAccept ? slots : null;
    this.ip = wanted.ip();
    this.port =
        wanted.port() != 0 ? wanted.port() : -1 - new SecureRandom().nextInt(Integer.MAX_VALUE);
  }

  /** The WebSocket port of the same servers. They all want the same address. */
  public synchronized PortListener webSocket(ListenAddress wanted) {
    if (webSocket == null) {
      webSocket = new PortListener(wanted, false); // an ingress names the peer in the upgrade
    }
    return webSocket;
  }

  /** The handshake slots of all servers. */
  public HandshakeSlots slots() {
    return slots;
  }

  /** The slot of a socket of this port or of its WebSocket port; null if the socket must be closed. */
  public HandshakeSlots.@Nullable Slot slotOf(NetSocket socket, ListenAddress remote) {
    Channel child = NettyChannels.context(socket).channel();
    HandshakeSlots.Slot early = child.attr(AcceptLimiter.SLOT).get();
    if (early != null) {
      return early;
    }
    HandshakeSlots.Slot slot = slots.tryTake(remote);
    if (slot != null) {
      child.closeFuture().addListener(closed -> slot.release());
    }
    return slot;
  }

  /** Adds a listening server; its sockets arrive on the calling context. */
  public Future<NetServer> listen(Vertx vertx, Handler<NetSocket> handler) {
    NetServer listener =
        vertx.createNetServer(new NetServerOptions().setTcpKeepAlive(true).setTcpNoDelay(true));
    return listener
        .connectHandler(socket -> {
          adopt(NettyChannels.context(socket).channel().parent());
          handler.handle(socket);
        })
        .listen(port, ip)
        .onSuccess(bound -> servers.incrementAndGet())
        .recover(problem -> Future.failedFuture(explain(problem)));
  }

  /** Epoll and io_uring throw their own IOException. */
  Throwable explain(Throwable problem) {
    return problem instanceof IOException
        ? new BindException(
            "can't listen at " + ip + ", port " + Math.max(0, port) + ": " + problem.getMessage())
        : problem;
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private void adopt(Channel listening) {
    if (channel.getAndSet(listening) != listening) {
      listening.pipeline().addFirst(new AcceptLimiter(slotsAtAccept));
    }
  }

  /**
   * Closes a server. The last one closes the port first. Vert.x does that last, and Netty warns of each
   * socket that is accepted in between.
   */
  public Future<Void> close(NetServer server, Context context) {
    Channel listening = channel.get();
    if (servers.decrementAndGet() > 0 || listening == null) {
      return server.close();
    }
    Promise<Void> closed = Promise.promise();
    listening.close().addListener(ended -> context.runOnContext(turn -> closed.complete()));
    return closed.future().compose(ended -> server.close());
  }

  /** One end of a socket, without its IPv6 zone, which has only local meaning. */
  public static ListenAddress end(SocketAddress end) {
    String ip = end.hostAddress();
    int zone = ip.indexOf('%');
    return new ListenAddress(zone < 0 ? ip : ip.substring(0, zone), end.port());
  }
}
