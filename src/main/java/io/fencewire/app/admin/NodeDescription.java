package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.Identified;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.peer.ListenAddress;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** A node's identity and addresses, as JSON. */
final class NodeDescription {
  private NodeDescription() {}

  /** It blocks, because it may list the network interfaces. A server of this JVM comes first. */
  static JsonObject of(Identified node, Collection<Snapshot> servers, String jvm)
      throws SocketException {
    List<Snapshot> sorted = servers.stream()
        .filter(server ->
            !server.listening().equals(ListenAddress.NOWHERE)) // it has only relayed connections
        .sorted(Comparator.comparing((Snapshot server) -> !server.jvm().equals(jvm))
            .thenComparing(server -> server.listening().toString()))
        .toList();
    if (sorted.isEmpty()) {
      throw new IllegalStateException("no server that listens has answered");
    }
    ListenAddress first = sorted.get(0).listening();
    String bootstrap = !first.inetAddress().isAnyLocalAddress()
        ? first.toString()
        : (sorted.get(0).jvm().equals(jvm) ? ownHost() : Optional.<String>empty()).orElse("HOST")
            + ":" + first.port();
    return new JsonObject()
        .put("identity", node.identity().toString())
        .put("isPrivate", node.privateNetwork().size() > 0)
        .put(
            "listen",
            new JsonArray(sorted.stream()
                .map(server -> server.listening().toString())
                .distinct()
                .toList()))
        .put("bootstrap", bootstrap)
        .put("isLoopback", first.inetAddress().isLoopbackAddress());
  }

  /** The oldest interface wins: bridges and tunnels come later. */
  private static Optional<String> ownHost() throws SocketException {
    return NetworkInterface.networkInterfaces()
        .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
        .flatMap(NetworkInterface::inetAddresses)
        .filter(
            ip -> ip instanceof Inet4Address && !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())
        .map(InetAddress::getHostAddress)
        .findFirst();
  }
}
