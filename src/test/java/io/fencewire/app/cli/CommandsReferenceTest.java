package io.fencewire.app.cli;

import io.fencewire.app.launcher.CommandSuggester;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.app.launcher.NodeFlags;
import io.fencewire.house.GeneratedPage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates the reference of the commands from the parser's model, and compares the page with it. */
class CommandsReferenceTest {
  /** What a description has that is typed as it stands: a quoted command or pattern, an option, a variable, a key or a file. */
  private static final Pattern CODE = Pattern.compile(
      "(?<!\\w)'(\\S[^']*)'(?!\\w)|INVITATION=\\$\\(.*?\\)|source <\\(.*\\)|<\\(.*\\)|(?<![\\w-])--?[a-zA-Z][a-z-]*|FENCEWIRE_\\w*|\\w+://[\\w./]*(?<!\\.)|[\\w./-]*\\{\\w+}|\\[ipv6]:port"
          + "|(?<![\\w.])(\\./)?[\\w/-]*[a-zA-Z][\\w-]*(\\.[a-z]\\w+)+|\\./\\w+|\\*");

  /** Options that many commands have, and that the page describes once. */
  private record SharedOptions(String title, List<OptionSpec> options) {
    String link() {
      return "[" + title.toLowerCase(Locale.ROOT) + "](#" + anchor(title) + ")";
    }
  }

  private final CommandSpec program = CommandParser.commandLine(
          new Surroundings(Map.of(), Map.of(), ""), launch -> 0)
      .getCommandSpec();

  private final List<SharedOptions> shared = List.of(
      shared(
          "Options for a running node",
          "status",
          "--admin",
          "--ca-file",
          "--token-file",
          "--data",
          "--node",
          "--timeout",
          "--json"),
      shared("Options for a node's settings", "run", NodeFlags.NAMES.toArray(String[]::new)),
      shared("Options for the owner", "member pin", "--owner", "--peer", "--lan"),
      shared("Options for proxies", "member pin", DialMixin.PROXY, DialMixin.CA_FILE));

  @Test
  void thePageIsWhatTheCommandsDescribe() throws IOException {
    GeneratedPage.mustEndWith(Path.of("docs/reference/commands.md"), page());
  }

  private SharedOptions shared(String title, String path, String... names) {
    CommandSpec command = program;
    for (String word : path.split(" ", -1)) {
      command = Objects.requireNonNull(command.subcommands().get(word)).getCommandSpec();
    }
    List<OptionSpec> all = command.options();
    return new SharedOptions(
        title,
        Stream.of(names)
            .map(name -> all.stream()
                .filter(option -> option.longestName().equals(name))
                .findFirst()
                .orElseThrow())
            .toList());
  }

  private String page() {
    List<CommandSpec> commands = CommandSuggester.commandsOf(program).stream()
        .sorted(Comparator.comparing(CommandSpec::name))
        .toList();
    StringBuilder page = new StringBuilder("## All commands\n\n| command | purpose |\n|---|---|\n");
    for (CommandSpec command : commands) {
      page.append(GeneratedPage.row(
          "[`" + command.name() + "`](#" + command.name() + ")",
          description(command).get(0).split("(?<=\\.) ", 2)[0]));
    }
    commands.forEach(command -> describe(command, "##", page));
    for (SharedOptions group : shared) {
      page.append("\n## ").append(group.title).append("\n");
      table(group.options, page);
    }
    return page.toString();
  }

  private void describe(CommandSpec command, String level, StringBuilder page) {
    page.append(
        "\n" + level + " " + command.qualifiedName().substring("fencewire ".length()) + "\n");
    description(command).forEach(paragraph -> page.append("\n" + paragraph + "\n"));
    List<CommandSpec> inner = CommandSuggester.commandsOf(command);
    if (!inner.isEmpty()) {
      inner.stream()
          .sorted(Comparator.comparing(CommandSpec::name))
          .forEach(one -> describe(one, level + "#", page));
      return;
    }
    page.append("\n```\n" + synopsis(command) + "\n```\n");
    List<OptionSpec> own = new ArrayList<>(command.options());
    own.removeIf(option -> option.usageHelp() || option.versionHelp());
    List<String> links = new ArrayList<>();
    for (SharedOptions group : shared) {
      if (own.stream()
              .map(OptionSpec::longestName)
              .toList()
              .containsAll(group.options.stream().map(OptionSpec::longestName).toList())
          && own.removeIf(
              option -> group.options.stream().anyMatch(one -> row(one).equals(row(option))))) {
        links.add(group.link());
      }
    }
    // Reflection gives a class's methods in no fixed order, so neither has the model.
    own.sort(Comparator.comparing(option -> option.longestName().replace("-", "")));
    table(
        Stream.<ArgSpec>concat(command.positionalParameters().stream(), own.stream())
            .toList(),
        page);
    if (!links.isEmpty()) {
      page.append("\nIt also takes the " + String.join(", and the ", links) + ".\n");
    }
    List<String> examples = CommandHelp.examplesOf(command);
    if (!examples.isEmpty()) {
      page.append("\nFor example:\n\n```\n" + String.join("\n", examples) + "\n```\n");
    }
  }

  private static String synopsis(CommandSpec command) {
    String[] custom = command.usageMessage().customSynopsis();
    if (custom.length > 0) {
      return Stream.of(custom).map(String::strip).collect(Collectors.joining("\n"));
    }
    return Stream.of(
            Stream.of(command.qualifiedName()),
            command.positionalParameters().stream().map(one -> {
              String label = one.paramLabel() + (one.arity().max() > 1 ? "..." : "");
              return one.arity().min() == 0 ? "[" + label + "]" : label;
            }),
            command.options().stream()
                .filter(OptionSpec::required)
                .map(one -> one.longestName() + " " + one.paramLabel()),
            Stream.of("[OPTIONS]"))
        .flatMap(words -> words)
        .collect(Collectors.joining(" "));
  }

  private static List<String> description(CommandSpec command) {
    UsageMessageSpec usage = command.usageMessage();
    return Stream.of(usage.header(), usage.description(), usage.footer())
        .flatMap(Stream::of)
        .map(CommandsReferenceTest::markdown)
        .filter(paragraph -> !paragraph.isEmpty())
        .toList();
  }

  private static void table(List<? extends ArgSpec> arguments, StringBuilder page) {
    if (!arguments.isEmpty()) {
      page.append("\n| argument | meaning |\n|---|---|\n");
      arguments.forEach(argument -> page.append(row(argument)));
    }
  }

  private static String row(ArgSpec argument) {
    String name = argument instanceof OptionSpec option
        ? String.join("`, `", option.names())
            + (option.arity().max() == 0 ? "" : " " + option.paramLabel())
        : argument.paramLabel();
    String meaning = String.join(" ", argument.description());
    boolean showsDefault = argument.command() != null
        && argument.command().usageMessage().showDefaultValues()
        && argument.showDefaultValue() != Visibility.NEVER
        && !argument.defaultValueString().equals("null");
    return GeneratedPage.row(
        "`" + name + "`",
        markdown(
            meaning + (showsDefault ? " Default: " + argument.defaultValueString() + "." : "")));
  }

  /** A description is a format string, in which some words are code. */
  private static String markdown(String description) {
    String text = description
        .replace("%n", " ")
        .replace("%%", "%")
        .replace("`", "'")
        .replaceAll("\\s+", " ")
        .strip();
    return CODE.matcher(text)
        .replaceAll(code -> Matcher.quoteReplacement(
            "`" + Objects.requireNonNullElse(code.group(1), code.group()) + "`"));
  }

  private static String anchor(String title) {
    return title.toLowerCase(Locale.ROOT).replace("'", "").replace(' ', '-');
  }
}
