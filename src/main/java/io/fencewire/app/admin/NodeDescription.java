package io.fencewire.app.admin;

import io.fencewire.bus.message.RoleAnswer.Identified;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A node's identity, addresses and JVMs, as JSON. */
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
        .put("isLoopback", first.inetAddress().isLoopbackAddress())
        .put("jvms", jvms(sorted, jvm));
  }

  /** Which JVM runs which components, as far as these servers know. */
  private static JsonArray jvms(List<Snapshot> servers, String local) {
    Map<String, Set<Role>> roles = new TreeMap<>();
    for (Snapshot server : servers) {
      roles.computeIfAbsent(server.jvm(), none -> EnumSet.noneOf(Role.class)).add(Role.SERVER);
      for (RoleInstance one : server.instances()) {
        roles.computeIfAbsent(one.jvm(), none -> EnumSet.noneOf(Role.class)).add(one.role());
      }
    }
    JsonArray all = new JsonArray();
    roles.forEach((id, own) -> all.add(new JsonObject()
        .put("id", id)
        .put("isLocal", id.equals(local))
        .put("components", new JsonArray(own.stream().map(Role::word).toList()))));
    return all;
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
