package io.fencewire.server.net;

import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names with the resolver of the JVM and the operating system. A lookup may be slow,
 * so it runs off the event loop. By default the JVM caches a result for 30 s, and a failure for 10
 * s.
 */
public final class HostResolver {
  /** The maximum of concurrent lookups; a further one is refused. */
  public static final int PENDING_MAX = 64;

  private static final String POOL = "fencewire-names";
  private static final int THREADS = 2;

  private final WorkerExecutor workers;
  private final Lookup lookup;
  private final @Nullable ProxyRules proxy;
  private int pending;

  public HostResolver(Vertx vertx, Lookup lookup, @Nullable ProxyRules proxy) {
    this.proxy = proxy;
    this.workers = vertx.createSharedWorkerExecutor(POOL, THREADS);
    this.lookup = lookup;
  }

  /** Asks a name server, or another source. */
  public interface Lookup {
    InetAddress[] of(String name) throws UnknownHostException;
  }

  /** Whether another look-up is refused. */
  public boolean isFull() {
    return pending >= PENDING_MAX;
  }

  /** All addresses that a host name has now, IPv4 and IPv6, in the order of the system. */
  public Future<List<ListenAddress>> resolve(HostAddress host) {
    if (proxy != null && proxy.covers(host)) {
      return Future.succeededFuture(List.of(ListenAddress.proxied(host)));
    }
    pending++;
    return workers.executeBlocking(() -> addresses(host), false).andThen(done -> {
      pending--;
      if (proxy != null && done.succeeded()) {
        proxy.exempt(done.result());
      }
    });
  }

  /** Closes the worker pool. */
  public Future<Void> close() {
    return workers.close();
  }

  private List<ListenAddress> addresses(HostAddress host) throws UnknownHostException {
    return Arrays.stream(lookup.of(host.name()))
        .map(ip -> ListenAddress.of(ip.getAddress(), host.port()))
        .distinct()
        .toList();
  }
}
