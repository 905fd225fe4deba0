package io.fencewire.bench.nats;

import java.util.BitSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One reading of stored messages, which must all arrive. Each kind returns the nanoseconds to the last message and to "caught up".
 */
final class HistoryLoad {
  private final ContenderPort contender;
  private final int count;
  private final CountDownLatch done = new CountDownLatch(1);
  private final AtomicInteger received = new AtomicInteger();
  private final BitSet numbers = new BitSet();
  private final long start = System.nanoTime();
  private long lastNanos;
  private long caughtUpNanos;

  HistoryLoad(ContenderPort contender, int count) {
    this.contender = contender;
    this.count = count;
  }

  /** A named reader has no "caught up": it ends with the last message. */
  String read(String topic, int commitMillis) throws Exception {
    return finish(contender.read(topic, "r" + start, commitMillis, body -> {
      if (take(body, true)) {
        caughtUp();
      }
    }));
  }

  String replay(String topic) throws Exception {
    return finish(contender.replay(topic, body -> take(body, true), this::caughtUp));
  }

  /** The keys of a table come in any order. */
  String watch() throws Exception {
    contender.watch(body -> take(body, false), this::caughtUp);
    return finish(() -> {});
  }

  /** Checks a message, and returns whether it is the last. */
  private boolean take(byte[] body, boolean isOrdered) {
    int index = received.getAndIncrement();
    long number = BodyFormat.number(body);
    BodyFormat.check(body, isOrdered ? index : number);
    numbers.set((int) number);
    boolean isLast = index == count - 1;
    if (isLast) {
      lastNanos = System.nanoTime() - start;
    }
    return isLast;
  }

  private void caughtUp() {
    caughtUpNanos = System.nanoTime() - start;
    if (received.get() != count || numbers.nextClearBit(0) != count) {
      FailureLatch.fail("caught up with " + received + " of " + count);
    }
    done.countDown();
  }

  private String finish(AutoCloseable reading) throws Exception {
    try (reading) {
      FailureLatch.await(done);
    }
    return lastNanos + " " + caughtUpNanos;
  }
}
