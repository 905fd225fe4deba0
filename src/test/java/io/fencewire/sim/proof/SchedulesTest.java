package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SchedulesTest {
  @Test
  void theProofRunsEveryScheduleOfTheSimulator() throws IOException {
    List<String> run = ProofOptions.ofSystem().schedules().stream()
        .map(name -> Schedules.named(name).get().getClass().getSimpleName() + ".java")
        .toList();
    try (Stream<Path> files = Files.list(Path.of("src/test/java/io/fencewire/sim"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .filteredOn(name -> name.matches("\\w+Schedule\\.java"))
          .isNotEmpty()
          .isSubsetOf(run);
    }
  }

  @Test
  void eachReportsTheNameThatReplaysIt() {
    assertThat(Schedules.names())
        .allSatisfy(name -> assertThat(Schedules.named(name).get().name()).isEqualTo(name));
  }
}
