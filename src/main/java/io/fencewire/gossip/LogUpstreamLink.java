package io.fencewire.gossip;

import org.jspecify.annotations.Nullable;

/** The link that pushes a log to us: the one that is usually first. */
final class LogUpstreamLink {
  /** When others were first with this many batches in a row, the last one becomes the source. */
  private static final int OVERTAKEN_MAX = 5;

  /** When the source has sent nothing for this long, another link may replace it. */
  private static final long SILENCE_NANOS = 500_000_000L;

  /**
   * After a change of source no other is tried for this long. The pause doubles with each trial.
   */
  private static final long PAUSE_NANOS = 10_000_000_000L;

  private static final long PAUSE_MAX_NANOS = 600_000_000_000L;

  private @Nullable GossipLink link;
  private long broughtAt;
  private int overtaken;
  private long triedAt;
  private long pauseNanos;

  /** Null if no link pushes the log. */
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

  /** Whether it has sent nothing for a while: it may have lost its own source. */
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
   * Whether to try another link that may be faster. The longer a source has been the fastest, the
   * less often others are tried.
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
