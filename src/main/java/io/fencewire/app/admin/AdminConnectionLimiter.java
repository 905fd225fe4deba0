package io.fencewire.app.admin;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who is connected to the admin port. A stranger must not keep the operator out, so a new
 * connection always finds a place: of the address that has the most, the one that has brought no
 * request for the longest time makes room. To be used from one context.
 */
final class AdminConnectionLimiter {
  /** Connections at a time: more than there can be listeners and requests under way. */
  static final int MAX = 192;

  private final long timeoutNanos;
  private final Map<HttpConnection, Client> clients = new LinkedHashMap<>();
  private long closed;

  /**
   * The head of a request has so long to arrive, and then its body; so has the next one. A part of
   * an answer has as long to be read.
   */
  AdminConnectionLimiter(long timeoutNanos) {
    this.timeoutNanos = timeoutNanos;
  }

  private static final class Client {
    private final HttpConnection connection;
    private final String address;
    private @Nullable HttpServerRequest request;
    private long waitsSince;
    private int first;
    private long taken;

    private Client(HttpConnection connection, long now) {
      this.connection = connection;
      this.address = connection.remoteAddress().hostAddress();
      this.waitsSince = now;
    }

    /**
     * Whether it has taken something of what waits for it since the last call; where nothing waits,
     * whether we owe it an answer.
     */
    private boolean isMakingProgress() {
      ChannelOutboundBuffer waiting = channel(connection).channel().unsafe().outboundBuffer();
      if (waiting == null || waiting.isEmpty()) {
        return isServed();
      }
      int before = first;
      long takenBefore = taken;
      first = System.identityHashCode(waiting.current());
      taken = waiting.currentProgress();
      return first != before || taken != takenBefore;
    }

    /** Whether we owe it an answer; else it owes us a request. */
    private boolean isServed() {
      return request != null
          && (WebSocketBridge.isOpen(request)
              || (request.isEnded() && !request.response().ended()));
    }
  }

  /** Somebody has connected. */
  void opened(HttpConnection connection, long now) {
    if (clients.size() >= MAX) {
      evictIdlest();
    }
    clients.put(connection, new Client(connection, now));
    connection.closeHandler(gone -> clients.remove(connection));
  }

  /** The head of a request has arrived. */
  void onRequest(HttpServerRequest request, long now) {
    Client client = clients.get(request.connection());
    if (client != null) {
      client.request = request;
      client.waitsSince = now;
    }
  }

  /**
   * Ends those who have brought or taken nothing for too long; to be called every second, from the
   * event loop of the connections.
   */
  void closeTimedOut(long now) {
    for (Client client : List.copyOf(clients.values())) {
      if (client.isMakingProgress()) {
        client.waitsSince = now;
      } else if (now - client.waitsSince >= timeoutNanos) {
        close(client);
      }
    }
  }

  /** How many listen to the event bus, or ask for that now. */
  int webSocketCount() {
    return (int) clients.values().stream()
        .filter(client -> client.request != null && WebSocketBridge.isOpen(client.request))
        .count();
  }

  /** How many there are. */
  int size() {
    return clients.size();
  }

  /** How many were closed because they brought no request. */
  long closedCount() {
    return closed;
  }

  private void evictIdlest() {
    Map<String, Long> perAddress =
        clients.values().stream().collect(groupingBy(client -> client.address, counting()));
    clients.values().stream()
        .filter(client -> !client.isServed())
        .max(Comparator.<Client>comparingLong(client -> perAddress.get(client.address))
            .thenComparing(client -> -client.waitsSince))
        .ifPresent(this::close);
  }

  private void close(Client client) {
    closed++;
    clients.remove(client.connection);
    cut(client.connection);
  }

  /**
   * Ends a connection now. Vert.x itself would first wait until the other end has read what waits
   * for it, and a stop of the program would wait, too.
   */
  static void cut(HttpConnection connection) {
    var unused = channel(connection).close(); // whoever waits for the end hears of it
  }

  private static ChannelHandlerContext channel(HttpConnection connection) {
    return ((ConnectionBase) connection).channelHandlerContext();
  }
}
