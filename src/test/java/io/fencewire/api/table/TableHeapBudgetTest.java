package io.fencewire.api.table;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How the tables of scoped tokens and the others share the heap. */
class TableHeapBudgetTest {
  private final TableHeapBudget budget = new TableHeapBudget(1_024);

  @BeforeEach
  void open() {
    budget.open("configured");
    budget.open("first");
    budget.open("second");
    budget.setScoped("first");
    budget.setScoped("second");
  }

  @Test
  void theTablesOfTokensTakeNothingFromAnother() {
    budget.report("first", 200);

    assertThat(budget.report("configured", 0)).isEqualTo(1_024);
  }

  @Test
  void theyShareAQuarter() {
    assertThat(budget.report("first", 200)).isEqualTo(256);
    assertThat(budget.report("second", 0)).isEqualTo(56);

    budget.close("first");

    assertThat(budget.report("second", 0)).isEqualTo(256);
  }

  @Test
  void theyGrowOnlyIntoWhatTheOthersLeave() {
    budget.report("configured", 1_000);

    assertThat(budget.report("first", 0)).isEqualTo(24);
  }
}
