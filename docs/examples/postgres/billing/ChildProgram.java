package billing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** A process of the test, and the file with its output. */
record ChildProgram(String name, Process process, Path log) {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  static ChildProgram start(String name, Path folder, List<String> command) throws IOException {
    Path log = Files.createDirectories(Path.of("target/postgres/logs")).resolve(name + ".log");
    ProcessBuilder builder = new ProcessBuilder(command)
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    return new ChildProgram(name, builder.start(), log);
  }

  /** For a program that can't take port 0, or must restart on the same port. */
  static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** Polls the state of another process. */
  static void await(String what, Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      assertThat(Duration.ofNanos(System.nanoTime() - start))
          .as("the wait for " + what)
          .isLessThan(TIMEOUT);
      LockSupport.parkNanos(20_000_000);
    }
  }

  void awaitOutput(String text) throws Exception {
    await(
        "'" + text + "' in " + log,
        () -> !process.isAlive() || Files.readString(log).contains(text));
    assertThat(Files.readString(log)).contains(text);
  }

  /** Sends SIGKILL, and returns the exit code. */
  int kill() throws InterruptedException {
    return process.destroyForcibly().waitFor();
  }
}
