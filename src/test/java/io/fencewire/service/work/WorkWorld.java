package io.fencewire.service.work;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;

/**
 * Callers and workers in simulated time, with the real {@link JobQueue}. Each worker does four jobs of
 * 10 to 30 ms at a time, and is 2 to 80 ms away from each caller, there and back.
 */
final class WorkWorld {
  static final long MILLI = 1_000_000;
  static final long SECOND = 1_000 * MILLI;
  private static final int AT_ONCE = 4;

  private static final int FEW = 4;

  final List<Worker> workers = new ArrayList<>();
  private final List<Caller> callers = new ArrayList<>();
  private final Map<PeerId, Worker> identities = new HashMap<>();
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
  private final Random random;
  private long now = Long.MAX_VALUE - 30 * SECOND; // the clock of the JVM may overflow
  private final long start = now;
  private long count;
  int answered;
  int perhaps;
  int unanswered;
  int refusals;
  long longest;

  private record Event(long at, long number, Runnable task) {}

  WorkWorld(int workers, long seed) {
    this.random = new Random(seed);
    for (int i = 0; i < workers; i++) {
      byte[] id = new byte[PeerId.SIZE];
      id[0] = (byte) i;
      Worker worker = new Worker(PeerId.of(id));
      this.workers.add(worker);
      identities.put(worker.id, worker);
    }
  }

  /** What a worker is like. */
  final class Worker {
    final PeerId id;
    long workNanos = 20 * MILLI;
    boolean fails;
    boolean isSilent;
    boolean lives = true;
    int life;
    int done;
    private int open;
    private long told = now - 60 * SECOND;

    private final Queue<Runnable> line = new ArrayDeque<>();

    private Worker(PeerId id) {
      this.id = id;
    }

    /** It may wait for one of the others to end. */
    private void add(Runnable end) {
      open++;
      if (open > AT_ONCE) {
        line.add(end);
      } else {
        begin(end);
      }
    }

    private void begin(Runnable end) {
      int begunIn = life;
      after(workNanos / 2 + random.nextLong(workNanos), () -> {
        end.run();
        if (life == begunIn) {
          open--;
          done++;
          if (!line.isEmpty()) {
            begin(line.remove());
          }
        }
      });
    }

    /** What it was at work on comes to nothing. */
    private void die() {
      lives = false;
      life++;
      open = 0;
      line.forEach(Runnable::run);
      line.clear();
    }
  }

  void after(long nanos, Runnable task) {
    events.add(new Event(now - start + nanos, count++, task));
  }

  void run(long nanos) {
    long end = now - start + nanos;
    while (!events.isEmpty() && events.peek().at <= end) {
      Event next = events.remove();
      now = start + next.at;
      next.task.run();
    }
    now = start + end;
  }

  /** One node that has jobs. */
  final class Caller implements JobQueue.Port {
    private final JobQueue jobs = new JobQueue(this, now);
    private final Map<Worker, Long> ways = new HashMap<>();
    private final boolean isRepeatable;
    long timeoutNanos = 3_600 * SECOND;
    private int left;
    private long armed = -1;

    Caller(boolean isRepeatable) {
      this.isRepeatable = isRepeatable;
      callers.add(this);
      workers.forEach(one -> ways.put(one, 2 * MILLI + random.nextLong(78 * MILLI)));
    }

    /** So many jobs, evenly. */
    void work(int many, long pause) {
      for (int i = 0; i < many; i++) {
        after(i * pause + random.nextLong(pause), () -> begin(() -> {}));
      }
      arm();
    }

    /** So many jobs, always so many at a time. */
    void workInLanes(int lanes, int many) {
      left = many;
      for (int i = 0; i < lanes; i++) {
        nextInLane();
      }
      arm();
    }

    private void nextInLane() {
      if (left-- > 0) {
        begin(this::nextInLane);
      }
    }

    private void begin(Runnable then) {
      new Job(now, then).next();
    }

    /** One job, whoever gets it. */
    private final class Job {
      private final long asked;
      private final Runnable then;
      private boolean isOver;

      private Job(long asked, Runnable then) {
        this.asked = asked;
        this.then = then;
      }

      private void next() {
        jobs.choose(
            choice -> give(this, choice),
            () -> false,
            now - asked,
            timeoutNanos - (now - asked),
            now);
      }

      private void end() {
        longest = Math.max(longest, now - asked);
        then.run();
      }
    }

    private void give(Job job, JobQueue.Choice choice) {
      if (choice.worker() == null) {
        unanswered++;
        return;
      }
      Worker worker = identities.get(choice.worker().peer());
      long way = ways.get(worker);
      after(way / 2, () -> begin(job, choice, worker, way));
      arm();
    }

    private void begin(Job job, JobQueue.Choice choice, Worker worker, long way) {
      if (!worker.lives) {
        after(way / 2, () -> end(job, choice, Failure.NOT_CONNECTED, way));
      } else if (worker.isSilent) {
        after(5 * SECOND, () -> end(job, choice, Failure.TIMEOUT, way));
      } else if (worker.fails) {
        after(way / 2, () -> end(job, choice, Failure.REFUSED, way));
      } else if (worker.open >= 2 * AT_ONCE) {
        refusals++;
        after(way / 2, () -> end(job, choice, Failure.BUSY, way));
      } else {
        int life = worker.life;
        after(timeoutNanos - (now - job.asked), () -> {
          if (!job.isOver) {
            end(job, choice, Failure.TIMEOUT, way);
          }
        });
        worker.add(() -> {
          if (job.isOver) {
            return; // it was done in vain
          }
          if (worker.life == life) {
            after(way / 2, () -> end(job, choice, null, way));
          } else {
            end(job, choice, Failure.PEER_GONE, way);
          }
        });
      }
    }

    private void end(Job job, JobQueue.Choice choice, @Nullable Failure failure, long way) {
      jobs.ended(choice, failure, way, now);
      job.isOver = failure == null || failure == Failure.TIMEOUT;
      if (failure == null) {
        answered++;
        job.end();
      } else if (failure == Failure.REFUSED) {
        unanswered++;
      } else if (failure.mayHaveBeenProcessed() && !isRepeatable) {
        perhaps++;
      } else {
        job.next();
      }
      arm();
    }

    private void arm() {
      OptionalLong next = jobs.deadline(now);
      if (next.isPresent() && next.getAsLong() != armed) {
        long at = next.getAsLong();
        armed = at;
        after(Math.max(MILLI, at - now), () -> {
          if (armed == at) {
            armed = -1;
            jobs.wake(now);
            arm();
          }
        });
      }
    }

    /** A few answer, which have not done so lately, and all callers hear them. */
    @Override
    public void search(JobQueue.Reach reach, int odds) {
      List<Worker> some = new ArrayList<>(workers.stream()
          .filter(one -> one.lives && now - one.told >= 30 * SECOND)
          .toList());
      Collections.shuffle(some, random);
      some.stream().limit(FEW).forEach(one -> {
        one.told = now;
        after(
            random.nextLong(300 * MILLI),
            () -> callers.forEach(caller -> caller.jobs.found(one.id, true, now)));
      });
      after(300 * MILLI, () -> {
        jobs.searched(true, now);
        arm();
      });
    }
  }

  /** One worker is killed every second, and is back after half of that. */
  void killOneEverySecond(int times) {
    for (int i = 0; i < times; i++) {
      after(i * SECOND, () -> {
        Worker victim = workers.get(random.nextInt(workers.size()));
        victim.die();
        after(SECOND / 2, () -> victim.lives = true);
      });
    }
  }

  /** What was done so far does not count: not all workers were known. */
  void forget() {
    workers.forEach(one -> one.done = 0);
  }

  /** How much more the busiest of these has done than the least busy. */
  static double spread(List<Worker> some) {
    return done(some).max().orElseThrow() / done(some).min().orElseThrow();
  }

  static DoubleStream done(List<Worker> some) {
    return some.stream().mapToDouble(one -> one.done);
  }
}
