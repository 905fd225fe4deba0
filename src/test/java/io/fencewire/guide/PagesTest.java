package io.fencewire.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The Java code of our pages and of the API's Javadoc is code that is compiled somewhere, but for
 * white space and comments.
 */
class PagesTest {
  private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern JAVADOC =
      Pattern.compile("<pre>\\{@code\n(.*?)}</pre>", Pattern.DOTALL);
  private static final List<String> SOURCES = List.of(
      "src/test/java/io/fencewire/guide",
      "docs/examples",
      "src/it/packaging",
      "src/it/eventbus",
      "junit5");
  private static final String COMPILED =
      SOURCES.stream().map(PagesTest::sourcesBelow).collect(Collectors.joining());

  @ParameterizedTest
  @MethodSource("pages")
  void codeOnAPageIsCompiled(Path page) {
    assertCompiled(page, JAVA.matcher(text(page)));
  }

  @ParameterizedTest
  @MethodSource("typesWithExamples")
  void codeInJavadocIsCompiled(Path type) {
    assertCompiled(type, JAVADOC.matcher(text(type).replaceAll("(?m)^ *\\*", "")));
  }

  private static void assertCompiled(Path page, Matcher code) {
    List<String> blocks = code.results().map(block -> block.group(1)).toList();

    assertThat(blocks)
        .isNotEmpty()
        .allSatisfy(block -> assertThat(COMPILED)
            .as("one of the sources in " + SOURCES + " has this code of " + page + ":\n" + block)
            .contains(dense(block)));
  }

  /** The pages for users that show Java. */
  static List<Path> pages() throws IOException {
    try (Stream<Path> docs = Files.walk(Path.of("docs"))) {
      return Stream.concat(Stream.of(Path.of("README.md"), Path.of("junit5/README.md")), docs)
          .filter(page -> page.toString().endsWith(".md") && !page.startsWith("docs/internals"))
          .filter(page -> JAVA.matcher(text(page)).find())
          .sorted()
          .toList();
    }
  }

  /** The sources of the exported packages whose Javadoc shows code. */
  static List<Path> typesWithExamples() throws IOException {
    Path root = Path.of("src/main/java/io/fencewire");
    List<Path> exported = List.of(root, root.resolve("api"), root.resolve("peer"));
    try (Stream<Path> files = Files.walk(root, 2)) {
      return files
          .filter(file -> file.toString().endsWith(".java") && exported.contains(file.getParent()))
          .filter(file -> JAVADOC.matcher(text(file)).find())
          .sorted()
          .toList();
    }
  }

  private static String sourcesBelow(String folder) {
    try (Stream<Path> files = Files.walk(Path.of(folder))) {
      return files
          .filter(file -> file.toString().endsWith(".java"))
          .map(file -> dense(text(file)))
          .collect(Collectors.joining());
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private static String dense(String code) {
    return code.replaceAll("//.*", "").replaceAll("\\s+", "");
  }
}
