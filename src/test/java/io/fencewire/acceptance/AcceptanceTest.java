package io.fencewire.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every feature in each {@link Layout}, through Java and JSON, from each JVM of the node and from one outside it. With
 * {@code -Dacceptance.only='SPLIT FILES'}, only the cases whose layout, feature and name match that expression run.
 */
@Tag("cluster")
class AcceptanceTest {
  private static final String ONLY = System.getProperty("acceptance.only", "");
  private static final AcceptanceSuite SUITE = new AcceptanceSuite(Pattern.compile(ONLY));

  /** The JSON commands that no case sends, with the reason. */
  private static final Map<String, String> EXCEPTIONS =
      Map.of("release", "only the WebSocket bridge may send it");

  @BeforeAll
  static void runTheCases(@TempDir Path directory) throws IOException {
    SUITE.run(directory);
  }

  @TestFactory
  Stream<DynamicTest> everyCasePasses() {
    assertThat(SUITE.results()).as("the cases that match '%s'", ONLY).isNotEmpty();
    return SUITE.results().stream()
        .map(run -> DynamicTest.dynamicTest(run.name(), () -> {
          if (run.problem() != null) {
            throw new AssertionError(run.name() + ": " + run.problem(), run.problem());
          }
        }));
  }

  @Test
  void everyJsonCommandHasSucceededInACaseOrIsAnException() throws IOException {
    assumeTrue(ONLY.isEmpty());
    Set<String> unused = OperationList.commands();
    List<String> used = List.copyOf(SUITE.commands());
    assertThat(unused).containsAll(used);
    used.forEach(unused::remove);
    assertThat(unused).isEqualTo(EXCEPTIONS.keySet());
  }

  @Test
  void theManualHasTheTableOfTheseResults() throws IOException {
    assumeTrue(ONLY.isEmpty());
    String table = FeatureTable.of(SUITE.results());
    String page = Files.readString(Path.of("docs/reference/cluster.md")).replace("\r\n", "\n");
    assertThat(page.contains("\n\n" + table + "\n"))
        .as("cluster.md has this table:%n%s", table)
        .isTrue();
  }
}
