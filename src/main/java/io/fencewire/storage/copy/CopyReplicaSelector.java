package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.copy.CopyWaitQueue.Demand;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Chooses the nodes that are asked for a copy, if the caller has named none, or a role. */
final class CopyReplicaSelector {
  /** Replicas without a connection are asked if the peers have not helped by then. */
  private static final long FAR_MILLIS = 250;

  /** Further peers are asked if the primary ones have not helped by then. */
  private static final long SPARE_MILLIS = 1_500;

  private final ReplicaContext node;
  private final StandbyHubTracker hubs;
  private final CopyPolicy policy;
  private final TaskScheduler.Task task;

  /** The task runs when more nodes are due to be asked. */
  CopyReplicaSelector(
      ReplicaContext node, StandbyHubTracker hubs, CopyPolicy policy, TaskScheduler.Task task) {
    this.policy = policy;
    this.node = node;
    this.hubs = hubs;
    this.task = task;
  }

  /** The nodes that acknowledge messages. */
  List<ReplicaState> otherNodes() {
    return node.replicas().all().stream()
        .filter(one -> one.origin() == ReplicaState.Origin.NODE && one.isActive() && one.isUsable())
        .toList();
  }

  /** The reachable nodes that may have a directory. */
  List<ReplicaState> folders() {
    return otherNodes().stream()
        .filter(one -> !one.isMemoryOnly() && !one.isDown())
        .toList();
  }

  /** Asks no more nodes than needed: first the primary peers, then the others, then far replicas. */
  Set<PeerId> candidates(Demand demand, List<ReplicaState> folders) {
    List<ReplicaState> connected = folders.stream()
        .filter(one -> one.isConnected() && node.topology().receives(one.peer(), demand.log.topic))
        .toList();
    List<ReplicaState> chosen =
        new ArrayList<>(connected.stream().filter(this::isPrimary).toList());
    if (chosen.size() < connected.size()
        && (!suffice(chosen, demand) || hasWaited(demand, SPARE_MILLIS))) {
      connected.stream()
          .filter(one -> !isPrimary(one) && !one.isUnresponsive())
          .limit(Math.max(ReplicaSet.PARTNERS_MAX, demand.quorum.copies()))
          .forEach(chosen::add);
    }
    boolean hasHubs = !node.topology().copyHubs().isEmpty();
    if (!hasHubs || !suffice(chosen, demand)) { // a slow hub is no reason for more connections
      if (hasHubs) {
        task.at(node.rounds().findCopies(demand.log.topic));
      }
      int far = 0;
      for (ReplicaState replica : folders) {
        StoreCopy copy = demand.log.copies.get(replica.peer());
        if (!replica.isConnected()
            && ((copy != null && CopyPolicy.counts(demand.log, copy))
                || (hasWaited(demand, FAR_MILLIS) && far++ < ReplicaSet.PARTNERS_MAX))) {
          chosen.add(replica);
        }
      }
    }
    return chosen.stream()
        .map(ReplicaState::peer)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /**
   * Asks as many nodes of a role as copies are wanted, and the others if those have not helped in time.
   *
   * @param isShort whether the last callers got too few copies
   */
  List<PeerId> ofRole(Demand demand, boolean isShort, Function<PeerId, AckPeerState> states) {
    List<PeerId> ranked = rank(demand.quorum.replicas().nodes(), states);
    int copies = demand.quorum.copies();
    return ranked.size() <= copies || isShort || hasWaited(demand, SPARE_MILLIS)
        ? ranked
        : ranked.subList(0, copies);
  }

  /** The cheapest and the likeliest first: peers, a gateway's hubs, and those that gave a copy last. */
  List<PeerId> rank(Collection<PeerId> nodes, Function<PeerId, AckPeerState> states) {
    return nodes.stream()
        .sorted(Comparator.comparing((PeerId id) -> !isResponsivePeer(id))
            .thenComparing(hubs::isStandby)
            .thenComparingInt(id -> states.apply(id).failures)
            .thenComparing(id -> !policy.gatewayHubs().contains(id))
            .thenComparingLong(id -> -states.apply(id).copiedAt))
        .toList();
  }

  boolean isResponsivePeer(PeerId id) {
    ReplicaState replica = node.replicas().peer(new ReplicaAddress(id, ""));
    return replica != null && !replica.isUnresponsive();
  }

  boolean isPrimary(ReplicaState replica) {
    return node.topology().isFirstForCopies(replica) && !hubs.isStandby(replica.peer());
  }

  private boolean hasWaited(Demand demand, long millis) {
    if (node.clock().now() < demand.since() + millis) {
      task.at(demand.since() + millis);
    }
    return node.clock().now() >= demand.since() + millis;
  }

  /** Whether these can give the copies, as far as their answers show. */
  private boolean suffice(List<ReplicaState> some, Demand demand) {
    return some.stream()
            .map(one -> demand.log.copies.get(one.peer()))
            .filter(copy -> copy == null
                || (CopyPolicy.counts(demand.log, copy)
                    && demand
                        .lacking()
                        .minus(copy.stored(demand.log))
                        .intersect(copy.declined)
                        .isEmpty()
                    && (copy.answeredAt < demand.since() + SPARE_MILLIS
                        || demand.lacking().intersect(copy.unsynced).isEmpty())))
            .count()
        >= demand.quorum.copies();
  }
}
