package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.UplinkChoice;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaState;
import java.util.Comparator;
import java.util.List;

/**
 * Applies the refresher's choice of hubs to the messages of an edge node. It sends them to the best hub that has a directory, and to the hubs that have no
 * link to that one. The others stand by, and get them from those.
 */
final class StandbyHubTracker {

  private final ReplicaContext node;
  private UplinkChoice choice = UplinkChoice.NONE;
  private List<PeerId> ranked = List.of();
  private List<PeerId> standbys = List.of();

  StandbyHubTracker(ReplicaContext node) {
    this.node = node;
    node.replicas().onChange(this::update);
  }

  void choose(UplinkChoice next) {
    if (!next.equals(choice)) {
      choice = next;
      update();
    }
  }

  boolean isStandby(PeerId peer) {
    return standbys.contains(peer);
  }

  /** A peer has stored an own log up to this batch. A stranger may not pass it on. */
  void acknowledged(PeerId peer, LogId log, long number) {
    if (ranked.indexOf(peer) == 0 && node.replicas().isKnown(peer)) {
      standbys.forEach(hub -> node.gossip().postpone(hub, log, number));
    }
  }

  /** A hub that has failed since the last choice goes last at once. */
  private void update() {
    List<PeerId> next = node.topology().copyHubs().stream()
        .sorted(Comparator.comparing((ReplicaState hub) -> hub.isUnresponsive() || !hub.isTrusted())
            .thenComparingInt(this::place))
        .map(ReplicaState::peer)
        .toList();
    standbys =
        next.stream().skip(1).filter(hub -> !choice.splitHubs().contains(hub)).toList();
    if (next.size() > 1 || ranked.size() > 1) {
      node.gossip().rankHubs(next, standbys);
    }
    ranked = next;
  }

  private int place(ReplicaState hub) {
    int place = choice.hubs().indexOf(hub.peer());
    return place < 0 ? Integer.MAX_VALUE : place;
  }
}
