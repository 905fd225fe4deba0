package io.fencewire.app.admin;

import io.netty.channel.Channel;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bridges the JSON addresses of the event bus to WebSockets, for other languages. It admits the
 * clients, and keeps them within their shared memory. Use it from one context.
 */
final class WebSocketBridge {
  private final Vertx vertx;
  private final List<BridgeConsumers> nodes;
  private final AdminConnectionLimiter connections;
  private final long timeoutNanos;
  private final BridgeMemory memory;
  private final int clientsMax;
  private final Set<BridgeSession> sessions = new LinkedHashSet<>();

  /** Disconnected clients whose commands have not all started. */
  private final Set<BridgeSession> lingering = new LinkedHashSet<>();

  private int slots;
  private long dropped;

  /** The timeout applies to a client that sends but does not read, and to a close. */
  WebSocketBridge(
      Vertx vertx,
      List<String> nodes,
      AdminConnectionLimiter connections,
      long timeoutNanos,
      BridgeMemory memory,
      int clientsMax) {
    this.clientsMax = clientsMax;
    this.vertx = vertx;
    this.nodes = nodes.stream().map(node -> new BridgeConsumers(vertx, node)).toList();
    this.connections = connections;
    this.timeoutNanos = timeoutNanos;
    this.memory = memory;
  }

  void route(Router router) {
    router.get("/bus/websocket").handler(routing -> upgrade(routing, BridgeFraming.BINARY));
    router.get("/bus/text").handler(routing -> upgrade(routing, BridgeFraming.TEXT));
    router
        .get("/bus/:server/:session/websocket")
        .handler(routing -> upgrade(routing, BridgeFraming.SOCKJS));
    router
        .get("/bus/info")
        .handler(routing -> HttpResponder.send(
            routing,
            HttpResponder.JSON,
            JsonObject.of("websocket", true, "cookie_needed", false).toBuffer()));
  }

  private void upgrade(RoutingContext routing, BridgeFraming framing) {
    if (!routing.request().canUpgradeToWebSocket()) {
      routing.response().putHeader("Upgrade", "websocket");
      throw HttpProblem.of(
          426, "this is the address of a WebSocket; docs/reference/json.md says how to use it");
    }
    if (slots >= clientsMax) {
      throw HttpProblem.of(
          503,
          clientsMax + " WebSocket clients are connected, which is the limit (admin.maxClients)");
    }
    HttpConnection connection = routing.request().connection();
    Channel channel = AdminConnectionLimiter.channel(connection).channel();
    TokenAccount account = ScopedTokenGuard.account(routing);
    Promise<String> tokenEnd = Promise.promise();
    Runnable release = account == null
        ? () -> {}
        : account.acquire(TokenAccount.Use.SOCKET, tokenEnd::tryComplete);
    slots++;
    routing.request().toWebSocket().onComplete(upgraded -> {
      if (upgraded.succeeded()) {
        connections.upgraded(connection);
        BridgeSocket socket =
            new BridgeSocket(upgraded.result(), channel, framing, memory.output());
        opened(socket, channel, account, release);
        tokenEnd.future().onSuccess(socket::closeForToken);
      } else {
        slots--;
        release.run();
        routing.fail(
            HttpProblem.of(400, "the upgrade has failed: " + upgraded.cause().getMessage()));
      }
    });
  }

  /** The channel reports every close. Vert.x's handler does not if it is cut. */
  private void opened(
      BridgeSocket socket, Channel channel, @Nullable TokenAccount account, Runnable release) {
    BridgeSession session =
        new BridgeSession(nodes, socket, account, memory, this::limitOutput, this::pumpAll);
    sessions.add(session);
    session.start();
    var context = vertx.getOrCreateContext();
    var _ = channel
        .closeFuture()
        .addListener(closed -> context.runOnContext(turn -> {
          slots--;
          release.run();
          sessions.remove(session);
          socket.end();
          lingering.add(session);
          pumpAll();
        }));
  }

  private void pumpAll() {
    List.copyOf(lingering).forEach(session -> session.commands().pump());
    lingering.removeIf(session -> session.commands().isEmpty());
    List.copyOf(sessions).forEach(session -> session.commands().pump());
  }

  /** If the output piles up, the client that has had the most for the longest is closed. */
  private void limitOutput() {
    if (memory.output().isExceeded()) {
      long now = System.nanoTime();
      sessions.stream()
          .map(BridgeSession::socket)
          .max(Comparator.comparingDouble(
              socket -> socket.queuedBytes() * (1.0 + socket.stalledNanos(now))))
          .ifPresent(socket -> drop(
              socket,
              BridgeSocket.TRY_AGAIN_LATER,
              "the client reads too slowly: " + socket.queuedBytes() + " bytes are queued for it"));
    }
  }

  private void drop(BridgeSocket socket, short code, String reason) {
    dropped++;
    socket.close(code, reason);
  }

  /** To be called every second. */
  void closeTimedOut(long now) {
    sessions.forEach(session -> session.socket().everySecond());
    nodes.forEach(BridgeConsumers::moveSilentReaders);
    List.copyOf(sessions).forEach(session -> {
      session.everySecond(now);
      if (session.socket().isSilent() && session.isInGroup()) { // its host may be gone
        drop(
            session.socket(),
            BridgeSocket.POLICY_VIOLATION,
            "an instance of a group has answered no ping for " + BridgeSocket.SILENT_SECONDS
                + " s");
      }
      if (session.socket().isGone()) {
        drop(
            session.socket(),
            BridgeSocket.POLICY_VIOLATION,
            "the client has answered no ping for " + BridgeSocket.GONE_SECONDS + " s");
      }
      if (session.socket().stalledNanos(now) < timeoutNanos) {
        return;
      }
      if (session.isEnded()) {
        session.socket().cut();
      } else if (session.commands().isPaused()) { // each end waits for the other to read
        drop(
            session.socket(),
            BridgeSocket.POLICY_VIOLATION,
            "the client sends commands, but reads no replies");
      }
    });
  }

  void keepAlive() {
    List.copyOf(sessions).forEach(session -> session.socket().keepAlive());
  }

  /** Closes all sockets. A client that does not read must not hold up the shutdown. */
  void close() {
    List.copyOf(sessions).forEach(session -> {
      session.socket().close(BridgeSocket.GOING_AWAY, "the node is stopping");
      session.socket().cut();
    });
  }

  /** The number of clients. */
  int size() {
    return slots;
  }

  /** The number of addresses that clients consume or claim, without those of topics. */
  int addressCount() {
    return nodes.stream().mapToInt(BridgeConsumers::size).sum();
  }

  /** The bytes that all clients hold. */
  long bytes() {
    return memory.used();
  }

  /** How many clients were closed because they did not read. */
  long droppedCount() {
    return dropped;
  }
}
