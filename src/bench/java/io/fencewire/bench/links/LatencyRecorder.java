package io.fencewire.bench.links;

import static io.fencewire.bench.links.MeasureClock.now;
import static io.fencewire.bench.links.MeasureClock.until;

import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Durations in seconds. A failure counts as an infinite one. */
final class LatencyRecorder {
  private final Queue<Double> samples = new LinkedBlockingQueue<>();
  private final AtomicInteger calls = new AtomicInteger();
  private volatile boolean reported;

  void add(double seconds) {
    samples.add(seconds);
  }

  /** Records the age of a body from {@link TrafficGenerator#body}. */
  void addAge(Buffer body) {
    add(now() - body.getDouble(0));
  }

  void time(Future<?> call) {
    double start = now();
    calls.incrementAndGet();
    call.onComplete(end -> add(end.succeeded() ? now() - start : Double.POSITIVE_INFINITY));
  }

  int size() {
    return samples.size();
  }

  boolean isReported() {
    return reported;
  }

  double quantileMillis(double quantile) {
    List<Double> sorted = samples.stream().sorted().toList();
    return sorted.isEmpty()
        ? Double.POSITIVE_INFINITY
        : 1000 * sorted.get((int) Math.round(quantile * (sorted.size() - 1)));
  }

  /** Waits for open calls, then adds the median, the 95th percentile and the failure rate. */
  void report(FigureList figures, String name) {
    reported = true;
    until(7, () -> size() >= calls.get());
    figures.put(name + "_p50_ms", quantileMillis(.5));
    figures.put(name + "_p95_ms", quantileMillis(.95));
    if (calls.get() > 0) {
      long failed = samples.stream().filter(sample -> sample.isInfinite()).count();
      figures.put(name + "_failed_pct", 100. * failed / calls.get());
    }
  }
}
