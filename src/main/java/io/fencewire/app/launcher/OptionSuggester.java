package io.fencewire.app.launcher;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the option that an unknown one may mean. */
public final class OptionSuggester {
  private static final int PREFIX_MIN = 3;

  /** What other programs call our options. */
  private static final Map<String, List<String>> SYNONYMS = Map.of(
      "conf",
      List.of("cfg", "settings"),
      "data",
      List.of("dir", "directory", "storage", "storedir"),
      "owner",
      List.of("dir", "directory", "folder"),
      "hub",
      List.of("bootstrap"),
      "listen",
      List.of("port", "host", "bind"),
      "bootstrap",
      List.of("join", "seed", "peer", "peers", "server", "connect"),
      "invitation",
      List.of("invite"),
      "read",
      List.of("subscribe"),
      "publish",
      List.of("write"),
      "expires",
      List.of("ttl", "expiry", "expiration"));

  private OptionSuggester() {}

  /** A suffix for an error, such as {@code " (did you mean '--conf'?)"}. Empty if no option is near. */
  public static String hint(String typed, CommandSpec command) {
    String word = letters(typed.split("=", 2)[0]);
    return command.options().stream()
        .map(OptionSpec::longestName)
        .filter(name -> typed.startsWith("-") && isNear(word, letters(name)))
        .min(Comparator.comparingInt(name -> CommandSuggester.edits(word, letters(name))))
        .map(name -> " (did you mean '" + name + "'?)")
        .orElse("");
  }

  private static boolean isNear(String word, String option) {
    return word.length() >= PREFIX_MIN
        && (word.startsWith(option)
            || word.endsWith(option)
            || option.startsWith(word)
            || SYNONYMS.getOrDefault(option, List.of()).contains(word)
            || CommandSuggester.edits(word, option) <= Math.min(2, word.length() / 3));
  }

  private static String letters(String option) {
    return option.toLowerCase(Locale.ROOT).replaceAll("[-_.]", "");
  }
}
