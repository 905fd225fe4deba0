package io.fencewire.server.net;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.TcpClientConfig;
import java.net.InetSocketAddress;
import java.util.function.BooleanSupplier;

/**
 * Dials a peer that dials this node at the same time, from the local port of another open connection. The routers of both
 * then take the other's packets for answers. A router may refuse a packet that comes too early, so it dials again at once.
 */
public final class PunchDialer {
  /** With 500 ms, no dial passes a router that refuses: its mapping ends with the refusal. */
  private static final long REDIAL_MILLIS = 10;

  private static final int DIALS_MAX = 200;

  private final Vertx vertx;
  private final NetClient client;
  private final ListenAddress remote;
  private final long deadline;
  private final BooleanSupplier isCancelled;
  private final Promise<NetSocket> result = Promise.promise();
  private int dials;

  private PunchDialer(
      Vertx vertx,
      ListenAddress local,
      ListenAddress remote,
      long timeoutNanos,
      BooleanSupplier isCancelled) {
    this.vertx = vertx;
    this.client = vertx.createNetClient(new TcpClientConfig(new NetClientOptions()
            .setTcpKeepAlive(true)
            .setReuseAddress(true)
            .setReconnectAttempts(0))
        .setLocalAddress(SocketAddress.inetSocketAddress(
            new InetSocketAddress(local.inetAddress(), local.port()))));
    this.remote = remote;
    this.deadline = System.nanoTime() + timeoutNanos;
    this.isCancelled = isCancelled;
  }

  /** Opens one socket. The timeout covers all dials. */
  public static Future<NetSocket> dial(
      Vertx vertx,
      ListenAddress local,
      ListenAddress remote,
      long timeoutNanos,
      BooleanSupplier isCancelled) {
    PunchDialer dialer;
    try {
      dialer = new PunchDialer(vertx, local, remote, timeoutNanos, isCancelled);
    } catch (LinkageError olderVertx) {
      return Future.failedFuture("this version of Vert.x can't choose a local port");
    }
    dialer.dial();
    return dialer.result.future();
  }

  private long remainingMillis() {
    return (deadline - System.nanoTime()) / 1_000_000;
  }

  private void dial() {
    dials++;
    client
        .connect(
            new ConnectOptions().setHost(remote.ip()).setPort(remote.port()).setTimeout((int)
                Math.max(1, remainingMillis())))
        .onComplete(this::opened, this::failed);
  }

  /** Closing the client would close the socket, so it lives as long. */
  private void opened(NetSocket socket) {
    var _ =
        NettyChannels.context(socket).channel().closeFuture().addListener(closed -> client.close());
    result.complete(socket);
  }

  private void failed(Throwable problem) {
    if (dials < DIALS_MAX && remainingMillis() > REDIAL_MILLIS && !isCancelled.getAsBoolean()) {
      vertx.setTimer(REDIAL_MILLIS, due -> dial());
    } else {
      client.close().onComplete(closed -> result.fail(problem));
    }
  }
}
