package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.sim.Choices;
import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import io.fencewire.sim.proof.KillerSearch.Failure;
import io.fencewire.sim.proof.KillerSearch.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @Test
  void aCachedSeedComesFirstAndOneThatNoLongerKillsIsReplaced() throws Exception {
    List<Long> failing = seeds(true);
    assertThat(kill(Optional.of(failing.get(3)), Set.of())).isEqualTo(failing.get(3));
    long passing =
        seeds(false).stream().filter(seed -> seed > failing.get(0)).findFirst().orElseThrow();
    assertThat(kill(Optional.of(passing), Set.of())).isEqualTo(failing.get(0));
  }

  @Test
  void aSeedThatFailsWithoutTheMutantTooIsPassedOver() throws Exception {
    List<Long> failing = seeds(true);
    assertThat(kill(Optional.of(failing.get(3)), Set.of(failing.get(0), failing.get(3))))
        .isEqualTo(failing.get(1));
    assertThatThrownBy(() -> kill(Optional.empty(), Set.copyOf(failing)))
        .hasMessageStartingWith("bug is not killed: toy S2, seed "
            + failing.get(MutantRunner.FALSE_KILLS_MAX - 1) + " also fails without it");
  }

  @Test
  void onlyTheMutantsRuleKillsIt() {
    Schedule toy = new ToySchedule(true) {
      @Override
      public Violation run(Choices choices, Trace trace) {
        return new Violation(choices.inTurn(10) == 7 ? "D1" : "D4", 0, "as planned");
      }
    };
    Seeds all = new Seeds(Optional.empty(), 0);
    assertThat(KillerSearch.searchSeeds(() -> toy, List.of("D1"), all).orElseThrow())
        .hasToString("toy D1, seed 7");
    assertThat(KillerSearch.searchSeeds(() -> toy, List.of(), all).orElseThrow())
        .hasToString("toy D4, seed 0");
  }

  @ParameterizedTest
  @CsvSource({
    "node, node S1, node S1",
    "node S1 L2, node L2, node S1 L2",
    "node S1, node crash, node S1 crash",
    "node S1, loops L2, loops L2",
    "ATest#old, ATest#young, ATest#young"
  })
  void aKillAddsItsRuleToTheRecordOrReplacesIt(String before, String found, String after) {
    assertThat(MutantKiller.parse(before).after(MutantKiller.parse(found))).hasToString(after);
  }

  /** The seed that kills the toy without a fence, if the others fail with a fence too. */
  private static long kill(Optional<Long> cached, Set<Long> failingAnyway) throws Exception {
    return MutantRunner.kill(
            "bug",
            cached,
            seeds -> KillerSearch.searchSeeds(() -> new ToySchedule(false), List.of("S2"), seeds),
            found -> found.seed().filter(failingAnyway::contains).map(seed -> found))
        .flatMap(Failure::seed)
        .orElseThrow();
  }

  private static List<Long> seeds(boolean fail) {
    return LongStream.range(0, 200)
        .filter(seed -> fail
            == Trial.of(new ToySchedule(false), new SeededChoices(seed), Trace.silent())
                .breaks("S2"))
        .boxed()
        .toList();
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
