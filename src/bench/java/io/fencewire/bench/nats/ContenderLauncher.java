package io.fencewire.bench.nats;

import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts and ends the processes of one contender. Their errors go to a log in the working folder. */
record ContenderLauncher(ContenderKind kind, ComparisonSettings settings) {
  static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  ProcessBuilder program(String... words) {
    return new ProcessBuilder(words)
        .redirectError(ProcessBuilder.Redirect.appendTo(new File(kind.label() + ".log")));
  }

  /** That of NATS has jnats and nothing else; the others have the jar. */
  String classPath(Path jar) {
    String patch = kind == ContenderKind.FENCEWIRE && !settings.patch().isEmpty()
        ? settings.patch() + ":"
        : "";
    return "agent.jar:" + (kind == ContenderKind.NATS ? settings.natsJars() + "/*" : patch + jar);
  }

  /** The runnable jar of this contender. */
  Path programJar() {
    return kind == ContenderKind.RELEASE ? Path.of(settings.release()) : settings.jar();
  }

  AgentProcess agent(Path jar, String flags) throws IOException {
    String own = kind == ContenderKind.FENCEWIRE || kind == ContenderKind.RELEASE
        ? settings.flags()
        : "-Djavax.net.ssl.trustStore=trust.jks";
    ProcessBuilder java = program(
        JAVA, "-cp", classPath(jar), "-Xmx512m", "-XX:+UseSerialGC", "-Dfencewire.log=WARN");
    java.command().addAll(List.of((flags + " " + own).trim().split(" +", -1)));
    java.command().addAll(List.of(LoadAgent.class.getName(), kind.className()));
    return new AgentProcess(java.start());
  }

  /** Fencewire fsyncs before a publish is done, and a reader's offset once a second. NATS does the same here. */
  Process natsServer(String folder, boolean syncsEachWrite)
      throws IOException, InterruptedException {
    Files.writeString(
        Path.of("nats.conf"), """
        listen: "127.0.0.1:4222"
        tls { cert_file: "cert.pem", key_file: "key.pem", timeout: 20 }
        jetstream { store_dir: "%s", sync_interval: "%s" }
        """.formatted(folder, syncsEachWrite ? "always" : "1s"));
    return server(4222, settings.natsServer().toString(), "-c", "nats.conf");
  }

  /** The program as a node with an admin port, which its commands use. */
  Process fencewireServer() throws IOException, InterruptedException {
    return server(
        4180,
        JAVA,
        "-Xmx200m",
        "-jar",
        settings.jar().toString(),
        "-conf",
        "{\"admin\":{\"enabled\":true}}");
  }

  /** Starts a server, and waits up to a minute for its port. */
  private Process server(int port, String... words) throws IOException, InterruptedException {
    Process server =
        program(words).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    for (int i = 0; ; i++) {
      try {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
        return server;
      } catch (IOException notYet) {
        if (i > 1200 || !server.isAlive()) {
          end(server);
          throw notYet;
        }
        Thread.sleep(50);
      }
    }
  }

  static void end(Process process) throws InterruptedException {
    process.destroy();
    if (!process.waitFor(8, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }
}
