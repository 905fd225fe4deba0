package io.fencewire.gossip;

import io.fencewire.bus.message.LinkStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The flow control window of a link: limits the bytes in flight, which the server has queued and
 * the socket has not taken yet. The limit follows the link's rate.
 */
final class SendWindow {
  /** For this long, plus the time that the queue needs, a batch is not resent on request. */
  static final long FLIGHT_NANOS = 500_000_000L;

  /** When the window was idle or full for this long, the server's count replaces ours. */
  private static final long SETTLED_NANOS = 1_000_000_000L;

  /** The backoff after a refusal. It doubles as long as nothing is written. */
  static final long BLOCKED_NANOS = 20_000_000L;

  private static final long BLOCKED_MAX_NANOS = 1_000_000_000L;

  private final Map<Long, Flight> inFlight = new LinkedHashMap<>(); // by cache position
  private LinkStatus status = LinkStatus.UNKNOWN;
  private long sent;
  private long arrived;
  private long sentAt;
  private @Nullable Long refusedAt;
  private long blockedNanos = BLOCKED_NANOS;

  /**
   * A batch in flight.
   *
   * @param sentBy the total bytes sent up to its end
   */
  private record Flight(long sentBy, long at) {}

  /** The link begins. */
  void begin(long now) {
    sentAt = now;
  }

  /** Resets the window: the server's count restarts. */
  void restart() {
    inFlight.clear();
    sent = 0;
    arrived = 0;
    status = LinkStatus.UNKNOWN;
  }

  /** What the server has measured last. */
  LinkStatus status() {
    return status;
  }

  void measured(LinkStatus next) {
    status = next;
  }

  boolean isFull() {
    return sent - arrived >= status.queueBytes();
  }

  /** Whether it is full even for light logs, which may exceed it by half. */
  boolean isOverfull() {
    return sent - arrived >= status.queueBytes() * 3L / 2;
  }

  /** The total bytes sent. */
  long sent() {
    return sent;
  }

  /** The bytes that certainly wait at the server. */
  long queued() {
    return Math.max(0, sent - arrived - status.stepBytes());
  }

  /** How long the link takes for so many bytes. */
  long transferNanos(long bytes) {
    return (long) (bytes * 1e9 / Math.max(1, status.bytesPerSecond()));
  }

  /** A batch has been given to the server, or is on the bus. */
  void sent(long position, int bytes, long now) {
    if (!isFull()) { // light logs overtake a full window, and must not postpone align()
      sentAt = now;
    }
    sent += bytes;
    inFlight.put(position, new Flight(sent, now));
  }

  /** Whether this batch is in flight, so that it need not be resent. */
  boolean isInFlight(long position, long now) {
    Flight flight = inFlight.get(position);
    return flight != null && now - flight.at <= FLIGHT_NANOS + 2 * transferNanos(queued());
  }

  /** Updates the total bytes written. */
  void arrived(long bytes) {
    blockedNanos = BLOCKED_NANOS;
    arrived = bytes;
    inFlight.values().removeIf(flight -> flight.sentBy <= arrived);
  }

  long arrived() {
    return arrived;
  }

  /** Takes the server's count. Bytes that the bus has lost would otherwise fill the window forever. */
  void align(long queued, long written, long now) {
    if (now - sentAt > SETTLED_NANOS) {
      inFlight.clear();
      sent = queued;
      arrived = written;
    }
  }

  /** The server has not written these bytes. That shifts the totals of all later batches. */
  void refused(int bytes) {
    sent -= bytes;
    inFlight.clear();
  }

  /** Backs off: the server's queue was full. */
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
