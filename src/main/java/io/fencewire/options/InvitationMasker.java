package io.fencewire.options;

import io.fencewire.common.UrlMasker;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Removes invitations, owners' keys and the passwords of URLs from texts that quote a user's input. */
public final class InvitationMasker {
  /** Stands for a secret. */
  public static final String MASK = "***";

  /** No word of a message is this long, and no line of a wrapped invitation is shorter. */
  private static final String PIECE = "[\\w-]{16,}+";

  private static final String PREFIX = "(?i)fw(?:inv|owner|root|enrol|code)[12]";
  private static final Pattern START = Pattern.compile(PREFIX + "[\\w-]++");
  private static final Pattern WHOLE = Pattern.compile(PREFIX + PIECE);

  /** A further line, after a line break that may be escaped, indented or quoted. */
  private static final Pattern NEXT_LINE =
      Pattern.compile("(?:\\\\u\\p{XDigit}{4}|\\\\[nr]|[^\\w-]){1,80}+" + PIECE);

  private InvitationMasker() {}

  /** Whether a text has an invitation or a key. */
  public static boolean isIn(String text) {
    return WHOLE.matcher(text).find();
  }

  /** The text without them. */
  public static String mask(String text) {
    StringBuilder shown = new StringBuilder();
    Matcher start = START.matcher(text);
    Matcher next = NEXT_LINE.matcher(text);
    int end = 0;
    while (start.find(end)) {
      shown.append(text, end, start.start()).append(MASK);
      end = start.end();
      while (next.region(end, text.length()).lookingAt()) {
        end = next.end();
      }
    }
    return UrlMasker.mask(shown.append(text, end, text.length()).toString());
  }

  /** Also without the pieces of one that a shell has split into several of these arguments. */
  public static String mask(String text, List<String> arguments) {
    String shown = mask(text);
    boolean isAfterStart = false;
    for (String argument : arguments) {
      if (isAfterStart && argument.strip().matches(PIECE)) {
        shown = shown.replace(argument.strip(), MASK);
      }
      isAfterStart |= START.matcher(argument).find();
    }
    return shown;
  }
}
