package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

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

  @Test
  void aValidatorTimeoutAtTheStartOfALogIsReported() {
    assertThat(new GossipSchedule(1012).run()).isEmpty();
  }
}
