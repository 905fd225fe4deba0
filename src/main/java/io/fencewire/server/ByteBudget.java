package io.fencewire.server;

/** The byte quota that all send queues of a server share. */
final class ByteBudget {
  private final long max;
  private long used;

  ByteBudget(long max) {
    this.max = max;
  }

  /** Takes bytes out of the budget, or none if there are not enough left. */
  boolean take(int bytes) {
    if (used + bytes > max) {
      return false;
    }
    used += bytes;
    return true;
  }

  /** Gives bytes back. */
  void give(long bytes) {
    used -= bytes;
    assert used >= 0 : "more bytes were released than reserved";
  }

  /** Bytes taken. */
  long used() {
    return used;
  }
}
