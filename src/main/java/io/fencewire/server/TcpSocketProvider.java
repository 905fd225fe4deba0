package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Transport;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.net.HandshakeSlots;
import io.fencewire.server.net.PortListener;
import io.fencewire.server.net.ProxyRules;
import io.fencewire.server.net.PunchDialer;
import io.fencewire.server.net.SocketDialer;
import io.fencewire.server.net.TlsLayer;
import io.fencewire.server.net.TransportDetector;
import io.fencewire.server.net.TrustedProxies;
import io.fencewire.server.net.WebSocketDialer;
import io.fencewire.server.net.WebSocketListener;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides TCP sockets, with or without TLS, and WebSockets with TLS inside. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
final class TcpSocketProvider implements SocketProvider, HandshakeSlots.Server {
  private static final Logger LOG = LoggerFactory.getLogger(TcpSocketProvider.class);

  /** How often the local IP addresses are polled. */
  private static final long POLL_MILLIS = 5_000;

  /** The same with LAN discovery, whose peers find a new address at once. */
  private static final long OFTEN_MILLIS = 2_000;

  /** The dial of a URL has one connect timeout each for TCP, the outer TLS and the upgrade. */
  static final int WEB_SOCKET_STEPS = 3;

  // The addresses of this machine, for all nodes in this JVM, and when they were read.
  private static Set<String> latest = Set.of();
  private static long readAt;

  private final @Nullable PortListener listener;
  private final ServerOptions options;
  private final SigningIdentity identity;
  private final @Nullable ProxyRules proxy;
  private TlsLayer.@Nullable Factory tls;

  // set by listen(), before there is a socket
  private Context context;
  private SocketEvents events;
  private TimerSet<PeerSocket> timers;
  private SocketDialer dialer;
  private WebSocketDialer webSockets;
  private @Nullable ListenAddress webSocketAddress;

  private @Nullable NetServer bound;
  private Supplier<Future<Void>> closeWebSocketPort = Future::succeededFuture;
  private WorkerExecutor worker;
  private long pollMillis = POLL_MILLIS;
  private long pollTimer = -1;
  private boolean pollFailed;

  private final Set<PeerSocket> open = new HashSet<>();

  // The addresses at the last poll, and those that had disappeared since the poll before it.
  private Set<String> addresses = Set.of();
  private final Set<String> missing = new HashSet<>();

  /** Accepts one server's share of the listener's sockets; without a listener it only dials. */
  TcpSocketProvider(
      @Nullable PortListener listener, ServerOptions options, SigningIdentity identity) {
    this.listener = listener;
    this.options = options;
    this.identity = identity;
    ProxySettings given = options.run().proxy();
    this.proxy = given == null
        ? null
        : new ProxyRules(
            given.url(),
            given.username(),
            given.password(),
            given.authorization(),
            given.caFile(),
            given.bypass());
  }

  @Override
  public @Nullable ProxyRules proxy() {
    return proxy;
  }

  @Override
  public @Nullable ListenAddress webSocketAddress() {
    return webSocketAddress;
  }

  @Override
  public void pollOften() {
    pollMillis = OFTEN_MILLIS;
  }

  @Override
  public Future<ListenAddress> listen(Context loop, SocketEvents told) {
    Vertx vertx = loop.owner();
    context = loop;
    events = told;
    timers = new TimerSet<>(vertx, System::nanoTime);
    dialer = new SocketDialer(vertx, options.times().dial(), options.listen());
    webSockets = new WebSocketDialer(
        vertx,
        this::openTcp,
        proxy,
        options.run().webSocket().caFile(),
        options.times().dial().multipliedBy(WEB_SOCKET_STEPS));
    worker = vertx.createSharedWorkerExecutor("fencewire-addresses", 1);
    return pollAddresses()
        .transform(polled ->
            proxy == null ? Future.succeededFuture() : proxy.prepare(vertx).mapEmpty())
        .compose(ready -> webSockets.prepare())
        .compose(ready -> TlsLayer.prepare(
            options.listen(), options.transport(), options.times().flush(), identity, loop))
        .compose(tlsFactory -> {
          tls = tlsFactory;
          return listener == null
              ? Future.succeededFuture(ListenAddress.NOWHERE)
              : listenForWebSockets(listener)
                  .compose(ready -> listener.listen(vertx, this::accept))
                  .map(this::listening);
        });
  }

  private ListenAddress listening(NetServer server) {
    bound = server;
    Objects.requireNonNull(listener).slots().add(this);
    return new ListenAddress(options.listen().ip(), server.actualPort());
  }

  private Future<?> listenForWebSockets(PortListener peers) {
    WebSocketSettings settings = options.run().webSocket();
    ListenAddress wanted = settings.listen();
    if (wanted == null) {
      return Future.succeededFuture();
    }
    PortListener port = peers.webSocket(wanted);
    WebSocketListener upgrades = new WebSocketListener(
        context.owner(),
        new TrustedProxies(settings.proxies()),
        (socket, client) -> accept(socket, client, true));
    return port.listen(context.owner(), upgrades::accept).andThen(done -> {
      if (done.succeeded()) {
        closeWebSocketPort = () -> port.close(done.result(), context);
        webSocketAddress = new ListenAddress(wanted.ip(), done.result().actualPort());
      }
    });
  }

  @Override
  public int capacity() {
    return options.admission().pendingMax();
  }

  @Override
  public boolean hasTls() {
    return options.transport() != Transport.PLAIN;
  }

  @Override
  public void hasRefusals() {
    context.runOnContext(turn -> {
      HandshakeSlots.Refusals refused = Objects.requireNonNull(listener).slots().takeRefusals();
      if (refused != null) {
        events.refused(refused.count(), refused.last());
      }
    });
  }

  private void accept(NetSocket socket) {
    accept(socket, PortListener.end(socket.remoteAddress()), false);
  }

  private void accept(NetSocket socket, ListenAddress remote, boolean isWebSocket) {
    HandshakeSlots.Slot slot = Objects.requireNonNull(listener).slotOf(socket, remote);
    if (slot == null) {
      if (hasTls()) {
        TransportDetector.refuseAsBusy(socket, listener.slots().nextWaitMillis());
      } else {
        socket.close();
      }
      return;
    }
    PeerSocket accepted = new PeerSocket(events, timers, context, tls, open::remove);
    accepted.hold(slot);
    if (isWebSocket) {
      accepted.markAsWebSocket();
    }
    open.add(accepted);
    accepted.carry(socket);
    events.accepted(accepted, remote);
  }

  @Override
  public SocketPort dial(ListenAddress address) {
    return dial(address, address.proxiedHost());
  }

  @Override
  public SocketPort dial(ListenAddress address, @Nullable String serverName) {
    return dial(address, serverName, null);
  }

  @Override
  public SocketPort dialUrl(ListenAddress url, ListenAddress via) {
    return dial(url, null, via);
  }

  private SocketPort dial(
      ListenAddress address, @Nullable String serverName, @Nullable ListenAddress via) {
    PeerSocket dialled = new PeerSocket(events, timers, context, tls, open::remove);
    dialled.dial(
        serverName, () -> connect(dialled, address, via).onSuccess(socket -> open.add(dialled)));
    return dialled;
  }

  @Override
  public SocketPort punch(SocketEnds ends, boolean isClient, long timeoutNanos) {
    PeerSocket punched = new PeerSocket(events, timers, context, tls, open::remove);
    punched.punch(
        isClient,
        () -> proxy != null && proxy.covers(ends.remote())
            ? Future.failedFuture("that address is reached through the proxy " + proxy)
            : PunchDialer.dial(
                    context.owner(), ends.local(), ends.remote(), timeoutNanos, punched::hasEnded)
                .onSuccess(socket -> open.add(punched)));
    return punched;
  }

  private Future<NetSocket> connect(
      PeerSocket dialled, ListenAddress address, @Nullable ListenAddress via) {
    WebSocketUrl url = address.url();
    if (url != null) {
      dialled.markAsWebSocket();
      dialled.setDialObstacle(url.authority() + " opened no WebSocket"
          + (proxy != null && proxy.covers(url.host()) ? " through the proxy " + proxy : ""));
      return tls == null
          ? Future.failedFuture("a WebSocket needs listen.transport = tls")
          : webSockets.dial(url, via == null ? url.host() : via);
    }
    if (proxy != null && proxy.covers(address)) {
      dialled.setDialObstacle("the proxy " + proxy + " opened no tunnel");
      dialled.markAsTunnel();
    } else {
      dialled.setDialObstacle("");
    }
    return openTcp(address);
  }

  private Future<NetSocket> openTcp(ListenAddress address) {
    return proxy != null && proxy.covers(address)
        ? dialer.dial(address, proxy)
        : dialer.dial(address, addresses.contains(address.withoutZone().ip()));
  }

  @Override
  public Future<?> close() {
    context.owner().cancelTimer(pollTimer);
    if (listener != null) {
      listener.slots().remove(this);
    }
    return Future.join(
            bound == null || listener == null
                ? Future.succeededFuture()
                : listener.close(bound, context),
            closeWebSocketPort.get(),
            dialer.close(),
            worker.close())
        .onComplete(done -> timers.disarmAll());
  }

  @Override
  public int sockets() {
    return open.size();
  }

  @Override
  public int timers() {
    return timers.size();
  }

  private Future<?> pollAddresses() {
    pollTimer = context.owner().setTimer(pollMillis, fired -> pollAddresses());
    return worker.executeBlocking(TcpSocketProvider::present).onComplete(done -> {
      if (done.succeeded()) {
        found(done.result());
      } else if (!pollFailed) {
        LOG.warn("Failed to read the local IP addresses: {}", done.cause().toString());
      }
      pollFailed = done.failed();
    });
  }

  /**
   * Reading them takes a millisecond, and a JVM may have many nodes, so they are cached for 1 s.
   */
  private static synchronized Set<String> present() throws SocketException {
    long now = System.nanoTime();
    if (latest.isEmpty() || now - readAt >= 1_000_000_000L) {
      latest = NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .map(ip -> ListenAddress.of(ip.getAddress(), 0).ip()) // without its zone
          .collect(Collectors.toUnmodifiableSet());
      readAt = now;
    }
    return latest;
  }

  /**
   * Handles the result of a poll. Connections from a lost local address are dead, and otherwise
   * only the silence timeout would notice. An address that is back at the next poll is not lost.
   */
  void found(Set<String> present) {
    missing.removeAll(present);
    if (!missing.isEmpty()) {
      LOG.info("Local addresses {} are gone; closing their connections", missing);
      List.copyOf(open).forEach(socket -> socket.lost(missing));
    }
    missing.clear();
    missing.addAll(addresses);
    missing.removeAll(present);
    addresses = present;
  }
}
