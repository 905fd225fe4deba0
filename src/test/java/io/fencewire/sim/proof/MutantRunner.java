package io.fencewire.sim.proof;

import io.fencewire.sim.proof.KillerSearch.Failure;
import io.fencewire.sim.proof.KillerSearch.Seeds;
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
  /** So many seeds may fail with and without a mutant, before the search gives up. */
  static final int FALSE_KILLS_MAX = 20;

  private final Path directory;
  private final SourceMutator mutator;
  private final MutantCompiler compiler = new MutantCompiler();
  private final ExecutorService controlThread = Executors.newSingleThreadExecutor();
  private final Map<String, Future<Optional<Failure>>> controls = new HashMap<>();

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
  Optional<Failure> run(Mutant mutant, Optional<Long> cachedSeed, Duration timeout)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    long deadline = System.nanoTime() + timeout.toNanos();
    Path place = emptyDirectory(directory.resolve(mutant.name()));
    compiler.compile(mutant.name(), mutator.apply(mutant), place);
    return kill(
        mutant.name(),
        cachedSeed,
        seeds -> search(mutant, seeds, place, deadline),
        found -> control(found).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
  }

  /** Runs something, and returns what fails. */
  interface Attempt<T> {
    Optional<Failure> run(T input)
        throws IOException, InterruptedException, ExecutionException, TimeoutException;
  }

  /** Finds a failure that needs the mutant. It passes over seeds that fail without it too. */
  static Optional<Failure> kill(
      String name, Optional<Long> cachedSeed, Attempt<Seeds> withMutant, Attempt<Failure> without)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    Seeds seeds = new Seeds(cachedSeed, 0);
    for (int tries = 1; ; tries++) {
      Optional<Failure> found = withMutant.run(seeds);
      Optional<Failure> control = found.isEmpty() ? found : without.run(found.get());
      if (control.isEmpty()) {
        return found;
      }
      if (found.get().seed().isEmpty() || tries == FALSE_KILLS_MAX) {
        throw new IllegalArgumentException("%s is not killed: %s also fails without it: %s"
            .formatted(name, found.get(), control.get().message()));
      }
      seeds = seeds.after(found.get().seed().get());
    }
  }

  private synchronized Future<Optional<Failure>> control(Failure found) {
    return controls.computeIfAbsent(
        found.toString(),
        key -> controlThread.submit(() -> KillerSearch.repeat(found.killer(), found.seed())));
  }

  private static Optional<Failure> search(Mutant mutant, Seeds seeds, Path place, long deadline)
      throws IOException, InterruptedException, TimeoutException {
    Path result = place.resolve("result.txt");
    Path log = place.resolve("output.log");
    Files.deleteIfExists(result);
    Process process = new ProcessBuilder(command(mutant, seeds, place, result))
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
    return Optional.of(Files.readString(result))
        .filter(text -> !text.isEmpty())
        .map(Failure::parse);
  }

  /** With the options of this JVM, so that the mutant is the only difference. */
  private static List<String> command(Mutant mutant, Seeds seeds, Path classes, Path result) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of(
        "-cp",
        classes + File.pathSeparator + System.getProperty("java.class.path"),
        KillerSearch.class.getName(),
        result.toString(),
        mutant.name() + " " + mutant.about(),
        seeds.cached().map(String::valueOf).orElse(""),
        String.valueOf(seeds.from())));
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
