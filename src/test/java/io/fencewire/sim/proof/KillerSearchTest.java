package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class KillerSearchTest {
  private static final List<String> METHODS = List.of("other", "aTimerIsCancelled", "recorded");

  private final List<String> runs = new ArrayList<>();

  @Test
  void aRecordedMethodThatStillFailsIsTheOnlyOneToRun() {
    assertThat(search("SomeTest#recorded", Set.of(1, 2))).contains("SomeTest#recorded");
    assertThat(runs).containsOnly("recorded");
  }

  @Test
  void aFailureThatDoesNotRepeatIsNoKill() {
    assertThat(search("SomeTest#recorded", Set.of(1))).isEmpty();
    assertThat(runs).containsExactly("recorded", "recorded", "aTimerIsCancelled", "other");
  }

  @Test
  void aMissingMethodIsReplacedByOneThatFails() {
    assertThat(search("SomeTest#renamed", Set.of(2, 3))).contains("SomeTest#other");
  }

  private Optional<String> search(String recorded, Set<Integer> failingRuns) {
    return KillerSearch.searchMethods(
            MutantKiller.parse(recorded), "Timers stay.", METHODS, method -> {
              runs.add(method);
              return failingRuns.contains(runs.size()) ? Optional.of("failed") : Optional.empty();
            })
        .map(failure -> failure.killer().toString());
  }
}
