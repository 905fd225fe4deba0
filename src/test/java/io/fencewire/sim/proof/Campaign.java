package io.fencewire.sim.proof;

import io.fencewire.sim.Choices;
import io.fencewire.sim.Schedule;
import io.fencewire.sim.SeededChoices;
import io.fencewire.sim.Trace;
import io.fencewire.sim.Violation;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a schedule once for each of some seeds, on several threads. One seed in a thousand runs
 * twice: a world that depends on anything but its choices can't be replayed, and is a finding too.
 */
final class Campaign {
  /** One seed in so many runs twice. */
  static final int TWICE_EVERY = 1_000;

  /** The rule that is broken when two runs of one seed differ. */
  static final String DETERMINISM = "determinism";

  /** The rule that is broken when a seed does not come to an end. */
  static final String HANG = "hang";

  /** No seed starts after so many hangs, because one that makes no choices keeps its core. */
  static final int HANGS_MAX = 3;

  private static final ThreadMXBean CLOCK = ManagementFactory.getThreadMXBean();

  private final Supplier<Schedule> schedules;
  private final int threads;
  // In time of the processor: a machine that is busy with other things makes no schedule hang.
  private final Duration patience;

  /** Each thread gets a schedule of its own; a seed that computes for more than a minute hangs. */
  Campaign(Supplier<Schedule> schedules, int threads) {
    this(schedules, threads, Duration.ofMinutes(1));
  }

  Campaign(Supplier<Schedule> schedules, int threads, Duration patience) {
    this.schedules = schedules;
    this.threads = threads;
    this.patience = patience;
  }

  /**
   * How a campaign ended.
   *
   * @param seeds how many have run, from the first one on
   * @param findings in the order of the seeds
   */
  record Result(long seeds, Duration time, List<Finding> findings) {
    /** The first finding; null if every rule held. */
    @Nullable
    Finding finding() {
      return findings.isEmpty() ? null : findings.get(0);
    }
  }

  /**
   * Runs the seeds from {@code from} on, and before {@code to}, until one breaks a rule. The result
   * ends with the lowest seed that does, however many threads there are.
   */
  Result run(long from, long to) {
    return new Run(index -> from + index, to - from, Long.MAX_VALUE, Duration.ZERO, true).run();
  }

  /**
   * Runs consecutive seeds, also after violations, and starts no more after this time. It runs at
   * least one for each thread and one for each {@linkplain Schedule#cases case}.
   */
  Result runFor(long from, Duration time) {
    long least = Math.max(threads, schedules.get().cases());
    return new Run(index -> from + index, Long.MAX_VALUE, least, time, false).run();
  }

  /** Runs these seeds in their order, for this time, but at least one for each thread. */
  Result repeatFor(List<Long> seeds, Duration time) {
    return new Run(index -> seeds.get((int) index), seeds.size(), threads, time, false).run();
  }

  /** What the threads of one run share, under its monitor. */
  private final class Run {
    private static final long NONE = -1;

    private final LongUnaryOperator seedAt;
    private final long least;
    private final Duration limit;
    private final boolean endsAtFinding;
    private final long start = System.nanoTime();
    private final List<Worker> workers = new ArrayList<>();
    private final Map<Long, Finding> findings = new TreeMap<>();
    private long end;
    private long next;
    private int hangs;

    private Run(
        LongUnaryOperator seedAt, long end, long least, Duration limit, boolean endsAtFinding) {
      this.seedAt = seedAt;
      this.end = end;
      this.least = least;
      this.limit = limit;
      this.endsAtFinding = endsAtFinding;
    }

    private synchronized Result run() {
      for (int i = 0; i < threads; i++) {
        addWorker();
      }
      try {
        while (!workers.isEmpty()) {
          TimeUnit.NANOSECONDS.timedWait(this, Math.min(patience.toNanos(), 1_000_000_000));
          List.copyOf(workers).stream().filter(Worker::hangs).forEach(this::replace);
        }
      } catch (InterruptedException e) {
        workers.forEach(worker -> worker.isStopped = true);
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted in the middle of a campaign", e);
      }
      return new Result(
          Math.min(next, end),
          elapsed(),
          findings.values().stream().limit(endsAtFinding ? 1 : Long.MAX_VALUE).toList());
    }

    private Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - start);
    }

    private void addWorker() {
      Schedule schedule = schedules.get();
      RuleKind.requireKnown(List.of(schedule.name()), schedule.checkedRules());
      Worker worker = new Worker(schedule);
      workers.add(worker);
      worker.thread.setDaemon(true); // one that hangs must not keep the process
      worker.thread.start();
    }

    private void replace(Worker worker) {
      finish(worker, new Violation(HANG, 0, "it did not come to an end within " + patience));
      worker.isStopped = true;
      workers.remove(worker);
      if (++hangs >= HANGS_MAX) {
        end = Math.min(end, next);
      }
      addWorker();
    }

    /** Gives a worker its next seed, or else takes it off the list. */
    private synchronized boolean begin(Worker worker) {
      if (worker.isStopped || next >= end || (next >= least && elapsed().compareTo(limit) >= 0)) {
        workers.remove(worker);
        notifyAll();
        return false;
      }
      worker.index = next++;
      worker.seed = seedAt.applyAsLong(worker.index);
      worker.sinceNanos = CLOCK.getCurrentThreadCpuTime();
      return true;
    }

    private synchronized void finish(Worker worker, @Nullable Violation violation) {
      if (violation != null && !worker.isStopped) {
        Schedule schedule = worker.schedule;
        findings.put(
            worker.index,
            new Finding(schedule.name(), schedule.checkedRules(), worker.seed, violation));
        if (endsAtFinding) {
          end = Math.min(end, worker.index + 1);
        }
      }
      worker.index = NONE;
    }

    /** A thread that runs one seed after the other. */
    private final class Worker {
      private final Schedule schedule;
      private final Thread thread = new Thread(this::work, "campaign");
      private volatile boolean isStopped;
      private long index = NONE;
      private long seed;
      private long sinceNanos;

      private Worker(Schedule schedule) {
        this.schedule = schedule;
      }

      private void work() {
        while (begin(this)) {
          Violation violation;
          try {
            violation = violation();
          } catch (Error e) { // such as a class that can't be initialised
            violation = new Violation(Violation.CRASH, 0, e.toString());
          }
          finish(this, violation);
        }
      }

      private boolean hangs() {
        return index != NONE
            && CLOCK.getThreadCpuTime(thread.threadId()) - sinceNanos > patience.toNanos();
      }

      private @Nullable Violation violation() {
        Trial once = trial();
        if (once.violation() != null || seed % TWICE_EVERY != 0) {
          return once.violation();
        }
        Trial again = trial();
        return once.equals(again)
            ? null
            : new Violation(
                DETERMINISM,
                0,
                "two runs of this seed took different courses"
                    + (again.violation() == null ? "" : "; the second broke " + again.violation()));
      }

      private Trial trial() {
        Choices choices = new StoppableChoices(new SeededChoices(seed), () -> isStopped);
        return Trial.of(schedule, choices, Trace.silent());
      }
    }
  }
}
