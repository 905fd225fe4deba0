package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class RuleKindTest {
  private final RuleScanner scanner = new RuleScanner();

  @Test
  void everyRuleOfEveryScheduleHasAKind() {
    assertThat(Schedules.names().stream()
            .flatMap(schedule -> scanner.rules(schedule).stream()
                .filter(rule -> RuleKind.of(schedule, rule).isEmpty())
                .map(rule -> schedule + " " + rule)))
        .as("rules without a row in RuleKind")
        .isEmpty();
  }

  @Test
  void theRulesOfAScheduleIncludeThoseOfItsCheckers() {
    assertThat(scanner.rules("node")).contains("L1", "S2", "S10", "hang").doesNotContain("L4");
    assertThat(scanner.rules("reader")).contains("L4", "D2");
  }

  @Test
  void anIdCanHaveAnotherKindInAnotherSchedule() {
    assertThat(RuleKind.of("node", "L1")).contains(RuleKind.STALL);
    assertThat(RuleKind.of("reader", "L1")).contains(RuleKind.LOSS);
    assertThat(RuleKind.of("toy", "L1")).isEmpty();
  }

  @Test
  void aMisspeltRuleIsRefused() {
    RuleKind.requireKnown(List.of("node", "reader"), List.of("L4", "crash"));
    assertThatThrownBy(() -> RuleKind.requireKnown(List.of("node"), List.of("L1", "L4")))
        .hasMessage("there is no rule 'L4' in node");
  }
}
