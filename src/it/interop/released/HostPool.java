package released;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The {@link NodeHost} processes of all versions. Each runs one node at a time. Thread-safe. */
final class HostPool {
  private final Path folder;
  private final List<Host> hosts = new ArrayList<>();

  HostPool(Path folder) {
    this.folder = folder;
  }

  /** The command line of a program. */
  static List<String> java(String classPath, String main) {
    return new ArrayList<>(List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-Xmx256m",
        "-cp",
        classPath,
        main));
  }

  /** An idle process with this class path, or a new one. */
  synchronized Host acquire(String classPath) throws IOException {
    for (Host host : hosts) {
      if (host.isIdle && host.classPath.equals(classPath)) {
        host.isIdle = false;
        return host;
      }
    }
    Host host = new Host(classPath, folder.resolve("host-" + hosts.size() + ".log"));
    hosts.add(host);
    return host;
  }

  /** Checks that all processes end by themselves. */
  synchronized void close() throws IOException, InterruptedException {
    for (Host host : hosts) {
      host.process.getOutputStream().close();
    }
    for (Host host : hosts) {
      if (!host.process.waitFor(20, TimeUnit.SECONDS)) {
        throw new IllegalStateException(
            "a JVM of " + host.classPath + " has not ended within 20 s");
      }
    }
  }

  /** Holds the lock to the end, so that no scenario starts another process. */
  synchronized void killAndExit(int status) throws InterruptedException {
    for (Host host : hosts) {
      host.process.destroyForcibly().waitFor();
    }
    System.exit(status);
  }

  /** One process. */
  static final class Host {
    private final String classPath;
    private final Path log;
    private final Process process;
    private volatile boolean isIdle;

    private Host(String classPath, Path log) throws IOException {
      this.classPath = classPath;
      this.log = log;
      this.process = new ProcessBuilder(java(classPath, NodeHost.class.getName()))
          .redirectError(log.toFile())
          .start();
    }

    /** Sends a line, and returns the answer. If the process has ended, that is its log. */
    String exchange(String order) throws IOException {
      if (process.isAlive()) {
        process.outputWriter(StandardCharsets.UTF_8).append(order + "\n").flush();
      }
      String line;
      do {
        line = process.inputReader(StandardCharsets.UTF_8).readLine();
      } while (line != null && !line.matches("(up|done|failed) .*"));
      return line == null ? "has ended: " + Files.readString(log) : line;
    }

    /** Its node has stopped, so it can run another. */
    void release() {
      isIdle = true;
    }
  }
}
