package io.fencewire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MessageId;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A program in a JVM of its own that says what it has published, and is killed for that. */
public final class KilledProgram {
  private static final String PUBLISHED = "published ";

  private KilledProgram() {}

  /** Kills it when it has published so many messages; answers all that it has named. */
  public static List<MessageId> run(Class<?> program, int enough, String... arguments)
      throws IOException {
    List<String> command = JavaCommand.withHeap("128m", List.of());
    command.add(program.getName());
    command.addAll(List.of(arguments));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    List<MessageId> published = new ArrayList<>();
    try (BufferedReader lines = process.inputReader(UTF_8)) {
      String line = lines.readLine();
      while (line != null) {
        assertThat(line).doesNotStartWith("failed");
        if (line.startsWith(PUBLISHED)) {
          add(line, published);
        }
        if (published.size() == enough) {
          process.toHandle().destroyForcibly(); // its output is still read
        }
        line = lines.readLine();
      }
    } finally {
      process.toHandle().destroyForcibly();
    }
    process.onExit().join(); // until then its folder is in use
    return published;
  }

  private static void add(String line, List<MessageId> published) {
    try {
      published.add(MessageId.parse(line.substring(PUBLISHED.length())));
    } catch (IllegalArgumentException cut) {
      assertThat(line).as("the last line may be cut").doesNotContain("null");
    }
  }
}
