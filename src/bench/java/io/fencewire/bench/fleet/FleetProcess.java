package io.fencewire.bench.fleet;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A hub or a load generator. It takes a command per line, and replies with a line of JSON. */
final class FleetProcess {
  private static final Pattern COMPILER_OR_PROFILER = Pattern.compile("C[12] Comp|JFR|Sweeper");

  final String name;
  private final Process process;
  private final Map<Path, Long> threadNanos = new HashMap<>();
  private final Map<Path, Long> loopNanos = new HashMap<>();

  FleetProcess(String name, List<String> command) throws IOException {
    this.name = name;
    // Replies get a descriptor of their own, and all other output goes to the log.
    List<String> line =
        new ArrayList<>(List.of("sh", "-c", "REPLY_FD=3 exec \"$@\" 3>&1 1>&2", "-"));
    line.addAll(command);
    this.process = new ProcessBuilder(line)
        .redirectError(ProcessBuilder.Redirect.appendTo(log().toFile()))
        .start();
  }

  long pid() {
    return process.pid();
  }

  Path log() {
    return Path.of(name + ".log");
  }

  boolean isHub() {
    return name.startsWith("hub");
  }

  boolean isAlive() {
    return process.isAlive();
  }

  IOException ended() throws IOException {
    String text = Files.readString(log());
    return new IOException(
        name + " has ended:\n" + text.substring(Math.max(0, text.length() - 2_000)));
  }

  Object ask(Object... words) throws IOException {
    process
        .outputWriter()
        .append(Stream.of(words).map(String::valueOf).collect(Collectors.joining(" ", "", "\n")))
        .flush();
    String line = process.inputReader().readLine();
    if (line == null) {
      throw ended();
    }
    Object reply = Json.decodeValue(line);
    if (reply instanceof JsonObject json && json.containsKey("error")) {
      throw new IOException(name + ": " + words[0] + " failed: " + json.getString("error"));
    }
    return reply;
  }

  JsonObject counts() throws IOException {
    return (JsonObject) ask("counts");
  }

  /** The sum of these counters. */
  long count(String... counters) throws IOException {
    JsonObject counts = counts();
    return Stream.of(counters).mapToLong(counter -> counts.getLong(counter, 0L)).sum();
  }

  /** Holds after so many further successes or failures. */
  FleetCondition expect(String counter, long more) throws IOException {
    String[] ends = {counter, counter + "_failed", counter + "_empty"};
    long target = count(ends) + more;
    return () -> count(ends) >= target;
  }

  /** Without the JIT compiler and the profiler. */
  double cpuMillis() throws IOException {
    return cpuMillis(threadNanos, name -> !COMPILER_OR_PROFILER.matcher(name).lookingAt());
  }

  /** That of the event loops alone. */
  double loopMillis() throws IOException {
    return cpuMillis(loopNanos, name -> name.startsWith("vert.x-eventloo"));
  }

  private double cpuMillis(Map<Path, Long> nanos, Predicate<String> isCounted) throws IOException {
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
      for (Path thread : threads.toList()) {
        try {
          if (isCounted.test(Files.readString(thread.resolve("comm")))) {
            nanos.put(
                thread,
                Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]));
          }
        } catch (IOException ended) {
          // its last reading counts
        }
      }
    }
    return nanos.values().stream().mapToLong(Long::longValue).sum() / 1e6;
  }

  long rssKib() throws IOException {
    return FleetMeter.sum(
        "VmRSS:\\s*(\\d+)", Files.readString(Path.of("/proc/" + process.pid() + "/status")));
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  void stop() throws InterruptedException {
    process.toHandle().destroy();
    process.waitFor();
  }
}
