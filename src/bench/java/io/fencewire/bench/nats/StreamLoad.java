package io.fencewire.bench.nats;

import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** Messages from a source to a sink, which returns a credit for each step of messages. */
final class StreamLoad {
  private final ContenderPort contender;
  private final LatencySampler latencies;
  private final ArrivalCounter arrivals;
  private final AtomicLong sent = new AtomicLong();
  private String prefix = "t";
  private volatile Runnable onCredit = () -> {};

  StreamLoad(ContenderPort contender, LatencySampler latencies, ArrivalCounter arrivals) {
    this.contender = contender;
    this.latencies = latencies;
    this.arrivals = arrivals;
  }

  /** The names are keys of one topic, for a contender that has keys. */
  void useKeys() {
    prefix = KeyedTopic.PREFIX;
  }

  /** Makes this agent the sink. It checks the order on each topic. */
  void sink(int topics, int step) {
    for (int i = 0; i < topics; i++) {
      long[] next = {i};
      contender.subscribe(prefix + i, body -> {
        BodyFormat.check(body, next[0]);
        next[0] += topics;
        if (arrivals.message() % step == 0) {
          latencies.sample(body);
          contender.publish("credit", body);
        }
      });
    }
  }

  /** Makes this agent the source. */
  void source() {
    contender.subscribe("credit", body -> onCredit.run());
  }

  /**
   * Publishes on the topics in turn, with so many steps in flight. Returns the messages and the nanoseconds, once all are credited.
   */
  String run(int topics, int step, int steps, int millis) throws Exception {
    String[] names = new String[topics];
    Arrays.setAll(names, i -> prefix + i);
    CountDownLatch done = new CountDownLatch(steps);
    long start = System.nanoTime();
    long end = start + millis * 1_000_000L;
    long before = sent.get();
    onCredit = new Runnable() {
      @Override
      public synchronized void run() {
        if (System.nanoTime() > end) {
          done.countDown();
          return;
        }
        long first = sent.getAndAdd(step);
        for (long i = first; i < first + step; i++) {
          contender.publish(names[(int) (i % topics)], BodyFormat.body(i));
        }
      }
    };
    contender.run(() -> {
      for (int i = 0; i < steps; i++) {
        onCredit.run();
      }
    });
    FailureLatch.await(done);
    return (sent.get() - before) + " " + (System.nanoTime() - start);
  }
}
