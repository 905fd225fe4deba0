package io.fencewire.service.blob;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import java.util.List;

/**
 * Tells a hub's health whether it still lacks files that were published before it joined or returned, because
 * another hub may have their only copy. Later files don't count, or each upload would degrade the hub.
 */
final class BlobCatchUpCheck {
  private static final long NOT_YET = Long.MAX_VALUE;

  private final BlobContext node;
  private final PeerNetwork network;
  private final BlobReplicator replicator;
  // When this hub first reached another replica, on the monotonic clock.
  private long joinedAt = NOT_YET;

  BlobCatchUpCheck(BlobContext node, PeerNetwork network, BlobReplicator replicator) {
    this.node = node;
    this.network = network;
    this.replicator = replicator;
  }

  /** Notes when the hub has joined. After a failure, the next tick asks again. */
  void tick() {
    if (joinedAt == NOT_YET && !otherHubs().isEmpty()) {
      network.syncStatus().onComplete(status -> {
        if (status.succeeded() && status.result().replicas() > 0) {
          joinedAt = node.now();
        }
      });
    }
  }

  /** Empty if all is well. */
  String finding() {
    long joinedMillis = joinedAt == NOT_YET ? NOT_YET : node.wallMillis() - (node.now() - joinedAt);
    long files = replicator
        .expectedFrom(otherHubs())
        .filter(entry -> entry.timeMillis <= joinedMillis)
        .count();
    return files == 0
        ? ""
        : "this hub has yet to fetch the content of " + files + (files == 1 ? " file" : " files");
  }

  /** None unless this node is a hub with a directory. */
  private List<PeerId> otherHubs() {
    PolicyState state = node.bus().policy();
    return state == null || !node.isHub() ? List.of() : HubRole.otherReplicas(state);
  }
}
