package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.launcher.CommandSuggester;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** How a user finds the right command. */
class CommandHelpTest {
  @Test
  void theHelpBeginsWithTheCommands() {
    String help = CommandRun.of(Map.of(), "--help").out();

    assertThat(help.lines().limit(12)).anyMatch(line -> line.startsWith("  publish "));
    assertThat(help).containsSubsequence("  devnet ", "Examples:", "Exit codes");
    assertThat(help.lines()).hasSizeLessThan(40);
  }

  @ParameterizedTest
  @CsvSource({
    "pubish, publish",
    "pubilsh prices 42, publish",
    "subscibe --from-start prices, subscribe",
    "sub prices, subscribe",
    "PEERS, peer list",
    "members, member list",
    "health, status",
    "flihgt save a, flight",
    "help pubish, publish",
    "role list --dir a, --owner",
    "sendfile a b, send-file",
    "members list, member list",
    "roles list, role list",
    "invite anna, member invite",
    "member invte anna, invite",
    "run --config hub.json, --conf",
    "--config hub.json, --conf",
    "config list --config=hub.json, --conf",
    "run --data-dir hub, --data",
    "--data-dir hub, --data",
    "topic list --datadir hub, --data",
    "run --port 4130, --listen",
    "publish a --boostrap, --bootstrap",
    "publish a b --boostrap hub, --bootstrap",
    "token create job --readers r, --reader",
  })
  void aMistypedCommandOrOptionGetsASuggestion(String line, String meant) {
    CommandRun run = CommandRun.of(Map.of(), line.split(" "));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("did you mean '" + meant + "'?").hasLineCount(1);
  }

  @Test
  void aWordThatIsLikeNoCommandGetsNone() {
    assertThat(CommandRun.of(Map.of(), "frobnicate", "x").err())
        .startsWith("fencewire: there is no command 'frobnicate'; see ");
  }

  @Test
  void aStartBuildsNoOtherCommandUnlessAWordMayMeanOne() {
    assertThat(commandsFor("run --data node")).contains("run").doesNotContain("publish");
    assertThat(commandsFor("-conf hub.json -cluster")).doesNotContain("publish");
    assertThat(commandsFor("-conf hub.json pubish")).contains("publish");
  }

  private static Set<String> commandsFor(String line) {
    return CommandParser.commandLine(
            new Surroundings(Map.of(), Map.of(), ""), launch -> 0, line.split(" "))
        .getSubcommands()
        .keySet();
  }

  @Test
  void everyCommandIsListedAndHasAnExampleThatParses() {
    CommandLine program =
        CommandParser.commandLine(new Surroundings(Map.of(), Map.of(), ""), launch -> 0);
    CommandSuggester.commandsOf(program.getCommandSpec()).forEach(shown -> {
      String name = shown.name();
      CommandLine command = shown.commandLine();
      assertThat(program.getUsageMessage()).containsPattern("(  |, )" + name + "[ ,]");
      if (!List.of("help", "generate-completion").contains(name)) {
        assertThat(command.getUsageMessage())
            .containsSubsequence("Examples:", "  fencewire " + name);
      }
    });
    CommandHelp.EXAMPLES.stream()
        .filter(line -> !line.contains("--invitation"))
        .forEach(line -> program.parseArgs(line.split(" ")));
  }

  /** The parser could take such a word for a verticle, and start a node or another command. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "topics                          | there is no command 'topics' (did you mean 'topic list'?)",
        "readers --data DIR              | there is no command 'readers' (did you mean 'reader list'?)",
        "readers seek orders billing end | there is no command 'readers'",
        "groups --json --admin 4180      | there is no command 'groups' (did you mean 'group list'?)",
        "tables --data DIR               | there is no command 'tables' (did you mean 'table list'?)",
        "rules --admin 4180              | there is no command 'rules' (did you mean 'rule list'?)",
        "peers --explain anna            | there is no command 'peers' (did you mean 'peer list'?)",
        "help peers                      | there is no command 'peers'",
        "record DIR                      | there is no command 'record'",
        "record generate-completion      | there is no command 'record'",
        "replay orders                   | there is no command 'replay'",
        "config --validate               | Unknown option: '--validate'",
        "config --explain peers.inbound  | Unknown option",
        "config --new-names              | Unknown option: '--new-names'",
        "member list --folder DIR        | (did you mean '--owner'?)",
        "doctor --folder DIR             | (did you mean '--owner'?)",
        "network create shops --lan --folder DIR | (did you mean '--owner'?)",
        "publish news --key              | Unknown option: '--key'",
        "publish --key a                 | Unknown option: '--key'",
        "publish news --key=a            | Unknown option: '--key=a'",
        "publish news hello --key a      | '--key'",
        "file put firmware DIR --key a   | '--key'",
        "request --peer anna --key DIR   | Unknown option: '--key'",
        "request --topic stock --key=a   | Unknown option: '--key=a'",
        "peer crawl 127.0.0.1:1 --key DIR | '--key'",
        "keygen --network private --out DIR | 'private' is not a network protocol; one of [fencewire, ",
      })
  @Tag("slow")
  void aSpellingOfAnEarlierReleaseIsUnknown(String line, String error, @TempDir Path folder) {
    String[] args = Stream.of(line.split(" +"))
        .map(word -> word.equals("DIR") ? folder.resolve("node").toString() : word)
        .toArray(String[]::new);

    CommandRun run = CommandRun.of(Map.of(), args);

    assertThat(run.err()).contains(error);
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void theShellCompletesAPreset() {
    assertThat(CommandRun.of(Map.of(), "generate-completion").out())
        .contains("\"hub\" \"gateway\" \"device\" \"peer\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"config", "topic", "reader", "group", "table", "rule", "peer"})
  void aGroupOfCommandsNeedsOneOfThem(String group) {
    CommandRun run = CommandRun.of(Map.of(), group);

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("'" + group + "' needs one of the commands ", "list");
  }
}
