package io.fencewire.server;

import io.fencewire.bus.TimerSet;
import io.fencewire.peer.ListenAddress;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.server.net.PortListener;
import io.fencewire.server.net.SocketDialer;
import io.fencewire.server.net.TlsLayer;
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
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Provides TCP sockets, with or without TLS. */
@SuppressWarnings("NullAway.Init") // some fields are set when it starts
final class TcpSocketProvider implements SocketProvider {
  private static final Logger LOG = LoggerFactory.getLogger(TcpSocketProvider.class);

  /** How often it is looked at whether this machine still has its addresses. */
  private static final long LOOK_MILLIS = 5_000;

  // The addresses of this machine, for all nodes in this JVM, and when they were read.
  private static Set<String> latest = Set.of();
  private static long readAt;

  private final @Nullable PortListener listener;
  private final ServerOptions options;
  private final SigningIdentity identity;
  private TlsLayer.@Nullable Ground tls;

  // set by listen(), before there is a socket
  private Context context;
  private SocketEvents events;
  private TimerSet<PeerSocket> timers;
  private SocketDialer dialer;
  private @Nullable NetServer bound;
  private WorkerExecutor worker;
  private long lookTimer;
  private boolean lookFailed;

  private final Set<PeerSocket> open = new HashSet<>();

  // What this machine had at the last look, and what it had at the one before and lacked then.
  private Set<String> addresses = Set.of();
  private final Set<String> missing = new HashSet<>();

  /**
   * The network of one server, which accepts its share of the listener's sockets, or without a
   * listener none.
   */
  TcpSocketProvider(
      @Nullable PortListener listener, ServerOptions options, SigningIdentity identity) {
    this.listener = listener;
    this.options = options;
    this.identity = identity;
  }

  @Override
  public Future<ListenAddress> listen(Context loop, SocketEvents told) {
    Vertx vertx = loop.owner();
    context = loop;
    events = told;
    timers = new TimerSet<>(vertx, System::nanoTime);
    dialer = new SocketDialer(vertx, options.times().dial(), options.listen());
    worker = vertx.createSharedWorkerExecutor("fencewire-addresses", 1);
    return look()
        .transform(looked -> TlsLayer.prepare(
            options.listen(), options.transport(), options.times().flush(), identity, loop))
        .compose(ground -> {
          tls = ground;
          return listener == null
              ? Future.succeededFuture(ListenAddress.NOWHERE)
              : listener.listen(vertx, this::accept).map(this::listening);
        });
  }

  private ListenAddress listening(NetServer server) {
    bound = server;
    return new ListenAddress(options.listen().ip(), server.actualPort());
  }

  private void accept(NetSocket socket) {
    PeerSocket accepted = new PeerSocket(events, timers, context, tls, open::remove);
    open.add(accepted);
    accepted.carry(socket);
    events.accepted(accepted, PortListener.end(socket.remoteAddress()));
  }

  @Override
  public SocketPort dial(ListenAddress address) {
    PeerSocket dialled = new PeerSocket(events, timers, context, tls, open::remove);
    boolean here = addresses.contains(address.withoutZone().ip());
    dialled.dial(() -> dialer.dial(address, here).onSuccess(socket -> open.add(dialled)));
    return dialled;
  }

  @Override
  public Future<?> close() {
    context.owner().cancelTimer(lookTimer);
    return Future.join(
            bound == null ? Future.succeededFuture() : bound.close(),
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

  private Future<?> look() {
    lookTimer = context.owner().setTimer(LOOK_MILLIS, fired -> look());
    return worker.executeBlocking(TcpSocketProvider::present).onComplete(done -> {
      if (done.succeeded()) {
        found(done.result());
      } else if (!lookFailed) {
        LOG.warn("Failed to read the local IP addresses: {}", done.cause().toString());
      }
      lookFailed = done.failed();
    });
  }

  /** To read them takes a millisecond, and a JVM may have many nodes: a second later will do. */
  private static synchronized Set<String> present() throws SocketException {
    long now = System.nanoTime();
    if (latest.isEmpty() || now - readAt >= 1_000_000_000L) {
      latest = NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .map(ip -> ListenAddress.of(ip.getAddress(), 0).ip()) // without the name of its network
          .collect(Collectors.toUnmodifiableSet());
      readAt = now;
    }
    return latest;
  }

  /**
   * This machine has these addresses now. Connections from one that it has lost are dead, and
   * nothing else says so before their peers have been silent for long. One that is back at the next
   * look was only away for a moment.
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
