package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.common.RangeSet;
import io.fencewire.storage.replica.ReplicaContext;
import java.util.Collection;

/** Says why a node has not given a copy. */
final class CopyFailureExplainer {
  private CopyFailureExplainer() {}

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
      StoreCopy copy = log.copies.get(peer.id);
      if (node.gossip().isDenied(peer.id, log.topic)) {
        return "its role may not read '" + log.topic + "'";
      }
      if (!node.topology().receives(peer.id, log.topic)) {
        return "it is an edge node that does not want '" + log.topic + "'";
      }
      if (copy == null || quorum.awaitsConfirmation(copy)) {
        return "it has not answered";
      }
      if (!CopyPolicy.counts(log, quorum, peer.id, copy) && log.isInOutbox()) {
        return "it is not a hub of this node, and only hubs count with storage.outbox";
      }
      if (!CopyPolicy.counts(log, quorum, peer.id, copy)) {
        return CopyPolicy.isGateway(copy) && log.protection == CopyPolicy.Protection.RULE
            ? "a gateway is no copy under a refusing rule"
            : "it neither uses '" + log.topic
                + "' nor has retention for it"
                + (log.files.isEmpty() ? "" : ", or it is an edge node that only reads its files")
                + " (name it as a replica, or give it a rule in gossip.retention), or it lacks another hub's group for that topic";
      }
      if (!CopyPolicy.uncounted(log, quorum, copy).isEmpty()) {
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
      RangeSet files =
          log.files.intersect(log.tracked).minus(copy.content.minus(copy.unconfirmedContent));
      if (!files.isEmpty()) {
        return "it lacks the content of " + files.count()
            + (files.count() == 1 ? " file" : " files")
            + (copy.progress.problem().isEmpty() ? "" : ": " + copy.progress.problem());
      }
    }
    return "it has all messages";
  }
}
