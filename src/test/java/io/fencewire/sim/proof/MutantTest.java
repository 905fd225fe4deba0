package io.fencewire.sim.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every mutant still fits the sources, and one that does not is named. */
class MutantTest {
  private static final Path ROOT = Path.of("").toAbsolutePath();
  private static final String SOURCE = """
      class B {
        int one = sum(1, // the first
            2);
        int none = 1;
        String url = "a://b c";
      }
      """;

  @TempDir
  private Path scratch;

  @Test
  void everyMutantMatchesExactlyOnce() throws IOException {
    SourceMutator mutator = new SourceMutator(ROOT);
    List<Mutant> mutants = Mutant.all(ROOT);
    List<String> problems = new ArrayList<>();
    for (Mutant mutant : mutants) {
      try {
        mutator.apply(mutant);
      } catch (IllegalArgumentException e) {
        problems.add(e.getMessage());
      }
    }
    assertThat(String.join("\n", problems)).isEmpty();
    assertThat(mutants).hasSizeGreaterThanOrEqualTo(28);
  }

  @Test
  void noFileIsIgnored() {
    assertThat(Mutant.DIRECTORY.toFile().list())
        .filteredOn(name -> !name.endsWith(".mutant"))
        .containsExactly("run");
  }

  @Test
  void everyRecordedTestClassAndScheduleExists() throws IOException {
    List<String> suites = new ArrayList<>(Schedules.names());
    try (Stream<Path> files = Files.walk(ROOT.resolve("src/test/java"))) {
      files.forEach(file -> suites.add(file.getFileName().toString().replace(".java", "")));
    }
    assertThat(Mutant.all(ROOT))
        .filteredOn(mutant ->
            mutant.killer().filter(killer -> !suites.contains(killer.suite())).isPresent())
        .extracting(Mutant::name)
        .isEmpty();
  }

  /** A seed does not parse. */
  @Test
  void everyScheduleIsRecordedWithRulesThatItHas() throws IOException {
    RuleScanner scanner = new RuleScanner();
    assertThat(Mutant.all(ROOT))
        .filteredOn(mutant -> mutant
            .killer()
            .filter(killer -> Schedules.names().contains(killer.suite()))
            .filter(killer ->
                !killer.isExact() || !scanner.rules(killer.suite()).containsAll(killer.items()))
            .isPresent())
        .extracting(Mutant::name)
        .isEmpty();
  }

  /** Mutants of different files are compiled together, because the compiler starts slowly. */
  @Test
  @Tag("slow")
  void everyMutantCompiles() throws IOException {
    SourceMutator mutator = new SourceMutator(ROOT);
    List<Mutant> waiting = new ArrayList<>(Mutant.all(ROOT));
    try (MutantCompiler compiler = new MutantCompiler()) {
      while (!waiting.isEmpty()) {
        List<String> names = new ArrayList<>();
        Map<Path, String> sources = new HashMap<>();
        for (Mutant mutant : List.copyOf(waiting)) {
          if (!mutant.editsAny(sources.keySet().stream()
              .map(file -> file.getFileName().toString())
              .toList())) {
            sources.putAll(mutator.apply(mutant));
            names.add(mutant.name());
            waiting.remove(mutant);
          }
        }
        compiler.compile("one of " + names, sources, scratch);
      }
    }
    assertThat(scratch).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "- sum(1, 2)~+ 3 | int one = 3; int none",
        "- one~+ two | int two = sum",
        "' none =~- 1~+ 7' | int none = 7;",
        "- int none = 1; | 2); String",
        "- \"a://b c\";~+ null; | url = null; }",
        "- B~+ Longer~file: B.java~- one~+ B | class Longer { int B = sum"
      })
  void anEditIgnoresDirectoryLayoutAndComments(String edit, String result) throws IOException {
    assertThat(apply("# A bug.~file: B.java~" + edit)).containsIgnoringWhitespaces(result);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "- sum(1, 3) | must match once in B.java, but matches 0 times: sum(1, 3)",
        "- int | must match once in B.java, but matches 2 times",
        "- the first | must match once in B.java, but matches 0 times",
        "- \"a://bc\" | must match once in B.java, but matches 0 times",
        "+ int two; | must match once in B.java, but matches 0 times",
        "- one~file: C.java~- one | edits C.java, which does not exist",
        "- int one~file: B.java~- one = | has edits that overlap",
        "@@ -1 +1 @@ | has an unexpected line: @@",
        "killed by: node x | has a wrong killer: 'node x'",
        "killed by: node 17 | has a wrong killer: 'node 17'",
        "killed by: node S1 17 | has a wrong killer: 'node S1 17'"
      })
  void aMutantThatDoesNotFitIsNamed(String edit, String message) {
    assertThatThrownBy(() -> apply("# A bug.~file: B.java~" + edit))
        .hasMessageStartingWith("some-bug " + message);
  }

  @Test
  void aMutantNeedsADescriptionAndAnEdit() {
    assertThatThrownBy(() -> apply("file: B.java~- one")).hasMessageStartingWith("some-bug needs");
    assertThatThrownBy(() -> apply("# A bug.")).hasMessageStartingWith("some-bug needs");
  }

  /** A tilde ends a line. */
  private String apply(String text) throws IOException {
    Path file = Files.createDirectories(scratch.resolve("src/main/java/any")).resolve("B.java");
    Files.writeString(file, SOURCE);
    return new SourceMutator(scratch)
        .apply(Mutant.parse("some-bug", text.replace('~', '\n')))
        .get(file);
  }
}
