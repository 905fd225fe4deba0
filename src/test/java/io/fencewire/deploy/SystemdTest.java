package io.fencewire.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The systemd unit: nothing to say about it for systemd-analyze, nor for the launcher. */
class SystemdTest {
  private static final Path UNIT = Path.of("deploy", "systemd", "fencewire@.service");
  private static final Path SETTINGS = Path.of("deploy", "systemd", "alpha.env");

  @TempDir
  private Path folder;

  @Test
  void systemdHasNothingToSayAboutIt() throws Exception {
    assumeSystemd();
    assertThat(verify(Files.readString(UNIT))).isEmpty();
  }

  @Test
  void aMisspeltSettingWouldBeFound() throws Exception {
    assumeSystemd();
    assertThat(verify(Files.readString(UNIT).replace("TimeoutStopSec", "TimeoutStop")))
        .contains("'TimeoutStop'");
  }

  @Test
  void itsCommandPassesTheLaunchersCheck() throws IOException {
    Map<String, String> environment = settings();
    Files.copy(Path.of("deploy", "bus.json"), folder.resolve("bus.json"));
    Files.copy(Path.of("cluster.xml"), folder.resolve("cluster.xml"));
    Files.copy(Path.of("deploy", "node.json"), folder.resolve("alpha.json"));
    List<String> command = command(environment);

    CheckedStart start = CheckedStart.of(command, environment, "(nothing)", folder);

    start.assertSecureElsewhere();
    start.assertAdminToken();
    start.assertPrivate();
    assertThat(start.launch().node().key()).isEqualTo(Path.of("/etc/fencewire/node.key"));
    assertThat(command).contains("-cluster-host=127.0.0.1", "-cluster-port=5800");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "-Xmx1g                   | -Xmx1g",
        "-Xmx1g -Xms256m          | -Xmx1g;-Xms256m",
        "\"-Xmx1g -Xms256m\"        | -Xmx1g;-Xms256m",
        "'-Xmx1g  -Xms256m'        | -Xmx1g;-Xms256m",
        "-Dfolder=\"a b\" -Xmx1g   | -Dfolder=a b;-Xmx1g",
        "``                       | ``",
      })
  void eachOptionOfTheJvmIsAnArgument(String written, String options) throws IOException {
    Map<String, String> environment = settings();
    environment.put("JAVA_MEMORY", value(written));

    List<String> command = command(environment);

    assertThat(command.subList(1, command.indexOf("-jar") - 3))
        .containsExactly(options.isEmpty() ? new String[0] : options.split(";"));
  }

  @Test
  void whatTheFileOfTheInstanceLeavesOutIsSaidByTheUnit() throws IOException {
    List<String> command = command(Map.of());

    assertThat(command).contains("-Xmx512m", "-cluster-host=127.0.0.1", "-cluster-port=0");
    assertThat(command).noneMatch(word -> word.contains("$"));
  }

  @Test
  void aStartThatIsWrongIsNotTriedAgainAndAStopIsNoFailure() throws IOException {
    assertThat(setting("RestartPreventExitStatus")).isEqualTo("2");
    assertThat(setting("SuccessExitStatus")).isEqualTo("143");
  }

  private static void assumeSystemd() {
    boolean here = Stream.of(System.getenv("PATH").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "systemd-analyze")));
    if (!here) {
      System.out.println("not checked: there is no systemd-analyze for " + UNIT);
    }
    assumeTrue(here, "there is no systemd-analyze");
  }

  /** What systemd says about this unit, on a machine that has our Java where the unit has it. */
  private String verify(String unit) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    assertThat(unit).contains("/usr/bin/java");
    Path file = Files.writeString(
        folder.resolve("fencewire@.service"), unit.replace("/usr/bin/java", java));
    Path output = folder.resolve("said.txt");
    Process process = new ProcessBuilder("systemd-analyze", "verify", "--man=no", file.toString())
        .redirectErrorStream(true)
        .redirectOutput(output.toFile())
        .start();
    int code = process.waitFor();
    return Files.readString(output, UTF_8) + (code == 0 ? "" : "exit code " + code);
  }

  private static String setting(String name) throws IOException {
    return Files.readString(UNIT)
        .replace("\\\n", "")
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line -> line.substring(name.length() + 1))
        .collect(Collectors.joining());
  }

  private static Map<String, String> settings() throws IOException {
    Map<String, String> settings = new HashMap<>();
    Files.readAllLines(SETTINGS).stream()
        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
        .map(line -> line.split("=", 2))
        .forEach(setting -> settings.put(setting[0], value(setting[1])));
    return settings;
  }

  /** What an EnvironmentFile= says with this: quotes around all of it are taken away. */
  private static String value(String written) {
    return written.replaceFirst("^([\"'])(.*)\\1$", "$2");
  }

  /** The command as systemd makes it: see "Command lines" in systemd.service(5). */
  private static List<String> command(Map<String, String> file) throws IOException {
    Map<String, String> environment = new HashMap<>();
    Stream.of(setting("Environment").split(" "))
        .map(word -> word.split("=", 2))
        .forEach(word -> environment.put(word[0], word[1]));
    environment.putAll(file);
    return Stream.of(setting("ExecStart").split(" +"))
        .flatMap(word -> word.matches("\\$\\w+")
            ? words(environment.getOrDefault(word.substring(1), ""))
            : Stream.of(filled(word, environment)))
        .toList();
  }

  /** Without braces a variable is split at spaces, but for those in quotes. */
  private static Stream<String> words(String value) {
    return Pattern.compile("(?:[^\\s\"']|\"[^\"]*\"|'[^']*')+")
        .matcher(value)
        .results()
        .map(word -> word.group().replaceAll("[\"']", ""));
  }

  /** In braces it is a part of its word, whatever is in it. */
  private static String filled(String word, Map<String, String> environment) {
    String filled = word.replace("%i", "alpha");
    for (Map.Entry<String, String> setting : environment.entrySet()) {
      filled = filled.replace("${" + setting.getKey() + "}", setting.getValue());
    }
    return filled;
  }
}
