package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.peer.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DemoCommandTest {
  @Test
  @Tag("slow")
  void itTellsItsStoryInADozenLines() {
    CommandRun run = CommandRun.of(Map.of(), "demo");
    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out())
        .containsSubsequence("is refused", "1,000 of 1,000", "median", "--bootstrap")
        .hasLineCount(12);
  }

  @Test
  void aClaimThatDoesNotHoldFailsIt() {
    assertThatThrownBy(() -> DemoScenario.checkFence(Outcome.WRITTEN, Outcome.WRITTEN))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> DemoScenario.checkFence(Outcome.STALE, Outcome.STALE))
        .isInstanceOf(IOException.class);
    for (List<Integer> orders : List.of(List.of(2), List.of(2, 1), List.of(1, 1, 2))) {
      assertThatThrownBy(() -> DemoScenario.checkOrders(orders, 2)).isInstanceOf(IOException.class);
    }
  }
}
