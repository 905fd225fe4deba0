package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.app.launcher.OldSpellings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    "recrod a, flight save",
    "help pubish, publish",
    "role list --dir a, --owner",
    "sendfile a b, send-file",
    "members list, member list",
    "roles list, role list",
    "invite anna, member invite",
    "member invte anna, invite",
    "run --config hub.json, --conf",
    "--config hub.json, --conf",
    "config --config=hub.json, --conf",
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
  void replayOfATopicPointsToSubscribe() {
    CommandRun run = CommandRun.of(Map.of(), "replay", "orders");

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("there is no file orders", "subscribe TOPIC --from-start");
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
    OldSpellings.shownCommands(program.getCommandSpec()).forEach(shown -> {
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

  @ParameterizedTest
  @CsvSource({
    "--help, topic, topics",
    "--help, flight, replay",
    "member invite --help, --owner, --folder",
    "doctor --help, --owner, --folder",
    "publish --help, --message-key, --key",
    "peer crawl --help, --key-file, --key=",
    "config --help, list, --new-names",
  })
  void theHelpShowsOnlyTheNewSpelling(String line, String shown, String hidden) {
    assertThat(CommandRun.of(Map.of(), line.split(" ")).out())
        .contains(shown)
        .doesNotContain(hidden);
  }

  @Test
  void theShellCompletesAPreset() {
    assertThat(CommandRun.of(Map.of(), "generate-completion").out())
        .contains("\"hub\" \"gateway\" \"device\" \"peer\"");
  }

  @Test
  void onlyTheListOfTheConfigurationHasTheNewNames() {
    assertThat(CommandRun.of(Map.of(), "config", "list", "--name", "anna").out())
        .contains("\"outbound\"", "\"anna\"");
    assertThat(CommandRun.of(Map.of(), "config").out()).contains("\"dialled\"");
    assertThat(CommandRun.of(Map.of(), "config", "--name", "anna", "list").err())
        .contains("put all options after 'list'");
  }
}
