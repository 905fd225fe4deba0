package io.fencewire.server;

/**
 * Backpressure on one peer's gossip: counts what was received and not yet processed. Over the
 * limit, reading pauses. If that does not help within a second, reading resumes and gossip is shed
 * until there is capacity, so that a slow role never delays pings and disconnects. Shed batches are
 * fetched again later.
 */
final class ReceiveCredit {
  private enum Mode {
    /** There is room. */
    OPEN,
    /** No room; reading is paused. */
    PAUSED,
    /** No room for too long; reading goes on and gossip is dropped. */
    SHEDDING
  }

  private final int bytesMax;
  private long received;
  private long taken;
  private Mode mode = Mode.OPEN;

  ReceiveCredit(ServerOptions.Queues limits) {
    this.bytesMax = limits.inboundBytes();
  }

  /** Counts a message on its way to gossip; false if it is to be shed instead. */
  boolean take(int size) {
    if (mode == Mode.SHEDDING) {
      return false;
    }
    received += size;
    if (open() >= bytesMax) {
      mode = Mode.PAUSED;
    }
    return true;
  }

  /** So many bytes were taken in, in all; what is said late or twice does no harm. */
  void taken(long total) {
    taken = Math.max(taken, Math.min(total, received));
    if (open() < bytesMax) {
      mode = Mode.OPEN;
    }
  }

  /** Bytes that were given to gossip, in all. */
  long received() {
    return received;
  }

  /** Bytes on their way to gossip. */
  long open() {
    return received - taken;
  }

  /** Reading has been paused for as long as it may be. */
  void pauseIsOver() {
    if (mode == Mode.PAUSED) {
      mode = Mode.SHEDDING;
    }
  }

  /** Whether reading is to be paused. */
  boolean isPaused() {
    return mode == Mode.PAUSED;
  }
}
