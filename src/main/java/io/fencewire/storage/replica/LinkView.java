package io.fencewire.storage.replica;

import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What gossip knows of the two ends of its links. Only {@link ReplicaTopology} reads it. */
public interface LinkView {
  /** The topics of this node; null unless it is an edge node. */
  @Nullable
  TopicFilter filter();

  /** The topics of a peer; null unless it is a connected edge node. */
  @Nullable
  TopicFilter filterOf(PeerId peer);

  /** Whether that filter is empty only because the peer's own has not arrived. */
  boolean awaitsFilter(PeerId peer);

  /** Whether this node is a gateway. */
  boolean isGateway();

  /** Whether this node is a gateway that this peer has dialled. */
  boolean isDownlink(PeerId peer);

  /** Whether this node chooses one of its gateways, and dials the hubs without one. */
  boolean prefersGateway();

  /** Whether this node keeps its link to a gateway or a hub in reserve. */
  boolean isUnused(PeerId peer);

  /** Whether a peer is an edge node by its options, and not only by its rights. */
  boolean isConfiguredEdge(PeerId peer);

  /** Whether a peer is connected, and is no plain one. */
  boolean hasExtensions(PeerId peer);

  /** What each dialled peer may read. Empty on a hub, and beside a peer that carries every topic. */
  Map<PeerId, ReadScope> uplinkScopes();
}
