package io.fencewire.sim.proof;

import java.util.List;
import java.util.stream.Stream;

/**
 * What fails with a mutant: {@code BackupTest#aMethod}, or {@code replica D1}. It never has a seed,
 * because any change of the product or the simulator changes what a seed means.
 *
 * @param suite the simple name of a test class, or the name of a schedule
 * @param items a method, or rules of which any will do; empty if that is not known
 */
record MutantKiller(String suite, List<String> items) {
  private static final String SYNTAX =
      "\\w+Test(#\\w+)?|[a-z]+( ([A-Z]+\\d+|crash|hang|determinism))*";

  MutantKiller(String suite, String item) {
    this(suite, List.of(item));
  }

  /** Reads what {@link #toString} writes. */
  static MutantKiller parse(String text) {
    if (!text.matches(SYNTAX)) {
      throw new IllegalArgumentException("'" + text
          + "' is neither SomeTest[#method] nor a schedule with its rules, such as 'replica D1'");
    }
    List<String> parts = List.of(text.split("[# ]"));
    return new MutantKiller(parts.get(0), parts.subList(1, parts.size()));
  }

  boolean isTest() {
    return suite.endsWith("Test");
  }

  /** Whether it names a method or a rule. */
  boolean isExact() {
    return !items.isEmpty();
  }

  /** The record after a kill: a method replaces the old one, and a rule joins its schedule's. */
  MutantKiller after(MutantKiller found) {
    return isTest() || !suite.equals(found.suite)
        ? found
        : new MutantKiller(
            suite,
            Stream.concat(items.stream(), found.items.stream()).distinct().toList());
  }

  @Override
  public String toString() {
    return isExact() ? suite + (isTest() ? "#" : " ") + String.join(" ", items) : suite;
  }
}
