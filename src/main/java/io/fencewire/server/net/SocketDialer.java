package io.fencewire.server.net;

import io.fencewire.peer.AddressKind;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.ConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Opens sockets to listener addresses. */
public final class SocketDialer {
  /** The least wait for a proxy's answer. The server may end the dial earlier. */
  private static final Duration TUNNEL_TIMEOUT = Duration.ofSeconds(10);

  private final HostResolver resolver;
  private final Duration tunnelTimeout;
  private final NetClient client;

  // Others look for a node at the address from which it dials. The system dials an address of the
  // same machine from that very address. So of eight nodes at eight addresses of one machine, all
  // would be looked for at the first. Null if the node listens at all addresses.
  private final @Nullable NetClient near;
  private final ListenAddress listen;

  /** Dials for a node that listens there. */
  public SocketDialer(Vertx vertx, Duration timeout, ListenAddress listen) {
    NetClientOptions options = new NetClientOptions()
        .setConnectTimeout((int) timeout.toMillis())
        .setTcpKeepAlive(true)
        .setReconnectAttempts(0);
    this.listen = listen;
    this.resolver = new HostResolver(vertx, InetAddress::getAllByName, null);
    this.tunnelTimeout = Collections.max(List.of(timeout, TUNNEL_TIMEOUT));
    this.client = vertx.createNetClient(options);
    this.near = listen.inetAddress().isAnyLocalAddress()
        ? null
        : vertx.createNetClient(new NetClientOptions(options).setLocalAddress(listen.ip()));
  }

  /**
   * Opens one socket.
   *
   * @param here whether this machine has that address
   */
  public Future<NetSocket> dial(ListenAddress address, boolean here) {
    boolean sameFamily = address.ipBytes().length == listen.ipBytes().length;
    if (near == null || !sameFamily || !(here || AddressKind.of(address) == AddressKind.LOOPBACK)) {
      return dial(client, address);
    }
    return dial(near, address)
        .recover(problem -> isOfOurEnd(problem)
            ? dial(client, address) // the node there may look for us in vain
            : Future.failedFuture(problem));
  }

  /** Opens a tunnel. A failure has the proxy's answer, such as its HTTP status. */
  public Future<NetSocket> dial(ListenAddress address, ProxyRules proxy) {
    String host =
        Objects.requireNonNullElse(address.proxiedHost(), address.withoutZone().ip());
    return lookUp(proxy.options().getHost())
        .compose(known -> tunnel(host, address.port(), proxy))
        .recover(problem -> Future.failedFuture(new IOException(
            "the proxy " + proxy + " opened no tunnel: "
                + (problem instanceof SSLException && problem.getCause() != null
                    ? problem.getCause().getMessage() + " (TLS; see proxy.caFile)"
                    : problem.getMessage()),
            problem)));
  }

  /** Without Netty's resolver, Vert.x asks the JDK's on the event loop. This fills its cache first. */
  private Future<?> lookUp(String name) {
    return Boolean.getBoolean("vertx.disableDnsResolver")
        ? resolver.lookUp(name)
        : Future.succeededFuture();
  }

  private Future<NetSocket> tunnel(String host, int port, ProxyRules proxy) {
    ProxyOptions options = proxy.options();
    if (options.getType() == ProxyType.HTTP) {
      return client
          .connect(proxy.endpoint())
          .compose(socket ->
              HttpTunnelRequest.send(socket, host, port, proxy.authorization(), tunnelTimeout));
    }
    try {
      options.setConnectTimeout(tunnelTimeout);
    } catch (NoSuchMethodError olderVertx) {
      // it waits for 10 s
    }
    return client.connect(
        new ConnectOptions().setHost(host).setPort(port).setProxyOptions(options));
  }

  /** Whether our own address is the problem: it is gone, leads nowhere, or has no port left. */
  private static boolean isOfOurEnd(Throwable problem) {
    return problem instanceof SocketException && !(problem instanceof ConnectException);
  }

  /** A link-local address without a zone may be on any interface, so each is tried in order. */
  private static Future<NetSocket> dial(NetClient client, ListenAddress address) {
    byte[] ip = address.ipBytes();
    if (ip.length == 4 || AddressKind.of(address) != AddressKind.LINK_LOCAL) {
      return client.connect(address.port(), address.ip());
    }
    Future<NetSocket> dialled = Future.failedFuture(
        address.zone().isEmpty()
            ? "no network interface has a link-local address"
            : "no network interface with a link-local address is named " + address.zone());
    for (NetworkInterface link : links(address.zone())) {
      dialled = dialled.recover(failure -> dial(client, ip, link, address.port()));
    }
    return dialled;
  }

  private static Future<NetSocket> dial(
      NetClient client, byte[] ip, NetworkInterface link, int port) {
    try {
      InetAddress there = Inet6Address.getByAddress(null, ip, link);
      return client.connect(SocketAddress.inetSocketAddress(new InetSocketAddress(there, port)));
    } catch (UnknownHostException e) {
      return Future.failedFuture(e);
    }
  }

  /**
   * The interfaces with link-local addresses: the one with this name or index, or all if it is
   * empty.
   */
  private static List<NetworkInterface> links(String zone) {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(link -> zone.isEmpty()
              || link.getName().equals(zone)
              || String.valueOf(link.getIndex()).equals(zone))
          .filter(link -> link.inetAddresses()
              .anyMatch(ip -> ip instanceof Inet6Address && ip.isLinkLocalAddress()))
          .toList();
    } catch (SocketException e) {
      return List.of();
    }
  }

  /** Closes the clients. */
  public Future<Void> close() {
    return near == null
        ? client.close()
        : Future.join(client.close(), near.close()).mapEmpty();
  }
}
