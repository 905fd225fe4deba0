package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.Silence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The run behind {@code mvn -Pproof verify}: new seeds of every schedule, for a given time. Writes
 * {@code target/proof/report.md}, and exits with 1 if a seed breaks an invariant.
 */
final class Proof {
  private static final Path ROOT = Path.of("").toAbsolutePath();

  private final ProofOptions options;
  private final Map<String, Supplier<Schedule>> schedules;
  private final SeedFile seeds;
  private final Path directory;
  private final StringBuilder report = new StringBuilder();

  Proof(
      ProofOptions options,
      Map<String, Supplier<Schedule>> schedules,
      SeedFile seeds,
      Path directory) {
    this.options = options;
    this.schedules = schedules;
    this.seeds = seeds;
    this.directory = directory;
  }

  /** Takes the directory for the reports. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Silence.forGood();
    ProofOptions options = ProofOptions.ofSystem();
    Proof proof = new Proof(
        options,
        options.schedules().stream().collect(Collectors.toMap(name -> name, Schedules::named)),
        new SeedFile(ROOT.resolve(".proof-seeds")),
        Files.createDirectories(Path.of(args[0])));
    System.exit(proof.run(suitesOfChangedCode(options.base())) ? 0 : 1);
  }

  /** What kills a mutant of a file tests that file. */
  private static Set<String> suitesOfChangedCode(String base)
      throws IOException, InterruptedException {
    if (!Files.exists(ROOT.resolve(".git"))) {
      return Set.of();
    }
    Set<String> files = ChangedFiles.since(ROOT, base).names();
    return Mutant.all(ROOT).stream()
        .filter(mutant -> mutant.editsAny(files))
        .flatMap(mutant -> mutant.killer().stream())
        .map(MutantKiller::suite)
        .collect(Collectors.toSet());
  }

  /** Whether every invariant held. The schedules in {@code changed} get more time. */
  boolean run(Set<String> changed) throws IOException {
    say("revision %s, JDK %s, %d threads, %s"
        .formatted(
            Revision.current(),
            System.getProperty("java.version"),
            options.threads(),
            text(options.time())));
    if (!options.rules().isEmpty()) {
      say("Only these rules are checked: " + String.join(", ", options.rules()));
    }
    ProofBudget budget = new ProofBudget(options.time(), options.schedules(), changed);
    Table table = new Table("schedule", "weight", "seeds", "first", "last", "violations", "time");
    List<Finding> findings = new ArrayList<>();
    Duration spent = Duration.ZERO;
    for (String name : options.schedules()) {
      long first = options.from().orElse(seeds.next(name));
      Duration share = budget.share(name, spent);
      Campaign.Result result =
          new Campaign(() -> schedule(name), options.threads()).runFor(first, share);
      // The time for all cases of a schedule comes on top, or it could leave the later ones none.
      boolean isExtended =
          schedules.get(name).get().cases() > 1 && result.time().compareTo(share) > 0;
      spent = spent.plus(isExtended ? share : result.time());
      long last = first + result.seeds() - 1;
      Finding finding = result.finding();
      // A failing seed stays the next one, so that a second run can't pass without a repair.
      seeds.save(name, finding == null ? last + 1 : last);
      table.add(
          name,
          budget.weight(name),
          result.seeds(),
          first,
          last,
          finding == null ? 0 : 1,
          text(result.time()));
      if (finding == null) {
        System.out.printf("%s: seeds %d to %d, no violation%n", name, first, last);
      } else {
        System.out.println(finding.line());
        findings.add(finding);
      }
    }
    say(table.toString());
    for (Finding finding : findings) {
      Path file = directory.resolve(finding.schedule() + "-" + finding.seed() + ".txt");
      Files.writeString(file, FailureReport.text(schedule(finding.schedule()), finding));
      say("FAILED: " + finding.line() + "; minimised in " + file);
    }
    say(findings.isEmpty() ? "proof: no violation" : "proof: FAILED");
    Files.writeString(directory.resolve("report.md"), report);
    return findings.isEmpty();
  }

  private Schedule schedule(String name) {
    return schedules.get(name).get().checking(options.rules());
  }

  private static String text(Duration time) {
    return "%d min %02d s".formatted(time.toMinutes(), time.toSecondsPart());
  }

  private void say(String text) {
    System.out.println(text);
    report.append(text).append("\n\n");
  }
}
