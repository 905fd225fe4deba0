package io.fencewire.bench.failover;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A process of a trial, and the file with its output. */
record MachineProcess(String name, Process process, Path log) {
  private static final long TIMEOUT_SECONDS = 180;

  /** The command of a JVM with this class path, and a small heap. */
  static List<String> java(String main, String... arguments) {
    List<String> command = new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-Xmx256m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "-cp",
        System.getProperty("java.class.path"),
        main));
    command.addAll(List.of(arguments));
    return command;
  }

  static List<String> fencewire(String... arguments) {
    return java("io.fencewire.cli.Main", arguments);
  }

  static List<String> inNamespace(String namespace, List<String> command) {
    return Stream.concat(Stream.of("ip", "netns", "exec", namespace), command.stream())
        .toList();
  }

  /** Starts a command in the directory of this name. Its output goes to {@code NAME.log}, beside that. */
  static MachineProcess start(String name, List<String> command) throws IOException {
    Path log = Path.of(name + ".log");
    return new MachineProcess(
        name,
        new ProcessBuilder(command)
            .directory(Files.createDirectories(Path.of(name)).toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start(),
        log);
  }

  /** Runs a command to its end, and returns its standard output. */
  static String run(List<String> command) throws IOException, InterruptedException {
    Path errors = Path.of("commands.log");
    Process process = new ProcessBuilder(command).redirectError(errors.toFile()).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(
          command.subList(Math.max(0, command.size() - 8), command.size()) + " has failed: "
              + output + Files.readString(errors));
    }
    return output.strip();
  }

  /** Polls the state of other processes. Returns how many seconds that took. */
  static double await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
        throw new IllegalStateException("waited " + TIMEOUT_SECONDS + " s in vain until " + what);
      }
      Thread.sleep(200);
    }
    return (System.nanoTime() - start) / 1e9;
  }

  /** The complete lines of its output that begin with a word, without that word. */
  List<String> lines(String word) throws IOException {
    String all = Files.readString(log, StandardCharsets.ISO_8859_1);
    return all.substring(0, all.lastIndexOf('\n') + 1)
        .lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length()).strip())
        .toList();
  }

  /** Sends SIGKILL or SIGTERM, and waits for the end. */
  void end(boolean isKill) throws InterruptedException {
    if (isKill) {
      process.destroyForcibly();
    } else {
      process.destroy();
    }
    process.waitFor();
  }
}
