package io.fencewire.service.work;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;

/** Restarts four workers in turn, while a caller keeps them busy with jobs that are not repeatable. */
public final class RollingRestart {
  public static final String TOPIC = "resize";
  public static final int WORKERS = 4;

  private static final int LANES = 32;
  private static final PeerRequestOptions ONCE =
      new PeerRequestOptions().setTimeout(Duration.ofSeconds(15));

  private final Node caller;
  private final Context context;
  private final int jobs;
  private final Map<String, Integer> runs = new ConcurrentHashMap<>();
  private final Map<String, Integer> answers = new ConcurrentHashMap<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private final AtomicInteger ended = new AtomicInteger();
  private volatile int asked;
  private volatile boolean isRolled;

  /** At least so many jobs. The caller goes on until the last worker is back. */
  public RollingRestart(Vertx vertx, Node caller, int jobs) {
    this.caller = caller;
    this.context = vertx.getOrCreateContext();
    this.jobs = jobs;
  }

  /** A worker has begun a job. */
  public void begun(String job) {
    runs.merge(job, 1, Integer::sum);
  }

  /**
   * Runs it. A worker answers with its number.
   *
   * @param restart stops a worker, and starts it again
   */
  public void run(IntConsumer restart) {
    context.runOnContext(turn -> {
      for (int lane = 0; lane < LANES; lane++) {
        ask();
      }
    });
    for (int worker = 0; worker < WORKERS; worker++) {
      awaitAnswerOf(worker);
      int due = jobs * (worker + 1) / (WORKERS + 2);
      Patience.until(() -> ended.get() >= due, this::toString);
      restart.accept(worker);
      awaitAnswerOf(worker);
    }
    Patience.until(() -> asked >= jobs, this::toString);
    isRolled = true;
    await(Future.future(turn -> context.runOnContext(now -> turn.complete())));
    Patience.until(() -> ended.get() == asked, this::toString);
  }

  private void awaitAnswerOf(int worker) {
    answers.remove(String.valueOf(worker));
    Patience.until(
        () -> answers.containsKey(String.valueOf(worker)) || !failures.isEmpty(),
        () -> "worker " + worker + " gets no job; " + this);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // only the context writes
  private void ask() {
    String job = "job " + ++asked;
    caller.network().request(TOPIC, Buffer.buffer(job), ONCE).onComplete(end -> {
      if (end.succeeded()) {
        answers.merge(end.result().toString(), 1, Integer::sum);
      } else {
        failures.add(job + ": " + end.cause().getMessage());
      }
      if (!isRolled) {
        ask();
      }
      ended.incrementAndGet();
    });
  }

  /** No job has failed, and each has run exactly once. */
  public void check() {
    System.out.println(this);
    assertThat(failures).isEmpty();
    assertThat(runs.values().stream().filter(count -> count > 1).count()).isZero();
    assertThat(runs.size()).isEqualTo(asked);
  }

  @Override
  public String toString() {
    return asked + " jobs asked, " + ended + " ended, " + failures.size() + " failed";
  }
}
