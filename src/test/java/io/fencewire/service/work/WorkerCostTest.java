package io.fencewire.service.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** What a job adds to a worker's time spent. */
class WorkerCostTest {
  private static final long MILLI = 1_000_000;
  private static final PeerId FIRST = PeerId.parse("01".repeat(32));
  private static final PeerId SECOND = PeerId.parse("02".repeat(32));

  /** A connection's first RTT may be measured on a busy CPU. */
  @Test
  void jobsAreSharedIfTheRttEstimateExceedsTheirLatency() {
    WorkerPool pool = new WorkerPool(0);
    pool.add(FIRST, true, 0);
    int ofSecond = 0;
    for (long now = 0; now < 1_000 * MILLI; now += MILLI) {
      WorkerState worker = Objects.requireNonNull(pool.choose(List.of(), now));
      pool.add(SECOND, true, now + MILLI / 2); // it starts with the time of the job in flight
      pool.end(worker, now, null, 20 * MILLI, now + MILLI);
      ofSecond += worker.peer().equals(SECOND) ? 1 : 0;
    }

    assertThat(ofSecond).isBetween(450, 550);
  }
}
