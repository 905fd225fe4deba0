package io.fencewire.sim.proof;

import io.fencewire.sim.proof.KillerSearch.Failure;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Runs a mutant in a process of its own, where its classes hide the product's. What fails there must
 * pass in this process, which has no mutant.
 */
final class MutantRunner implements Closeable {
  private final Path directory;
  private final SourceMutator mutator;
  private final MutantCompiler compiler = new MutantCompiler();
  private final ExecutorService controlThread = Executors.newSingleThreadExecutor();
  private final Map<MutantKiller, Future<Optional<Failure>>> controls = new HashMap<>();

  /** Leaves each mutant's classes, log and result below a directory. */
  MutantRunner(Path root, Path directory) throws IOException {
    this.directory = directory;
    this.mutator = new SourceMutator(root);
  }

  /**
   * Returns what kills a mutant, or nothing if it survives.
   *
   * @throws IllegalArgumentException if it can't be run, or its killer fails without it too
   */
  Optional<MutantKiller> run(Mutant mutant, Duration timeout)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Path place = emptyDirectory(directory.resolve(mutant.name()));
    compiler.compile(mutant.name(), mutator.apply(mutant), place);
    Optional<MutantKiller> killer = search(mutant, place, deadline);
    if (killer.isPresent()) {
      Optional<Failure> failure =
          control(killer.get()).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (failure.isPresent()) {
        throw new IllegalArgumentException("%s is not killed: %s also fails without it: %s"
            .formatted(mutant.name(), killer.get(), failure.get().message()));
      }
    }
    return killer;
  }

  private synchronized Future<Optional<Failure>> control(MutantKiller killer) {
    return controls.computeIfAbsent(
        killer, key -> controlThread.submit(() -> KillerSearch.run(key)));
  }

  private static Optional<MutantKiller> search(Mutant mutant, Path place, long deadline)
      throws IOException, InterruptedException, TimeoutException {
    Path result = place.resolve("result.txt");
    Path log = place.resolve("output.log");
    Process process = new ProcessBuilder(command(mutant, place, result))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
    try {
      if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        throw new TimeoutException();
      }
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
    if (!Files.exists(result)) {
      throw new IllegalArgumentException(mutant.name() + " could not be run; see " + log);
    }
    return Files.readString(result).lines().findFirst().map(MutantKiller::parse);
  }

  /** With the options of this JVM, so that the mutant is the only difference. */
  private static List<String> command(Mutant mutant, Path classes, Path result) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of(
        "-cp",
        classes + File.pathSeparator + System.getProperty("java.class.path"),
        KillerSearch.class.getName(),
        result.toString(),
        mutant.name() + " " + mutant.about()));
    mutant.killer().ifPresent(killer -> command.add(killer.toString()));
    return command;
  }

  private static Path emptyDirectory(Path place) throws IOException {
    try (Stream<Path> files = Files.walk(Files.createDirectories(place))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    return Files.createDirectory(place);
  }

  @Override
  public void close() throws IOException {
    controlThread.shutdownNow();
    compiler.close();
  }
}
