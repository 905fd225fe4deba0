package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.copy.OwnLogCopies.PeerCopy;
import io.fencewire.storage.copy.OwnLogCopies.Quorum;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.Collection;

/** Says why a node has not given a copy. */
final class CopyFailureExplainer {
  private CopyFailureExplainer() {}

  /** A gateway may evict a message before a hub has it. So its copy frees no backlog. */
  static boolean isOnlyCache(ReplicaContext node, PeerId peer, OwnLogCopies log) {
    return node.topology().isCache(peer) && node.store().backlogs().refuses(log.topic);
  }

  static String explain(
      ReplicaContext node, AckPeerState peer, Quorum quorum, Collection<OwnLogCopies> logs) {
    if (node.gossip().isExpelled(peer.id)) {
      return "it is a removed member";
    }
    if (!peer.failure.isEmpty()) {
      return peer.failure;
    }
    if (peer.kind == StoreKind.MEMORY) {
      return "it has no storage.directory";
    }
    for (OwnLogCopies log : logs) {
      PeerCopy copy = log.copies.get(peer.id);
      if (node.gossip().isDenied(peer.id, log.topic)) {
        return "its role may not read '" + log.topic + "'";
      }
      if (!node.topology().receives(peer.id, log.topic)) {
        return "it is an edge node that does not want '" + log.topic + "'";
      }
      if (copy == null || quorum.awaitsConfirmation(copy)) {
        return "it has not answered";
      }
      if (!quorum.counts(peer.id, copy) && log.isInOutbox) {
        return "it is not a hub of this node, and only hubs count with storage.outbox";
      }
      if (!quorum.counts(peer.id, copy)) {
        return isOnlyCache(node, peer.id, log)
            ? "a gateway is no copy under a refusing rule"
            : "it neither uses '" + log.topic
                + "' nor has retention for it (name it as a replica, or give it a rule in gossip.retention), or it lacks another hub's group for that topic";
      }
      if (!log.uncounted(quorum, peer.id, copy).isEmpty()) {
        return "it lacks another hub's group for '" + log.topic
            + "', or does not retain that topic";
      }
      RangeSet rest = log.tracked.minus(copy.fsynced);
      if (!rest.isEmpty()) {
        return copy.declined.has(rest.last())
            ? "its validator or its retention has declined messages"
            : copy.received.has(rest.last())
                ? "it has not fsynced all messages"
                : "it has not received all messages";
      }
    }
    return "it has all messages";
  }
}
