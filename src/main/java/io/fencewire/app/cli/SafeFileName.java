package io.fencewire.app.cli;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;

/**
 * What a file is called here that somebody else has named: it never leaves its folder, and never
 * takes the place of another one.
 */
final class SafeFileName {
  /** What moves a cursor, or means something to a file system. */
  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}:*?\"<>|]");

  /** With four bytes each, and a number behind it, a file system still takes it. */
  private static final int LENGTH_MAX = 60;

  private SafeFileName() {}

  /** The last part of a name, as a name that is no path, not hidden, and not too long. */
  static String plain(String told) {
    String last = told.substring(Math.max(told.lastIndexOf('/'), told.lastIndexOf('\\')) + 1);
    String name = FORBIDDEN.matcher(last).replaceAll("_").strip();
    name = name.substring(Math.max(0, name.length() - LENGTH_MAX));
    if (name.isEmpty() || name.startsWith(".")) {
      name = "_" + name;
    }
    try {
      return Path.of(name).toString();
    } catch (InvalidPathException notInThisCharset) {
      return name.replaceAll("[^ -~]", "_");
    }
  }

  /**
   * Gives a file this name in its folder, or with a number if there is one; answers where it is.
   */
  static Path give(Path file, String name) throws IOException {
    int dot = name.lastIndexOf('.');
    int stem = dot < 0 ? name.length() : dot;
    for (int i = 1; ; i++) {
      String free = i == 1 ? name : name.substring(0, stem) + " (" + i + ")" + name.substring(stem);
      Path place = file.resolveSibling(free);
      try {
        Files.createFile(place); // from here on it is ours
      } catch (FileAlreadyExistsException taken) {
        continue;
      }
      try {
        return Files.move(file, place, StandardCopyOption.ATOMIC_MOVE);
      } catch (AtomicMoveNotSupportedException severalDrivesAsOne) {
        return Files.move(file, place, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
