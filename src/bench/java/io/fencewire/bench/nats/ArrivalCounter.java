package io.fencewire.bench.nats;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Counts the messages and jobs that arrive at an agent. */
final class ArrivalCounter {
  static final int WORKERS = 4;

  private final AtomicLong received = new AtomicLong();
  private final AtomicLongArray jobs = new AtomicLongArray(WORKERS);

  /** Counts a message, and returns the total. */
  long message() {
    return received.incrementAndGet();
  }

  void job(int worker) {
    jobs.incrementAndGet(worker);
    received.incrementAndGet();
  }

  /** Fails the row unless exactly so many have arrived within about 30 seconds. */
  void expect(int total) throws InterruptedException {
    for (int i = 0; i < 15_000 && received.get() < total; i++) {
      Thread.sleep(2);
    }
    if (received.get() != total) {
      FailureLatch.fail(received + " of " + total + " arrived");
    }
  }

  /** Fails the row if a worker had no job. */
  void expectAllWorkers() {
    for (int i = 0; i < WORKERS; i++) {
      if (jobs.get(i) == 0) {
        FailureLatch.fail("jobs by worker: " + jobs);
      }
    }
  }
}
