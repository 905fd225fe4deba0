package io.fencewire.bench.nats;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;

/**
 * A body has 100 bytes: a number, the time of sending, and filler. On Linux, {@link System#nanoTime} is the same clock in all processes.
 */
final class BodyFormat {
  static final int SIZE = 100;
  private static final int HEAD = 2 * Long.BYTES;
  private static final byte[] FILLER = new byte[SIZE];

  static {
    new Random(1).nextBytes(FILLER);
  }

  private BodyFormat() {}

  static byte[] body(long number) {
    return ByteBuffer.wrap(FILLER.clone())
        .putLong(number)
        .putLong(System.nanoTime())
        .array();
  }

  static long number(byte[] body) {
    return ByteBuffer.wrap(body).getLong();
  }

  static long ageNanos(byte[] body) {
    return System.nanoTime() - ByteBuffer.wrap(body).getLong(Long.BYTES);
  }

  /** Fails the row unless this is the whole message of that number. */
  static void check(byte[] body, long number) {
    if (number(body) != number || !Arrays.equals(body, HEAD, body.length, FILLER, HEAD, SIZE)) {
      FailureLatch.fail(
          "expected message " + number + ", got " + number(body) + " of " + body.length + " bytes");
    }
  }
}
