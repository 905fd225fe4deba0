package io.fencewire.sim.proof;

import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Trace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Describes a failing seed by its minimised choices and their trace. */
final class FailureReport {
  private static final Set<String> UNSHRINKABLE = Set.of(Campaign.DETERMINISM, Campaign.HANG);

  private final Schedule schedule;
  private final Finding finding;
  private final long deadline;
  private volatile @Nullable String text;

  private FailureReport(Schedule schedule, Finding finding, Duration time) {
    this.schedule = schedule;
    this.finding = finding;
    this.deadline = System.nanoTime() + time.toNanos();
  }

  /** The shortest form that is found in this time; empty if the seed does not fail again in it. */
  static Optional<String> text(Schedule schedule, Finding finding, Duration time)
      throws InterruptedException {
    if (time.toMillis() <= 0 || UNSHRINKABLE.contains(finding.violation().rule())) {
      return Optional.empty();
    }
    FailureReport report = new FailureReport(schedule, finding, time);
    // On a thread of its own, because other choices can make a schedule hang.
    Thread thread = new Thread(report::minimise, "minimiser");
    thread.setDaemon(true);
    thread.start();
    TimeUnit.NANOSECONDS.timedJoin(thread, time.toNanos());
    return Optional.ofNullable(report.text);
  }

  private void minimise() {
    long start = System.nanoTime();
    SeededChoices choices = new SeededChoices(finding.seed());
    Trace trace = Trace.told();
    Trial trial = Trial.of(schedule, new StoppableChoices(choices, () -> isPast(deadline)), trace);
    if (isPast(deadline) || !trial.breaks(rule())) {
      return;
    }
    describe(replay(choices.picks()), trace, trial);
    // The trace of the result needs a last run.
    long now = System.nanoTime();
    long end = deadline - Math.max(2 * (now - start), (deadline - now) / 10);
    Replay shortest =
        replay(new Shrinker(schedule, rule(), () -> isPast(end)).shrink(choices.picks()));
    Trace shortTrace = Trace.told();
    describe(shortest, shortTrace, shortest.run(schedule, shortTrace));
  }

  private String rule() {
    return finding.violation().rule();
  }

  private Replay replay(int[] picks) {
    return Replay.of(List.of(), finding.schedule(), rule(), picks);
  }

  private void describe(Replay replay, Trace trace, Trial trial) {
    text = "%s%n%n%s%n%s%n%s%n"
        .formatted(finding.line(), replay.text(), trace.text(), trial.violation());
  }

  private static boolean isPast(long nanos) {
    return System.nanoTime() - nanos >= 0;
  }
}
