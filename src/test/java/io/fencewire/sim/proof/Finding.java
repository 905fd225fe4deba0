package io.fencewire.sim.proof;

import io.fencewire.sim.Violation;
import java.util.List;

/**
 * A seed that broke a rule.
 *
 * @param schedule the name of the schedule
 * @param checkedRules empty if all were checked
 */
record Finding(String schedule, List<String> checkedRules, long seed, Violation violation) {
  /** Of a run that checks all rules. */
  Finding(String schedule, long seed, Violation violation) {
    this(schedule, List.of(), seed, violation);
  }

  /** One line that says what happened, on which revision, and how to see it again. */
  String line() {
    return "%s schedule %d on %s broke %s -- again, with its trace: %s"
        .formatted(
            schedule, seed, Revision.current(), violation.toString().replace('\n', ' '), command());
  }

  /** The command that prints its trace. */
  String command() {
    return "mvn -q test -Dtest=ReplaySeedTest -Dsim.schedule=%s -Dsim.seed=%d"
            .formatted(schedule, seed)
        + (checkedRules.isEmpty() ? "" : " -Dsim.rules=" + String.join(",", checkedRules));
  }
}
