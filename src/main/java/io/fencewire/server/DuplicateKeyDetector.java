package io.fencewire.server;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.Map;

/**
 * Detects two machines that use the same key. A connected peer rarely connects again from another
 * address; it can happen if it has two addresses and both ends dial. Two machines do it repeatedly,
 * because neither knows of the other's connection.
 */
final class DuplicateKeyDetector {
  /** This many collisions within the window can't be chance. */
  static final int COLLISIONS = 5;

  static final long WINDOW_NANOS = 600_000_000_000L;

  /** The maximum number of tracked peers; the one with the earliest collision is evicted first. */
  static final int REMEMBERED_MAX = 1_000;

  private final Map<PeerId, Collisions> met = new BoundedMap<>(REMEMBERED_MAX);

  private static final class Collisions {
    private long since;
    private int count;
  }

  /**
   * Records a collision: a peer has authenticated from a second machine while its first connection
   * is alive.
   *
   * @return whether to warn now: once per window
   */
  boolean met(PeerId peer, long now) {
    Collisions collisions = met.computeIfAbsent(peer, first -> new Collisions());
    if (collisions.count == 0 || now - collisions.since >= WINDOW_NANOS) {
      collisions.since = now;
      collisions.count = 0;
    }
    collisions.count++;
    return collisions.count == COLLISIONS;
  }
}
