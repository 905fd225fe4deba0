package io.fencewire.peer;

/**
 * An estimate of a remote monotonic clock, from the readings in its events and replies. A reading
 * has aged when it arrives, so the estimate lags and never leads. A deadline that is computed from
 * it may expire early, which is harmless, but never late.
 *
 * <p>The clocks of two machines drift apart, so a reading is used for only one to two minutes. The
 * estimate leads by at most the drift in that time.
 */
public final class ServerClock {
  /** The best reading of a window is used for at least this long, and at most twice as long. */
  static final long WINDOW_NANOS = 60_000_000_000L;

  private long offset;
  private long recent;
  private long recentSince;
  private boolean known;

  /** Records a reading of the server's clock that arrived at the local time {@code now}. */
  public void read(long reading, long now) {
    long candidate = reading - now;
    if (!known) {
      offset = candidate;
      startWindow(candidate, now);
      known = true;
    } else if (now - recentSince >= WINDOW_NANOS) {
      offset = later(recent, candidate);
      startWindow(candidate, now);
    } else {
      recent = later(recent, candidate);
      offset = later(offset, candidate);
    }
  }

  /** Whether there has been a reading yet. */
  public boolean isKnown() {
    return known;
  }

  /** A lower bound of the server's clock at the local time {@code now}. */
  public long at(long now) {
    if (!known) {
      throw new IllegalStateException("no reading of the server's clock has arrived yet");
    }
    return now + offset;
  }

  private void startWindow(long candidate, long now) {
    recent = candidate;
    recentSince = now;
  }

  private static long later(long one, long other) {
    return one - other > 0 ? one : other;
  }
}
