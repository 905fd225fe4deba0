package io.fencewire.bench.nats;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The rows that start a new process in each round. An instance serves one row of one contender. */
final class ProgramRows {
  /** Measures a new JVM that has just had its first answer. */
  private interface JvmMeasure {
    List<RowFigure> of(Process jvm, double startMillis) throws IOException, InterruptedException;
  }

  private final ContenderProcesses side;
  private final ComparisonSettings settings;
  private int published;

  ProgramRows(ContenderProcesses side) {
    this.side = side;
    settings = side.launcher().settings();
  }

  RowRound start() throws IOException {
    return timedStart(openEcho(), "", "JVM start to first answer");
  }

  /** A first start lists its classes. The archive is made from that list, as the launchers do it. */
  RowRound startWithArchive() throws IOException, InterruptedException {
    String address = openEcho();
    String list = side.kind().label() + ".classes";
    String archive = "-XX:SharedArchiveFile=" + side.kind().label() + ".jsa";
    runJvm(address, "-XX:DumpLoadedClassList=" + list, (jvm, startMillis) -> List.of());
    Process dump = side.launcher()
        .program(
            ContenderLauncher.JAVA,
            "-Xshare:dump",
            "-Xmx512m",
            "-XX:SharedClassListFile=" + list,
            archive,
            "-cp",
            side.launcher().classPath(library()))
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
    if (dump.waitFor() != 0) {
      throw new IOException("can't create the class archive; BENCH_PATCH may name only jars");
    }
    return timedStart(address, "-Xshare:on " + archive, "JVM start to first answer, with AppCDS");
  }

  private RowRound timedStart(String address, String flags, String title) {
    return () -> runJvm(
        address,
        flags,
        (jvm, startMillis) -> List.of(
            new RowFigure(title, "ms", startMillis),
            new RowFigure(" CPU, with JIT", "ms", ProcessProbe.cpuMicros(jvm) / 1e3)));
  }

  RowRound idle() throws IOException {
    String address = openEcho();
    return () -> runJvm(address, "", (jvm, startMillis) -> {
      Thread.sleep(3000);
      return footprint(jvm);
    });
  }

  RowRound cli() throws IOException {
    side.a().tell("open - -");
    side.b().tell("open 127.0.0.1:4130 -");
    side.b().tell("count news");
    ProcessBuilder command = side.kind() == ContenderKind.FENCEWIRE
        ? side.launcher()
            .program(
                ContenderLauncher.JAVA, "-jar", settings.jar().toString(), "publish", "news", "42")
        : side.launcher()
            .program(
                settings.natsCommand().toString(),
                "--no-context",
                "-s",
                "tls://127.0.0.1:4222",
                "--tlsca",
                "cert.pem",
                "pub",
                "news",
                "42");
    return () -> {
      long begun = System.nanoTime();
      if (command.start().waitFor() != 0) {
        throw new IOException("the command failed");
      }
      RowFigure time = new RowFigure("one CLI publish", "ms", (System.nanoTime() - begun) / 1e6);
      side.b().tell("expect", ++published);
      return List.of(time);
    };
  }

  /** Returns the address that answers new JVMs. */
  private String openEcho() throws IOException {
    side.a().tell("open - -");
    String address = side.b().tell("open - -");
    side.b().tell("echo");
    return address;
  }

  private List<RowFigure> runJvm(String address, String flags, JvmMeasure measure)
      throws IOException, InterruptedException {
    Path library = library();
    long begun = System.nanoTime();
    AgentProcess fresh = side.launcher().agent(library, "-Xms16m " + flags);
    try {
      fresh.tell("open", address, "-");
      fresh.tell("call request 1 90000 1");
      return measure.of(fresh.process(), (System.nanoTime() - begun) / 1e6);
    } finally {
      ContenderLauncher.end(fresh.process());
    }
  }

  private List<RowFigure> footprint(Process jvm) throws IOException {
    double memory = ProcessProbe.residentMebibytes(jvm);
    double threads = ProcessProbe.threads(jvm);
    double allMemory = memory;
    double allThreads = threads;
    for (Process server : side.servers()) {
      allMemory += ProcessProbe.residentMebibytes(server);
      allThreads += ProcessProbe.threads(server);
    }
    double jars = megabytes(library());
    double program = switch (side.kind()) {
      case FENCEWIRE, RELEASE -> megabytes(settings.jar());
      case NATS -> jars + megabytes(settings.natsServer());
      case SOCKET -> jars;
    };
    return List.of(
        new RowFigure("RSS of an idle JVM", "MiB", memory),
            new RowFigure(" with the server", "MiB", allMemory),
        new RowFigure("its threads", "", threads),
            new RowFigure(" with the server", "", allThreads),
        new RowFigure("its jars", "MB", jars),
            new RowFigure(" as a program, or with the server", "MB", program));
  }

  /** What an application of this contender needs: a jar, or a folder of jars. */
  private Path library() throws IOException {
    return switch (side.kind()) {
      case FENCEWIRE, RELEASE ->
        LibraryExtractor.fencewire(side.launcher().programJar(), side.kind());
      case NATS -> settings.natsJars();
      case SOCKET -> LibraryExtractor.vertx(settings.jar());
    };
  }

  private static double megabytes(Path fileOrFolder) throws IOException {
    try (Stream<Path> files = Files.walk(fileOrFolder, FileVisitOption.FOLLOW_LINKS)) {
      return files
              .filter(Files::isRegularFile)
              .mapToLong(file -> file.toFile().length())
              .sum()
          / 1e6;
    }
  }
}
