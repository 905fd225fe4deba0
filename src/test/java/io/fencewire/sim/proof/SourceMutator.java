package io.fencewire.sim.proof;

import io.fencewire.sim.proof.JavaTokens.Range;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Applies mutants to the product's sources, in memory. */
final class SourceMutator {
  private final Map<String, List<Path>> byName;
  private final Map<Path, JavaTokens> sources = new HashMap<>();

  SourceMutator(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve("src/main/java"))) {
      byName = files.collect(Collectors.groupingBy(file -> file.getFileName().toString()));
    }
  }

  private record Match(Path file, Range range, String replacement) {}

  /**
   * The new text of each file that a mutant edits. All edits are matched in the original text.
   *
   * @throws IllegalArgumentException if an edit does not match exactly once, or overlaps another
   */
  synchronized Map<Path, String> apply(Mutant mutant) throws IOException {
    List<Match> matches = new ArrayList<>();
    for (Mutant.Edit edit : mutant.edits()) {
      matches.add(match(mutant.name(), edit));
    }
    // From the end, so that no replacement moves the next one.
    matches.sort(Comparator.comparingInt(match -> -match.range().start()));
    Map<Path, String> texts = new HashMap<>();
    Map<Path, Integer> editedFrom = new HashMap<>();
    for (Match match : matches) {
      Range range = match.range();
      if (range.end() > editedFrom.getOrDefault(match.file(), Integer.MAX_VALUE)) {
        throw new IllegalArgumentException(mutant.name() + " has edits that overlap");
      }
      editedFrom.put(match.file(), range.start());
      String text = texts.getOrDefault(match.file(), source(match.file()).text());
      texts.put(
          match.file(),
          text.substring(0, range.start()) + match.replacement() + text.substring(range.end()));
    }
    return texts;
  }

  private Match match(String mutant, Mutant.Edit edit) throws IOException {
    if (!byName.containsKey(edit.file())) {
      throw new IllegalArgumentException(
          mutant + " edits " + edit.file() + ", which does not exist");
    }
    List<Match> matches = new ArrayList<>();
    for (Path file : byName.get(edit.file())) {
      for (Range range : source(file).find(edit.before())) {
        matches.add(new Match(file, range, edit.after()));
      }
    }
    if (matches.size() != 1) {
      throw new IllegalArgumentException("%s must match once in %s, but matches %d times: %s"
          .formatted(mutant, edit.file(), matches.size(), edit.before().strip()));
    }
    return matches.get(0);
  }

  private JavaTokens source(Path file) throws IOException {
    if (!sources.containsKey(file)) {
      sources.put(file, new JavaTokens(Files.readString(file)));
    }
    return sources.get(file);
  }
}
