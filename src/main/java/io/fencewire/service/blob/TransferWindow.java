package io.fencewire.service.blob;

import java.util.ArrayDeque;

/**
 * Limits the bytes that are requested from one source. The window holds what the link delivers in two round trips and a
 * short delay. A slow link gets short slices, because messages and other replies wait for a slice that has begun.
 */
final class TransferWindow {
  private static final int SLICE_MIN = 4 * 1024;
  private static final int MIN = 2 * SLICE_MIN;
  private static final int INITIAL = 8 * SLICE_MIN;
  private static final int MAX = PieceScheduler.OPEN_PIECES_MAX * BlobLayout.PIECE_BYTES;
  private static final long QUEUE_MILLIS = 200;
  private static final long TIMEOUT_MIN_MILLIS = 6_000;
  private static final long TIMEOUT_MAX_MILLIS = 60_000;
  private static final int RTT_SAMPLES = 3;

  private final ArrayDeque<Long> idleRtts = new ArrayDeque<>();
  private long window = INITIAL;
  private long inFlight;
  private long sliceMillis;

  /** Takes the round trip of a status request, which overtakes the slices. */
  void measuredIdle(long rttMillis) {
    idleRtts.add(rttMillis);
    if (idleRtts.size() > RTT_SAMPLES) {
      idleRtts.remove();
    }
  }

  private long idleRttMillis() {
    return idleRtts.stream().mapToLong(Long::longValue).min().orElse(0);
  }

  boolean hasRoom() {
    return inFlight < window;
  }

  boolean isIdle() {
    return inFlight == 0;
  }

  /** The size of the next request. */
  int sliceBytes() {
    return (int) Math.max(SLICE_MIN, Math.min(BlobLayout.PIECE_BYTES, window / 4));
  }

  long timeoutMillis() {
    return Math.min(
        TIMEOUT_MAX_MILLIS, TIMEOUT_MIN_MILLIS + 4 * Math.max(sliceMillis, idleRttMillis()));
  }

  void sent(int bytes) {
    inFlight += bytes;
  }

  /** In one round trip, this scales the window by the ratio of the allowed delay to the measured one. */
  void received(int bytes, long rttMillis) {
    if (rttMillis < idleRttMillis()) {
      measuredIdle(rttMillis); // the first status request may have waited for a handshake
    }
    double growthMax = inFlight >= window / 4 ? 1.5 : 0; // an unused window has proved nothing
    double ratio = (2.0 * idleRttMillis() + QUEUE_MILLIS) / Math.max(1, rttMillis);
    window = Math.max(
        MIN,
        Math.min(MAX, window + (long) (bytes * Math.max(-0.5, Math.min(growthMax, ratio - 1)))));
    inFlight -= bytes;
    sliceMillis = (3 * sliceMillis + rttMillis) / 4;
  }

  /** Starts small again after a pause, as TCP does. Otherwise many new fetches would fill an old window at once. */
  void restart() {
    window = Math.min(window, INITIAL);
  }

  /** All requests in flight are given up after so long. A very slow link then gets more time. */
  void reset(long waitedMillis) {
    window = MIN;
    inFlight = 0;
    sliceMillis = Math.max(sliceMillis, waitedMillis / 2);
  }
}
