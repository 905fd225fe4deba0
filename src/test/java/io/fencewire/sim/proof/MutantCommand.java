package io.fencewire.sim.proof;

import io.fencewire.sim.proof.KillerSearch.Failure;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command behind {@code src/mutants/run}: selects mutants, runs them and reports. */
@Command(
    name = "src/mutants/run",
    sortOptions = false,
    description = "Exits with 1 if a mutant survives or can't be run, and 2 for wrong arguments.")
final class MutantCommand implements Callable<Integer> {
  private static final Path OUTPUT = Path.of("target/mutants");

  @Parameters(paramLabel = "NAME", description = "Run these mutants.")
  List<String> names = new ArrayList<>();

  @Option(
      names = "--all",
      description = "Run all mutants that have not been killed on these sources.")
  boolean all;

  @Option(names = "--unrecorded", description = "Run those without a recorded method or rule.")
  boolean unrecorded;

  @Option(
      names = "--changed",
      arity = "0..1",
      paramLabel = "BASE",
      description = "Run those whose source, test or own file has changed.")
  @Nullable
  String base;

  @Option(
      names = "--by",
      paramLabel = "KILLER",
      description = "Use this test, or schedule and rules.")
  @Nullable
  String by;

  @Option(names = "--record", description = "Write each killer into its mutant's file.")
  boolean record;

  @Option(
      names = "--minutes",
      paramLabel = "N",
      description = "Stop then, and list the mutants left out.")
  double minutes = Double.POSITIVE_INFINITY;

  @Option(
      names = "--mutant-minutes",
      paramLabel = "N",
      description = "A mutant has survived after that time (10).")
  double mutantMinutes = 10;

  @Option(names = "--workers", paramLabel = "N", description = "Mutants at a time (1).")
  int workers = 1;

  @Option(names = "--help", usageHelp = true, description = "Print this text.")
  boolean help;

  private final Path root;
  private final PrintWriter out;
  private final long startNanos = System.nanoTime();
  private final List<String> failed = new CopyOnWriteArrayList<>();
  private final List<String> leftOut = new CopyOnWriteArrayList<>();
  private final List<String> outdated = new CopyOnWriteArrayList<>();

  private MutantCommand(Path root, PrintWriter out) {
    this.root = root;
    this.out = out;
  }

  /** Runs the command. What tests print in this process goes into a file. */
  public static void main(String[] args) throws IOException {
    PrintWriter out = new PrintWriter(System.out, true, StandardCharsets.UTF_8);
    Path file = Files.createDirectories(OUTPUT).resolve("without-mutants.log");
    PrintStream log = new PrintStream(file.toFile(), StandardCharsets.UTF_8);
    System.setOut(log);
    System.setErr(log);
    Runtime.getRuntime()
        .addShutdownHook(new Thread(
            () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    System.exit(execute(Path.of("").toAbsolutePath(), out, args));
  }

  static int execute(Path root, PrintWriter out, String... args) {
    return new CommandLine(new MutantCommand(root, out)).setOut(out).setErr(out).execute(args);
  }

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    MutantCache cache = new MutantCache(root);
    List<Mutant> mutants;
    try {
      mutants = select().stream().distinct().map(this::withChosenKiller).toList();
    } catch (IllegalArgumentException e) {
      out.println(e.getMessage());
      return 2;
    }
    List<Mutant> open = mutants.stream()
        .filter(mutant -> !all || names.contains(mutant.name()) || !cache.isKilled(mutant))
        .toList();
    if (open.size() < mutants.size()) {
      out.printf(
          "%d were killed on these sources before, as %s says%n",
          mutants.size() - open.size(), MutantCache.FILE);
    }
    ExecutorService pool = Executors.newFixedThreadPool(Math.max(1, workers));
    try (MutantRunner runner = new MutantRunner(root, root.resolve(OUTPUT))) {
      for (Future<Optional<String>> line : open.stream()
          .map(mutant -> pool.submit(() -> run(runner, cache, mutant)))
          .toList()) {
        line.get().ifPresent(out::println);
      }
    } finally {
      pool.shutdownNow();
    }
    list("Killed, but not as recorded; run with --record", outdated);
    list("LEFT OUT at the time limit", leftOut);
    list("FAILED", failed);
    out.printf(
        "mutants: %d killed, %d failed, %d left out%n",
        mutants.size() - failed.size() - leftOut.size(), failed.size(), leftOut.size());
    return failed.isEmpty() ? 0 : 1;
  }

  private List<Mutant> select() throws IOException, InterruptedException {
    if (names.isEmpty() && !all && !unrecorded && base == null) {
      throw new IllegalArgumentException(
          "name mutants, or give --changed, --unrecorded or --all; see --help");
    }
    List<Mutant> selected = new ArrayList<>();
    for (String name : names) {
      selected.add(Mutant.read(root, name));
    }
    // Tests come first, because the search for a seed can use up the time limit.
    List<Mutant> mutants = Mutant.all(root).stream()
        .sorted(Comparator.comparing(
            mutant -> mutant.killer().filter(MutantKiller::isTest).isEmpty()))
        .toList();
    if (base != null) {
      ChangedFiles changed = ChangedFiles.since(root, base);
      out.printf("%d files have changed since %.8s%n", changed.names().size(), changed.base());
      mutants.stream().filter(mutant -> mutant.editsAny(changed.names())).forEach(selected::add);
      mutants.stream()
          .filter(mutant -> mutant.isDefinedByAny(changed.names()))
          .forEach(selected::add);
    }
    mutants.stream()
        .filter(mutant ->
            all || (unrecorded && mutant.killer().filter(MutantKiller::isExact).isEmpty()))
        .forEach(selected::add);
    return selected;
  }

  private Mutant withChosenKiller(Mutant mutant) {
    return by == null ? mutant : mutant.withKiller(MutantKiller.parse(by));
  }

  /** Returns the mutant's line of the report, if there was time to start it. */
  private Optional<String> run(MutantRunner runner, MutantCache cache, Mutant mutant)
      throws IOException, InterruptedException, ExecutionException {
    String name = mutant.name();
    long begun = System.nanoTime();
    double minutesLeft = minutes - (begun - startNanos) / 60e9;
    if (minutesLeft <= 0) {
      leftOut.add(name);
      return Optional.empty();
    }
    String suite = mutant.killer().map(MutantKiller::toString).orElse("node, loops and company");
    String line;
    cache.saveKilled(mutant, false);
    try {
      Duration timeout = Duration.ofMillis((long) (Math.min(minutesLeft, mutantMinutes) * 60_000));
      Optional<Failure> kill = runner.run(mutant, cache.seed(mutant), timeout);
      if (kill.isEmpty()) {
        failed.add(name);
      } else {
        noteKill(cache, mutant, kill.get());
      }
      line = name + kill.map(found -> " is killed by " + found).orElse(" SURVIVED " + suite);
    } catch (TimeoutException e) {
      (minutesLeft < mutantMinutes ? leftOut : failed).add(name);
      line = name + " is NOT KILLED in time by " + suite;
    } catch (IllegalArgumentException e) {
      failed.add(name);
      line = e.getMessage();
    }
    return Optional.of("%5.1f s  %s".formatted((System.nanoTime() - begun) / 1e9, line));
  }

  private void noteKill(MutantCache cache, Mutant mutant, Failure kill) throws IOException {
    if (kill.seed().isPresent()) {
      cache.saveSeed(mutant, kill.killer(), kill.seed().get());
    }
    MutantKiller killer =
        mutant.killer().map(old -> old.after(kill.killer())).orElse(kill.killer());
    if (record) {
      mutant.record(root, killer);
    } else if (by == null && !mutant.killer().equals(Optional.of(killer))) {
      outdated.add(mutant.name());
    }
    cache.saveKilled(mutant.withKiller(killer), true);
  }

  private void list(String title, List<String> mutants) {
    if (!mutants.isEmpty()) {
      out.println(title + ": " + String.join(" ", mutants));
    }
  }
}
