package io.fencewire.bus.message;

/**
 * What a server has measured of one connection, for gossip.
 *
 * @param written the total bytes of batches that have left for the kernel
 * @param delivered those that the peer has read
 * @param rttNanos the RTT without our own bulk data
 * @param bytesPerSecond the estimated rate to the peer
 * @param isReceiving whether a part of a frame has just arrived
 */
public record LinkStatus(
    long written, long delivered, long rttNanos, long bytesPerSecond, boolean isReceiving) {
  /** The limit of {@link #queueBytes}. */
  public static final int QUEUE_MAX = 128 * 1024;

  private static final int QUEUE_MIN = 4 * 1024;

  /** A link that was not measured counts as fast. */
  public static final LinkStatus UNKNOWN = new LinkStatus(0, 0, 0, Integer.MAX_VALUE, false);

  /** How many bytes gossip may queue at the server: a quarter of a second. */
  public int queueBytes() {
    return (int) Math.max(QUEUE_MIN, Math.min(QUEUE_MAX, bytesPerSecond / 4));
  }

  /** Progress is reported in steps of this size. */
  public int stepBytes() {
    return queueBytes() / 4;
  }

  /** Whether it differs enough from an earlier status to be reported. */
  public boolean isNewsAfter(LinkStatus earlier) {
    int step = Math.min(stepBytes(), earlier.stepBytes());
    return isReceiving
        || written - earlier.written >= step
        || delivered - earlier.delivered >= step
        || differs(rttNanos, earlier.rttNanos)
        || differs(bytesPerSecond, earlier.bytesPerSecond);
  }

  private static boolean differs(long one, long other) {
    return Math.abs(one - other) > Math.min(one, other) / 2;
  }
}
