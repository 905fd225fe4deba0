package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Violation;
import io.fencewire.sim.proof.SeedFile.FailedSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The run behind {@code mvn -Pproof verify}: new seeds of every schedule, for a given time and also
 * after violations. Writes {@code target/proof/report.md}, and exits with 1 if a seed breaks a rule.
 */
final class Proof {
  private static final Path ROOT = Path.of("").toAbsolutePath();

  private final ProofOptions options;
  private final Map<String, Supplier<Schedule>> schedules;
  private final SeedFile seeds;
  private final Path directory;
  private final StringBuilder report = new StringBuilder();
  private final Table runs = new Table(
      "schedule", "weight", "repeated", "new seeds", "first", "last", "violations", "time");
  private final List<Finding> findings = new ArrayList<>();
  private final List<String> notRepeated = new ArrayList<>();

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

  /** Whether every rule held. The schedules in {@code changed} get more time. */
  boolean run(Set<String> changed) throws IOException, InterruptedException {
    RuleKind.requireKnown(options.schedules(), options.rules());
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
    Duration spent = Duration.ZERO;
    for (String name : options.schedules()) {
      Duration share = budget.share(name, spent);
      Duration time = runSchedule(name, budget.weight(name), share);
      // The time for all cases of a schedule comes on top, or it could leave the later ones none.
      boolean isExtended = schedule(name).cases() > 1 && time.compareTo(share) > 0;
      spent = spent.plus(isExtended ? share : time);
    }
    say(runs.toString());
    List<FindingGroup> groups = FindingGroup.of(findings);
    for (RuleKind kind : RuleKind.values()) {
      list(kind, groups.stream().filter(group -> group.kind() == kind).toList());
    }
    if (!notRepeated.isEmpty()) {
      say("## Earlier failures that there was no time to repeat");
      say(String.join("\n", notRepeated));
    }
    boolean holds = findings.isEmpty() && notRepeated.isEmpty();
    say(holds ? "proof: no violation" : "proof: FAILED");
    Files.writeString(directory.resolve("report.md"), report);
    minimise(groups);
    return holds;
  }

  /** Repeats failed seeds for up to half of the share, then runs new ones. Returns the time used. */
  private Duration runSchedule(String name, int weight, Duration share) throws IOException {
    Campaign campaign = new Campaign(() -> schedule(name), options.threads());
    Set<FailedSeed> failed = new LinkedHashSet<>(seeds.failed(name));
    List<FailedSeed> due =
        failed.stream().filter(one -> options.checks(name, one.rule())).toList();
    List<Long> dueSeeds = due.stream().map(FailedSeed::seed).distinct().toList();
    Campaign.Result repeated = campaign.repeatFor(dueSeeds, share.dividedBy(2));
    long first = options.from().orElse(seeds.next(name));
    Campaign.Result fresh = campaign.runFor(first, share.minus(repeated.time()));
    long next = first + fresh.seeds();

    Map<Long, Finding> found = new LinkedHashMap<>();
    Stream.concat(repeated.findings().stream(), fresh.findings().stream())
        .forEach(finding -> found.put(finding.seed(), finding));
    Set<Long> skipped = Set.copyOf(dueSeeds.subList((int) repeated.seeds(), dueSeeds.size()));
    // Repeated seeds go to the end, so that the next run begins with the others. One that still
    // fails keeps its old rule too, because the violation of another rule may hide that.
    for (FailedSeed one : due) {
      if (!skipped.contains(one.seed())) {
        failed.remove(one);
        if (found.containsKey(one.seed())) {
          failed.add(one);
        }
      }
    }
    found.forEach(
        (seed, finding) -> failed.add(new FailedSeed(seed, finding.violation().rule())));
    seeds.save(name, next, failed);

    if (!skipped.isEmpty()) {
      notRepeated.add("- %s: %d".formatted(name, skipped.size()));
    }
    findings.addAll(found.values());
    Duration time = repeated.time().plus(fresh.time());
    runs.add(
        name, weight, repeated.seeds(), fresh.seeds(), first, next - 1, found.size(), text(time));
    System.out.printf("%s: seeds %d to %d, violations: %d%n", name, first, next - 1, found.size());
    FindingGroup.of(found.values())
        .forEach(group -> System.out.println(group.first().line()));
    return time;
  }

  private void list(RuleKind kind, List<FindingGroup> groups) {
    int count = groups.stream().mapToInt(group -> group.findings().size()).sum();
    say("## " + kind.title() + ": " + (count == 0 ? "none" : count));
    if (count > 0) {
      Table table = new Table("schedule", "rule", "violations", "first seeds");
      groups.forEach(group -> table.add(
          group.first().schedule(), group.rule(), group.findings().size(), group.firstSeeds()));
      say(table.toString());
      groups.forEach(group -> say("- " + group.first().line()));
    }
  }

  /** The first seed of each group gets an equal part of the time that is left. */
  private void minimise(List<FindingGroup> groups) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + options.shrinkTime().toNanos();
    for (int i = 0; i < groups.size(); i++) {
      Finding finding = groups.get(i).first();
      Duration time = Duration.ofNanos((deadline - System.nanoTime()) / (groups.size() - i));
      Optional<String> text = FailureReport.text(schedule(finding.schedule()), finding, time);
      if (text.isPresent()) {
        Path file = directory.resolve(finding.schedule() + "-" + finding.seed() + ".txt");
        Files.writeString(file, text.get());
        System.out.println("The trace of " + groups.get(i).rule() + " is in " + file);
      }
    }
  }

  /** A schedule that has none of the chosen rules can still crash. */
  private Schedule schedule(String name) {
    List<String> own = options.rules().stream()
        .filter(rule -> RuleKind.of(name, rule).isPresent())
        .toList();
    boolean hasNone = own.isEmpty() && !options.rules().isEmpty();
    return schedules.get(name).get().checking(hasNone ? List.of(Violation.CRASH) : own);
  }

  private static String text(Duration time) {
    return "%d min %02d s".formatted(time.toMinutes(), time.toSecondsPart());
  }

  private void say(String text) {
    System.out.println(text);
    report.append(text).append("\n\n");
  }
}
