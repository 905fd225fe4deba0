package io.fencewire.junit5;

import io.fencewire.NetworkOwner;
import io.fencewire.api.OwnerOptions;
import io.fencewire.api.RoleOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetSocket;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The owner of a private {@link Net}. Its commands run on a separate Vert.x, and pass no link. */
final class NetOwner {
  static final String HUB_ROLE = "hub";

  private static final String PRESENCE = "fencewire.presence";
  private static final String NETWORK = "test";

  private final List<Member> members;
  private final int format;
  private final Vertx vertx;
  private volatile NetworkOwner owner;

  /**
   * A network needs a bootstrap address, but the ports of the nodes change. So their invitations name
   * this port, which is reserved and leads nowhere.
   */
  private volatile int unusedPort;

  NetOwner(List<Member> members, int format) {
    this.format = format;
    this.members = members;
    this.vertx = Vertx.builder()
        .with(new VertxOptions().setEventLoopPoolSize(1))
        .withTransport(new Detour(this::lead))
        .build();
  }

  /** Creates the network and its folder. */
  Future<?> create(Path folder) {
    return vertx
        .createNetServer()
        .connectHandler(NetSocket::close)
        .listen(0, "127.0.0.1")
        .compose(server -> {
          unusedPort = server.actualPort();
          return NetworkOwner.create(vertx, folder.toString(), NETWORK, format, unusedAddress());
        })
        .compose(first -> NetworkOwner.open(vertx, folder.toString()))
        .map(opened -> owner = opened);
  }

  /** Adds the role of the hubs, unless the test has defined it. It has all rights, so that a test can publish from a hub. */
  Future<?> addHubRole() {
    NetworkOwner offline = owner.with(new OwnerOptions().setOffline(true));
    RoleOptions all = new RoleOptions(HUB_ROLE)
        .addPublish("*")
        .addHandle("*", PRESENCE)
        .addRequest("*", PRESENCE);
    return offline
        .roles()
        .compose(
            roles -> roles.stream().anyMatch(role -> role.getRights().name().equals(HUB_ROLE))
                ? Future.succeededFuture()
                : offline.setRole(format == 1 ? all : all.addRead("*")));
  }

  /** Adds a member while any nodes are off. Its invitation carries the policy. */
  Future<String> invite(String name, String role) {
    Future<Void> reset =
        format == 1 ? owner.setBootstrap(unusedAddress()) : Future.succeededFuture();
    return reset.compose(set -> owner.with(new OwnerOptions().setOffline(true)).invite(name, role));
  }

  /** The owner, set to dial the nodes that can take a new policy now. */
  Future<NetworkOwner> current() {
    String[] addresses = reachable()
        .skip(format == 1 ? 0 : 1)
        .map(member -> member.node().address())
        .toArray(String[]::new);
    if (format > 1) {
      // New bootstrap addresses would be a new policy. So the unused one leads to the first node.
      return Future.succeededFuture(owner.with(new OwnerOptions().setPeers(addresses)));
    }
    return owner
        .setBootstrap(addresses.length == 0 ? new String[] {unusedAddress()} : addresses)
        .map(owner);
  }

  /** Whether this is the bootstrap address in the invitations of the nodes. */
  boolean isUnused(SocketAddress told) {
    return told instanceof InetSocketAddress address && address.getPort() == unusedPort;
  }

  Future<Void> close() {
    return vertx.close();
  }

  private String unusedAddress() {
    return "127.0.0.1:" + unusedPort;
  }

  private SocketAddress lead(SocketAddress told) throws ConnectException {
    if (isUnused(told)) {
      return reachable()
          .filter(member -> format > 1)
          .findFirst()
          .map(first -> new InetSocketAddress("127.0.0.1", first.port()))
          .orElseThrow(
              () -> new ConnectException("every node is stopped or hidden, or ignores the policy"));
    }
    for (Member listener : members) {
      if (listener.listensAt(told) && listener.isHidden()) {
        throw new ConnectException("the test has put " + listener + " behind NAT");
      }
    }
    return told;
  }

  private Stream<Member> reachable() {
    return members.stream()
        .filter(member -> member.runs() && !member.isHidden() && !member.ignoresPolicy());
  }
}
