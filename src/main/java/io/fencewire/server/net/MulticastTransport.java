package io.fencewire.server.net;

import io.fencewire.common.LogLine;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.Closeable;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Multicasts beacons over IPv4, with a pair of UDP sockets for each local address. It names the
 * interface, so it needs no default route. The sockets are the JDK's, because those of Netty's io_uring transport can't do that.
 */
public final class MulticastTransport implements BeaconTransport {
  /** The multicast group, of the scope that is local to a site. */
  public static final String GROUP = "239.255.41.30";

  /** The UDP port, which all nodes of a host share. */
  public static final int PORT = 4130;

  /** The limit of local addresses. A host with containers has one for each bridge. */
  static final int LINKS_MAX = 256;

  private static final InetSocketAddress TARGET =
      new InetSocketAddress(new ListenAddress(GROUP, PORT).inetAddress(), PORT);

  /** The names that Docker, Podman, LXC, libvirt and Kubernetes give their bridges and virtual links. */
  private static final Pattern OF_CONTAINERS =
      Pattern.compile("br-\\p{XDigit}{12}|(docker|podman|cni|veth|lxc|lxdbr|virbr|cali|flannel).*");

  /** More than a beacon has. */
  private static final int DATAGRAM_BYTES = 2_048;

  /** The datagrams that one task reads from a socket. */
  private static final int READS_MAX = 16;

  private static final Logger LOG = LoggerFactory.getLogger(MulticastTransport.class);

  private final String node;
  private final InetAddress listen;
  private final Map<Link, Sockets> open = new HashMap<>();
  private final Set<Link> failed = new HashSet<>();
  private final ByteBuffer incoming = ByteBuffer.allocate(DATAGRAM_BYTES);
  private @Nullable WorkerExecutor worker;
  private @Nullable DatagramSelector selector;
  private boolean hasWarnedOfLimit;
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

    boolean isOfContainers() {
      return OF_CONTAINERS.matcher(name).matches();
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
  private record Sockets(DatagramChannel receiver, DatagramChannel sender) {}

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
    Context context = vertx.getOrCreateContext();
    return worker.executeBlocking(this::links).map(all -> {
      Set<Link> present = choose(all.keySet());
      boolean hasChanged = false;
      for (Link gone : List.copyOf(open.keySet())) {
        if (!present.contains(gone)) {
          close(gone);
          hasChanged = true; // loopback may take over, so that is announced too
        }
      }
      failed.retainAll(present);
      for (Link link : present) {
        if (!open.containsKey(link) && !isClosed) {
          hasChanged |= open(context, link, Objects.requireNonNull(all.get(link)), receiver);
        }
      }
      return hasChanged;
    });
  }

  private Set<Link> choose(Set<Link> all) {
    if (all.size() > LINKS_MAX && !hasWarnedOfLimit) {
      hasWarnedOfLimit = true;
      LOG.warn(
          "{}: only {} of the {} local addresses get beacons, those of containers last; listen.host selects one",
          node,
          LINKS_MAX,
          all.size());
    }
    return preferred(all);
  }

  /** The links within the limit. */
  static Set<Link> preferred(Set<Link> all) {
    return all.stream()
        .sorted(Comparator.comparing(Link::isOfContainers)
            .thenComparingInt(Link::index)
            .thenComparing(link -> link.address.ip()))
        .limit(LINKS_MAX)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** A tunnel or a modem is no LAN. Linux multicasts on loopback, although it does not say so. */
  private Map<Link, NetworkInterface> links() throws SocketException {
    Map<Link, NetworkInterface> links = new HashMap<>();
    for (NetworkInterface one : NetworkInterface.networkInterfaces().toList()) {
      if (isLan(one)) {
        for (InterfaceAddress own : one.getInterfaceAddresses()) {
          if (own != null
              && own.getAddress() instanceof Inet4Address ip
              && (listen.isAnyLocalAddress() || listen.equals(ip))) {
            links.put(
                new Link(
                    one.getName(),
                    one.getIndex(),
                    ListenAddress.of(ip.getAddress(), 0),
                    own.getNetworkPrefixLength()),
                one);
          }
        }
      }
    }
    return links;
  }

  private static boolean isLan(NetworkInterface one) {
    try {
      return one.isUp() && (one.isLoopback() || (one.supportsMulticast() && !one.isPointToPoint()));
    } catch (SocketException removedMeanwhile) {
      return false;
    }
  }

  /** Returns whether it is open. The next update retries a failure. */
  private boolean open(
      Context context, Link link, NetworkInterface device, BiConsumer<String, byte[]> receiver) {
    List<DatagramChannel> opened = new ArrayList<>();
    try {
      opened.add(DatagramChannel.open(StandardProtocolFamily.INET));
      opened.add(DatagramChannel.open(StandardProtocolFamily.INET));
      Sockets sockets = new Sockets(opened.get(0), opened.get(1));
      sockets
          .receiver
          .setOption(StandardSocketOptions.SO_REUSEADDR, true)
          .bind(new InetSocketAddress(PORT))
          .configureBlocking(false);
      sockets.receiver.join(TARGET.getAddress(), device);
      sockets
          .sender
          .setOption(StandardSocketOptions.IP_MULTICAST_IF, device)
          .setOption(StandardSocketOptions.IP_MULTICAST_TTL, 1)
          .setOption(
              StandardSocketOptions.IP_MULTICAST_LOOP, true) // for the other nodes of this host
          .bind(new InetSocketAddress(link.address.inetAddress(), 0))
          .configureBlocking(false);
      if (selector == null) {
        selector = DatagramSelector.start(context);
      }
      selector.add(sockets.receiver, () -> read(link, sockets.receiver, receiver));
      open.put(link, sockets);
      return true;
    } catch (IOException | UnsupportedOperationException problem) {
      opened.forEach(this::close);
      report(link, "listen for", problem);
      return false;
    }
  }

  private void read(Link link, DatagramChannel channel, BiConsumer<String, byte[]> receiver) {
    try {
      for (int i = 0; i < READS_MAX && channel.isOpen(); i++) {
        if (!(channel.receive(incoming.clear()) instanceof InetSocketAddress sender)) {
          return;
        }
        String source = sender.getAddress().getHostAddress();
        if (link.contains(source)) {
          byte[] datagram = new byte[incoming.flip().remaining()];
          incoming.get(datagram);
          receiver.accept(source, datagram);
        }
      }
    } catch (IOException problem) {
      report(link, "receive", problem);
    }
  }

  /** On any other interface, the nodes of this host hear it too. So loopback is only the last resort. */
  @Override
  public void send(byte[] datagram) {
    boolean hasLan = !open.keySet().stream().allMatch(Link::isLoopback);
    open.forEach((link, sockets) -> {
      if (!hasLan || !link.isLoopback()) {
        try {
          sockets.sender.send(ByteBuffer.wrap(datagram), TARGET);
        } catch (IOException problem) {
          report(link, "send", problem);
        }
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
      LogLine.at(LOG, problem instanceof BindException ? Level.WARN : Level.INFO).log(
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
    List.copyOf(open.keySet()).forEach(this::close);
    if (selector != null) {
      close(selector);
    }
    return worker == null ? Future.succeededFuture() : worker.close();
  }

  private void close(Link link) {
    Sockets sockets = Objects.requireNonNull(open.remove(link));
    close(sockets.receiver);
    close(sockets.sender);
    Objects.requireNonNull(selector).wake();
  }

  private void close(Closeable resource) {
    try {
      resource.close();
    } catch (IOException problem) {
      LOG.warn("{}: can't close a socket for beacons", node, problem);
    }
  }
}
