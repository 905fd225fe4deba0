package io.fencewire.service.work;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.UnresponsivePeers;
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
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread-safe adapter of one service's {@link JobQueue}. Callbacks run after its lock is
 * released.
 */
final class JobDispatcher implements JobQueue.Port {
  /** The bus timeout of a search, which normally ends much earlier. */
  private static final long SEARCH_MILLIS = 10_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Context context;
  private final NodeBus bus;
  private final Service service;
  private final JobQueue jobs;
  private final UnresponsivePeers unresponsive;
  private final List<Runnable> callbacks = new ArrayList<>();
  private final SingleTimer timer;
  private long millisLeft = NEVER;
  private long armedAt;
  private long open;
  private long requests;
  private long redelivered;
  private long refused;

  JobDispatcher(Context context, NodeBus bus, Service service, UnresponsivePeers unresponsive) {
    this.unresponsive = unresponsive;
    this.context = context;
    this.timer = new SingleTimer(context.owner());
    this.bus = bus;
    this.service = service;
    this.jobs = new JobQueue(this, now());
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong();
  }

  /** Applies an event under the lock, then runs the resulting callbacks. */
  private void dispatch(Consumer<JobQueue> event) {
    List<Runnable> due;
    synchronized (this) {
      event.accept(jobs);
      arm();
      due = callbacks.isEmpty() ? List.of() : List.copyOf(callbacks);
      callbacks.clear();
    }
    due.forEach(Runnable::run);
  }

  /** Re-arms the timer only if it would fire too late. */
  private void arm() {
    long now = now();
    OptionalLong next = jobs.deadline(now);
    long millis = next.isPresent() ? Math.max(1, (next.getAsLong() - now) / 1_000_000 + 1) : NEVER;
    long armed = millisLeft == NEVER ? NEVER : millisLeft - (now - armedAt) / 1_000_000;
    if (millis < armed) {
      millisLeft = millis;
      armedAt = now;
      // On the caller's context, the timer would be cancelled when that verticle is undeployed.
      bus.run(context, () -> timer.arm(millis, this::wake));
    }
  }

  private void wake() {
    dispatch(same -> {
      millisLeft = NEVER;
      same.wake(now());
    });
  }

  /** Fails the queued requests, and all later ones. */
  void close() {
    dispatch(same -> same.close(now()));
  }

  /**
   * Chooses a worker for a request.
   *
   * @param without the workers that already have it; if there are any, the callback runs
   *     immediately
   * @param tries how many workers have had it
   * @param age the time since the application made it, in nanoseconds
   * @param timeoutNanos its remaining timeout; with 0 it only asks why it has no worker, and is not
   *     counted
   */
  void choose(
      Collection<PeerId> without,
      int tries,
      long age,
      long timeoutNanos,
      BooleanSupplier isCancelled,
      Consumer<JobQueue.Choice> callback) {
    Consumer<JobQueue.Choice> counted = choice -> {
      open += choice.worker() == null ? 0 : 1;
      refused += choice.worker() == null && without.isEmpty() && timeoutNanos > 0 ? 1 : 0;
      redelivered += choice.worker() == null || tries == 0 ? 0 : 1;
      callbacks.add(() -> callback.accept(choice));
    };
    dispatch(same -> {
      requests += tries == 0 && timeoutNanos > 0 ? 1 : 0;
      if (without.isEmpty()) {
        same.choose(counted, isCancelled, age, timeoutNanos, now());
      } else {
        same.chooseHedge(without, counted, now());
      }
    });
  }

  /**
   * The request has ended at the chosen worker.
   *
   * @param failure null if it got a reply
   * @param transitNanos the part of its time that was spent on the network
   */
  void ended(
      JobQueue.Choice choice, @Nullable Failure failure, long transitNanos, boolean isHandedBack) {
    dispatch(same -> {
      open--;
      if (isHandedBack) {
        same.handedBack(choice, now());
      } else {
        same.ended(choice, failure, transitNanos, now());
      }
    });
  }

  /** A node has closed its connection because it stops. */
  void stopped(PeerId peer) {
    dispatch(same -> same.stopped(peer, now()));
  }

  /** An unresponsive peer responds again. */
  void responds(PeerId peer) {
    dispatch(same -> same.responds(peer, now()));
  }

  @Override
  public Set<PeerId> unresponsive(long now) {
    return unresponsive.peers(now);
  }

  /** A node provides the service, or may do so. */
  void found(PeerId peer, boolean isSure) {
    dispatch(same -> same.found(peer, isSure, now()));
  }

  @Override
  public void search(JobQueue.Reach reach, int odds) {
    context.runOnContext(_ -> bus.askNear(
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
        .onComplete(end ->
            dispatch(same -> same.searched(end.succeeded() && end.result().isSure(), now()))));
  }

  /** The metrics, in this order: open, waiting, requests, redelivered, refused. */
  synchronized long[] metrics() {
    return new long[] {open, jobs.waiting(), requests, redelivered, refused};
  }
}
