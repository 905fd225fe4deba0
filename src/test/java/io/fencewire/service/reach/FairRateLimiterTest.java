package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a relay shares its rate, on a clock of the test. */
class FairRateLimiterTest {
  private static final long SECOND = 1_000_000_000L;

  private final FairRateLimiter pace = new FairRateLimiter(1_000_000);
  private final List<String> gone = new ArrayList<>();
  private long now = 7;

  private FairRateLimiter.Flow flow(String name, int pieces) {
    FairRateLimiter.Flow flow = pace.new Flow();
    for (int i = 0; i < pieces; i++) {
      flow.add(10_000, () -> gone.add(name));
    }
    return flow;
  }

  /** Until nothing waits. */
  private void run() {
    for (long pause = pace.drain(now); pause > 0; pause = pace.drain(now)) {
      now += pause;
    }
  }

  @Test
  void whatWaitsGoesAtTheRate() {
    flow("long", 1_000);
    run();

    assertThat(gone).hasSize(1_000);
    assertThat(now).isBetween(9 * SECOND, 10 * SECOND);
  }

  @Test
  void aRestGivesNoMoreThanAShortBurst() {
    flow("before", 10);
    run();
    now += 3_600 * SECOND;
    flow("after", 100);
    pace.drain(now);

    assertThat(gone).filteredOn("after"::equals).hasSize(6);
  }

  @Test
  void flowsTakeTurns() {
    flow("a", 300);
    flow("b", 300);
    flow("c", 3);
    run();

    assertThat(gone.subList(0, 9)).containsExactly("a", "b", "c", "a", "b", "c", "a", "b", "c");
    assertThat(gone.subList(9, 109)).filteredOn("a"::equals).hasSize(50);
  }

  @Test
  void aWordDoesNotWaitBehindALongStream() {
    flow("long", 1_000);
    now += pace.drain(now);
    gone.clear();
    flow("word", 1);
    run();

    assertThat(gone.subList(0, 2)).contains("word");
  }

  @Test
  void aFlowOfSmallPiecesHasAsManyBytesAsOneOfLargeOnes() {
    FairRateLimiter.Flow small = pace.new Flow();
    for (int i = 0; i < 1_000; i++) {
      small.add(1_000, () -> gone.add("small"));
    }
    flow("large", 100);
    run();

    assertThat(gone.subList(0, 550)).filteredOn("large"::equals).hasSize(50);
  }

  @Test
  void aFlowThatRestedDoesNotKeepTheOthersWaiting() {
    FairRateLimiter.Flow rested = flow("rested", 1);
    FairRateLimiter.Flow busy = flow("busy", 1_000);
    run();
    gone.clear();
    for (int i = 0; i < 100; i++) {
      busy.add(10_000, () -> gone.add("busy"));
      rested.add(10_000, () -> gone.add("rested"));
    }
    run();

    assertThat(gone.subList(0, 20)).filteredOn("busy"::equals).hasSize(10);
  }

  @Test
  void whatIsClearedTakesNoTime() {
    flow("over", 1_000).clear();
    flow("next", 1);

    assertThat(pace.drain(now)).isZero();
    assertThat(gone).containsExactly("next");
  }
}
