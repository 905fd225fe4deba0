package io.fencewire.bench.fleet;

import io.fencewire.cli.Main;
import io.vertx.core.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/** Answers a {@link FleetProcess}, and measures its own JVM. As a main class it is the hub. */
public final class CommandServer {
  private static final String OURS = "io.fencewire.";

  private final Function<String[], Object> otherCommands;
  private @Nullable Recording recording;

  CommandServer(Function<String[], Object> otherCommands) {
    this.otherCommands = otherCommands;
  }

  /** Runs the program with these arguments. */
  public static void main(String[] args) {
    Thread thread = new Thread(
        new CommandServer(words -> Map.of("error", "a hub has no such command"))::serve, "control");
    thread.setDaemon(true);
    thread.start();
    Main.main(args);
  }

  void serve() {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (PrintStream out =
        new PrintStream("/proc/self/fd/" + System.getenv("REPLY_FD"), StandardCharsets.UTF_8)) {
      in.lines().forEach(line -> out.println(Json.encode(execute(line.split(" ")))));
    } catch (IOException problem) {
      throw new UncheckedIOException(problem);
    }
  }

  private Object execute(String[] words) {
    try {
      return switch (words[0]) {
        case "heap" -> heapBytes(Path.of(words[1]));
        case "record" -> startRecording();
        case "profile" -> writeProfile(Path.of(words[1]));
        default -> otherCommands.apply(words);
      };
    } catch (Exception problem) {
      problem.printStackTrace();
      return Map.of("error", problem.toString());
    }
  }

  /** The live bytes after a full GC. The class histogram goes to a file. */
  private static long heapBytes(Path file) throws IOException, JMException {
    String text = (String) ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            "gcClassHistogram",
            new Object[] {new String[0]},
            new String[] {String[].class.getName()});
    Files.write(file, text.lines().limit(60).toList());
    return Long.parseLong(text.substring(text.lastIndexOf(' ')).trim());
  }

  private boolean startRecording() {
    recording = new Recording();
    recording.enable("jdk.ExecutionSample").withPeriod(Duration.ofMillis(10));
    recording.start();
    return true;
  }

  /** Writes each Fencewire line's share of the samples, callees included. */
  private int writeProfile(Path file) throws IOException {
    Path dump = Path.of(file + ".jfr");
    try (Recording open = Objects.requireNonNull(recording)) {
      open.dump(dump);
    }
    List<RecordedEvent> samples = RecordingFile.readAllEvents(dump);
    Map<String, Long> counts = samples.stream()
        .filter(one -> one.getStackTrace() != null)
        .flatMap(one -> one.getStackTrace().getFrames().stream()
            .flatMap(CommandServer::ourLine)
            .distinct())
        .collect(Collectors.groupingBy(line -> line, Collectors.counting()));
    Files.write(
        file,
        counts.entrySet().stream()
            .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
            .limit(150)
            .map(one -> String.format(
                Locale.ROOT,
                "%5.1f%% of %d %s",
                100.0 * one.getValue() / samples.size(),
                samples.size(),
                one.getKey()))
            .toList());
    return samples.size();
  }

  private static Stream<String> ourLine(RecordedFrame frame) {
    String type = frame.getMethod().getType().getName();
    return type.startsWith(OURS) && frame.getLineNumber() > 0
        ? Stream.of(type.substring(OURS.length()) + "." + frame.getMethod().getName() + ":"
            + frame.getLineNumber())
        : Stream.empty();
  }
}
