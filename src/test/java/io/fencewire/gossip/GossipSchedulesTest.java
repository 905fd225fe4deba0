package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Whatever happens to a network, each subscriber hears each message once and in order, or is told.
 */
class GossipSchedulesTest {
  private static final long SCHEDULES = 40L * Integer.getInteger("sim.times", 1);

  @Test
  @Tag("slow")
  void noScheduleBreaksThePromise() {
    assertThat(LongStream.range(0, SCHEDULES)
            .mapToObj(seed -> new GossipSchedule(seed).run())
            .filter(problem -> !problem.isEmpty())
            .findFirst())
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "329, a replay fetches one transaction from two logs",
    "447, a publish times out behind slow signatures",
    "459, a gap waits for a JVM that has left and for the second JVM of a peer",
    "1012, a validator times out at the start of a log",
    "1527, a transaction times out before it is published",
    "13842, only a node that is no peer still has a lost last batch",
    "966261984, the last batch of a log is lost and then evicted everywhere"
  })
  @Tag("slow")
  void aRareScheduleKeepsThePromise(long seed, String what) {
    assertThat(new GossipSchedule(seed).run()).as(what).isEmpty();
  }
}
