package io.fencewire.common;

import java.text.Normalizer;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Finds characters in typed or pasted strings that are invisible, such as a trailing space, or that
 * look like others, such as a dash for a hyphen.
 */
public final class InvisibleCharacters {
  /** These are blank, though Unicode counts them as letters and symbols. */
  private static final String BLANKS = "\u034f\u115f\u1160\u2800\u3164\uffa0";

  /** The error message for a string for which {@link #areLost} is true. */
  public static final String LOST = "has characters that the JVM could not decode in this locale;"
      + " set LC_ALL=C.UTF-8, or another locale with the encoding in which they are written";

  private static final char REPLACED = '\ufffd';
  private static final Pattern QUOTED = Pattern.compile("([\"'`]).*\\1", Pattern.DOTALL);

  private InvisibleCharacters() {}

  /** A string for a message: unchanged, or quoted and escaped if it has invisible characters. */
  public static String shown(String text) {
    boolean seen =
        text.equals(text.strip()) && text.codePoints().noneMatch(InvisibleCharacters::isInvisible);
    return seen ? text : quoted(text);
  }

  /** A string in quotes, with invisible characters escaped. */
  public static String quoted(String text) {
    StringBuilder shown = new StringBuilder("'");
    text.codePoints().forEach(codePoint -> {
      if (isInvisible(codePoint)) {
        shown.append(String.format(Locale.ROOT, "\\u%04x", codePoint));
      } else {
        shown.appendCodePoint(codePoint);
      }
    });
    return shown.append('\'').toString();
  }

  /**
   * Whether characters were lost in decoding: without a locale, the JVM reads only ASCII from the
   * command line and the environment.
   */
  public static boolean areLost(String text) {
    return text.indexOf(REPLACED) >= 0;
  }

  /**
   * Describes a likely mistake in a string, such as {@code U+200B (ZERO WIDTH SPACE)}: an invisible
   * or combining character, a leading or trailing space, or enclosing quotes. Empty if there is
   * none.
   */
  public static String unmeant(String text) {
    String invisible = first(text, InvisibleCharacters::isInvisible);
    if (!invisible.isEmpty()) {
      return invisible;
    }
    if (!text.equals(text.strip())) {
      return first(" ", codePoint -> true);
    }
    if (QUOTED.matcher(text).matches()) {
      return "quotes around it";
    }
    // ASCII is always normalized, and the normalizer is slow to load.
    return text.chars().allMatch(unit -> unit <= '~')
            || Normalizer.isNormalized(text, Normalizer.Form.NFC)
        ? ""
        : first(text, codePoint -> Character.getType(codePoint) == Character.NON_SPACING_MARK);
  }

  /**
   * A suffix for an error about a string that should be plain ASCII: a likely mistake, or the first
   * non-ASCII character. Empty if there is none.
   */
  public static String hint(String text) {
    String unmeant = unmeant(text);
    String found = unmeant.isEmpty() ? first(text, codePoint -> codePoint > '~') : unmeant;
    return found.isEmpty() ? "" : "; it has " + found;
  }

  private static String first(String text, IntPredicate odd) {
    return text.codePoints()
        .filter(odd)
        .mapToObj(codePoint ->
            String.format(Locale.ROOT, "U+%04X (%s)", codePoint, Character.getName(codePoint)))
        .findFirst()
        .orElse("");
  }

  private static boolean isInvisible(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR -> true;
      case Character.SPACE_SEPARATOR -> codePoint != ' ';
      default -> BLANKS.indexOf(codePoint) >= 0;
    };
  }
}
