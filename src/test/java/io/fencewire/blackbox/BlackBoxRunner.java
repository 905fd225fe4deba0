package io.fencewire.blackbox;

import static java.util.Objects.requireNonNull;

import io.fencewire.blackbox.HistoryChecker.Violation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs fault schedules on real processes of any runnable jar. docs/internals/testing.md lists its properties. */
public final class BlackBoxRunner {
  private final Path jar;
  private final Path folder;

  private BlackBoxRunner(Path jar, Path folder) {
    this.jar = jar;
    this.folder = folder;
  }

  /** Takes the jar and a folder for histories. Fails if a schedule has a violation. */
  public static void main(String[] args) throws Exception {
    Path jar = Path.of(args[0]).toRealPath();
    Path folder = Files.createTempDirectory(
        Files.createDirectories(Path.of(args[1]).toAbsolutePath()), "run-");
    // A stopped node would not notice the end of its stdin.
    Runtime.getRuntime()
        .addShutdownHook(new Thread(
            () -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    BlackBoxRunner runner = new BlackBoxRunner(jar, folder);
    runner.archiveClasses();
    long from = Long.getLong("blackbox.from", 0);
    long count = Long.getLong("blackbox.schedules", 50);
    Queue<Long> seeds =
        new ConcurrentLinkedQueue<>(LongStream.range(from, from + count).boxed().toList());
    Callable<Integer> worker = () -> runner.countFailures(seeds);
    ExecutorService threads = Executors.newCachedThreadPool();
    int failed = 0;
    try {
      for (Future<Integer> result : threads.invokeAll(
          Collections.nCopies(Integer.getInteger("blackbox.parallel", 2), worker))) {
        failed += result.get();
      }
    } finally {
      threads.shutdown();
    }
    System.out.printf(
        "%d of %d schedules have a violation. Histories: %s%n", failed, count, folder);
    if (failed > 0) {
      throw new IllegalStateException(failed + " schedules have a violation");
    }
  }

  /** Class data sharing shortens each start. It needs the program in a jar. */
  private void archiveClasses() throws IOException, InterruptedException {
    String name = NodeProgram.class.getName().replace('.', '/') + ".class";
    try (JarOutputStream out =
            new JarOutputStream(Files.newOutputStream(folder.resolve("program.jar")));
        InputStream in = requireNonNull(NodeProgram.class.getResourceAsStream("/" + name))) {
      out.putNextEntry(new JarEntry(name));
      in.transferTo(out);
    }
    ProcessPool pool = new ProcessPool(command("-Xshare:auto"));
    try {
      new FaultSchedule(pool, Files.createDirectory(folder.resolve("warm-up")), 0)
          .warmUp(command("-XX:ArchiveClassesAtExit=" + folder.resolve("classes.jsa")));
    } finally {
      pool.close();
    }
  }

  private List<String> command(String sharing) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        sharing,
        "-Xmx96m",
        "-Xms96m",
        "-Dio.netty.jfr.enabled=false",
        "-Xlog:disable",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "-XX:+ExitOnOutOfMemoryError",
        "-ea:io.fencewire...",
        "-Djava.io.tmpdir=" + folder,
        "-cp",
        jar + ":" + folder.resolve("program.jar"),
        NodeProgram.class.getName());
  }

  private int countFailures(Queue<Long> seeds) throws IOException, InterruptedException {
    int failed = 0;
    while (!seeds.isEmpty()) {
      ProcessPool pool =
          new ProcessPool(command("-XX:SharedArchiveFile=" + folder.resolve("classes.jsa")));
      try {
        for (Long seed = seeds.poll(); seed != null; seed = seeds.poll()) {
          if (!passes(pool, seed)) {
            failed++;
            break; // it may have left a fault behind, so the next one gets a new pool
          }
        }
      } finally {
        pool.close();
      }
    }
    return failed;
  }

  private boolean passes(ProcessPool pool, long seed) throws IOException, InterruptedException {
    Path own = Files.createDirectory(folder.resolve("seed-" + seed));
    List<HistoryEvent> history = new FaultSchedule(pool, own, seed)
        .run(
            Integer.getInteger("blackbox.steps", 10),
            Integer.getInteger("blackbox.stepMillis", 600),
            Duration.ofSeconds(Long.getLong("blackbox.timeoutSeconds", 60)));
    Files.write(
        own.resolve("history.txt"), history.stream().map(HistoryEvent::toString).toList());
    List<Violation> violations = HistoryChecker.check(history);
    System.out.println("seed " + seed + ": " + summary(history, violations));
    if (violations.isEmpty()) {
      deleteStores(own);
    }
    return violations.isEmpty();
  }

  private static String summary(List<HistoryEvent> history, List<Violation> violations) {
    StringBuilder text = new StringBuilder(violations.isEmpty() ? "ok" : "FAILED");
    for (String kind :
        List.of("killed", "SIGSTOP", "partition", "ack", "deliver", "gap", "error")) {
      text.append(", ")
          .append(kind)
          .append(' ')
          .append(history.stream().filter(event -> event.kind().equals(kind)).count());
    }
    long end = history.get(history.size() - 1).millis();
    history.stream()
        .filter(event -> event.kind().equals("faults-ended"))
        .forEach(event -> text.append("; %d s of faults, then %d s"
            .formatted(event.millis() / 1_000, (end - event.millis()) / 1_000)));
    violations.stream()
        .collect(Collectors.groupingBy(Violation::rule, TreeMap::new, Collectors.toList()))
        .forEach((rule, all) -> text.append(
            "%n  %d %s, first: %s".formatted(all.size(), rule, all.get(0).detail())));
    return text.toString();
  }

  private static void deleteStores(Path schedule) throws IOException {
    try (Stream<Path> files = Files.walk(schedule)) {
      for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        if (Files.isDirectory(file) || !schedule.equals(file.getParent())) {
          Files.delete(file);
        }
      }
    }
  }
}
