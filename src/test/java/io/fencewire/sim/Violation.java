package io.fencewire.sim;

/**
 * A rule that did not hold.
 *
 * @param rule its short name: an id such as D1, or {@link #CRASH}
 * @param atNanos when, on the schedule's clock
 * @param what what was seen, in a sentence
 */
public record Violation(String rule, long atNanos, String what) {
  /** The rule that is broken when the code under test throws, or fails an assertion of its own. */
  public static final String CRASH = "crash";

  @Override
  public String toString() {
    return "%s at %.6f s: %s".formatted(rule, atNanos / 1e9, what);
  }
}
