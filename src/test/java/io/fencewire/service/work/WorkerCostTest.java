package io.fencewire.service.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a job adds to a worker's time spent. */
class WorkerCostTest {
  private static final long MILLI = 1_000_000;
  private static final PeerId FIRST = PeerId.parse("01".repeat(32));
  private static final PeerId SECOND = PeerId.parse("02".repeat(32));

  /** A connection's first RTT may be measured on a busy CPU. */
  @ParameterizedTest
  @ValueSource(longs = {3 * MILLI / 2, 20 * MILLI})
  void jobsAreSharedIfTheRttEstimateExceedsTheirLatency(long rtt) {
    WorkerPool pool = new WorkerPool(0);
    pool.add(FIRST, true, 0);
    int ofSecond = 0;
    for (long now = 0; now < 1_000 * MILLI; now += MILLI) {
      WorkerState worker = Objects.requireNonNull(pool.choose(List.of(), now));
      pool.add(SECOND, true, now + MILLI / 2); // it starts with the time of the job in flight
      pool.end(worker, now, null, rtt, now + MILLI);
      ofSecond += worker.peer().equals(SECOND) ? 1 : 0;
    }

    assertThat(ofSecond).isBetween(450, 550);
  }

  @Test
  void aSlowWorkerGetsFewJobsIfItsRttEstimateIsFarTooHigh() {
    WorkerPool pool = new WorkerPool(0);
    pool.add(FIRST, true, 0);
    pool.add(SECOND, true, 0);
    int ofSlow = 0;
    long now = 0;
    for (int job = 0; job < 1_000; job++) {
      WorkerState worker = Objects.requireNonNull(pool.choose(List.of(), now));
      boolean isSlow = worker.peer().equals(SECOND);
      long begun = now;
      now += isSlow ? 20 * MILLI : MILLI;
      pool.end(worker, begun, null, isSlow ? 89 * MILLI : 0, now);
      ofSlow += isSlow ? 1 : 0;
    }

    assertThat(ofSlow).isBetween(25, 100);
  }
}
