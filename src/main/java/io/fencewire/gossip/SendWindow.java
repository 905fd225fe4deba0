package io.fencewire.gossip;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The batches that are on their way to the other end of a link: the server has them, and the socket
 * has not taken them yet. There are only so many bytes of them at a time.
 */
final class SendWindow {
  /** Bytes that may be on their way. */
  static final int BYTES_MAX = 128 * 1024;

  /** A batch sent less than this ago is still on its way, and not sent again when asked for. */
  static final long FLIGHT_NANOS = 500_000_000L;

  /** When the window was idle or full for this long, the server's count replaces ours. */
  private static final long SETTLED_NANOS = 1_000_000_000L;

  /** How long nothing is sent after a refusal. It doubles as long as nothing leaves. */
  static final long BLOCKED_NANOS = 20_000_000L;

  private static final long BLOCKED_MAX_NANOS = 1_000_000_000L;

  private final Map<Long, Flight> flying = new LinkedHashMap<>(); // by position in the journal
  private long sent;
  private long arrived;
  private long sentAt;
  private @Nullable Long refusedAt;
  private long blockedNanos = BLOCKED_NANOS;

  /**
   * A batch on its way.
   *
   * @param sentBy the bytes that were sent with it and before it, in all
   */
  private record Flight(long sentBy, long at) {}

  /** The link begins. */
  void begin(long now) {
    sentAt = now;
  }

  /** The server counts anew. */
  void restart() {
    flying.clear();
    sent = 0;
    arrived = 0;
  }

  /** Whether so many bytes more than {@link #BYTES_MAX} are on their way. */
  boolean isFull(int more) {
    return sent - arrived >= BYTES_MAX + more;
  }

  /** A batch has been given to the server, or is on the bus. */
  void sent(long position, int bytes, long now) {
    if (!isFull(0)) { // light logs overtake a full window, and must not postpone align()
      sentAt = now;
    }
    sent += bytes;
    flying.put(position, new Flight(sent, now));
  }

  /** Whether this batch is on its way, so that it need not be sent again. */
  boolean isFlying(long position, long now) {
    Flight flight = flying.get(position);
    return flight != null && now - flight.at <= FLIGHT_NANOS;
  }

  /** How many bytes have left, in all. */
  void arrived(long bytes) {
    blockedNanos = BLOCKED_NANOS;
    arrived = bytes;
    flying.values().removeIf(flight -> flight.sentBy <= arrived);
  }

  long arrived() {
    return arrived;
  }

  /** Takes the server's count. Bytes that the bus has lost would otherwise fill the window forever. */
  void align(long queued, long written, long now) {
    if (now - sentAt > SETTLED_NANOS) {
      flying.clear();
      sent = queued;
      arrived = written;
    }
  }

  /** The server has not written so many bytes. What was sent since is another number now. */
  void refused(int bytes) {
    sent -= bytes;
    flying.clear();
  }

  /** There was no room: nothing more is sent for a moment. */
  void block(long now) {
    refusedAt = now;
  }

  /** Whether something may be sent now. */
  boolean isOpen(long now) {
    if (refusedAt != null && now - refusedAt >= blockedNanos) {
      refusedAt = null;
      blockedNanos = Math.min(2 * blockedNanos, BLOCKED_MAX_NANOS);
    }
    return refusedAt == null;
  }

  /** When something may be sent again; null if it may be sent now. */
  @Nullable
  Long blockedUntil() {
    return refusedAt == null ? null : Long.valueOf(refusedAt + blockedNanos);
  }
}
