package io.fencewire.sim.proof;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the proof runs; each is a system property {@code proof.NAME}.
 *
 * @param time for all schedules together, from {@code proof.minutes}
 * @param rules the rules to check; empty for all
 * @param from the first seed of each schedule; empty to resume
 * @param base the revision for {@link ChangedFiles#since}
 * @param threads how many seeds at a time
 * @param shrinkTime for minimising all failures together, from {@code proof.shrink.seconds}
 */
record ProofOptions(
    Duration time,
    List<String> schedules,
    List<String> rules,
    Optional<Long> from,
    String base,
    int threads,
    Duration shrinkTime) {
  static ProofOptions ofSystem() {
    double minutes = property("minutes").map(Double::parseDouble).orElse(30.0);
    return new ProofOptions(
        Duration.ofMillis((long) (minutes * 60_000)),
        property("schedules").map(ProofOptions::list).orElse(Schedules.names()),
        list(property("rules").orElse("")),
        property("from").map(Long::parseLong),
        property("base").orElse(""),
        property("threads")
            .map(Integer::parseInt)
            .orElse(Runtime.getRuntime().availableProcessors()),
        Duration.ofSeconds(property("shrink.seconds").map(Long::parseLong).orElse(120L)));
  }

  /** Whether a violation of this rule counts. */
  boolean checks(String schedule, String rule) {
    return rules.isEmpty()
        || rules.contains(rule)
        || RuleKind.of(schedule, rule).equals(Optional.of(RuleKind.CRASH));
  }

  /** The names between commas. */
  static List<String> list(String names) {
    return Stream.of(names.split(","))
        .map(String::strip)
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }

  /** Maven passes a property that is not set as an empty one. */
  private static Optional<String> property(String name) {
    return Optional.of(System.getProperty("proof." + name, "")).filter(value -> !value.isEmpty());
  }
}
