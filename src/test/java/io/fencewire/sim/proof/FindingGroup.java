package io.fencewire.sim.proof;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The seeds of one schedule that broke the same rule.
 *
 * @param findings with the lowest seed first
 */
record FindingGroup(List<Finding> findings) {
  private static final int SEEDS_SHOWN = 5;

  /** Groups findings, and sorts the groups by kind, schedule and rule. */
  static List<FindingGroup> of(Collection<Finding> findings) {
    return findings.stream()
        .sorted(Comparator.comparingLong(Finding::seed))
        .collect(
            Collectors.groupingBy(one -> List.of(one.schedule(), one.violation().rule())))
        .values()
        .stream()
        .map(FindingGroup::new)
        .sorted(Comparator.comparing(FindingGroup::kind)
            .thenComparing(group -> group.first().schedule())
            .thenComparing(FindingGroup::rule))
        .toList();
  }

  Finding first() {
    return findings.get(0);
  }

  String rule() {
    return first().violation().rule();
  }

  /** A rule that the table lacks counts as the worst kind. */
  RuleKind kind() {
    return RuleKind.of(first().schedule(), rule()).orElse(RuleKind.LOSS);
  }

  String firstSeeds() {
    return findings.stream()
        .limit(SEEDS_SHOWN)
        .map(finding -> String.valueOf(finding.seed()))
        .collect(Collectors.joining(", "));
  }
}
