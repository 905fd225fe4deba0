package io.fencewire.gossip;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import org.jspecify.annotations.Nullable;

/**
 * Detects that an author's clock is ahead of ours, from a batch's timestamp and age. A clock that
 * is behind can't be told from a forwarding node that was suspended.
 */
final class ClockSkewDetector {
  /** Clocks that NTP synchronizes differ by less. */
  private static final long TOLERATED_MILLIS = 30_000;

  /** One warning in this interval. If our own clock is wrong, all authors would cause one. */
  private static final long PAUSE_MILLIS = 600_000;

  private record Skew(PeerId author, long aheadMillis, long seenAt) {}

  private @Nullable Long warnedAt;
  private volatile @Nullable Skew latest;

  /** A warning about the author of a batch that has just arrived; usually null. */
  @Nullable
  String compare(Batch batch, long wallMillis) {
    long ahead = batch.time() + batch.age() - wallMillis;
    if (ahead >= TOLERATED_MILLIS) {
      latest = new Skew(batch.log().author(), ahead, wallMillis);
    }
    boolean hasWarned = warnedAt != null && Math.abs(wallMillis - warnedAt) < PAUSE_MILLIS;
    if (ahead < TOLERATED_MILLIS || hasWarned) {
      return null;
    }
    warnedAt = wallMillis;
    return finding(wallMillis)
        + "; synchronize the clocks, because the later timestamp wins in tables";
  }

  /** The latest skew of the last ten minutes; empty if there was none. Any thread may call this. */
  String finding(long wallMillis) {
    Skew skew = latest;
    return skew == null || Math.abs(wallMillis - skew.seenAt) >= PAUSE_MILLIS
        ? ""
        : "the clock of " + skew.author + " is " + skew.aheadMillis / 1_000
            + " s ahead of this machine's";
  }
}
