package io.fencewire.common;

import java.text.Normalizer;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Letters that a person does not see in a text that was typed or copied, such as a space at its end,
 * or takes for others, such as a dash for a hyphen.
 */
public final class InvisibleCharacters {
  /** They have no ink, and Unicode counts them as letters and symbols. */
  private static final String BLANKS = "\u034f\u115f\u1160\u2800\u3164\uffa0";

  /** What is wrong with a text that {@link #areLost}, and what to do. */
  public static final String LOST = "has characters that the JVM could not decode in this locale;"
      + " set LC_ALL=C.UTF-8, or another locale with the encoding in which they are written";

  private static final char REPLACED = '\ufffd';
  private static final Pattern QUOTED = Pattern.compile("([\"'`]).*\\1", Pattern.DOTALL);

  private InvisibleCharacters() {}

  /**
   * A text in a message: as it is, or if it has letters that nobody sees, in quotes with their codes.
   */
  public static String shown(String text) {
    boolean seen =
        text.equals(text.strip()) && text.codePoints().noneMatch(InvisibleCharacters::isInvisible);
    return seen ? text : quoted(text);
  }

  /** A text in quotes, with the codes of the letters that nobody sees. */
  public static String quoted(String text) {
    StringBuilder shown = new StringBuilder("'");
    text.codePoints().forEach(letter -> {
      if (isInvisible(letter)) {
        shown.append(String.format(Locale.ROOT, "\\u%04x", letter));
      } else {
        shown.appendCodePoint(letter);
      }
    });
    return shown.append('\'').toString();
  }

  /**
   * Whether some were lost on the way here: without a locale, the JVM reads ASCII alone from the
   * command line and the environment.
   */
  public static boolean areLost(String text) {
    return text.indexOf(REPLACED) >= 0;
  }

  /**
   * What a text has that was hardly meant, such as {@code U+200B (ZERO WIDTH SPACE)}: a letter that
   * nobody sees or that is written in parts, a space at an end, quotes around all of it; else an
   * empty text.
   */
  public static String unmeant(String text) {
    String invisible = first(text, InvisibleCharacters::isInvisible);
    if (!invisible.isEmpty()) {
      return invisible;
    }
    if (!text.equals(text.strip())) {
      return first(" ", letter -> true);
    }
    if (QUOTED.matcher(text).matches()) {
      return "quotes around it";
    }
    return Normalizer.isNormalized(text, Normalizer.Form.NFC)
        ? ""
        : first(text, letter -> Character.getType(letter) == Character.NON_SPACING_MARK);
  }

  /**
   * What may be wrong with a text that should have been plain, for the end of a message: what was
   * hardly meant, or the first letter that is not of ASCII; an empty text if there is nothing.
   */
  public static String hint(String text) {
    String unmeant = unmeant(text);
    String found = unmeant.isEmpty() ? first(text, letter -> letter > '~') : unmeant;
    return found.isEmpty() ? "" : "; it has " + found;
  }

  private static String first(String text, IntPredicate odd) {
    return text.codePoints()
        .filter(odd)
        .mapToObj(
            letter -> String.format(Locale.ROOT, "U+%04X (%s)", letter, Character.getName(letter)))
        .findFirst()
        .orElse("");
  }

  private static boolean isInvisible(int letter) {
    return switch (Character.getType(letter)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR -> true;
      case Character.SPACE_SEPARATOR -> letter != ' ';
      default -> BLANKS.indexOf(letter) >= 0;
    };
  }
}
