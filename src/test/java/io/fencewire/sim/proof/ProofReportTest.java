package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.sim.Choices;
import io.fencewire.sim.Schedule;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import io.fencewire.sim.proof.SeedFile.FailedSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ProofReportTest {
  @TempDir
  private Path scratch;

  private Optional<Long> from = Optional.empty();
  private List<String> rules = List.of();
  private Duration shrinkTime = Duration.ZERO;

  @Test
  void aRunResumesAfterTheLastSeedUnlessItIsGivenAFirstOne() throws Exception {
    assertThat(prove(true, new ToySchedule(true))).contains("| toy | 1 | 0 | 2 | 0 | 1 | 0 |");
    assertThat(prove(true, new ToySchedule(true))).contains("| toy | 1 | 0 | 2 | 2 | 3 | 0 |");
    from = Optional.of(70L);
    assertThat(prove(true, new ToySchedule(true))).contains("| toy | 1 | 0 | 2 | 70 | 71 | 0 |");
  }

  @Test
  void violationsAreGroupedByKindScheduleAndRule() throws Exception {
    assertThat(prove(false, breaking("S7 D4 S2 - D1 S2 S2 S2 S2 S2 D4")))
        .containsSubsequence(
            "| toy | 1 | 0 | 11 | 0 | 10 | 10 |",
            "## Losses and other wrong results: 7",
            "| toy | D1 | 1 | 4 |",
            "| toy | S2 | 6 | 2, 5, 6, 7, 8 |",
            "-Dsim.schedule=toy -Dsim.seed=4\n",
            "-Dsim.schedule=toy -Dsim.seed=2\n",
            "## Crashes, hangs and non-determinism: none",
            "## Stalls: 2",
            "| toy | D4 | 2 | 1, 10 |",
            "## Exceeded budgets: 1",
            "| toy | S7 | 1 | 0 |",
            "proof: FAILED");
  }

  @Test
  void aFailingSeedIsRepeatedUntilItPasses() throws Exception {
    prove(false, breaking("- S2"));
    assertThat(prove(false, breaking("- S2")))
        .contains("| toy | 1 | 1 | 2 | 2 | 3 | 1 |", "| toy | S2 | 1 | 1 |");
    assertThat(prove(true, breaking("- -"))).contains("| toy | 1 | 1 | 2 | 4 | 5 | 0 |");
    assertThat(failed()).isEmpty();
  }

  @Test
  void failingSeedsTakeTurnsAndFailTheRunUntilAllHavePassed() throws Exception {
    prove(false, breaking("S2 S2 S2 S2 S2"));
    assertThat(prove(false, breaking("S2"))).contains("no time to repeat\n\n- toy: 3");
    assertThat(failed()).extracting(FailedSeed::seed).containsExactly(2L, 3L, 4L, 0L);
    assertThat(prove(false, breaking("-"))).contains("no time to repeat\n\n- toy: 2");
    prove(true, breaking("-"));
  }

  @Test
  void aRunOfSomeRulesKeepsTheFailuresOfOthers() throws Exception {
    prove(false, breaking("S2 D4"));
    rules = List.of("D4");
    assertThat(prove(false, breaking("S2 D4")))
        .contains("-Dsim.seed=1 -Dsim.rules=D4", "Losses and other wrong results: none");
    prove(true, breaking("S2 - - - S2"));
    assertThat(failed()).containsExactly(new FailedSeed(0, "S2"));
  }

  @Test
  void aCrashCountsWhateverRulesAreChecked() throws Exception {
    rules = List.of("D4");
    prove(false, breaking("crash"));
    assertThat(prove(false, breaking("crash"))).contains("| toy | crash | 1 | 0 |");
  }

  @Test
  void aViolationThatAnotherOneHidesIsKept() throws Exception {
    prove(false, breaking("D4"));
    prove(false, breaking("S2"));
    assertThat(failed()).containsExactly(new FailedSeed(0, "D4"), new FailedSeed(0, "S2"));
  }

  @Test
  void theFirstSeedOfARuleIsMinimised() throws Exception {
    from = Optional.of(5L);
    shrinkTime = Duration.ofHours(1);
    prove(false, new ToySchedule(false));
    assertThat(Files.readString(scratch.resolve("toy-5.txt")))
        .contains("-Dsim.schedule=toy -Dsim.seed=5")
        .contains("schedule toy\nrule S2\n1 2 3 4\n")
        .contains("pick 4 in generation 2\n")
        .contains("meant for 1, written on 2");
  }

  @Test
  @Timeout(60)
  void minimisingEndsInTimeAlsoIfARunDoesNot() throws Exception {
    Semaphore end = new Semaphore(0);
    from = Optional.of(5L);
    shrinkTime = Duration.ofMillis(100);
    try {
      prove(false, new ToySchedule(false, step -> {
        if (Thread.currentThread().getName().equals("minimiser")) {
          end.acquireUninterruptibly();
        }
      }));
    } finally {
      end.release(1_000);
    }
    assertThat(scratch.resolve("toy-5.txt")).doesNotExist();
  }

  @Test
  void aTableIsAlignedMarkdown() {
    Table table = new Table("mutant", "seeds");
    table.add("no-fence", 12_345L);
    table.add("a|b", 1);
    assertThat(table).hasToString("""
            | mutant   | seeds  |
            |----------|--------|
            | no-fence | 12,345 |
            | a/b      | 1      |
            """);
  }

  /** Seed 0 breaks the first of these rules, and so on. Those of a dash and later ones pass. */
  private static Schedule breaking(String rulesBySeed) {
    List<String> broken = List.of(rulesBySeed.split(" "));
    return new ToySchedule(true) {
      @Override
      public int cases() {
        return broken.size();
      }

      @Override
      public @Nullable Violation run(Choices choices, Trace trace) {
        int seed = choices.inTurn(Integer.MAX_VALUE);
        return seed >= broken.size() || broken.get(seed).equals("-")
            ? null
            : new Violation(broken.get(seed), 0, "as planned");
      }
    };
  }

  private List<FailedSeed> failed() throws IOException {
    return new SeedFile(scratch.resolve("seeds")).failed("toy");
  }

  /** The report of a run without time on two threads, without the padding of its tables. */
  private String prove(boolean holds, Schedule toy) throws IOException, InterruptedException {
    Proof proof = new Proof(
        new ProofOptions(Duration.ZERO, List.of("toy"), rules, from, "", 2, shrinkTime),
        Map.of("toy", () -> toy),
        new SeedFile(scratch.resolve("seeds")),
        scratch);
    assertThat(proof.run(Set.of())).isEqualTo(holds);
    return Files.readString(scratch.resolve("report.md")).replaceAll(" +", " ");
  }
}
