package io.fencewire.api.table;

import io.fencewire.api.Latest;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.Delivery;
import io.fencewire.storage.table.LastValueMap.Version;
import io.fencewire.storage.table.StaleValueCheck;
import io.fencewire.storage.table.TableReplica;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks a table's stale keys against the replicas, with a cursor of its own. It also runs rebuilds. */
final class TableAuditor {
  private static final Logger LOG = LoggerFactory.getLogger(Latest.class);

  /** A stale table is audited again after a pause, which doubles. */
  private static final long PAUSE_MILLIS = 500;

  private static final long PAUSE_MILLIS_MAX = 3_600_000;

  private final TableSession<?> session;
  private final Object lock;
  private final String name;
  private final TableReplica replica;
  private final TableDecoder<?> decoder;
  private final SingleTimer timer;
  private final List<Promise<Void>> rebuilds = new CopyOnWriteArrayList<>();
  private volatile @Nullable TableSubscription feed;
  private boolean isPaused; // a rebuild runs all the same
  private long pauseMillis = PAUSE_MILLIS;
  private boolean hasLoggedStale;

  TableAuditor(
      TableSession<?> session,
      Object lock,
      String name,
      TableReplica replica,
      TableDecoder<?> decoder,
      SingleTimer timer) {
    this.session = session;
    this.lock = lock;
    this.name = name;
    this.replica = replica;
    this.decoder = decoder;
    this.timer = timer;
  }

  boolean isRunning() {
    return feed != null;
  }

  void startIfDue() {
    if (!isRunning() && (!rebuilds.isEmpty() || (!isPaused && isStale()))) {
      audit();
    }
  }

  /** Ends the running audit. Its rebuilds wait for the next one. */
  void stop(Consumer<TableSubscription> how) {
    TableSubscription running = feed;
    feed = null;
    if (running != null) {
      how.accept(running);
    }
  }

  /** Makes the next audit a rebuild. */
  void addRebuild(Promise<Void> caller) {
    rebuilds.add(caller);
  }

  void failRebuilds(Throwable problem) {
    for (Promise<Void> rebuild : List.copyOf(rebuilds)) {
      rebuilds.remove(rebuild);
      rebuild.tryFail(problem);
    }
  }

  private boolean isStale() {
    synchronized (lock) {
      return replica.isStale();
    }
  }

  private void audit() {
    int readIn = session.epoch();
    List<Promise<Void>> callers = List.copyOf(rebuilds);
    StaleValueCheck audit;
    synchronized (lock) {
      audit = replica.audit();
    }
    feed = session.newFeed(() -> audit.cursor(name), part -> {
      if (session.isOutdated(part)) {
        return;
      }
      List<Version> versions = decoder.versions(part.batch());
      if (part.kind() == Delivery.Part.Kind.CAUGHT_UP) {
        session.update(readIn, wall -> replica.finish(audit, !callers.isEmpty()));
        audited(callers);
      } else {
        session.update(readIn, wall -> replica.recheck(audit, part, versions, wall));
      }
    });
  }

  private void audited(List<Promise<Void>> callers) {
    stop(TableSubscription::stop);
    int stale = session.values().staleKeys().size();
    if (stale > 0 && !hasLoggedStale) {
      LOG.warn(
          "{} may have missed the removal of {} keys; see Latest.rebuild", session.label(), stale);
    }
    hasLoggedStale = stale > 0;
    pauseMillis = stale == 0 ? PAUSE_MILLIS : Math.min(2 * pauseMillis, PAUSE_MILLIS_MAX);
    isPaused = true;
    timer.arm(
        pauseMillis,
        () -> session.inTurn(() -> {
          isPaused = false;
          session.settle();
        }));
    if (!callers.isEmpty()) {
      rebuilds.removeAll(callers);
      Future<Void> result = session
          .save()
          .compose(
              saved -> stale == 0
                  ? Future.succeededFuture()
                  : Future.failedFuture(
                      new IllegalStateException(
                          "rebuild of " + session.label() + " left " + stale
                              + " stale keys that no reachable log or table resolves; publish their values or tombstones again")));
      callers.forEach(caller -> result.onSuccess(caller::tryComplete).onFailure(caller::tryFail));
    }
    session.settle();
  }

  void endPause() {
    timer.disarm();
    isPaused = false;
    pauseMillis = PAUSE_MILLIS;
  }
}
