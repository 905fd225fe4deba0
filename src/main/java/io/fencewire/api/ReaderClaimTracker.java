package io.fencewire.api;

import io.fencewire.bus.message.ReaderMessage.ReaderClaim;
import java.util.HashMap;
import java.util.Map;

/**
 * Knows which other JVMs run a reader. The cluster's lock is not enough: each side of a split
 * cluster grants it, and after the merge neither holder is told. Times are in nanoseconds.
 */
final class ReaderClaimTracker {
  /** A running reader repeats its claim at this interval. */
  static final long INTERVAL_MILLIS = 1_000;

  private static final long VALID_NANOS = 3 * INTERVAL_MILLIS * 1_000_000;

  private final long id;
  private final Map<Long, Long> rivals = new HashMap<>();

  ReaderClaimTracker(long id) {
    this.id = id;
  }

  ReaderClaim claim(boolean isRunning) {
    return new ReaderClaim(id, isRunning);
  }

  /**
   * Takes a claim. Returns whether this reader must open its name again, if it runs: it has lost, or
   * a rival has stopped, whose offsets may be further.
   */
  boolean received(ReaderClaim claim, long now) {
    if (!claim.isRunning() || claim.id() == id) {
      return hasRival(now) && rivals.remove(claim.id()) != null;
    }
    rivals.put(claim.id(), now);
    return claim.id() < id;
  }

  /** Whether another reader has lately claimed the name. */
  boolean hasRival(long now) {
    rivals.values().removeIf(at -> now - at > VALID_NANOS);
    return !rivals.isEmpty();
  }
}
