package io.fencewire.app.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.NodeVerticle;
import io.fencewire.app.launcher.LaunchCheck.Launch;
import io.fencewire.app.launcher.LaunchCheck.Surroundings;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.options.NodeOptions;
import io.fencewire.peer.ListenAddress;
import io.fencewire.storm.Patience;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flags of a node. None is started. */
class RunCommandTest {
  @TempDir
  private Path folder;

  private static Launch launch(Map<String, String> environment, String... args) {
    List<Launch> launched = new ArrayList<>();
    CommandParser.commandLine(
            new Surroundings(environment, Map.of(), NodeVerticle.class.getName()),
            launch -> launched.add(launch) ? 0 : 1,
            args)
        .execute(args);
    assertThat(launched).hasSize(1);
    return launched.get(0);
  }

  @ParameterizedTest
  @CsvSource({
    ":5000, 0.0.0.0:5000",
    "5000, 0.0.0.0:5000",
    "localhost, 127.0.0.1:4130",
    "::, [::]:4130",
    "[::1], [::1]:4130",
    "[::1]:0, [::1]:0"
  })
  void aFlagOverridesTheEnvironment(String typed, String meant) {
    assertThat(launch(Map.of("FENCEWIRE_LISTEN_PORT", "7"), "--listen=" + typed)
            .node()
            .server()
            .listen())
        .isEqualTo(ListenAddress.parse(meant));
  }

  @Test
  void flagsWithoutAValueReachTheNodeAndNotTheLauncherOfVertx() {
    Launch launch =
        launch(Map.of(), "run", "--lan", "--network-name", "shop", "--prefer-gateway", "--direct");

    assertThat(launch.node().reach().usesLan()).isTrue();
    assertThat(launch.node().server().profile().network()).isEqualTo("shop");
    assertThat(launch.rest()).doesNotContain("--lan", "--prefer-gateway", "--direct");
    assertThat(launch.node().reach().sharesAddresses()).isTrue();
  }

  @Test
  void bootstrapAddressesAreCompleted() {
    assertThat(launch(Map.of(), "run", "--bootstrap", "hub.invalid, :5000,", "--bootstrap=::1")
            .node()
            .refresh()
            .bootstrap())
        .map(String::valueOf)
        .containsExactly("hub.invalid:4130", "127.0.0.1:5000", "[0:0:0:0:0:0:0:1]:4130");
  }

  @Test
  void theDataDirectoryHoldsEverythingOfAMember() throws IOException {
    String text = CommandRun.in(folder, "network", "create", "shops", "--bootstrap", "127.0.0.1:1")
        .out();
    Path file = Files.writeString(
        folder.resolve("anna.txt"),
        "\ufeff" + text.replaceAll(".{40}", "$0\r\n"),
        StandardCharsets.UTF_16LE);
    Path data = folder.resolve("my data");
    Launch launch = launch(
        Map.of("FENCEWIRE_STORAGE_DIRECTORY", "elsewhere"),
        "run",
        "--data=" + data,
        "--invitation=" + file,
        "--admin=0",
        "--conf",
        "{\"key\": \"other.key\"}");
    NodeOptions node = launch.node();
    assertThat(node.member().invitation().network().name()).isEqualTo("shops");
    assertThat(List.of(
            node.key(),
            node.memberFolder(),
            node.journal().folder(),
            node.refresh().book(),
            Path.of(launch.admin().tokenFile())))
        .allMatch(path -> path.startsWith(data));
  }

  @ParameterizedTest
  @CsvSource({"run, FENCEWIRE_KEY, fencewire.key", "config list, FENCEWIRE_DATA, ."})
  void theDataFlagDoesNotOpenAConfiguredMember(String command, String variable, String file)
      throws IOException {
    Files.createDirectory(folder.resolve("fencewire.key.network"));
    Path other = folder.resolve("other");

    CommandRun run = CommandRun.of(
        Map.of(variable, folder.resolve(file).toString()),
        Stream.concat(Stream.of(command.split(" ")), Stream.of("--data=" + other))
            .toArray(String[]::new));

    assertThat(run.err()).contains("--data", "a member of a private network");
    assertThat(run.code()).isEqualTo(2);
    assertThat(other).doesNotExist();
  }

  @Test
  void configTakesTheFlagsOfANodeAndWritesNothing() {
    Path data = folder.resolve("hub");

    CommandRun run = CommandRun.of(
        Map.of(), "config", "list", "--preset=hub", "--name=north", "--data=" + data, "--verbose");

    assertThat(run.out()).contains("preset hub", "north", "--name", "admin.token");
    assertThat(data).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "run --listen ::1:4130, brackets",
    "run --listen 99999, 65535",
    "run --data pom.xml, it is a file",
    "run --bootstrap 0.0.0.0, wildcard",
    "run --bootstrap=, expected HOST",
    "run --invitation=, is empty",
    "run --invitation missing.txt, no readable file",
    "run --admin 0.0.0.0, admin.exposed",
    "--data x config, after the command",
    "-conf {} run, after 'run'"
  })
  void aMistakeIsNamed(String line, String cause) {
    CommandRun run = CommandRun.of(Map.of(), line.split(" "));
    assertThat(run.err()).contains(cause).hasLineCount(1);
    assertThat(run.code()).isEqualTo(2);
  }

  @Test
  void aStartHasNoLimitWhileItProgresses() {
    assertThat(launch(Map.of()).rest())
        .contains("--deployment-timeout-seconds=" + Integer.MAX_VALUE);
    assertThat(launch(Map.of(), "--deployment-timeout-seconds=9").watchesProgress())
        .isFalse();
    StartWatchdog watchdog = new StartWatchdog();
    assertThat(IntStream.rangeClosed(0, 1_200).anyMatch(poll -> watchdog.isStalled(1 + poll / 12)))
        .isFalse();
    assertThat(IntStream.range(0, 12).anyMatch(poll -> watchdog.isStalled(101))).isTrue();
  }

  @Test
  void workOnADiskThreadIsProgress() {
    Vertx vertx = Vertx.vertx();
    try {
      // Windows counts CPU time in steps of 16 ms.
      DiskExecutor disk = new DiskExecutor(vertx);
      Patience.until(
          () -> disk.executeBlocking(StartWatchdog::diskCpuNanos).await() > 0, () -> "no CPU time");
    } finally {
      vertx.close().await();
    }
  }

  @Test
  void aSavedConfigurationKeepsTheTimeoutsAdaptive() {
    Map<String, String> probe = Map.of("FENCEWIRE_SERVER_PROBE", "2s");
    String saved = CommandRun.of(probe, "config", "list").out();
    assertThat(new JsonObject(saved).getJsonObject("server").fieldNames())
        .contains("probe", "connectTimeout")
        .doesNotContain("handshake", "writeTimeout");
  }

  @Test
  void aMembersCommandDirectoryStartsNoOpenNode() throws IOException {
    Files.createDirectory(folder.resolve("command.key.network"));
    CommandRun run = CommandRun.of(Map.of(), "run", "--data=" + folder);
    assertThat(run.err()).contains("add --invitation");
    assertThat(run.code()).isEqualTo(2);
  }

  @Test
  void theOwnersCommandsHaveTheDefaultPortToo() {
    assertThat(CommandRun.in(folder, "network", "create", "shops", "--bootstrap", "127.0.0.1")
            .err())
        .contains("127.0.0.1:4130");
  }
}
