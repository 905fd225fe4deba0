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

  /** Takes a claim. Returns whether this reader must stop, if it runs. */
  boolean received(ReaderClaim claim, long now) {
    if (claim.isRunning() && claim.id() != id) {
      rivals.put(claim.id(), now);
    } else {
      rivals.remove(claim.id());
    }
    return hasRival(now) && claim.isRunning() && claim.id() < id;
  }

  /** Whether another reader has lately claimed the name. */
  boolean hasRival(long now) {
    rivals.values().removeIf(at -> now - at > VALID_NANOS);
    return !rivals.isEmpty();
  }
}
