package io.fencewire.junit5;

import io.fencewire.Preset;
import io.vertx.core.json.JsonArray;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * Connects nodes as their presets would in production: a device to a gateway or a hub, and a gateway to a hub. The kit has no LAN
 * discovery, and its ports change at each restart. So each node has a fixed alias, which the kit redirects before a socket is opened.
 */
final class PresetTopology {
  private final List<Member> members;
  private final List<Preset> initial;

  PresetTopology(List<Member> members, List<Preset> initial) {
    this.members = members;
    this.initial = initial;
  }

  /** The preset of a node, also of an initial one that has yet to start; null if it has none. */
  Preset presetOf(int node) {
    if (node < members.size()) {
      return members.get(node).preset();
    }
    return node < initial.size() ? initial.get(node) : null;
  }

  /** Tells the next node where the hubs and the gateways are, unless its options already do. */
  void introduce(Member next) {
    if (next.preset() != null) {
      next.setUnlessGiven("peers", "bootstrap", aliases(Preset.HUB));
    }
    if (next.preset() == Preset.DEVICE) {
      next.setUnlessGiven("peers", "trusted", aliases(Preset.GATEWAY));
    }
  }

  private JsonArray aliases(Preset preset) {
    return new JsonArray(IntStream.range(0, Math.max(members.size(), initial.size()))
        .filter(node -> node != members.size() && presetOf(node) == preset)
        .mapToObj(node -> "127.0.0.1:" + (node + 1))
        .toList());
  }

  /** The number of the node with this alias; -1 for any other address. */
  int nodeAt(SocketAddress told) {
    return told instanceof InetSocketAddress address
            && address.getHostString().equals("127.0.0.1")
            && address.getPort() > 0
            && presetOf(address.getPort() - 1) != null
        ? address.getPort() - 1
        : -1;
  }

  /** Whether the first of two nodes dials the second, because it is further from the hubs. */
  static boolean isBelow(Member one, Member other) {
    return depth(one) > depth(other);
  }

  private static int depth(Member node) {
    return node.preset() == Preset.DEVICE ? 2 : node.preset() == Preset.GATEWAY ? 1 : 0;
  }

  /** Whether two unconnected nodes need a connection. A device or a gateway needs one uplink, and a device prefers a gateway. */
  boolean needsConnection(Member one, Member other, BiPredicate<Member, Member> canDial) {
    if (depth(one) == depth(other)) {
      return depth(one) == 0;
    }
    Member lower = isBelow(one, other) ? one : other;
    List<Member> uplinks = members.stream()
        .filter(upper -> isBelow(lower, upper) && canDial.test(lower, upper))
        .toList();
    int nearest = uplinks.stream().mapToInt(PresetTopology::depth).max().orElse(0);
    List<Member> preferred =
        uplinks.stream().filter(upper -> depth(upper) == nearest).toList();
    return preferred.contains(lower == one ? other : one)
        && preferred.stream().noneMatch(lower::isConnected);
  }
}
