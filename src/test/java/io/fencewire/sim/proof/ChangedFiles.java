package io.fencewire.sim.proof;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files in which a work tree differs from a commit, untracked ones included.
 *
 * @param base that commit
 * @param names without their directories
 */
record ChangedFiles(String base, Set<String> names) {
  /**
   * Asks git for the changes since HEAD has left a revision. For an empty one, that is the first of
   * {@code main}, the upstream branch, {@code origin/main} and the parent that HEAD is ahead of.
   *
   * @throws IllegalArgumentException if git knows no such revision
   */
  static ChangedFiles since(Path root, String revision) throws IOException, InterruptedException {
    String from = revision.isEmpty() ? defaultBase(root) : revision;
    String base = git(root, "merge-base", from, "HEAD")
        .orElseThrow(
            () -> new IllegalArgumentException("git finds no common commit of HEAD and " + from));
    String changed =
        git(root, "diff", "--name-only", "--no-renames", base, "--").orElseThrow();
    String untracked = git(root, "ls-files", "--others", "--exclude-standard").orElseThrow();
    return new ChangedFiles(
        base,
        Stream.concat(changed.lines(), untracked.lines())
            .map(path -> path.substring(path.lastIndexOf('/') + 1))
            .collect(Collectors.toSet()));
  }

  private static String defaultBase(Path root) throws IOException, InterruptedException {
    for (String revision : List.of("main", "@{upstream}", "origin/main", "HEAD~")) {
      if (!git(root, "rev-list", "-1", revision + "..HEAD", "--").orElse("").isEmpty()) {
        return revision;
      }
    }
    return "HEAD";
  }

  /** What git prints; empty if it fails. */
  static Optional<String> git(Path root, String... arguments)
      throws IOException, InterruptedException {
    Process git = new ProcessBuilder(
            Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
        .directory(root.toFile())
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return git.waitFor() == 0 ? Optional.of(output.strip()) : Optional.empty();
  }
}
