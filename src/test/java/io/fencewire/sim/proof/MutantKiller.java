package io.fencewire.sim.proof;

/**
 * What fails with a mutant: {@code BackupTest#aMethod}, or {@code replica 17}.
 *
 * @param suite the simple name of a test class, or the name of a schedule
 * @param item a method or a seed; empty if it is not known
 */
record MutantKiller(String suite, String item) {
  static final String SYNTAX = "(\\w+Test(#\\w+)?|[a-z]+( \\d{1,18})?)";

  /** Reads what {@link #toString} writes. */
  static MutantKiller parse(String text) {
    if (!text.matches(SYNTAX)) {
      throw new IllegalArgumentException(
          "'" + text + "' is neither SomeTest[#method] nor a schedule with an optional seed");
    }
    String[] parts = text.split("[# ]");
    return new MutantKiller(parts[0], parts.length == 1 ? "" : parts[1]);
  }

  boolean isTest() {
    return suite.endsWith("Test");
  }

  /** Whether it names one method or seed. */
  boolean isExact() {
    return !item.isEmpty();
  }

  @Override
  public String toString() {
    return isExact() ? suite + (isTest() ? "#" : " ") + item : suite;
  }
}
