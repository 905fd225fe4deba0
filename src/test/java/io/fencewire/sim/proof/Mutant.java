package io.fencewire.sim.proof;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A known bug, as its file describes it. docs/internals/testing.md has the format.
 *
 * @param about the comment at the start of the file
 * @param killer what has killed it, or where to search for that
 */
record Mutant(String name, String about, Optional<MutantKiller> killer, List<Edit> edits) {
  /** Where the files are, from the root. */
  static final Path DIRECTORY = Path.of("src/mutants");

  private static final String SUFFIX = ".mutant";
  private static final String KILLER = "killed by: ";
  private static final String FILE = "file: ";

  /**
   * One replacement.
   *
   * @param file the name of a source file, without its directory
   */
  record Edit(String file, String before, String after) {
    private Edit with(String line) {
      String code = line.substring(1) + "\n";
      return new Edit(
          file,
          line.startsWith("+") ? before : before + code,
          line.startsWith("-") ? after : after + code);
    }
  }

  /** All mutants, by name. */
  static List<Mutant> all(Path root) throws IOException {
    List<Mutant> mutants = new ArrayList<>();
    try (Stream<Path> files = Files.list(root.resolve(DIRECTORY))) {
      for (String file :
          files.map(path -> path.getFileName().toString()).sorted().toList()) {
        if (file.endsWith(SUFFIX)) {
          mutants.add(read(root, file.replace(SUFFIX, "")));
        }
      }
    }
    return mutants;
  }

  static Mutant read(Path root, String name) throws IOException {
    if (!Files.exists(path(root, name))) {
      throw new IllegalArgumentException("there is no mutant '" + name + "' in " + DIRECTORY);
    }
    return parse(name, Files.readString(path(root, name)));
  }

  /**
   * Reads the text of a file.
   *
   * @throws IllegalArgumentException if it has an unknown line, no comment or no edit
   */
  static Mutant parse(String name, String text) {
    List<String> about = new ArrayList<>();
    Optional<MutantKiller> killer = Optional.empty();
    List<Edit> edits = new ArrayList<>();
    for (String line : text.lines().filter(each -> !each.isBlank()).toList()) {
      if (line.startsWith("#")) {
        about.add(line.substring(1).strip());
      } else if (line.startsWith(KILLER)) {
        killer = Optional.of(killer(name, line));
      } else if (line.startsWith(FILE)) {
        edits.add(new Edit(line.substring(FILE.length()).strip(), "", ""));
      } else if (line.matches("[-+ ].*") && !edits.isEmpty()) {
        edits.add(edits.remove(edits.size() - 1).with(line));
      } else {
        throw new IllegalArgumentException(name + " has an unexpected line: " + line);
      }
    }
    if (about.isEmpty() || edits.isEmpty()) {
      throw new IllegalArgumentException(name + " needs a '#' line that describes it, and an edit");
    }
    return new Mutant(name, String.join(" ", about), killer, List.copyOf(edits));
  }

  private static MutantKiller killer(String name, String line) {
    try {
      return MutantKiller.parse(line.substring(KILLER.length()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + " has a wrong killer: " + e.getMessage(), e);
    }
  }

  Mutant withKiller(MutantKiller other) {
    return new Mutant(name, about, Optional.of(other), edits);
  }

  /** Writes a killer into the file, after the comment. */
  void record(Path root, MutantKiller found) throws IOException {
    List<String> lines = new ArrayList<>(Files.readAllLines(path(root, name)));
    lines.removeIf(line -> line.startsWith(KILLER));
    lines.add((int) lines.stream().takeWhile(line -> line.startsWith("#")).count(), KILLER + found);
    Files.writeString(path(root, name), String.join("\n", lines) + "\n");
  }

  /** Whether it edits one of these files, which are named without their directories. */
  boolean editsAny(Collection<String> files) {
    return edits.stream().anyMatch(edit -> files.contains(edit.file()));
  }

  /** Whether these files include its own, or that of its test. */
  boolean isDefinedByAny(Collection<String> files) {
    return files.contains(name + SUFFIX)
        || killer.filter(test -> files.contains(test.suite() + ".java")).isPresent();
  }

  private static Path path(Path root, String name) {
    return root.resolve(DIRECTORY).resolve(name + SUFFIX);
  }
}
