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
 * Sanitizes a file name chosen by a peer. The file can't leave its directory or replace another
 * file.
 */
final class SafeFileName {
  /** Control characters, and those with a meaning to a file system. */
  private static final Pattern FORBIDDEN =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}:*?\"<>|]");

  /** Fits a file system's limit with four bytes per character and a numeric suffix. */
  private static final int LENGTH_MAX = 60;

  private SafeFileName() {}

  /** The last path element, made visible and cut to the length limit. */
  static String sanitize(String told) {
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

  /** Renames a file, adding a number if the name is in use. Returns the new path. */
  static Path moveToFreeName(Path file, String name) throws IOException {
    int dot = name.lastIndexOf('.');
    int stem = dot < 0 ? name.length() : dot;
    for (int i = 1; ; i++) {
      String free = i == 1 ? name : name.substring(0, stem) + " (" + i + ")" + name.substring(stem);
      Path target = file.resolveSibling(free);
      try {
        Files.createFile(target); // reserves the name
      } catch (FileAlreadyExistsException taken) {
        continue;
      }
      try {
        return Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
      } catch (AtomicMoveNotSupportedException severalDrivesAsOne) {
        return Files.move(file, target, StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }
}
