package io.fencewire.protocol.identity;

import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The comment of a key file that names its identity. It is the only checksum that the key has. */
final class KeyComment {
  static final String PREFIX = "# The identity it gives, which is no secret: ";

  private static final String HEX_DIGITS = "0123456789abcdef";
  private static final Pattern IDENTITY =
      Pattern.compile(Pattern.quote(PREFIX) + ".*\\b([0-9a-f]{64})\\b");

  private KeyComment() {}

  /** The identity that a key file names; null if it has no such comment. */
  static @Nullable String identityIn(String text) {
    Matcher comment = IDENTITY.matcher(text);
    return comment.find() ? comment.group(1) : null;
  }

  /**
   * Whether a key is one character away from the key of this identity. That is damage, while a key that
   * was pasted under an old comment differs everywhere. Larger damage leaves no valid line.
   */
  static boolean isNear(
      String line,
      String identity,
      Function<String, @Nullable SigningIdentity> reader,
      boolean isHex) {
    for (int at = 0; at < line.length(); at++) {
      StringBuilder other = new StringBuilder(line);
      for (char replacement = '0'; replacement <= 'z'; replacement++) {
        if (isHex
            ? HEX_DIGITS.indexOf(replacement) >= 0
            : Integer.bitCount(replacement ^ line.charAt(at)) == 1) {
          other.setCharAt(at, replacement);
          SigningIdentity key = reader.apply(other.toString());
          if (key != null && key.peerId().toString().equals(identity)) {
            return true;
          }
        }
      }
    }
    return false;
  }
}
