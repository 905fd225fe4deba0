package io.fencewire.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storm.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sh launcher, with a java that prints its arguments. The tutorials run it with a real one. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no sh")
class ShellLauncherTest {
  private static final String C1 = "-XX:TieredStopAtLevel=1";
  private static final String ARCHIVE = "-XX:SharedArchiveFile=";
  private static final String JAVA = """
      #!/bin/sh
      [ "$1" != -Xshare:dump ] || : >"${3#*=}"
      printf '%s\\n' "$@"
      """;

  private final Map<String, String> environment = new HashMap<>();

  @TempDir
  private Path home;

  @BeforeEach
  void install() throws IOException {
    Files.createSymbolicLink(
        home.resolve("link"),
        home.relativize(write(
            "my tools/bin/fencewire", Files.readString(Path.of("src/main/dist/bin/fencewire")))));
    write("my tools/lib/fencewire.jar", "one version");
    write("my jdk/bin/java", JAVA);
  }

  private Path write(String name, String text) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.setPosixFilePermissions(
        Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
  }

  private String launch(String... arguments) {
    ProcessBuilder launcher =
        new ProcessBuilder("sh", home.resolve("link").toString()).redirectErrorStream(true);
    launcher.command().addAll(List.of(arguments));
    launcher.environment().keySet().retainAll(Set.of("PATH"));
    launcher.environment().putAll(Map.of("HOME", home.toString(), "JAVA_HOME", home + "/my jdk"));
    launcher.environment().putAll(environment);
    try (InputStream output = launcher.start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private void awaitArchive() {
    Patience.until(() -> launch("status").contains(ARCHIVE), () -> launch("status"));
  }

  @Test
  void argumentsStayAsTyped() {
    assertThat(launch("subscribe", "*", "", "a  $b"))
        .endsWith("my tools/lib/fencewire.jar\nsubscribe\n*\n\na  $b\n");
  }

  @Test
  void aNodeUsesTheArchiveAndBothCompilers() {
    awaitArchive();

    assertThat(launch("publish")).contains(C1);
    assertThat(List.of(launch("run"), launch(), launch("--data", "status")))
        .allSatisfy(line -> assertThat(line).contains(ARCHIVE).doesNotContain(C1));
  }

  @ParameterizedTest
  @CsvSource({".cache, rwx---rwx", ".cache/fencewire-classes, rwxrwx---"})
  void anArchiveThatOthersCanReplaceIsIgnored(String directory, String mode) throws IOException {
    awaitArchive();
    Files.setPosixFilePermissions(home.resolve(directory), PosixFilePermissions.fromString(mode));

    assertThat(launch("status")).doesNotContain(ARCHIVE).endsWith("status\n");
  }

  @ParameterizedTest
  @CsvSource({"-Dmail=a@b", "-XX:+UseContainerSupport -XX:+DisableExplicitGC", "-Xmx1g", "-Xmx256M"
  })
  void aNodeStartsWithASmallHeap(String options) {
    environment.put("JAVA_OPTS", options);
    assertThat(launch("run")).contains("-XX:+UseSerialGC\n-Xms24m\n");
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_OPTS, -XX:+UseZGC",
    "JAVA_OPTS, -Xmx16m",
    "JAVA_OPTS, -Xmx8g",
    "JAVA_OPTS, -Xmx1g -XX:MaxGCPauseMillis=20",
    "JAVA_OPTS, @options",
    "JDK_JAVA_OPTIONS, -XX:MaxRAMPercentage=1",
    "JAVA_TOOL_OPTIONS, -XX:+UseG1GC",
    "_JAVA_OPTIONS, -XX:MaxHeapSize=16m"
  })
  void theUsersCollectorOrHeapSizeWins(String variable, String option) {
    environment.put(variable, option);
    assertThat(launch("run")).doesNotContain("Serial", "-Xms").endsWith("run\n");
  }

  @Test
  void anUpgradeGetsANewArchive() throws IOException {
    awaitArchive();
    write("my tools/lib/fencewire.jar", "another version");

    assertThat(launch("run")).doesNotContain(ARCHIVE);
    awaitArchive();
  }

  @Test
  void itWorksSilentlyWithoutACache() throws IOException {
    write(".cache", "no directory");

    assertThat(launch("status")).startsWith("-X").doesNotContain(ARCHIVE).endsWith("status\n");
  }

  @Test
  void aWrongJavaHomeIsNamed() throws IOException {
    Files.delete(home.resolve("my jdk/bin/java"));

    assertThat(launch("status")).contains("my jdk/bin/java", "JAVA_HOME");
  }
}
