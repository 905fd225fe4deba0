package io.fencewire.bench.nats;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Callers that each wait for their answer, check it, and call again. */
final class CallLoad {
  /** The topic of stored messages. */
  static final String TOPIC = "kept.x";

  private final ContenderPort contender;
  private final LatencySampler latencies;
  private final AtomicLong sent = new AtomicLong();

  CallLoad(ContenderPort contender, LatencySampler latencies) {
    this.contender = contender;
    this.latencies = latencies;
  }

  /** Calls until the time or the count is reached. Returns the calls and the nanoseconds. */
  String run(String kind, int callers, int millis, int maxCalls) throws Exception {
    BiConsumer<byte[], Consumer<byte[]>> call = callOf(kind);
    CountDownLatch done = new CountDownLatch(callers);
    long start = System.nanoTime();
    long end = start + millis * 1_000_000L;
    long before = sent.get();
    Runnable caller = new Runnable() {
      // Synchronized, so that bodies leave in the order of their numbers.
      @Override
      public synchronized void run() {
        if (System.nanoTime() > end || sent.get() - before >= maxCalls) {
          done.countDown();
          return;
        }
        long number = sent.getAndIncrement();
        call.accept(BodyFormat.body(number), answer -> {
          BodyFormat.check(answer, number);
          latencies.sample(answer);
          run();
        });
      }
    };
    contender.run(() -> {
      for (int i = 0; i < callers; i++) {
        caller.run();
      }
    });
    FailureLatch.await(done);
    return (sent.get() - before) + " " + (System.nanoTime() - start);
  }

  private BiConsumer<byte[], Consumer<byte[]>> callOf(String kind) {
    return switch (kind) {
      case "request" -> contender::request;
      case "job" -> contender::job;
      case "put" -> (body, then) -> contender.put(body, () -> then.accept(body));
      case "store" -> (body, then) -> contender.store(TOPIC, body, () -> then.accept(body));
      case "commit" -> (body, then) -> contender.commit(TOPIC, body, () -> then.accept(body));
      default -> throw new IllegalArgumentException("no such call: " + kind);
    };
  }
}
