package io.fencewire.server.net;

import io.fencewire.peer.HostAddress;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names with the resolver of the JVM and the operating system. A lookup may be slow,
 * so it runs off the event loop. By default the JVM caches a result for 30 s, and a failure for 10
 * s.
 */
public final class HostResolver {
  /** The maximum of names that are being looked up; a further one is refused. */
  public static final int PENDING_MAX = 64;

  private static final String POOL = "fencewire-names-";

  private final Vertx vertx;
  private final Lookup lookup;
  private final @Nullable ProxyRules proxy;
  private final Map<String, Future<InetAddress[]>> running = new ConcurrentHashMap<>();

  public HostResolver(Vertx vertx, Lookup lookup, @Nullable ProxyRules proxy) {
    this.vertx = vertx;
    this.proxy = proxy;
    this.lookup = lookup;
  }

  /** Asks a name server, or another source. */
  public interface Lookup {
    InetAddress[] of(String name) throws UnknownHostException;
  }

  /** Whether a lookup of this name is refused. */
  public boolean isFull(HostAddress host) {
    return running.size() >= PENDING_MAX && !running.containsKey(host.name());
  }

  /** All addresses that a host name has now, IPv4 and IPv6, in the order of the system. */
  public Future<List<ListenAddress>> resolve(HostAddress host) {
    if (proxy != null && proxy.covers(host)) {
      return Future.succeededFuture(List.of(ListenAddress.proxied(host)));
    }
    return lookUp(host.name()).map(ips -> {
      List<ListenAddress> addresses = Arrays.stream(ips)
          .map(ip -> ListenAddress.of(ip.getAddress(), host.port()))
          .distinct()
          .toList();
      if (proxy != null) {
        proxy.exempt(addresses);
      }
      return addresses;
    });
  }

  /** Each name has a thread of its own while it is looked up, so one that hangs delays no other. */
  Future<InetAddress[]> lookUp(String name) {
    Future<InetAddress[]> known = running.get(name);
    if (known != null) {
      return known;
    }
    WorkerExecutor thread = vertx.createSharedWorkerExecutor(POOL + name, 1);
    Promise<InetAddress[]> found = Promise.promise();
    running.put(name, found.future());
    thread
        .executeBlocking(() -> lookup.of(name), false)
        .eventually(thread::close)
        .onComplete(end -> {
          running.remove(name);
          found.handle(end);
        });
    return found.future();
  }
}
