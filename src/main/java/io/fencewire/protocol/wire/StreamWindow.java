package io.fencewire.protocol.wire;

import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The receive window of a stream. Each time a distant peer uses the whole window and waits for
 * credit, the window doubles, until it covers one round trip. A larger one would only delay
 * everything else on the connection.
 */
public final class StreamWindow {
  /** How much room there is at first. */
  public static final int SIZE = 256 * 1024;

  /** How much there is at most, whatever the peer may say. */
  public static final int SIZE_MAX = 4 * 1024 * 1024;

  /** So many bytes can come in a millisecond: 50 MB a second. */
  private static final int BYTES_PER_MILLI = 50_000;

  /**
   * The peer is told whenever the application has taken so many more bytes, however large our
   * window is. A peer without memory for more than the first room would otherwise wait for ever.
   */
  private static final int TOLD_BYTES = SIZE / 4;

  private long size = SIZE;
  private long told;
  private long arrived;
  private long limitBefore;

  // What the peer lets us send.
  private long reach = SIZE;
  private long allowed;

  // How far the peer is: the time from a word of ours to the first byte that it has allowed.
  private boolean measures;
  private long measuredFrom;
  private long measuredAt;
  private long lastSampleNanos = Long.MAX_VALUE;

  /** The lower of the last two samples: a pause makes one long, and a longer path makes all. */
  private long roundTripNanos = Long.MAX_VALUE;

  /** What both directions take beyond their first room. */
  public long grown() {
    return size - SIZE + reach - SIZE;
  }

  /**
   * The peer has room for more; answers how far we may send, in all. What the peer does not read
   * waits here. So more than the first room takes memory of ours, however much the peer has.
   *
   * @param mayGrow is asked for the memory of so many more bytes
   */
  public long allowed(StreamCredit credit, LongPredicate mayGrow) {
    long room = Math.min(credit.room(), SIZE_MAX);
    if (room > reach && mayGrow.test(room - reach)) {
      reach = room;
    }
    allowed = Math.max(allowed, credit.taken() + Math.min(room, reach));
    return allowed;
  }

  /** More bytes have come. */
  public void arrived(int bytes, long now) {
    arrived += bytes;
    if (measures && arrived > measuredFrom) {
      measures = false;
      roundTripNanos = Math.min(lastSampleNanos, now - measuredAt);
      lastSampleNanos = now - measuredAt;
    }
  }

  /**
   * The application has taken so much.
   *
   * @param taken so many bytes, and one more for the end
   * @param mayGrow is asked for the memory of so many more bytes
   * @return what the peer is to be told, or null if it has room enough
   */
  public @Nullable StreamCredit taken(
      long stream, long taken, boolean last, long now, LongPredicate mayGrow) {
    if (taken == told || (taken - told < TOLD_BYTES && !last)) {
      return null;
    }
    boolean waits = arrived <= limitBefore; // nothing has come that our last word has allowed
    limitBefore = told + size;
    if (waits && !last && size < useful() && mayGrow.test(size)) {
      size *= 2;
    }
    if (!measures) {
      measures = true;
      measuredFrom = limitBefore;
      measuredAt = now;
    }
    told = taken;
    return new StreamCredit(stream, taken, size);
  }

  private long useful() {
    return roundTripNanos == Long.MAX_VALUE
        ? 0
        : Math.min(SIZE_MAX, roundTripNanos / 1_000_000 * BYTES_PER_MILLI);
  }
}
