package io.fencewire.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The Java code of our pages is code that is compiled and run somewhere, but for white space and
 * comments.
 */
class PagesTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final List<String> SOURCES = List.of(
      "src/test/java/io/fencewire/guide",
      "docs/examples",
      "src/it/packaging",
      "src/it/eventbus",
      "junit5");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "README.md",
        "docs/GUIDE.md",
        "docs/PERSISTENCE.md",
        "docs/HEADERS.md",
        "docs/PATTERNS.md",
        "docs/GROUPS.md",
        "docs/PEERS.md",
        "docs/MEMBERS.md",
        "docs/BUILD.md",
        "docs/JSON.md",
        "docs/EVENTBUS.md",
        "junit5/README.md"
      })
  void codeOnAPageIsCompiled(String page) throws IOException {
    String compiled = SOURCES.stream().map(PagesTest::sourcesBelow).collect(Collectors.joining());

    List<String> blocks = JAVA.matcher(Files.readString(Path.of(page)))
        .results()
        .map(block -> block.group(1))
        .toList();

    assertThat(blocks)
        .isNotEmpty()
        .allSatisfy(block -> assertThat(compiled)
            .as("one of the sources in " + SOURCES + " has this code of " + page + ":\n" + block)
            .contains(dense(block)));
  }

  private static String sourcesBelow(String folder) {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .map(PagesTest::read)
          .collect(Collectors.joining());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static String read(Path file) {
    try {
      return dense(Files.readString(file));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static String dense(String code) {
    return code.replaceAll("//.*", "").replaceAll("\\s+", "");
  }
}
