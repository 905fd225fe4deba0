package io.fencewire.server;

import io.fencewire.protocol.wire.NoncePing;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the bytes that a peer was sent and has not read. Nothing overtakes data in the kernel's
 * buffers: without a bound a slow peer has megabytes there, and pings wait behind them for seconds.
 * So the server sends a marker ping after the data now and then. Its pong shows how far the peer
 * has read.
 */
final class UnreadBytesTracker {
  /** How much may always be unread. */
  static final long WINDOW_MIN = 256 * 1024;

  private static final long WINDOW_MAX = 64 * 1024 * 1024;

  /** Less than this is not worth a ping. */
  private static final long MARK_BYTES = 64 * 1024;

  /**
   * Pings and requests wait behind data. The window is too large if an RTT exceeds twice the lowest
   * RTT by this much.
   */
  private static final long LATE_NANOS = 100_000_000L;

  /** Without a pong for this long, writing resumes anyway; the stall timeout then applies. */
  static final long PONG_TIMEOUT_NANOS = 2_000_000_000L;

  /** The minimum time between two marker pings. */
  private static final long MARK_NANOS = 10_000_000L;

  private long window = WINDOW_MIN;
  private long read;
  private long marked;
  private boolean awaited;
  private boolean filled;
  private long markedAt;
  private long shortestNanos = Long.MAX_VALUE;

  /** Whether more data may be written, given the total bytes sent. */
  boolean hasRoom(long sent, long now) {
    boolean room = sent - read < window;
    filled |= !room;
    return room || (awaited && now - markedAt >= PONG_TIMEOUT_NANOS);
  }

  /** The ping to write behind these bytes, or null if none is needed yet. */
  @Nullable
  NoncePing mark(long sent, long now) {
    long unread = sent - read;
    if (awaited || unread < MARK_BYTES || (unread < window && now - markedAt < MARK_NANOS)) {
      return null;
    }
    awaited = true;
    marked = sent;
    markedAt = now;
    return new NoncePing(sent);
  }

  /** Handles a pong, and returns whether it belongs to the marker ping. */
  boolean answered(long nonce, long now) {
    if (!awaited || nonce != marked) {
      return false;
    }
    awaited = false;
    read = marked;
    long nanos = now - markedAt;
    shortestNanos = Math.min(shortestNanos, nanos);
    if (nanos > 2 * shortestNanos + LATE_NANOS) {
      window = Math.max(WINDOW_MIN, window / 2);
    } else if (filled && nanos - shortestNanos < LATE_NANOS / 2) {
      window = Math.min(WINDOW_MAX, window * 2);
    }
    filled = false;
    return true;
  }
}
