package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Silence;
import io.fencewire.sim.Trace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Looks for a violation in whatever classes this process was started with, which for a mutant are
 * the mutant's: {@code Hunt REPORT SCHEDULE:SEEDS...}. Prints a line if it has found one, and
 * writes the shrunk failure with its trace into the report.
 */
final class Hunt {
  private static final int TRIES_MIN = 100;
  private static final int TRIES_MAX = 5_000;

  /** The property for how long a failure is shrunk; 0 keeps it as it is. */
  static final String SHRINK_SECONDS = "proof.shrink.seconds";

  private static final Set<String> UNSHRINKABLE = Set.of(Campaign.DETERMINISM, Campaign.HANG);

  private final Function<String, Supplier<Schedule>> schedules;
  private final Path report;

  Hunt(Function<String, Supplier<Schedule>> schedules, Path report) {
    this.schedules = schedules;
    this.report = report;
  }

  static long shrinkSeconds() {
    return Long.getLong(SHRINK_SECONDS, 20);
  }

  /** Hunts; a world that hangs ends with this process. */
  public static void main(String[] args) throws IOException {
    Silence.forGood();
    List<Leg> legs = Arrays.stream(args).skip(1).map(Leg::parse).toList();
    System.out.println(new Hunt(Schedules::named, Path.of(args[0])).run(legs));
    System.exit(0);
  }

  /** The line that says what was found, or that nothing was. */
  String run(List<Leg> legs) throws IOException {
    for (Leg leg : legs) {
      Optional<Hunted> found = leg.isTest() ? test(leg) : drive(leg);
      if (found.isPresent()) {
        return found.get().line();
      }
    }
    return "survived " + legs;
  }

  /** Ends with the first failure, because a mutant may make a later test hang. */
  private static Optional<Hunted> test(Leg leg) {
    CompletableFuture<Optional<Hunted>> first = new CompletableFuture<>();
    TestExecutionListener listener = new TestExecutionListener() {
      @Override
      public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
          String cause = String.valueOf(result.getThrowable().orElse(null));
          first.complete(
              Optional.of(new Hunted(leg.schedule(), test.getDisplayName(), 1, 0, cause)));
        }
      }
    };
    var request = LauncherDiscoveryRequestBuilder.request()
        .selectors(DiscoverySelectors.selectPackage("io.fencewire"))
        .filters(
            EngineFilter.includeEngines("junit-jupiter"), // ArchUnit's reads all classes first
            ClassNameFilter.includeClassNamePatterns(".*\\." + leg.schedule()))
        .build();
    Thread runner = new Thread(() -> {
      try {
        LauncherFactory.create().execute(request, listener);
      } finally {
        first.complete(Optional.empty());
      }
    });
    runner.setDaemon(true);
    runner.start();
    return first.join();
  }

  private Optional<Hunted> drive(Leg leg) throws IOException {
    Supplier<Schedule> schedule = schedules.apply(leg.schedule());
    Finding finding = new Campaign(schedule, 1).run(0, leg.seeds()).finding();
    return finding == null ? Optional.empty() : Optional.of(found(schedule.get(), finding));
  }

  /** Shrinks a failure as far as it goes, and writes that with its trace into the report. */
  Hunted found(Schedule schedule, Finding finding) throws IOException {
    String rule = finding.violation().rule();
    Replay replay = Replay.of(List.of(), finding.schedule(), rule, shrunk(schedule, finding));
    Trace trace = Trace.told();
    Trial trial = replay.run(schedule, trace);
    Files.writeString(
        report,
        "%s%n%n%s%n%s%n%s%n"
            .formatted(finding.line(), replay.text(), trace.text(), trial.violation()));
    return new Hunted(
        finding.schedule(),
        rule,
        finding.seed() + 1,
        replay.picks().size(),
        String.valueOf(trial.violation() == null ? finding.violation() : trial.violation()));
  }

  private static int[] shrunk(Schedule schedule, Finding finding) {
    String rule = finding.violation().rule();
    if (UNSHRINKABLE.contains(rule)) {
      return new int[0];
    }
    long start = System.nanoTime();
    SeededChoices choices = new SeededChoices(finding.seed());
    Trial.of(schedule, choices, Trace.silent());
    if (shrinkSeconds() == 0) {
      return choices.picks();
    }
    long tries = shrinkSeconds() * 1_000_000_000L / Math.max(1, System.nanoTime() - start);
    return new Shrinker(schedule, rule, (int) Math.min(TRIES_MAX, Math.max(TRIES_MIN, tries)))
        .shrink(choices.picks());
  }
}
