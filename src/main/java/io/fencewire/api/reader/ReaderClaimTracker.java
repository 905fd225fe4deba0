package io.fencewire.api.reader;

import io.fencewire.bus.message.ReaderMessage.ReaderClaim;
import java.util.HashMap;
import java.util.Map;

/**
 * Knows which other JVMs run a reader. The cluster's lock is not enough: each side of a split
 * cluster grants it, and after the merge neither holder is told.
 *
 * <p>A JVM that was paused may have been expelled, and does not know it yet. So it is in doubt until
 * its cluster has had its former size for long enough to hear a successor. Times are in nanoseconds.
 */
final class ReaderClaimTracker {
  /** A running reader repeats its claim at this interval. */
  static final long INTERVAL_MILLIS = 1_000;

  private static final long VALID_NANOS = 3 * INTERVAL_MILLIS * 1_000_000;

  /** The cluster expels a JVM after 5 s without a heartbeat, and sends one each second. */
  private static final long PAUSE_NANOS = 3_500_000_000L;

  /** An expelled JVM notices that within this time. */
  private static final long CONFIRM_NANOS = 6_000_000_000L;

  /** After a merge, the registrations of the event bus may be stale for this long. */
  private static final long REJOIN_NANOS = 20_000_000_000L;

  /** A JVM that is still missing after this time has ended. */
  private static final long MERGE_NANOS = 60_000_000_000L;

  private final long id;
  private final Map<Long, Long> rivals = new HashMap<>();
  private boolean isInDoubt;
  private int members;
  private long tickedAt;
  private long resumedAt;
  private long sureAt;

  ReaderClaimTracker(long id) {
    this.id = id;
  }

  /** Takes the cluster's size at each interval. Returns whether a running reader must open its name again. */
  boolean tick(int memberCount, long now) {
    if (wasPaused(now)) {
      sureAt = now + Math.max(CONFIRM_NANOS, isInDoubt ? sureAt - now : 0);
      isInDoubt = true;
      resumedAt = now;
    }
    tickedAt = now;
    if (isInDoubt) {
      boolean isCutOff = memberCount < members;
      if (isCutOff) {
        sureAt = now + REJOIN_NANOS;
      }
      if (now - sureAt < 0 && now - resumedAt < MERGE_NANOS) {
        return isCutOff;
      }
    }
    isInDoubt = false;
    members = memberCount;
    return false;
  }

  private boolean wasPaused(long now) {
    return members > 1 && now - tickedAt > PAUSE_NANOS;
  }

  /** Whether this JVM may read. It is false right after a pause, before any timer has run. */
  boolean isSure(long now) {
    return !isInDoubt && !wasPaused(now);
  }

  ReaderClaim claim(boolean isRunning) {
    return new ReaderClaim(id, isRunning);
  }

  /**
   * Takes a claim. Returns whether this reader must open its name again, if it runs: it has lost, or
   * a rival has stopped, whose offsets may be further.
   */
  boolean received(ReaderClaim claim, long now) {
    if (claim.id() == id) {
      return false;
    }
    if (!claim.isRunning()) {
      return (hasRival(now) && rivals.remove(claim.id()) != null) || !isSure(now);
    }
    rivals.put(claim.id(), now);
    return claim.id() < id || !isSure(now);
  }

  /** Whether another reader has lately claimed the name. */
  boolean hasRival(long now) {
    rivals.values().removeIf(at -> now - at > VALID_NANOS);
    return !rivals.isEmpty();
  }
}
