package io.fencewire.server;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.aleo.ForkDetector;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the connected peers by version, node type and chain, for operators. These are the peers'
 * own unverified claims.
 */
final class PeerVersionStats {
  /** One peer with a newer message version may lie, or try something; so many mean an upgrade. */
  static final int SEVERAL = 3;

  private final long version;
  private boolean warned;

  /** Of the peers of a node that announces this message version. */
  PeerVersionStats(long version) {
    this.version = version;
  }

  /** The figures by name; what is behind a dot tells figures of one kind apart. */
  Map<String, Long> figures(List<ServerConnection> live) {
    Map<String, Long> figures = new HashMap<>();
    figures.put("peers_version." + version, 0L);
    figures.put("peers_version.newer", 0L);
    for (NodeType type : NodeType.values()) {
      figures.put("peers_type." + EnumNames.of(type), 0L);
    }
    ForkDetector chains = new ForkDetector();
    for (ServerConnection peer : live) {
      PeerTraits traits = peer.facts().traits();
      figures.merge("peers_type." + EnumNames.of(traits.nodeType()), 1L, Long::sum);
      // any number can be claimed, and each would be a figure of its own
      String said = traits.version() > version ? "newer" : String.valueOf(traits.version());
      figures.merge("peers_version." + said, 1L, Long::sum);
      chains.add(peer.protocol().landmarks());
    }
    figures.put(
        "peers_other_chain",
        live.stream()
            .filter(peer -> chains.elsewhere(peer.protocol().landmarks()) != null)
            .count());
    return figures;
  }

  /** Whether it is time to say that several peers have a newer message version: once. */
  boolean isOutdated(List<ServerConnection> live) {
    boolean outdated =
        live.stream().filter(peer -> peer.facts().traits().version() > version).count() >= SEVERAL;
    boolean first = outdated && !warned;
    warned |= outdated;
    return first;
  }
}
