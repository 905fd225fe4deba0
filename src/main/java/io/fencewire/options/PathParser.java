package io.fencewire.options;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses paths that no shell has expanded: a leading {@code ~} is the home directory. Released nodes
 * took it literally, so what exists in a folder named {@code ~} is still used.
 */
public final class PathParser {
  private static final Pattern UNEXPANDED = Pattern.compile("~\\w+/|\\$[{(]?[A-Za-z_]|%\\w+%");

  private final Path workingDirectory;
  private final String home;

  PathParser(Path workingDirectory, String home) {
    this.workingDirectory = workingDirectory;
    this.home = home;
  }

  /** The parser for this process. */
  public static PathParser local() {
    return new PathParser(Path.of(""), System.getProperty("user.home", ""));
  }

  /** The path that this text means. */
  public Path parse(String text) {
    return hasTilde(text) && warning(text).isEmpty()
        ? Path.of(home, text.substring(1))
        : Path.of(text);
  }

  /** A warning if the text is taken literally, although a shell would expand it. */
  public Optional<String> warning(String text) {
    Path literal = workingDirectory.resolve(text).toAbsolutePath();
    if (!hasTilde(text)) {
      return UNEXPANDED.matcher(text).lookingAt()
          ? Optional.of("variables and ~user are not expanded, so this is " + literal)
          : Optional.empty();
    }
    if (!Path.of(home).isAbsolute()) { // "?" for a user without an account, as in containers
      return Optional.of("this user has no home directory, so this is " + literal);
    }
    return Files.exists(literal, LinkOption.NOFOLLOW_LINKS)
        ? Optional.of(literal + " exists and is used; move it to "
            + Path.of(home, text.substring(1)) + " to use the home directory")
        : Optional.empty();
  }

  private static boolean hasTilde(String text) {
    return text.equals("~") || text.startsWith("~/") || text.startsWith("~" + File.separator);
  }
}
