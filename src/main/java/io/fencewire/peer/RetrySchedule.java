package io.fencewire.peer;

/**
 * Tells each dialler that a busy node refuses when to dial again. The times follow each other a little faster than the
 * node ends handshakes, so a crowd returns at the rate at which it can be admitted. Nothing is reserved for anybody.
 */
public final class RetrySchedule {
  /** No dialler is asked to wait longer, and none does. */
  public static final int WAIT_MILLIS_MAX = 30_000;

  /** The handshakes of a second that it expects at least. A node that has just started is slow only at first. */
  static final int RATE_MIN = 250;

  private static final long SECOND = 1_000_000_000L;
  private static final long MILLI = 1_000_000L;

  private long lastRetryAt;
  private long countedSince;
  private int ended;
  private long rate;

  public RetrySchedule(long now) {
    lastRetryAt = now;
    countedSince = now;
  }

  /** A handshake that had waited for its turn has ended. */
  public void handshakeEnded(long now) {
    measure(now);
    ended++;
  }

  private void measure(long now) {
    if (now - countedSince >= SECOND) {
      rate = ended * SECOND / (now - countedSince);
      countedSince = now;
      ended = 0;
    }
  }

  /**
   * The wait of one more refused dialler, from 1 ms to the limit. Diallers that ignore it use up the times. The schedule
   * then starts over, so that the others are spread evenly.
   */
  public int nextWaitMillis(long now) {
    measure(now);
    long step = SECOND / Math.max(RATE_MIN, rate * 5 / 4);
    long wait = Math.max(0, lastRetryAt - now) + step;
    if (wait > WAIT_MILLIS_MAX * MILLI) {
      wait = step;
    }
    lastRetryAt = now + wait;
    return (int) Math.max(1, wait / MILLI);
  }
}
