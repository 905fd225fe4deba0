package io.fencewire.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Compares the table of layers in architecture.md with the imports. */
class LayersTest {
  private static final Path MAIN = SourceFiles.ROOT.resolve("src/main/java/io/fencewire");
  private static final Pattern IMPORT =
      Pattern.compile("\nimport (?:static )?io\\.fencewire\\.?([a-z0-9.]*)\\.[A-Z]");

  /** The row of each listed package. The root has an empty name. */
  private final Map<String, Integer> rows = readRows();

  @Test
  void everyListedPackageExists() {
    assertThat(rows.keySet())
        .isNotEmpty()
        .allSatisfy(name -> assertThat(MAIN.resolve(name.replace('.', '/'))).isDirectory());
  }

  @Test
  void everyPackageHasARowAndImportsNothingFromAbove() {
    Set<String> upward = new TreeSet<>();
    for (Path file : SourceFiles.endingWith(MAIN, ".java")) {
      String from = MAIN.relativize(file.getParent()).toString().replaceAll("[/\\\\]", ".");
      int row = rowOf(from);
      IMPORT
          .matcher(SourceFiles.read(file))
          .results()
          .map(match -> match.group(1))
          .filter(to -> rowOf(to) < row)
          .forEach(to -> upward.add("'" + from + "' imports '" + to + "'"));
    }
    assertThat(upward).isEmpty();
  }

  /** A package without a row belongs to the one around it, unless that is the root. */
  private int rowOf(String name) {
    for (int end = name.length(); end >= 0; end = name.lastIndexOf('.', end - 1)) {
      Integer row = rows.get(name.substring(0, end));
      if (row != null) {
        return row;
      }
    }
    throw new AssertionError("architecture.md has no layer for the package " + name);
  }

  private static Map<String, Integer> readRows() {
    List<String> table = SourceFiles.read(
            SourceFiles.ROOT.resolve("docs/internals/architecture.md"))
        .lines()
        .dropWhile(line -> !line.startsWith("| layer |"))
        .skip(2)
        .takeWhile(line -> line.startsWith("|"))
        .toList();
    Map<String, Integer> rows = new HashMap<>();
    for (int row = 0; row < table.size(); row++) {
      for (String name : table.get(row).split("\\|", -1)[2].split(",", -1)) {
        rows.put(name.replaceAll("the root|[` ]", ""), row);
      }
    }
    return rows;
  }
}
