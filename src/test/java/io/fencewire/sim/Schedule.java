package io.fencewire.sim;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A world whose course is decided by choices alone, and the rules that must hold in it. */
public interface Schedule {
  /** What the line that reproduces a failure calls it, for example {@code node}. */
  String name();

  /** How many consecutive seeds cover all its cases. The proof runs at least so many. */
  default int cases() {
    return 1;
  }

  /** This schedule with only these rules checked, or with all if none is given. */
  default Schedule checking(List<String> rules) {
    return new RuleFilter(this, List.copyOf(rules));
  }

  /** The rules that it checks besides crashes, hangs and determinism; empty if it checks all. */
  default List<String> checkedRules() {
    return List.of();
  }

  /** Lets the world run its course; null if every rule held, else the first that did not. */
  @Nullable
  Violation run(Choices choices, Trace trace);
}
