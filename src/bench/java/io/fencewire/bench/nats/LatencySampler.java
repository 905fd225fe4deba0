package io.fencewire.bench.nats;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/** Keeps the latencies of the last 65,536 messages. */
final class LatencySampler {
  private final int[] nanos = new int[1 << 16];
  private final AtomicInteger count = new AtomicInteger();

  void sample(byte[] body) {
    long age = BodyFormat.ageNanos(body);
    nanos[count.getAndIncrement() % nanos.length] = (int) Math.min(age, Integer.MAX_VALUE);
  }

  /** Returns the median and the p99 in nanoseconds, and starts again. */
  String drain() {
    int[] all = Arrays.copyOf(nanos, Math.max(1, Math.min(count.getAndSet(0), nanos.length)));
    Arrays.sort(all);
    return all[all.length / 2] + " " + all[all.length * 99 / 100];
  }
}
