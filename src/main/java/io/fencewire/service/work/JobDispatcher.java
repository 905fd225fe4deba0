package io.fencewire.service.work;

import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Searched;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import io.vertx.core.Context;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link JobQueue} of one service, for callers on any thread. What they are told comes when the turn
 * is over.
 */
final class JobDispatcher implements JobQueue.Port {
  /** A search ends long before. */
  private static final long SEARCH_MILLIS = 10_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Context context;
  private final NodeBus bus;
  private final Service service;
  private final JobQueue jobs;
  private final List<Runnable> answers = new ArrayList<>();
  private final SingleTimer timer;
  private long millisLeft = NEVER;
  private long armedAt;
  private long open;
  private long requests;
  private long redelivered;
  private long refused;

  JobDispatcher(Context context, NodeBus bus, Service service) {
    this.context = context;
    this.timer = new SingleTimer(context.owner());
    this.bus = bus;
    this.service = service;
    this.jobs = new JobQueue(this, now());
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** Does something, and then tells what came of it. */
  private void turn(Consumer<JobQueue> event) {
    List<Runnable> told;
    synchronized (this) {
      event.accept(jobs);
      arm();
      told = answers.isEmpty() ? List.of() : List.copyOf(answers);
      answers.clear();
    }
    told.forEach(Runnable::run);
  }

  /** One timer, which is set anew only if it would fire too late. */
  private void arm() {
    long now = now();
    OptionalLong next = jobs.deadline(now);
    long millis = next.isPresent() ? Math.max(1, (next.getAsLong() - now) / 1_000_000 + 1) : NEVER;
    long armed = millisLeft == NEVER ? NEVER : millisLeft - (now - armedAt) / 1_000_000;
    if (millis < armed) {
      millisLeft = millis;
      armedAt = now;
      timer.arm(millis, () -> {
        synchronized (this) {
          millisLeft = NEVER;
        }
        turn(same -> same.wake(now()));
      });
    }
  }

  /**
   * Chooses a node for a request.
   *
   * @param without those that have it already; then the answer comes at once
   * @param tries how many nodes have had it
   * @param age how long ago the application has made it, in nanoseconds
   * @param timeoutNanos how long it still waits; with 0 it only asks why it has no node, and is not counted
   */
  void choose(
      Collection<PeerId> without,
      int tries,
      long age,
      long timeoutNanos,
      Consumer<JobQueue.Choice> asker) {
    Consumer<JobQueue.Choice> taker = choice -> {
      open += choice.worker() == null ? 0 : 1;
      refused += choice.worker() == null && without.isEmpty() && timeoutNanos > 0 ? 1 : 0;
      redelivered += choice.worker() == null || tries == 0 ? 0 : 1;
      answers.add(() -> asker.accept(choice));
    };
    turn(same -> {
      requests += tries == 0 && timeoutNanos > 0 ? 1 : 0;
      if (without.isEmpty()) {
        same.choose(taker, age, timeoutNanos, now());
      } else {
        same.chooseSecond(without, taker, now());
      }
    });
  }

  /**
   * The request has ended at the node that was chosen.
   *
   * @param failure null if it was answered
   * @param way how much of the time its bytes were under way, in nanoseconds
   */
  void ended(JobQueue.Choice choice, @Nullable Failure failure, long way, boolean isHandedBack) {
    turn(same -> {
      open--;
      if (isHandedBack) {
        same.handedBack(choice, now());
      } else {
        same.ended(choice, failure, way, now());
      }
    });
  }

  /** A node has closed its connection because it stops. */
  void stopped(PeerId peer) {
    turn(same -> same.stopped(peer, now()));
  }

  /** A node provides the service, or may do so. */
  void found(PeerId peer, boolean isSure) {
    turn(same -> same.found(peer, isSure, now()));
  }

  @Override
  public void search(JobQueue.Reach reach, int odds) {
    context.runOnContext(turn -> bus.askNear(
            bus.addresses().reach(),
            new FindProviders(
                service,
                bus.jvm(),
                bus.addresses().work(bus.jvm()),
                reach != JobQueue.Reach.PEERS,
                reach == JobQueue.Reach.ALL,
                odds),
            SEARCH_MILLIS,
            Searched.class)
        .onComplete(
            end -> turn(same -> same.searched(end.succeeded() && end.result().isSure(), now()))));
  }

  /** What it has counted: open, waiting, requests, redelivered, refused. */
  synchronized long[] figures() {
    return new long[] {open, jobs.waiting(), requests, redelivered, refused};
  }
}
