package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProofBudgetTest {
  private final ProofBudget budget = new ProofBudget(
      Duration.ofMinutes(20),
      List.of("sites", "hubs", "node", "replica"),
      Set.of("hubs", "replica"));

  @ParameterizedTest
  @CsvSource({"sites, 0, 1", "hubs, 1, 3", "node, 4, 4", "replica, 8, 12"})
  void broadSchedulesAndThoseOfChangedCodeGetMore(String schedule, int spent, int share) {
    assertThat(budget.share(schedule, Duration.ofMinutes(spent)))
        .isEqualTo(Duration.ofMinutes(share));
  }

  @ParameterizedTest
  @CsvSource({"node, 12, 2", "replica, 14, 6", "node, 0, 5", "node, 21, 0"})
  void laterSchedulesShareWhatIsLeft(String schedule, int spent, int share) {
    assertThat(budget.share(schedule, Duration.ofMinutes(spent)))
        .isEqualTo(Duration.ofMinutes(share));
  }
}
