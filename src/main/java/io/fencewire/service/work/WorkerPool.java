package io.fencewire.service.work;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that provide one service. The one that has spent the least time on requests of this node
 * gets the next. So a slow one gets few, a near one no more than a far one, and one that fails at
 * once gains nothing by it.
 */
final class WorkerPool {
  /** So many are known at a time. */
  static final int MAX = 64;

  private static final double SECOND = 1e9;

  /** After so long, half of what the others have spent more is forgotten. */
  private static final double HALF_LIFE = 30 * SECOND;

  private final Map<PeerId, WorkerState> all = new LinkedHashMap<>();
  private final long epoch;
  private double settledAt;

  /** Nobody is known yet. */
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
        known.saysSo();
      }
      return false;
    }
    if (all.size() >= MAX && !makeRoom()) {
      return false;
    }
    all.put(peer, new WorkerState(peer, isSure, least(null, time(now))));
    return true;
  }

  private boolean makeRoom() {
    return all.values().stream()
        .filter(one -> one.isAway() && one.isIdle())
        .findFirst()
        .map(one -> all.remove(one.peer()) != null)
        .orElse(false);
  }

  /** A newcomer, or one that has rested, begins with what the least busy other one has spent. */
  private double least(@Nullable WorkerState newcomer, double time) {
    double least = Double.MAX_VALUE;
    for (WorkerState one : all.values()) {
      if (one != newcomer && one.restsUntil() < 0) {
        least = Math.min(least, one.spent(time));
      }
    }
    return least == Double.MAX_VALUE ? 0 : least;
  }

  /** Who gets the next request; null if nobody has room now. It has to {@link #end}. */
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

  private static boolean mayHave(WorkerState one, double time) {
    return one.hasRoom() || (one.moreAt() >= 0 && time >= one.moreAt());
  }

  private static boolean isBetter(WorkerState one, WorkerState other, double time) {
    if (one.hasRoom() != other.hasRoom()) {
      return one.hasRoom();
    }
    return one.isSure() == other.isSure() ? one.spent(time) < other.spent(time) : one.isSure();
  }

  /** Old work is forgotten, and who has rested is there again. */
  private void settle(double time) {
    for (WorkerState one : all.values()) {
      if (one.restsUntil() >= 0 && time >= one.restsUntil()) {
        one.comeBack(least(one, time));
      }
    }
    if (time - settledAt > SECOND) {
      double most =
          all.values().stream().mapToDouble(one -> one.spent(time)).max().orElse(0);
      double kept = Math.pow(0.5, (time - settledAt) / HALF_LIFE);
      all.values().forEach(one -> one.forget(most, kept));
      settledAt = time;
    }
  }

  /**
   * A request has ended.
   *
   * @param failure null if it was answered
   * @param way how much of the time its bytes were under way
   */
  void end(WorkerState worker, long begun, @Nullable Failure failure, long way, long now) {
    double took = Math.max(1, now - begun - way);
    double usual = failure == null ? 0 : average(WorkerState::usual);
    worker.end(time(begun), failure, took, usual, time(now));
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

  /** How long a caller waits for an answer, on the average of those not away; 0 if nobody knows. */
  double usualWait() {
    return average(one -> one.isAway() ? 0 : one.withWay());
  }

  private double average(ToDoubleFunction<WorkerState> figure) {
    return all.values().stream()
        .mapToDouble(figure)
        .filter(one -> one > 0)
        .average()
        .orElse(0);
  }

  /** How many are known. */
  int size() {
    return all.size();
  }

  /** Whether one of them provides the service, or may do so, also if it is away now. */
  boolean mayHelp() {
    return any(one -> one.isSure() || !one.isAway());
  }

  /** Whether one of them is known to provide the service. */
  boolean haveProvider() {
    return any(WorkerState::isProvider);
  }

  /** Whether one of them can be reached, and is not known to be full. */
  boolean mayHaveRoom() {
    return any(one -> !one.isAway() && !one.isFull());
  }

  /** Whether any of them can be reached, as far as is known. */
  boolean areThere() {
    return any(one -> !one.isAway());
  }

  /** Whether any of them can be reached, and has no time. */
  boolean areBusy() {
    return any(one -> !one.isAway() || one.isSilent());
  }

  /** Whether any of them has ever answered. */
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

  /** When the next one has rested, or may get one more. */
  OptionalLong roomAt() {
    double first = all.values().stream()
        .mapToDouble(one -> Math.max(one.restsUntil(), one.moreAt()))
        .filter(until -> until >= 0)
        .min()
        .orElse(-1);
    return first < 0 ? OptionalLong.empty() : OptionalLong.of(epoch + (long) Math.ceil(first));
  }
}
