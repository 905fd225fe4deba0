package io.fencewire.app.launcher;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Finds the command that a mistyped word may mean. */
public final class CommandSuggester {
  private static final int EDITS_MAX = 2;
  private static final int PREFIX_MIN = 3;

  private CommandSuggester() {}

  /** A suffix for an error, such as {@code " (did you mean 'publish'?)"}. Empty if none is near. */
  public static String hint(String typed, CommandSpec parent) {
    Map<String, String> commands = new TreeMap<>();
    List<CommandSpec> all = commandsOf(parent);
    for (CommandSpec command : all) {
      commands.put(command.name(), command.name());
      if (command.subcommands().containsKey("list")) {
        commands.put(command.name() + "s", command.name() + " list");
      }
    }
    for (CommandSpec command : all) {
      command
          .subcommands()
          .keySet()
          .forEach(inner -> commands.putIfAbsent(inner, command.name() + " " + inner));
    }
    if (commands.containsKey("status")) {
      Stream.of("health", "info").forEach(synonym -> commands.put(synonym, "status"));
    }
    String word = typed.strip().toLowerCase(Locale.ROOT);
    int least = Math.min(EDITS_MAX, word.length() / 3) + 1;
    String hint = "";
    for (var command : commands.entrySet()) {
      int edits = edits(word, command.getKey());
      if (word.length() >= PREFIX_MIN && command.getKey().startsWith(word)) {
        edits = Math.min(edits, 1);
      }
      if (edits < least) {
        least = edits;
        hint = " (did you mean '" + command.getValue() + "'?)";
      }
    }
    return hint;
  }

  /** The subcommands, each once although it may have an alias. */
  public static List<CommandSpec> commandsOf(CommandSpec parent) {
    return parent.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .toList();
  }

  /** The edit distance. A swap of two neighbours is one edit. */
  static int edits(String a, String b) {
    int[][] edits = new int[a.length() + 1][b.length() + 1];
    for (int i = 0; i <= a.length(); i++) {
      for (int j = 0; j <= b.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[a.length()][b.length()];
  }
}
