package io.fencewire.refresh;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.UplinkStatus;
import io.fencewire.refresh.ConnectedPeers.Peer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells the edge nodes of a hub or a gateway when that can't serve them alone: its disk has stalled, or it has no link to another hub. */
final class UplinkStatusSender {

  /** A link that is back within this time, as after a redial, makes no fleet dial. */
  private static final long UNLINKED_NANOS = 5_000_000_000L;

  private final ConnectedPeers peers;
  private UplinkStatus status = UplinkStatus.WORKING;
  private List<Peer> linkedHubs = List.of();
  private @Nullable Long unlinkedSince;
  private @Nullable Long stalledAt;

  UplinkStatusSender(ConnectedPeers peers) {
    this.peers = peers;
  }

  /** A store of this node fails or hangs. Returns whether that is news. */
  boolean stalled(long now) {
    stalledAt = now;
    return !status.isStalled();
  }

  /**
   * Takes in a snapshot.
   *
   * @param otherHubs those with which this node must exchange messages; empty unless it is a hub
   * @param lacksUnknownHub whether there is a further one whose identity is not known
   */
  void update(List<PeerId> otherHubs, boolean lacksUnknownHub, long now) {
    linkedHubs = peers.fullNodes().stream()
        .filter(peer -> peer.isResponsive() && otherHubs.contains(peer.id()))
        .toList();
    if (linkedHubs.size() >= otherHubs.size() && !lacksUnknownHub) {
      unlinkedSince = null;
    } else if (unlinkedSince == null) {
      unlinkedSince = now;
    }
    boolean lacksHub = unlinkedSince != null && now - unlinkedSince >= UNLINKED_NANOS;
    status = new UplinkStatus(
        stalledAt != null && now - stalledAt < UplinkFaultTable.REPORT_NANOS,
        lacksHub,
        lacksHub
            ? linkedHubs.stream()
                .map(Peer::id)
                .sorted()
                .limit(UplinkStatus.HUBS_MAX)
                .toList()
            : List.of());
  }

  UplinkStatus status() {
    return status;
  }

  /** Whether the status is about to change, or has yet to be told. */
  boolean isPending() {
    return (unlinkedSince != null && !status.lacksHub()) || !untold().isEmpty();
  }

  /** The connections that were last told another status. */
  List<ConnectionToken> untold() {
    return peers.live().stream()
        .filter(peer -> peer.isEdge() && !peer.isDialled() && !peer.toldStatus().equals(status))
        .filter(peer -> peer.connection().traits().hasExtensions())
        .map(Peer::token)
        .toList();
  }

  /** The links to the other hubs. They are pinged when they are idle, because the heartbeat is too slow for a failover. */
  List<ConnectionToken> watched() {
    return linkedHubs.stream().map(Peer::token).toList();
  }
}
