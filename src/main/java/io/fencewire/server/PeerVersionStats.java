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
  /** One peer with a newer message version may be lying or testing; this many mean an upgrade. */
  static final int SEVERAL = 3;

  private final long version;
  private boolean warned;

  /** For a node that announces this message version. */
  PeerVersionStats(long version) {
    this.version = version;
  }

  /** The metrics by name; the part after a dot is the label. */
  Map<String, Long> figures(List<ServerConnection> live) {
    Map<String, Long> figures = new HashMap<>();
    figures.put("peers_version." + version, 0L);
    figures.put("peers_version.newer", 0L);
    for (NodeType type : NodeType.values()) {
      figures.put("peers_type." + EnumNames.of(type), 0L);
    }
    ForkDetector forks = new ForkDetector();
    for (ServerConnection peer : live) {
      PeerTraits traits = peer.facts().traits();
      figures.merge("peers_type." + EnumNames.of(traits.nodeType()), 1L, Long::sum);
      // any number can be claimed, and each would be a metric of its own
      String said = traits.version() > version ? "newer" : String.valueOf(traits.version());
      figures.merge("peers_version." + said, 1L, Long::sum);
      forks.add(peer.protocol().landmarks());
    }
    figures.put(
        "peers_other_chain",
        live.stream()
            .filter(peer -> forks.elsewhere(peer.protocol().landmarks()) != null)
            .count());
    return figures;
  }

  /** Whether several peers have a newer message version; true only the first time. */
  boolean isOutdated(List<ServerConnection> live) {
    boolean outdated =
        live.stream().filter(peer -> peer.facts().traits().version() > version).count() >= SEVERAL;
    boolean first = outdated && !warned;
    warned |= outdated;
    return first;
  }
}
