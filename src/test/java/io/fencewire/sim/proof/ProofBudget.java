package io.fencewire.sim.proof;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Divides the proof's time among schedules that run one after the other. Each gets its part of the
 * time that is left, so all later ones share an overrun.
 *
 * @param schedules in the order in which they run
 * @param changed those that are known to test changed code
 */
record ProofBudget(Duration total, List<String> schedules, Set<String> changed) {
  /** These test the two main claims, with the most kinds of faults. */
  private static final Set<String> BROAD = Set.of("node", "replica", "operations");

  private static final int BROAD_FACTOR = 4;
  private static final int CHANGED_FACTOR = 3;

  /** The time for a schedule that starts when so much has been spent. */
  Duration share(String schedule, Duration spent) {
    int weights = schedules.stream()
        .skip(schedules.indexOf(schedule))
        .mapToInt(this::weight)
        .sum();
    Duration left = total.minus(spent);
    return left.isNegative()
        ? Duration.ZERO
        : left.multipliedBy(weight(schedule)).dividedBy(weights);
  }

  int weight(String schedule) {
    return (BROAD.contains(schedule) ? BROAD_FACTOR : 1)
        * (changed.contains(schedule) ? CHANGED_FACTOR : 1);
  }
}
