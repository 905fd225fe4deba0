package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The work for one message grows with neither the size nor the age of a network. */
@Tag("slow")
class WorkGrowthTest {
  private static final double GROWTH_MAX = 1.15;

  /** The calls of each method in an idle minute, and the further ones for the messages of another. */
  private record Work(Map<String, Long> idle, Map<String, Long> messages) {}

  @SuppressWarnings("unchecked") // the meter's class is that of another loader
  private static Work measure(int devices, int finishedLogs) throws ReflectiveOperationException {
    var meter = (BiFunction<Integer, Integer, List<Map<String, Long>>>)
        new CallCounter().loadClass(WorkMeter.class.getName()).getConstructor().newInstance();
    List<Map<String, Long>> minutes = meter.apply(devices, finishedLogs);
    return new Work(minutes.get(0), minus(minutes.get(1), minutes.get(0)));
  }

  private static Map<String, Long> minus(Map<String, Long> calls, Map<String, Long> fewer) {
    Map<String, Long> rest = new HashMap<>(calls);
    fewer.forEach((method, count) -> rest.merge(method, -count, Long::sum));
    return rest;
  }

  private static long sum(Map<String, Long> calls) {
    return calls.values().stream().mapToLong(Long::longValue).sum();
  }

  private static void assertNoGrowth(Map<String, Long> before, Map<String, Long> after) {
    assertThat(sum(before)).isGreaterThan(1_000L * WorkMeter.MESSAGES);
    assertThat(sum(after))
        .as(
            "the calls; these have grown most: %s",
            minus(after, before).entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(40)
                .toList())
        .isLessThan(Math.round(GROWTH_MAX * sum(before)));
  }

  @Test
  void aMessageCostsTheSameInALargerFleet() throws ReflectiveOperationException {
    assertNoGrowth(measure(10, 0).messages, measure(80, 0).messages);
  }

  @Test
  void finishedLogsCostNeitherAMessageNorAnIdleSecondAnything()
      throws ReflectiveOperationException {
    Work young = measure(2, 0);
    Work old = measure(2, 2_000);

    assertNoGrowth(young.idle, old.idle);
    assertNoGrowth(young.messages, old.messages);
  }
}
