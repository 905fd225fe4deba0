package io.fencewire.server;

import io.fencewire.peer.Budget;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.server.RttProbeScheduler.Round;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the bulk bytes in flight to one peer by the delay that they cause. Nothing overtakes data
 * in the buffers of kernels and routers, so the backlog has to stay in this process.
 *
 * <p>A marker ping follows each chunk of the window. Its pong shows how far the peer has read, and
 * gives {@link PathEstimator} a sample. The window is what the estimated rate delivers in the target
 * RTT.
 *
 * <p>A late pong does not show whose data delayed it. So at times the window is cut, as in BBR's
 * ProbeRTT. The delay that remains is not ours, and raises the target.
 */
final class CongestionWindow {
  static final long INITIAL = 16 * 1024;
  static final long MIN = 2 * 1024;
  private static final long MAX = 64 * 1024 * 1024;

  /** Up to this size the window grows without having been used. That saves markers on a LAN. */
  private static final long UNPROVEN_MAX = 256 * 1024;

  private static final long CHUNK_MIN = 1024;

  /** A shorter pause does not end a burst. */
  private static final long PAUSE_NANOS = 10_000_000L;

  /** The share of the bytes in flight that a probe leaves. */
  private static final double PROBE_GAIN = 0.35;

  /** A probe that found no delay can be corrected for so many target RTTs. */
  private static final int CORRECTION_TARGETS = 4;

  /** Below the target, the window grows at least by this factor in each round trip. */
  private static final double GROWTH_MIN = 1.1;

  /** A peer may drop a pong, so a marker is repeated. The interval doubles. */
  private static final long REPEAT_NANOS = 2_000_000_000L;

  private static final int MARKERS_MAX = 64;

  private final ArrayDeque<Marker> markers = new ArrayDeque<>();
  private final Budget markerRate = new Budget(100, 1);
  private final PathEstimator path = new PathEstimator();
  private final RttProbeScheduler scheduler;
  private @Nullable Probe probe;
  private @Nullable TimelyProbe timelyProbe;
  private long window = INITIAL;
  private long sent;
  private long marked;
  private long acknowledged;
  private long acknowledgedBatches;
  private long nonce;
  private long sentAt;
  private long answeredAt;
  private long repeatAt;
  private int repeats;

  // The next rate sample counts the bytes after this position, which was written at this time.
  private long sampleFrom;
  private long sampleSince;

  /** The largest window since the last probe. */
  private long peakWindow = INITIAL;

  /** The first marker after a late pong, unless a timely pong has followed. */
  private long lateNonce = Long.MAX_VALUE;

  /** The first marker of the current burst. */
  private long firstNonce;

  /**
   * A cut of the window. It ends with a marker that is behind {@code position}, fills the window, and
   * was written after the round has drained. The other values are from before the cut.
   */
  private record Probe(long position, Round round, long rttNanos, long window) {}

  /**
   * A probe that found no delay. It may have fallen into a gap of other traffic.
   *
   * @param bytes those in flight with its last marker
   * @param peakWindow the largest window before it
   */
  private record TimelyProbe(long endedAt, long bytes, long loadedNanos, long peakWindow) {}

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

  CongestionWindow(RttProbeScheduler.Group group) {
    scheduler = new RttProbeScheduler(path, group);
  }

  /** Takes a round trip, or an upper bound of one. */
  void measured(long rttNanos) {
    path.measured(rttNanos);
  }

  /** The RTT without our own bulk data; 0 before the first sample. */
  long rttNanos() {
    return path.rttNanos();
  }

  /** The estimated delivery rate. An unused link gets that of the initial window. */
  long bytesPerSecond() {
    return (long) (1e9 * Math.max(path.bytesPerNano(), (double) window / path.targetNanos()));
  }

  /** Whether more bulk data may be written. */
  boolean hasRoom() {
    return sent - acknowledged < window;
  }

  /** The bulk bytes of one write. Each write is a TLS record, which the peer can only read whole. */
  int chunk() {
    return (int) Math.max(CHUNK_MIN, window / (path.isDelayed() ? 8 : 4));
  }

  /**
   * Counts the bulk bytes of a write.
   *
   * @param batches the total bytes of batches up to its end
   * @return the marker to write behind them, or null
   */
  @Nullable
  NoncePing sent(long bytes, long batches, long now) {
    long pause = Math.max(PAUSE_NANOS, rttNanos());
    if (sent == 0 || (markers.isEmpty() && now - sentAt > pause)) {
      firstNonce = sent == 0 || now - answeredAt > pause ? nonce + 1 : firstNonce;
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
    repeatAt = now + ((REPEAT_NANOS + 2 * path.targetNanos()) << repeats);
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
    sample(marker, now);
    repeats = 0;
    answeredAt = now;
    acknowledged = marker.position;
    acknowledgedBatches = marker.batches;
    sampleFrom = marker.position;
    sampleSince = marker.at;
    return true;
  }

  private void sample(Marker marker, long now) {
    long rttNanos = Math.max(1, now - marker.at);
    double rate = (double) marker.bytes / Math.max(rttNanos, marker.writingNanos);
    path.spaced(marker.position - acknowledged, now - answeredAt);
    path.sampled(rttNanos, rate, now);
    if (probe != null) {
      boolean endsFlight = marker.bytes >= marker.window || markers.isEmpty();
      if (endsFlight && marker.position > probe.position && probe.round.isDrained(marker.at)) {
        endProbe(probe, marker, rttNanos, rate);
      } else if (rttNanos > probe.rttNanos) { // the queue was still growing
        probe = new Probe(probe.position, probe.round, rttNanos, probe.window);
      }
      return;
    }
    if (marker.nonce == firstNonce) {
      path.resumed(rttNanos, marker.bytes, now);
      scheduler.measured(now);
    }
    if (timelyProbe != null) {
      correctProbe(timelyProbe, marker, rttNanos, now);
    }
    long target = path.targetNanos();
    lateNonce = rttNanos > path.toleratedNanos() ? Math.min(lateNonce, nonce + 1) : Long.MAX_VALUE;
    boolean staysLate = marker.nonce >= lateNonce;
    if (rttNanos > target) {
      // A short pause makes one round trip late, and its samples too low.
      double estimate = staysLate || rttNanos > 4 * target ? rate : path.bytesPerNano();
      shrink(Math.max(estimate * target, marker.window / 2.0));
    } else {
      grow(marker, rttNanos, rate);
    }
    boolean isCollapsing = staysLate && window <= Math.max(MIN, peakWindow / 2);
    Round round = scheduler.answered(rttNanos, now - answeredAt, isCollapsing, now);
    if (round != null) {
      beginProbe(round, marker, rttNanos);
    }
  }

  private void beginProbe(Round round, Marker marker, long rttNanos) {
    probe = new Probe(sent, round, rttNanos, marker.window);
    double excess = path.isDelayed() ? Math.max(1, (double) rttNanos / path.targetNanos()) : 1;
    shrink(PROBE_GAIN * marker.bytes / excess);
  }

  private void endProbe(Probe ended, Marker marker, long rttNanos, double rate) {
    long before = path.targetNanos();
    if (path.probed(
        rttNanos, marker.position - acknowledged, ended.rttNanos, ended.window < 3 * MIN / 2)) {
      beginProbe(ended.round, marker, rttNanos);
      return;
    }
    probe = null;
    lateNonce = Long.MAX_VALUE;
    long now = marker.at + rttNanos;
    scheduler.measured(now);
    // After a shared round, the queues of the other connections return and look like other traffic.
    timelyProbe = path.isDelayed() || rttNanos > path.targetNanos() || ended.round.isShared()
        ? null
        : new TimelyProbe(now, marker.bytes, ended.rttNanos, peakWindow);
    if (path.targetNanos() > before * 3 / 2) { // the window has shrunk in vain
      window = Math.max(window, peakWindow);
    }
    peakWindow = window;
    grow(marker, rttNanos, rate);
  }

  /** A pong replaces the probe's result if it is late even without the bytes that were added since. */
  private void correctProbe(TimelyProbe ended, Marker marker, long rttNanos, long now) {
    long before = path.targetNanos();
    double addedNanos = Math.max(0, marker.bytes - ended.bytes) / path.bytesPerNano();
    if (now - ended.endedAt >= CORRECTION_TARGETS * before) {
      timelyProbe = null;
    } else if (rttNanos - addedNanos > path.toleratedNanos()) {
      timelyProbe = null;
      path.probed(rttNanos, 0, Math.min(rttNanos, ended.loadedNanos), false);
      if (path.targetNanos() > before) {
        window = Math.max(window, ended.peakWindow);
        peakWindow = Math.max(peakWindow, window);
      }
    }
  }

  private void grow(Marker marker, long rttNanos, double rate) {
    long target = path.targetNanos();
    boolean hasNoQueue = rttNanos <= path.rttNanos() * 5 / 4; // then it doubles, as in slow start
    double nanos =
        hasNoQueue ? target + Math.min(rttNanos / 2, target - rttNanos) : GROWTH_MIN * rttNanos;
    long wanted = (long) Math.max(path.bytesPerNano() * target, rate * nanos);
    long proven = Math.max(4 * marker.bytes, Math.min(2 * window, UNPROVEN_MAX));
    if (path.rttNanos() > PAUSE_NANOS) { // a jump would overflow a router's queue
      proven = Math.min(proven, window + 2 * (marker.position - acknowledged));
    }
    window = Math.max(window, Math.min(MAX, Math.min(wanted, proven)));
    peakWindow = Math.max(peakWindow, window);
  }

  private void shrink(double limit) {
    window = Math.max(MIN, Math.min(window, (long) limit));
  }

  /** How many of the written bytes of batches have arrived. A tail without a marker counts. */
  long delivered(long writtenBatches) {
    return markers.isEmpty() ? writtenBatches : Math.min(writtenBatches, acknowledgedBatches);
  }
}
