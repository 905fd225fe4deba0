package io.fencewire.policy;

import io.fencewire.common.InvisibleCharacters;
import java.text.Normalizer;
import java.util.List;

/** Selects members by name. Each pattern is a name, or a prefix followed by {@code *}. */
public record MemberPatterns(List<String> patterns) {
  private static final int PATTERNS_MAX = 64;

  /**
   * Checks the patterns.
   *
   * @throws IllegalArgumentException if there are too many, or one could match no name
   */
  public MemberPatterns {
    if (patterns.size() > PATTERNS_MAX) {
      throw new IllegalArgumentException(
          "expected at most " + PATTERNS_MAX + " patterns of members, not " + patterns.size());
    }
    patterns = patterns.stream().map(MemberPatterns::parse).toList();
  }

  /** Checks one pattern, and normalizes it as the policy does a name. */
  public static String parse(String text) {
    String pattern = Normalizer.normalize(text.strip(), Normalizer.Form.NFC);
    if (!pattern.equals("*") && !PolicyCodec.hasLevels(pattern.replaceFirst("/?\\*\\z", ""))) {
      throw new IllegalArgumentException("expected a member's name, or a prefix followed by *, not "
          + InvisibleCharacters.quoted(text));
    }
    return pattern;
  }

  /** Whether a pattern matches this name. None matches the empty name of an unknown member. */
  public boolean matches(String name) {
    return !name.isEmpty()
        && patterns.stream().anyMatch(pattern -> RightPattern.matches(pattern, name));
  }
}
