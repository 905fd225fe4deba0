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

/**
 * Finds the addresses of host names, as the operating system and the JVM are set up to do it, and
 * off the event loop: a look-up may take long. Unless it is told otherwise, the JVM remembers an
 * answer for 30 s, and for 10 s that there was none.
 */
public final class HostResolver {
  /** Look-ups at a time; a further one is refused. */
  public static final int PENDING_MAX = 64;

  private static final String POOL = "fencewire-names";
  private static final int THREADS = 2;

  private final WorkerExecutor workers;
  private final Lookup lookup;
  private int pending;

  public HostResolver(Vertx vertx, Lookup lookup) {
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
    pending++;
    return workers.executeBlocking(() -> addresses(host), false).onComplete(done -> pending--);
  }

  /** Looks up no more. */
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
