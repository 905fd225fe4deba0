package io.fencewire.options;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses paths that no shell has expanded: a leading {@code ~} is the home directory. */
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

  /**
   * The path that this text means.
   *
   * @throws IllegalArgumentException if the path also exists below a directory named {@code ~}. A node
   *     that has its files there would otherwise start with an empty directory
   */
  public Path parse(String text) {
    if (!hasTilde(text) || !hasHome()) {
      return Path.of(text);
    }
    Path expanded = Path.of(home, text.substring(1));
    Path literal = literal(text);
    if (Files.exists(literal, LinkOption.NOFOLLOW_LINKS) && !isSameFile(literal, expanded)) {
      throw new OptionType.WrongItem(
          literal + " exists, but ~ means the home directory; move it to " + expanded
              + ", or give its absolute path",
          null);
    }
    return expanded;
  }

  /** A warning if the text is taken literally, although a shell would expand it. */
  public Optional<String> warning(String text) {
    Path literal = literal(text);
    if (!hasTilde(text)) {
      return UNEXPANDED.matcher(text).lookingAt()
          ? Optional.of("variables and ~user are not expanded, so this is " + literal)
          : Optional.empty();
    }
    return hasHome()
        ? Optional.empty()
        : Optional.of("this user has no home directory, so this is " + literal);
  }

  private Path literal(String text) {
    return workingDirectory.resolve(text).toAbsolutePath();
  }

  /** The home is "?" for a user without an account, as in containers. */
  private boolean hasHome() {
    return Path.of(home).isAbsolute();
  }

  private static boolean isSameFile(Path one, Path other) {
    try {
      return Files.isSameFile(one, other);
    } catch (IOException missing) {
      return false;
    }
  }

  private static boolean hasTilde(String text) {
    return text.equals("~") || text.startsWith("~/") || text.startsWith("~" + File.separator);
  }
}
