package io.fencewire.gossip;

import io.fencewire.protocol.wire.Batch;
import org.jspecify.annotations.Nullable;

/**
 * Notices that an author's clock is ahead of ours: by the time of a message, and by how long it has
 * been on its way. A clock that is behind can't be told from a way on which some node slept.
 */
final class ClockSkewDetector {
  /** Clocks that are set by the network differ by less. */
  private static final long TOLERATED_MILLIS = 30_000;

  /** One author is named in so long. If our own clock is wrong, all the others differ from it. */
  private static final long PAUSE_MILLIS = 600_000;

  private @Nullable Long toldAt;

  /** What there is to say about the author of a batch that has just come; mostly nothing. */
  @Nullable
  String compare(Batch batch, long wallMillis) {
    long ahead = batch.time() + batch.age() - wallMillis;
    boolean isTold = toldAt != null && Math.abs(wallMillis - toldAt) < PAUSE_MILLIS;
    if (ahead < TOLERATED_MILLIS || isTold) {
      return null;
    }
    toldAt = wallMillis;
    return "the clock of " + batch.log().author() + " is " + ahead / 1_000
        + " s ahead of this machine's; synchronize the clocks, because the later timestamp wins in tables";
  }
}
