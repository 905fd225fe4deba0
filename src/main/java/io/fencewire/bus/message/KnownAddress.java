package io.fencewire.bus.message;

import io.fencewire.peer.ListenAddress;
import org.jspecify.annotations.Nullable;

/**
 * One address of a node's address book, in memory, on disk and on the bus. Times are ages, so that
 * neither the wall clock nor the monotonic clock of an earlier start matters; downtime doesn't
 * count.
 *
 * @param address where the peer listens
 * @param source the subnet of the peer that advertised it, or its own
 * @param seenSeconds how long ago it was last advertised or reached
 * @param failures dials that failed since it was last reached
 * @param reachedSeconds how long ago a dial last succeeded, or null if none has
 * @param anchor whether it is one of those that a node without peers dials first
 */
public record KnownAddress(
    ListenAddress address,
    String source,
    long seenSeconds,
    int failures,
    @Nullable Long reachedSeconds,
    boolean anchor) {

  /** Older than this is as old. */
  public static final long SECONDS_MAX = 10L * 365 * 24 * 3600;

  /** Checks the ranges. */
  public KnownAddress {
    requireAge("seen", seenSeconds);
    if (reachedSeconds != null) {
      requireAge("reached", reachedSeconds);
    }
    if (failures < 0) {
      throw new IllegalArgumentException("failures must not be negative: " + failures);
    }
    if (source.length() > 64) {
      throw new IllegalArgumentException("a source has at most 64 characters: " + source.length());
    }
  }

  private static void requireAge(String what, long seconds) {
    if (seconds < 0 || seconds > SECONDS_MAX) {
      throw new IllegalArgumentException(
          what + " must be 0 to " + SECONDS_MAX + " seconds ago, not " + seconds);
    }
  }
}
