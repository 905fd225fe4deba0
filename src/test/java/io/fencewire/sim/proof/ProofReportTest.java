package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProofReportTest {
  @TempDir
  private Path scratch;

  @Test
  void aRunResumesAfterTheLastSeedUnlessItIsGivenAFirstOne() throws IOException {
    assertThat(prove(true, Duration.ZERO, Optional.empty()))
        .contains("| toy | 1 | 2 | 0 | 1 | 0 |");
    assertThat(prove(true, Duration.ZERO, Optional.empty()))
        .contains("| toy | 1 | 2 | 2 | 3 | 0 |");
    assertThat(prove(true, Duration.ZERO, Optional.of(70L)))
        .contains("| toy | 1 | 2 | 70 | 71 | 0 |");
  }

  @Test
  void aFailingSeedIsMinimisedAndFailsTheNextRunToo() throws IOException {
    String first = prove(false, Duration.ofHours(1), Optional.empty());
    long seed = new SeedFile(scratch.resolve("seeds")).next("toy");
    String failure = "FAILED: toy schedule " + seed + " on";
    assertThat(first).contains(failure);
    assertThat(Files.readString(scratch.resolve("toy-" + seed + ".txt")))
        .contains("-Dsim.schedule=toy -Dsim.seed=" + seed)
        .contains("schedule toy\nrule S2\n1 2 3 4\n")
        .contains("pick 4 in generation 2\n")
        .contains("meant for 1, written on 2");
    assertThat(prove(false, Duration.ZERO, Optional.empty())).contains(failure);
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

  /** The report, without the padding of its table. */
  private String prove(boolean correct, Duration time, Optional<Long> from) throws IOException {
    Proof proof = new Proof(
        new ProofOptions(time, List.of("toy"), List.of(), from, "", 2),
        Map.of("toy", () -> new ToySchedule(correct)),
        new SeedFile(scratch.resolve("seeds")),
        scratch);
    assertThat(proof.run(Set.of())).isEqualTo(correct);
    return Files.readString(scratch.resolve("report.md")).replaceAll(" +", " ");
  }
}
