package io.fencewire.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plain names, no unfinished work, links that lead somewhere; over every source there is. */
class TidyTest {
  private static final Path ROOT = SourceFiles.ROOT;

  @TempDir
  private Path scratch;

  @Test
  @Tag("slow")
  void everyJavaFileIsTidy() {
    List<Path> files = SourceFiles.endingWith(ROOT, ".java");
    List<String> offences = files.stream()
        .flatMap(file ->
            JavaTidiness.offences(ROOT.relativize(file).toString(), SourceFiles.read(file))
                .stream())
        .toList();
    assertThat(files).contains(ROOT.resolve("src/test/java/io/fencewire/house/TidyTest.java"));
    assertThat(offences).as(listed(offences)).isEmpty();
  }

  @Test
  void everyPackageIntroducesItself() {
    List<String> silent = SourceFiles.endingWith(ROOT.resolve("src/main/java"), ".java").stream()
        .map(Path::getParent)
        .distinct()
        .filter(directory -> !Files.exists(directory.resolve("package-info.java")))
        .map(directory -> ROOT.relativize(directory) + " has no package-info.java")
        .toList();
    assertThat(silent).as(listed(silent)).isEmpty();
  }

  @Test
  void everyLinkOfTheDocumentationLeadsSomewhere() {
    List<String> offences = new ArrayList<>();
    List<Path> files = SourceFiles.endingWith(ROOT, ".md");
    for (Path file : files) {
      offences.addAll(MarkdownLinks.offences(ROOT, file));
    }
    assertThat(files).contains(ROOT.resolve("CONTRIBUTING.md"));
    assertThat(offences).as(listed(offences)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SocketManager, 1",
    "StringUtils, 1",
    "TestHelper, 1",
    "PeerImpl, 1",
    "Utility, 0",
    "Implementor, 0"
  })
  void aNameSaysWhatItIs(String name, int offences) {
    assertThat(JavaTidiness.offences("A.java", "interface " + name + " {}")).hasSize(offences);
  }

  @Test
  void unfinishedWorkIsFound() {
    String unfinished = String.join("", "// TO", "DO: later");
    assertThat(JavaTidiness.offences("A.java", "class A {}\n" + unfinished))
        .containsExactly(
            "A.java:2 no marks of unfinished work: do it, or write it into the tracker");
  }

  @Test
  void aPackageWithoutASentenceOrItsMarkIsFound() {
    String path = "src/main/java/a/package-info.java";
    assertThat(JavaTidiness.offences(path, "/** What a is for. */\n@NullMarked\npackage a;\n"))
        .isEmpty();
    assertThat(JavaTidiness.offences(path, "// What a is for.\n@NullMarked\npackage a;\n"))
        .hasSize(1);
    assertThat(JavaTidiness.offences(path, "/** What a is for. */\npackage a;\n"))
        .hasSize(1);
  }

  @Test
  void linksToFilesHeadingsAndLinesAreFollowed() throws IOException {
    Files.createDirectory(scratch.resolve("docs"));
    Files.writeString(scratch.resolve("docs/A.java"), "class A {}\n");
    Path page = page(
        "# One *rule*, `two` words\n## Again\n## Again",
        "[a](docs/A.java) [b](docs/A.java#L1) [c](docs) [d](page.md#again-1) [e](#one-rule-two-words)",
        "![f](docs/A.java \"title\") [g](https://example.org/none) [h][ref] `[i](none)`",
        "```\n[j](none)\n```\n[ref]: docs/A.java");
    assertThat(MarkdownLinks.offences(scratch, page)).isEmpty();
  }

  @Test
  void linksThatLeadNowhereAreFound() throws IOException {
    Files.writeString(scratch.resolve("A.java"), "class A {}\n");
    Path page = page(
        "# One",
        "[a](none.md)",
        "[b](#two)",
        "[c](A.java#L2)",
        "[d](../x) [e](/x)",
        "[f][none]",
        "[g]()");
    assertThat(MarkdownLinks.offences(scratch, page))
        .containsExactly(
            "page.md:2 none.md leads to no file",
            "page.md:3 #two leads to no such heading or line",
            "page.md:4 A.java#L2 leads to no such heading or line",
            "page.md:5 ../x must be relative and stay in the repository",
            "page.md:5 /x must be relative and stay in the repository",
            "page.md:6 no link is defined for [none]",
            "page.md:7 an empty link");
  }

  private Path page(String... lines) throws IOException {
    return Files.writeString(scratch.resolve("page.md"), String.join("\n", lines));
  }

  private static String listed(List<String> offences) {
    return offences.size() + " offences:\n" + String.join("\n", offences) + "\n";
  }
}
