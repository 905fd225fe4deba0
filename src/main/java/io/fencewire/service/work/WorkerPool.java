package io.fencewire.service.work;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Balances load over the providers of one service. The worker that has spent the least time on this
 * node's requests gets the next one. So a slow worker gets few, a near one no more than a far one,
 * and one that fails immediately gains nothing.
 */
final class WorkerPool {
  /** The limit of known workers. */
  static final int MAX = 64;

  private static final double SECOND = 1e9;

  /** The half-life of the differences in time spent. */
  private static final double HALF_LIFE = 30 * SECOND;

  /** While no worker is reachable, one is retried this often, however long the outage has been. */
  private static final double RETRY = 3 * SECOND;

  /** An RTT estimate may exceed a job's latency. Free jobs would all go to that worker. */
  private static final long COST_NANOS_MIN = 100_000;

  private final Map<PeerId, WorkerState> all = new LinkedHashMap<>();
  private final long epoch;
  private double settledAt;

  /** Creates an empty pool. */
  WorkerPool(long now) {
    this.epoch = now;
  }

  private double time(long now) {
    return now - epoch;
  }

  /**
   * A node provides the service, or may do so.
   *
   * @return whether it was not known
   */
  boolean add(PeerId peer, boolean isSure, long now) {
    WorkerState known = all.get(peer);
    if (known != null) {
      if (isSure) {
        known.markOffered();
        retrySoon(now);
      }
      return false;
    }
    if (all.size() >= MAX && !evictOne()) {
      return false;
    }
    all.put(peer, new WorkerState(peer, isSure, least(null, time(now))));
    return true;
  }

  private boolean evictOne() {
    return all.values().stream()
        .filter(one -> one.isAway() && one.isIdle())
        .findFirst()
        .map(one -> all.remove(one.peer()) != null)
        .orElse(false);
  }

  /**
   * The least time spent by another worker. A new worker, or one after a backoff, starts with it.
   */
  private double least(@Nullable WorkerState except, double time) {
    double least = Double.MAX_VALUE;
    for (WorkerState one : all.values()) {
      if (one != except && one.backoffUntil() < 0) {
        least = Math.min(least, one.spent(time));
      }
    }
    return least == Double.MAX_VALUE ? 0 : least;
  }

  /** The worker for the next request; null if none has capacity. {@link #end} must follow. */
  @Nullable
  WorkerState choose(Collection<PeerId> without, long now) {
    double time = time(now);
    settle(time);
    WorkerState chosen = null;
    for (WorkerState one : all.values()) {
      if (mayHave(one, time)
          && (chosen == null || isBetter(one, chosen, time))
          && !without.contains(one.peer())) {
        chosen = one;
      }
    }
    if (chosen != null) {
      chosen.begin(time);
    }
    return chosen;
  }

  /** The unresponsive workers, unless no other one is left. They may only be slow. */
  Set<PeerId> avoided(Set<PeerId> unresponsive) {
    return !unresponsive.isEmpty()
            && any(one -> !one.isAway() && !unresponsive.contains(one.peer()))
        ? unresponsive
        : Set.of();
  }

  /** A peer's link is back, which ends the backoff after its timeouts. */
  void responds(PeerId peer, long now) {
    WorkerState worker = all.get(peer);
    if (worker != null && (worker.isSilent() || worker.backoffUntil() < 0)) {
      worker.rejoin(least(worker, time(now)));
    }
  }

  private static boolean mayHave(WorkerState one, double time) {
    return one.hasCapacity() || (one.moreAt() >= 0 && time >= one.moreAt());
  }

  private static boolean isBetter(WorkerState one, WorkerState other, double time) {
    if (one.hasCapacity() != other.hasCapacity()) {
      return one.hasCapacity();
    }
    return one.isSure() == other.isSure() ? one.spent(time) < other.spent(time) : one.isSure();
  }

  /** Ends expired backoffs, and decays the differences in time spent. */
  private void settle(double time) {
    for (WorkerState one : all.values()) {
      if (one.backoffUntil() >= 0 && time >= one.backoffUntil()) {
        one.endBackoff(least(one, time));
      }
    }
    if (time - settledAt > SECOND) {
      double most =
          all.values().stream().mapToDouble(one -> one.spent(time)).max().orElse(0);
      double factor = Math.pow(0.5, (time - settledAt) / HALF_LIFE);
      all.values().forEach(one -> one.decay(most, factor));
      settledAt = time;
    }
  }

  /**
   * A request has ended.
   *
   * @param failure null if it got a reply
   * @param transitNanos the part of its time that was spent on the network
   */
  void end(WorkerState worker, long begun, @Nullable Failure failure, long transitNanos, long now) {
    long latency = Math.max(1, now - begun);
    // A reply in under half the RTT shows that the estimate is wrong. It would hide a slow worker.
    long transit = latency < transitNanos / 2 ? 0 : transitNanos;
    double took = Math.max(Math.min(latency, COST_NANOS_MIN), latency - transit);
    double usual = failure == null ? 0 : average(WorkerState::usual);
    worker.end(time(begun), failure, took, usual, time(now));
    if (failure != null) {
      retrySoon(now);
    }
  }

  private void retrySoon(long now) {
    if (!anyReachable()) {
      all.values().stream()
          .filter(WorkerState::isMissed)
          .min(Comparator.comparingDouble(WorkerState::awaySince))
          .ifPresent(one -> one.retryBy(time(now) + RETRY));
    }
  }

  /** A worker that drains has handed a request back. */
  void handedBack(WorkerState worker, long begun, long now) {
    worker.handedBack(time(begun), time(now));
  }

  /** A node has closed its connection because it stops. */
  void stopped(PeerId peer, long now) {
    WorkerState worker = all.get(peer);
    if (worker != null && worker.isProvider()) {
      worker.drains(time(now));
    }
  }

  /** See {@link WorkerState#isRestarting}. */
  boolean isRestarting(WorkerState worker, long now) {
    return worker.isRestarting(time(now));
  }

  /** Whether a request that was made at this time waits for a drained worker to come back. */
  boolean expectRestart(long asked) {
    return any(one -> one.isRestarting(time(asked)));
  }

  /** The mean latency of the reachable workers, including the round trip; 0 if unknown. */
  double usualWait() {
    return average(one -> one.isAway() ? 0 : one.latency());
  }

  private double average(ToDoubleFunction<WorkerState> metric) {
    return all.values().stream()
        .mapToDouble(metric)
        .filter(one -> one > 0)
        .average()
        .orElse(0);
  }

  /** The number of known workers. */
  int size() {
    return all.size();
  }

  /** Whether a worker provides the service, or may do so, even if it is unreachable now. */
  boolean mayHelp() {
    return any(one -> one.isSure() || !one.isAway());
  }

  /** Whether one of them is known to provide the service. */
  boolean haveProvider() {
    return any(WorkerState::isProvider);
  }

  /** Whether one of them can be reached, and is not known to be full. */
  boolean mayHaveCapacity() {
    return any(one -> !one.isAway() && !one.isFull());
  }

  /** Whether any of them can be reached, as far as is known. */
  boolean anyReachable() {
    return any(one -> !one.isAway());
  }

  /** Whether a worker is reachable, or is backed off only because it timed out. */
  boolean areBusy() {
    return any(one -> !one.isAway() || one.isSilent());
  }

  /** Whether a worker has ever replied. */
  boolean haveAnswered() {
    return any(WorkerState::hasAnswered);
  }

  private boolean any(Predicate<WorkerState> kind) {
    for (WorkerState one : all.values()) {
      if (kind.test(one)) {
        return true;
      }
    }
    return false;
  }

  /** When the next backoff ends, or a worker's concurrency limit may grow. */
  OptionalLong capacityAt(Set<PeerId> avoided) {
    double first = all.values().stream()
        .filter(one -> !avoided.contains(one.peer()))
        .mapToDouble(one -> Math.max(one.backoffUntil(), one.moreAt()))
        .filter(until -> until >= 0)
        .min()
        .orElse(-1);
    return first < 0 ? OptionalLong.empty() : OptionalLong.of(epoch + (long) Math.ceil(first));
  }
}
