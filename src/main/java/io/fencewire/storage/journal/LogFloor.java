package io.fencewire.storage.journal;

/**
 * How far a log was evicted, expired or purged.
 *
 * @param message up to this one, a message that the store lacks has left in due course. It is 0 in
 *     floors of the third release
 */
public record LogFloor(long batch, long message) {
  /** Nothing has left. */
  public static final LogFloor NONE = new LogFloor(0, 0);

  LogFloor max(LogFloor other) {
    return new LogFloor(Math.max(batch, other.batch), Math.max(message, other.message));
  }
}
