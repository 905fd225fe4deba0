package io.fencewire.service.blob;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.BlobId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Limits the running fetches of copies, and says whose turn it is. Small files have slots of their
 * own, and a quarter more of each kind is for authors that have none. So slow uploads can't take all.
 */
final class CopySlots {
  private static final int RUNNING_MAX = 64;
  private static final int SMALL_RUNNING_MAX = 32;
  private static final int RUNNING_PER_AUTHOR_MAX = 8;

  /** Other files mostly wait for round trips and fsyncs. More than two large ones would only divide their author's uplink. */
  private static final int LARGE_PER_AUTHOR_MAX = 2;

  private static final long SMALL_BYTES = 64 << 10;
  private static final long LARGE_BYTES = 1 << 20;
  private static final int LANES_MAX = 4_096;

  private final Map<Lane, Integer> running = new HashMap<>();
  private final Map<Lane, Integer> large = new HashMap<>();
  private final Map<Lane, Long> lastTurns = new BoundedMap<>(LANES_MAX);
  private int smallRunning;
  private int othersRunning;
  private long turns;

  /** The small files of one author, or its others. They start in order. */
  record Lane(PeerId author, boolean isSmall) {
    static Lane of(BlobId id) {
      return new Lane(id.author(), id.size() <= SMALL_BYTES);
    }
  }

  /** Whether a further fetch of this lane may start. */
  boolean hasRoom(Lane lane) {
    int own = running.getOrDefault(lane, 0);
    int limit = lane.isSmall ? SMALL_RUNNING_MAX : RUNNING_MAX;
    return own < RUNNING_PER_AUTHOR_MAX
        && large.getOrDefault(lane, 0) < LARGE_PER_AUTHOR_MAX
        && (lane.isSmall ? smallRunning : othersRunning) < (own == 0 ? limit + limit / 4 : limit);
  }

  /** The lane with the fewest fetches comes first, and then the one that has waited longest. */
  Comparator<Lane> order() {
    return Comparator.comparingInt((Lane lane) -> running.getOrDefault(lane, 0))
        .thenComparingLong(lane -> lastTurns.getOrDefault(lane, 0L));
  }

  void take(BlobId id) {
    lastTurns.remove(Lane.of(id));
    lastTurns.put(Lane.of(id), ++turns);
    count(id, 1);
  }

  void release(BlobId id) {
    count(id, -1);
  }

  private void count(BlobId id, int change) {
    Lane lane = Lane.of(id);
    running.merge(lane, change, CopySlots::sumOrNone);
    if (id.size() >= LARGE_BYTES) {
      large.merge(lane, change, CopySlots::sumOrNone);
    }
    if (lane.isSmall) {
      smallRunning += change;
    } else {
      othersRunning += change;
    }
  }

  private static @Nullable Integer sumOrNone(int count, int change) {
    return count + change == 0 ? null : count + change;
  }
}
