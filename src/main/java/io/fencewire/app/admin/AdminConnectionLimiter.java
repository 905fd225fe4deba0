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
 * Limits the connections to the admin port, and closes idle ones. An untrusted client must not lock
 * the operator out, so a new connection always gets a slot: the longest-idle connection of the
 * address with the most connections is evicted. Use it from one context.
 */
final class AdminConnectionLimiter {
  /** The connections beside those of event streams: more than the requests in flight. */
  static final int SPARE = 128;

  private final long timeoutNanos;
  private final int max;
  private final Map<HttpConnection, Client> clients = new LinkedHashMap<>();
  private long closed;

  /**
   * The timeout applies separately to each request's header, to its body, and to each step of
   * reading a response.
   */
  AdminConnectionLimiter(long timeoutNanos, int streamsMax) {
    this.max = streamsMax + SPARE;
    this.timeoutNanos = timeoutNanos;
  }

  private static final class Client {
    private final HttpConnection connection;
    private final String address;
    private @Nullable HttpServerRequest request;
    private boolean isUpload;
    private long waitsSince;
    private int first;
    private long taken;

    private Client(HttpConnection connection, long now) {
      this.connection = connection;
      this.address = connection.remoteAddress().hostAddress();
      this.waitsSince = now;
    }

    /**
     * Whether the client has read pending output since the last call. With no pending output,
     * whether it is waiting for a response.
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

    /** Whether the client is waiting for the server, rather than the other way round. */
    private boolean isServed() {
      return request != null
          && (isUpload || request.isEnded())
          && !request.response().ended();
    }
  }

  /** Registers a new connection. */
  void opened(HttpConnection connection, long now) {
    if (clients.size() >= max) {
      evictIdlest();
    }
    clients.put(connection, new Client(connection, now));
    connection.closeHandler(gone -> clients.remove(connection));
  }

  /** The header of a request has arrived. */
  void onRequest(HttpServerRequest request, long now) {
    Client client = clients.get(request.connection());
    if (client != null) {
      client.request = request;
      client.isUpload = false;
      client.waitsSince = now;
    }
  }

  /** The request is an upload. Its body may take any time, and {@link FileUpload} ends it if it stalls. */
  void onUpload(HttpServerRequest request) {
    Client client = clients.get(request.connection());
    if (client != null) {
      client.isUpload = true;
    }
  }

  /** Closes connections that have timed out. Call it every second, on their event loop. */
  void closeTimedOut(long now) {
    for (Client client : List.copyOf(clients.values())) {
      if (client.isMakingProgress()) {
        client.waitsSince = now;
      } else if (now - client.waitsSince >= timeoutNanos) {
        close(client);
      }
    }
  }

  /** A connection has become a WebSocket. Those have their own limits. */
  void upgraded(HttpConnection connection) {
    clients.remove(connection);
  }

  /** The number of connections. */
  int size() {
    return clients.size();
  }

  /** The number of connections closed by a timeout or an eviction. */
  long closedCount() {
    return closed;
  }

  private void evictIdlest() {
    Map<String, Long> perAddress =
        clients.values().stream().collect(groupingBy(client -> client.address, counting()));
    clients.values().stream()
        .filter(client -> !client.isServed())
        .max(Comparator.<Client>comparingLong(client -> perAddress.getOrDefault(client.address, 0L))
            .thenComparingLong(client -> -client.waitsSince))
        .ifPresent(this::close);
  }

  private void close(Client client) {
    closed++;
    clients.remove(client.connection);
    cut(client.connection);
  }

  /**
   * Closes a connection immediately. Vert.x would wait until the client has read all pending
   * output, which would also block a shutdown.
   */
  static void cut(HttpConnection connection) {
    var _ = channel(connection).close(); // the close handler reports the result
  }

  static ChannelHandlerContext channel(HttpConnection connection) {
    return ((ConnectionBase) connection).channelHandlerContext();
  }
}
