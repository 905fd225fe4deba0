package io.fencewire.server.net;

import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.datagram.DatagramSocketOptions;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Multicasts beacons over IPv4, with a pair of UDP sockets for each local address. It names the
 * interface, so it needs no default route.
 */
public final class MulticastTransport implements BeaconTransport {
  /** The multicast group, of the scope that is local to a site. */
  public static final String GROUP = "239.255.41.30";

  /** The UDP port, which all nodes of a host share. */
  public static final int PORT = 4130;

  /** The limit of local addresses. A host with containers has one for each bridge. */
  static final int LINKS_MAX = 32;

  private static final Logger LOG = LoggerFactory.getLogger(MulticastTransport.class);

  private final String node;
  private final InetAddress listen;
  private final Map<Link, Sockets> open = new HashMap<>();
  private final Set<Link> failed = new HashSet<>();
  private @Nullable WorkerExecutor worker;
  private boolean isClosed;

  /**
   * An IPv4 address of an interface.
   *
   * @param index differs if an interface of this name was created again, which has left its groups
   * @param bits the length of the subnet's prefix
   */
  record Link(String name, int index, ListenAddress address, int bits) {
    boolean isLoopback() {
      return address.inetAddress().isLoopbackAddress();
    }

    /** Whether a source is in the subnet. The port also takes unicast, whose source may be forged far away. */
    boolean contains(String ip) {
      byte[] source = new ListenAddress(ip, 0).ipBytes();
      return source.length == Integer.BYTES
          && Integer.numberOfLeadingZeros(ByteBuffer.wrap(source).getInt()
                  ^ ByteBuffer.wrap(address.ipBytes()).getInt())
              >= bits;
    }
  }

  /** The sender is bound to the link's address, because receivers dial the source. */
  private record Sockets(DatagramSocket receiver, DatagramSocket sender) {
    Future<?> close() {
      return Future.join(receiver.close(), sender.close());
    }
  }

  /**
   * The transport of a node that listens there. It uses only the interface with that address, unless
   * that is the wildcard or the node takes no inbound peers.
   */
  public MulticastTransport(String node, ListenAddress listen, boolean isDialable) {
    this.node = node;
    this.listen = (isDialable ? listen : ListenAddress.NOWHERE).inetAddress();
  }

  @Override
  public Future<Boolean> update(Vertx vertx, BiConsumer<String, byte[]> receiver) {
    if (worker == null) {
      worker = vertx.createSharedWorkerExecutor("fencewire-addresses", 1);
    }
    return worker.executeBlocking(this::links).compose(present -> {
      List<Future<?>> closes = new ArrayList<>();
      for (Link gone : List.copyOf(open.keySet())) {
        if (!present.contains(gone)) {
          closes.add(Objects.requireNonNull(open.remove(gone)).close());
        }
      }
      failed.retainAll(present);
      List<Future<Boolean>> opens = present.stream()
          .filter(link -> !open.containsKey(link) && !isClosed)
          .map(link -> open(vertx, link, receiver))
          .toList();
      // Loopback takes over if another link is gone, so that is announced too.
      return Future.join(closes)
          .transform(closed -> Future.all(opens))
          .map(all -> !closes.isEmpty() || opens.stream().anyMatch(Future::result));
    });
  }

  /** A tunnel or a modem is no LAN. Linux multicasts on loopback, although it does not say so. */
  private List<Link> links() throws SocketException {
    List<Link> links = new ArrayList<>();
    for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
      if (isLan(one)) {
        for (InterfaceAddress own : one.getInterfaceAddresses()) {
          if (own != null
              && own.getAddress() instanceof Inet4Address ip
              && (listen.isAnyLocalAddress() || listen.equals(ip))) {
            links.add(new Link(
                one.getName(),
                one.getIndex(),
                ListenAddress.of(ip.getAddress(), 0),
                own.getNetworkPrefixLength()));
          }
        }
      }
    }
    return links.stream()
        .sorted(Comparator.comparingInt(Link::index))
        .limit(LINKS_MAX)
        .toList();
  }

  private static boolean isLan(NetworkInterface one) {
    try {
      return one.isUp() && (one.isLoopback() || (one.supportsMulticast() && !one.isPointToPoint()));
    } catch (SocketException removedMeanwhile) {
      return false;
    }
  }

  /** Completes with whether it is open. The next update retries a failure. */
  private Future<Boolean> open(Vertx vertx, Link link, BiConsumer<String, byte[]> receiver) {
    return Future.succeededFuture()
        .compose(begun -> {
          Sockets sockets = new Sockets(
              vertx.createDatagramSocket(new DatagramSocketOptions().setReuseAddress(true)),
              vertx.createDatagramSocket(new DatagramSocketOptions()
                  .setMulticastNetworkInterface(link.name)
                  .setMulticastTimeToLive(1)
                  .setLoopbackModeDisabled(false))); // for the other nodes of this host
          return bind(sockets, link, receiver).transform(bound -> {
            if (bound.succeeded() && !isClosed) {
              open.put(link, sockets);
              return Future.succeededFuture(true);
            }
            return sockets
                .close()
                .transform(closed -> bound.failed()
                    ? Future.failedFuture(bound.cause())
                    : Future.succeededFuture(false));
          });
        })
        .otherwise(problem -> {
          report(link, "listen for", problem);
          return false;
        });
  }

  private Future<?> bind(Sockets sockets, Link link, BiConsumer<String, byte[]> receiver) {
    sockets.receiver.exceptionHandler(problem -> report(link, "receive", problem));
    sockets.receiver.handler(packet -> {
      String source = packet.sender().hostAddress();
      if (link.contains(source)) {
        receiver.accept(source, packet.data().getBytes());
      }
    });
    return sockets
        .receiver
        .listen(PORT, "0.0.0.0")
        .compose(bound -> bound.listenMulticastGroup(GROUP, link.name, null))
        .compose(joined -> sockets.sender.listen(0, link.address.ip()));
  }

  /** On any other interface, the nodes of this host hear it too. So loopback is only the last resort. */
  @Override
  public void send(byte[] datagram) {
    boolean hasLan = !open.keySet().stream().allMatch(Link::isLoopback);
    open.forEach((link, sockets) -> {
      if (!hasLan || !link.isLoopback()) {
        sockets
            .sender
            .send(Buffer.buffer(datagram), PORT, GROUP)
            .onFailure(problem -> report(link, "send", problem));
      }
    });
  }

  /**
   * Logs a failure once for each link. Many containers, and the loopback of some systems, have no multicast, and their
   * nodes work without it. So only a port that another program holds is worth a warning.
   */
  private void report(Link link, String action, Throwable problem) {
    boolean isNeeded = !link.isLoopback() || !listen.isAnyLocalAddress();
    if (isNeeded && !isClosed && failed.add(link)) {
      LOG.atLevel(problem instanceof BindException ? Level.WARN : Level.INFO)
          .log(
              "{}: can't {} beacons on {} ({}, UDP port {}), retrying: {}",
              node,
              action,
              link.name,
              link.address.ip(),
              PORT,
              problem.toString());
    }
  }

  @Override
  public Future<?> close() {
    isClosed = true;
    List<Future<?>> closes = new ArrayList<>();
    open.values().forEach(sockets -> closes.add(sockets.close()));
    open.clear();
    if (worker != null) {
      closes.add(worker.close());
    }
    return Future.join(closes);
  }
}
