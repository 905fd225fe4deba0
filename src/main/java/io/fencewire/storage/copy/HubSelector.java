package io.fencewire.storage.copy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Chooses the hub to which an edge node sends its messages. The others stand by, and get them from
 * that one. Rendezvous hashing spreads a fleet evenly, and moves only the devices of a lost hub.
 */
final class HubSelector {
  private final PeerId self;
  private final ReplicaContext node;
  private List<PeerId> ranked = List.of();

  HubSelector(PeerId self, ReplicaContext node) {
    this.self = self;
    this.node = node;
    node.replicas().onChange(this::update);
  }

  boolean isStandby(PeerId peer) {
    return ranked.indexOf(peer) > 0;
  }

  /** A peer has stored an own log up to this batch. A stranger may not pass it on. */
  void acknowledged(PeerId peer, LogId log, long number) {
    if (ranked.indexOf(peer) == 0 && node.replicas().isKnown(peer)) {
      ranked.stream().skip(1).forEach(hub -> node.gossip().postpone(hub, log, number));
    }
  }

  private void update() {
    List<PeerId> next = node.topology().copyHubs().stream()
        .sorted(node.topology()
            .hubOrder(node.replicas()::isConfigured)
            .thenComparing(hub -> !node.replicas().isKnown(hub.peer()))
            .thenComparingLong(hub -> weight(hub.peer())))
        .map(ReplicaState::peer)
        .toList();
    if (next.size() > 1 || ranked.size() > 1) {
      node.gossip().rankHubs(next);
    }
    ranked = next;
  }

  private long weight(PeerId hub) {
    return ByteBuffer.wrap(Sha256.of(
            new ByteWriter(64).bytes(self.toBytes()).bytes(hub.toBytes()).toArray()))
        .getLong();
  }
}
