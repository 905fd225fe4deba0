package io.fencewire.house;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The files of the repository as they lie in the work tree, without what the build makes. */
final class SourceFiles {
  /** Where the build runs: the directory of the pom. */
  static final Path ROOT = Path.of("").toAbsolutePath();

  private SourceFiles() {}

  /** All files below a directory whose names end like this, in a stable order. */
  static List<Path> endingWith(Path directory, String end) {
    // It never enters target/, where other tests delete files meanwhile.
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(SourceFiles::isOurs)
          .flatMap(entry -> Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
              ? endingWith(entry, end).stream()
              : Stream.of(entry))
          .filter(file -> file.toString().endsWith(end))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isOurs(Path entry) {
    String name = entry.getFileName().toString();
    return !name.startsWith(".") && !name.equals("target");
  }
}
