package io.fencewire.bench.nats;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** One pass over a backlog in batches. Each message must arrive once, and in the order of its key. */
final class BatchLoad implements BatchHandler {
  private static final ScheduledExecutorService TIMER =
      Executors.newSingleThreadScheduledExecutor();

  private final int count;
  private final int batchSize;
  private final int commitMillis;
  private final int[] arrivedByKey;
  private final CountDownLatch done = new CountDownLatch(1);
  private int committed;
  private int calls;
  private long firstNanos;
  private long lastNanos;

  /** A message's key is its number modulo {@code keys}. */
  BatchLoad(int count, int batchSize, int commitMillis, int keys) {
    this.count = count;
    this.batchSize = batchSize;
    this.commitMillis = commitMillis;
    arrivedByKey = new int[keys];
  }

  @Override
  public CompletableFuture<?> handle(List<byte[]> bodies) {
    check(bodies);
    int size = bodies.size();
    return CompletableFuture.runAsync(() -> commit(size), this::delay);
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The task completes a future of its own.
  private void delay(Runnable task) {
    if (commitMillis == 0) {
      task.run();
    } else {
      TIMER.schedule(task, commitMillis, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void check(List<byte[]> bodies) {
    if (calls++ == 0) {
      firstNanos = System.nanoTime();
    }
    if (bodies.size() > batchSize) {
      FailureLatch.fail("a batch has " + bodies.size() + " messages; the limit is " + batchSize);
    }
    long keys = arrivedByKey.length;
    for (byte[] body : bodies) {
      int key = (int) (BodyFormat.number(body) % keys);
      BodyFormat.check(body, key + keys * arrivedByKey[key]++);
    }
  }

  private synchronized void commit(int size) {
    committed += size;
    if (committed == count) {
      lastNanos = System.nanoTime();
      done.countDown();
    }
  }

  /** Waits for the last commit. Returns the clock at the first call and at that commit, and the calls. */
  String finish(AutoCloseable reading) throws Exception {
    try (reading) {
      FailureLatch.await(done);
    }
    return firstNanos + " " + lastNanos + " " + calls;
  }
}
