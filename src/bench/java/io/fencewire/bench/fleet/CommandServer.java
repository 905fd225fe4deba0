package io.fencewire.bench.fleet;

import io.fencewire.cli.Main;
import io.vertx.core.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;

/** Answers a {@link FleetProcess}, and measures its own JVM. As a main class it is the hub. */
public final class CommandServer {

  private final Function<String[], Object> otherCommands;
  private final JvmProfiler profiler = new JvmProfiler();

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
        case "heap" -> JvmProfiler.heapBytes(Path.of(words[1]));
        case "record" -> profiler.startRecording();
        case "profile" -> profiler.writeProfile(Path.of(words[1]));
        default -> otherCommands.apply(words);
      };
    } catch (Exception problem) {
      problem.printStackTrace();
      return Map.of("error", problem.toString());
    }
  }
}
