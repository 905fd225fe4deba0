package io.fencewire.server;

import io.fencewire.peer.Budget;
import io.fencewire.protocol.wire.NoncePing;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the bulk bytes in flight to one peer by the delay that they cause. Nothing overtakes data
 * in the buffers of kernels and routers, so the backlog has to stay in this process.
 *
 * <p>A marker ping follows each quarter of the window. Its pong shows how far the peer has read, and
 * gives a sample of the delivery rate. The window is what that rate delivers in the target RTT: 1.5
 * times the unloaded RTT, plus 100 ms.
 */
final class CongestionWindow {
  static final long INITIAL = 16 * 1024;
  static final long MIN = 2 * 1024;
  private static final long MAX = 64 * 1024 * 1024;

  /** Up to this size the window grows without having been used. That saves markers on a LAN. */
  private static final long UNPROVEN_MAX = 256 * 1024;

  private static final long CHUNK_MIN = 1024;
  private static final long QUEUE_NANOS = 100_000_000L;

  /** A shorter pause does not end a burst. */
  private static final long PAUSE_NANOS = 10_000_000L;

  /** If the smallest window is late for this long, other traffic causes the delay. */
  private static final long FOREIGN_NANOS = 3_000_000_000L;

  /** A peer may drop a pong, so a marker is repeated. The interval doubles. */
  private static final long REPEAT_NANOS = 2_000_000_000L;

  private static final int MARKERS_MAX = 64;

  private final ArrayDeque<Marker> markers = new ArrayDeque<>();
  private final Budget markerRate = new Budget(100, 1);
  private long window = INITIAL;
  private long sent;
  private long marked;
  private long acknowledged;
  private long acknowledgedBatches;
  private long nonce;
  private long sentAt;
  private long repeatAt;
  private int repeats;

  // The next rate sample counts the bytes after this position, which was written at this time.
  private long sampleFrom;
  private long sampleSince;
  private double lastBytesPerNano;

  // The lowest RTT ever, and the lowest since other traffic was found to fill the link.
  private long baseNanos = Long.MAX_VALUE;
  private long floorNanos = Long.MAX_VALUE;
  private @Nullable Long lateSince;
  private long lateNanosMin;

  /**
   * A marker in flight.
   *
   * @param bytes those of its rate sample
   * @param writingNanos how long it took to write them
   */
  private record Marker(
      long nonce,
      long position,
      long batches,
      long at,
      long window,
      long bytes,
      long writingNanos) {}

  /** Takes a round trip, or an upper bound of one. */
  void measured(long rttNanos) {
    baseNanos = Math.min(baseNanos, Math.max(1, rttNanos));
    floorNanos = Math.min(floorNanos, Math.max(1, rttNanos));
  }

  /** The RTT without our own bulk data; 0 before the first sample. */
  long rttNanos() {
    return floorNanos == Long.MAX_VALUE ? 0 : floorNanos;
  }

  private long targetNanos() {
    return floorNanos == Long.MAX_VALUE ? QUEUE_NANOS : floorNanos + baseNanos / 2 + QUEUE_NANOS;
  }

  /** The estimated delivery rate. An unused link gets that of the initial window. */
  long bytesPerSecond() {
    return (long) (1e9 * Math.max(lastBytesPerNano, (double) window / targetNanos()));
  }

  /** Whether more bulk data may be written. */
  boolean hasRoom() {
    return sent - acknowledged < window;
  }

  /** The bulk bytes of one write. Each write is a TLS record, which the peer can only read whole. */
  int chunk() {
    return (int) Math.max(CHUNK_MIN, window / 4);
  }

  /**
   * Counts the bulk bytes of a write.
   *
   * @param batches the total bytes of batches up to its end
   * @return the marker to write behind them, or null
   */
  @Nullable
  NoncePing sent(long bytes, long batches, long now) {
    if (sent == 0 || (markers.isEmpty() && now - sentAt > Math.max(PAUSE_NANOS, rttNanos()))) {
      sampleFrom = sent;
      sampleSince = now;
    }
    sent += bytes;
    sentAt = now;
    boolean isDue = sent - marked >= chunk() && !markerRate.isOver(now);
    return isDue || !hasRoom() ? mark(batches, now) : null;
  }

  /** The marker to write although no data was; null unless the window is full and one is due. */
  @Nullable
  NoncePing repeat(long batches, long now) {
    if (hasRoom() || (!markers.isEmpty() && now - repeatAt < 0)) {
      return null;
    }
    repeats = markers.isEmpty() ? 0 : Math.min(repeats + 1, 4);
    return mark(batches, now);
  }

  /** When {@link #repeat} is due. */
  long repeatAt() {
    return repeatAt;
  }

  private NoncePing mark(long batches, long now) {
    if (markers.size() == MARKERS_MAX) {
      markers.removeLast();
    }
    markers.add(
        new Marker(++nonce, sent, batches, now, window, sent - sampleFrom, now - sampleSince));
    markerRate.take(1, now);
    marked = sent;
    repeatAt = now + ((REPEAT_NANOS + 2 * targetNanos()) << repeats);
    return new NoncePing(nonce);
  }

  /** Handles a pong, and returns whether it answers a marker. */
  boolean answered(long pongNonce, long now) {
    Marker marker = null;
    while (!markers.isEmpty() && pongNonce <= nonce && markers.peek().nonce <= pongNonce) {
      marker = markers.remove();
    }
    if (marker == null) {
      return false;
    }
    repeats = 0;
    acknowledged = marker.position;
    acknowledgedBatches = marker.batches;
    sampleFrom = marker.position;
    sampleSince = marker.at;
    resize(marker, Math.max(1, now - marker.at), now);
    return true;
  }

  private void resize(Marker marker, long rttNanos, long now) {
    measured(rttNanos);
    double rate = (double) marker.bytes / Math.max(rttNanos, marker.writingNanos);
    boolean hasNoQueue =
        rttNanos <= floorNanos + floorNanos / 4; // then it doubles, as in slow start
    long wanted = (long) (rate * (targetNanos() + (hasNoQueue ? baseNanos / 2 : 0)));
    if (rttNanos <= targetNanos()) {
      long proven = Math.max(4 * marker.bytes, Math.min(2 * window, UNPROVEN_MAX));
      window = Math.max(window, Math.min(MAX, Math.min(wanted, proven)));
      lastBytesPerNano = Math.max(lastBytesPerNano, rate);
      lateSince = null;
    } else { // at most half in one round trip: a single pause says little
      window = Math.max(MIN, Math.min(window, Math.max(wanted, marker.window / 2)));
      lastBytesPerNano = rate;
      detectForeignDelay(marker, rttNanos, now);
    }
  }

  /** Without this, the window would stay at its minimum beside any other upload. */
  private void detectForeignDelay(Marker marker, long rttNanos, long now) {
    if (marker.window > MIN) {
      lateSince = null;
    } else if (lateSince == null) {
      lateSince = now;
      lateNanosMin = rttNanos;
    } else {
      lateNanosMin = Math.min(lateNanosMin, rttNanos);
      if (now - lateSince >= FOREIGN_NANOS) {
        floorNanos = lateNanosMin;
        lateSince = null;
      }
    }
  }

  /** How many of the written bytes of batches have arrived. A tail without a marker counts. */
  long delivered(long writtenBatches) {
    return markers.isEmpty() ? writtenBatches : Math.min(writtenBatches, acknowledgedBatches);
  }
}
