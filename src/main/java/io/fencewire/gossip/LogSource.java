package io.fencewire.gossip;

import org.jspecify.annotations.Nullable;

/** The link by which a log comes by itself: the one that is usually first. */
final class LogSource {
  /** When others were first with this many batches in a row, the last one becomes the source. */
  private static final int OVERTAKEN_MAX = 5;

  /** When the source has brought nothing for this long, another link may take its place. */
  private static final long SILENCE_NANOS = 500_000_000L;

  /** After a source has changed no other is tried for so long; then for twice as long, and so on. */
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private static final long PAUSE_MAX_NANOS = 600_000_000_000L;

  private @Nullable GossipLink link;
  private long broughtAt;
  private int overtaken;
  private long triedAt;
  private long pauseNanos;

  /** Null if no link sends the log by itself. */
  @Nullable
  GossipLink link() {
    return link;
  }

  void set(@Nullable GossipLink other, long now) {
    link = other;
    broughtAt = now;
    overtaken = 0;
    triedAt = now;
    pauseNanos = PAUSE_NANOS;
  }

  /** Whether it has brought nothing for a while: it may have lost its own source. */
  boolean isSilent(long now) {
    return link == null || now - broughtAt > SILENCE_NANOS;
  }

  /** This link was first with a batch. One that is first again and again becomes the source. */
  void brought(GossipLink first, long now) {
    if (first == link) {
      broughtAt = now;
      overtaken = 0;
    } else if (first.isLive() && (link == null || ++overtaken >= OVERTAKEN_MAX)) {
      set(first, now);
    }
  }

  /**
   * Another link may be quicker: answers whether it is to be tried. The longer a source has been the
   * quickest, the less often others are.
   */
  boolean mayTry(long now) {
    if (now - triedAt < pauseNanos) {
      return false;
    }
    triedAt = now;
    pauseNanos = Math.min(2 * pauseNanos, PAUSE_MAX_NANOS);
    return true;
  }
}
