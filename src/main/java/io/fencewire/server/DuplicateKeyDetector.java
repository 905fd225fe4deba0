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
  /** So many meetings within the time below can't be chance. */
  static final int MEETINGS = 5;

  static final long WITHIN_NANOS = 600_000_000_000L;

  /** Peers that are remembered; the one that was first to meet itself is forgotten first. */
  static final int REMEMBERED_MAX = 1_000;

  private final Map<PeerId, Meetings> met = new BoundedMap<>(REMEMBERED_MAX);

  private static final class Meetings {
    private long since;
    private int count;
  }

  /**
   * A peer has proven itself on a second connection from another machine, while the first is alive.
   *
   * @return whether this is the moment to say so: once within the time
   */
  boolean met(PeerId peer, long now) {
    Meetings meetings = met.computeIfAbsent(peer, first -> new Meetings());
    if (meetings.count == 0 || now - meetings.since >= WITHIN_NANOS) {
      meetings.since = now;
      meetings.count = 0;
    }
    meetings.count++;
    return meetings.count == MEETINGS;
  }
}
