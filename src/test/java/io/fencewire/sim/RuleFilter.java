package io.fencewire.sim;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A schedule that checks only some of its rules, or all if none is given. A violation of another one
 * is noted in the trace, and the run goes on. A crash always counts, unless a violation came first.
 */
record RuleFilter(Schedule schedule, List<String> checkedRules) implements Schedule {
  @Override
  public String name() {
    return schedule.name();
  }

  @Override
  public int cases() {
    return schedule.cases();
  }

  @Override
  public Schedule checking(List<String> rules) {
    return schedule.checking(rules);
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    FilteredChoices filtered = new FilteredChoices(choices, checkedRules);
    try {
      Violation found = schedule.run(filtered, trace);
      // A schedule without a world returns any violation.
      return found != null && filtered.checks(found.rule()) ? found : null;
    } catch (EndlessWaitException e) {
      return null;
    } catch (RuntimeException | AssertionError e) {
      // A violation stops the world, so a script that goes on finds its results missing.
      if (filtered.violation == null) {
        throw e;
      }
      return filtered.violation;
    }
  }

  /** Carries the rules to the world, which a schedule builds from its choices, and its violation back. */
  static final class FilteredChoices implements Choices {
    private final Choices choices;
    private final List<String> rules;
    private @Nullable Violation violation;

    private FilteredChoices(Choices choices, List<String> rules) {
      this.choices = choices;
      this.rules = rules;
    }

    void found(Violation first) {
      violation = first;
    }

    boolean checks(String rule) {
      return rules.isEmpty() || rule.equals(Violation.CRASH) || rules.contains(rule);
    }

    @Override
    public int pick(int bound) {
      return choices.pick(bound);
    }

    @Override
    public int inTurn(int bound) {
      return choices.inTurn(bound);
    }
  }

  /** Ends a run whose script waits for a rule that is not checked, and does not come to hold. */
  static final class EndlessWaitException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }
}
