package io.fencewire.storage.replica;

import io.fencewire.bus.message.WaitReason;
import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A device's view of its gateways and their hubs. The hubs' catalogs say what exists. The batches come
 * from a gateway if they can, so that they cross the uplink once.
 */
final class SiteUplink {
  /** A gateway that brings nothing of what a hub lists for this long may have evicted it. */
  private static final long STALL_MILLIS = 30_000;

  // How long rounds wait for a gateway's hub: as long as for an own first peer, or a silent one.
  private static final long START_MILLIS = 15_000;
  private static final long GAP_MILLIS = 90_000;

  private final TaskScheduler clock;
  private boolean isUp;
  private boolean lacksRights;
  private long changedAt;
  private Map<PeerId, List<PeerId>> hubsByGateway = Map.of();
  private long progressAt;
  private long wantedAt = TaskScheduler.NEVER;

  SiteUplink(TaskScheduler clock) {
    this.clock = clock;
  }

  /** Returns the hubs that are new. */
  List<PeerId> update(Map<PeerId, List<PeerId>> present) {
    List<PeerId> added = present.values().stream()
        .flatMap(List::stream)
        .distinct()
        .filter(hub -> !isHub(hub))
        .toList();
    hubsByGateway = present;
    isUp = present.values().stream().anyMatch(hubs -> !hubs.isEmpty());
    changedAt = clock.now();
    restart();
    return added;
  }

  Set<PeerId> gateways() {
    return hubsByGateway.keySet();
  }

  Stream<PeerId> hubs() {
    return hubsByGateway.values().stream().flatMap(List::stream).distinct();
  }

  boolean isUp() {
    return isUp;
  }

  /** Whether there are gateways, and none has a hub. */
  boolean isDown() {
    return !isUp && !hubsByGateway.isEmpty();
  }

  /** Whether this node needs a topic that its uplinks may not read. */
  boolean lacksRights() {
    return lacksRights;
  }

  void setLacksRights(boolean value) {
    lacksRights = value;
  }

  boolean isGateway(PeerId peer) {
    return hubsByGateway.containsKey(peer);
  }

  /** What a round waits for while no gateway has a hub. */
  CursorWait beforeRound(SyncRound.Purpose purpose) {
    long millis = switch (purpose) {
      case START, LAST -> START_MILLIS;
      case HOLE -> GAP_MILLIS;
      case LOCAL, RUN_ORDER -> 0;
    };
    return CursorWait.when(isDown(), WaitReason.FIRST_PEER).until(changedAt + millis, clock.now());
  }

  boolean isHub(PeerId peer) {
    return isUp() && hubsByGateway.values().stream().anyMatch(hubs -> hubs.contains(peer));
  }

  /** The gateway has new work, and gets time for it. */
  void restart() {
    wantedAt = TaskScheduler.NEVER;
  }

  /** A peer has brought this batch. */
  void received(LogIndex log, long number) {
    if (isUp()
        && log.listings.stream()
            .anyMatch(one -> !one.replica().isConnected() && one.ranges().has(number))) {
      progressAt = clock.now();
    }
  }

  /**
   * A pull over the uplink is due. Returns whether to leave its batches to the gateway for now.
   *
   * @param hasAdvanced whether it begins later than the last one for its log
   */
  boolean defersPull(boolean hasAdvanced) {
    if (wantedAt < clock.now() - 2 * STALL_MILLIS || (hasAdvanced && !isStalled())) {
      progressAt = clock.now();
    }
    wantedAt = clock.now();
    return !isStalled();
  }

  private boolean isStalled() {
    return clock.now() - progressAt >= STALL_MILLIS;
  }
}
