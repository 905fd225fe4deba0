package io.fencewire.api.table;

import io.fencewire.bus.SingleTimer;
import io.fencewire.storage.table.LastValueMap;
import io.fencewire.storage.table.TableReplica;
import java.util.function.LongSupplier;

/** Wakes a table when its next future-dated message is due. It runs on the table's context. */
final class DeferredMessageTimer {
  /** How often the wall clock is polled while future-dated messages wait: it may be corrected. */
  private static final long CLOCK_POLL_MILLIS = 1_000;

  private final TableSession<?> session;
  private final Object lock;
  private final TableReplica replica;
  private final LongSupplier wallMillis;
  private final SingleTimer timer;
  private boolean isArmed;

  DeferredMessageTimer(
      TableSession<?> session,
      Object lock,
      TableReplica replica,
      LongSupplier wallMillis,
      SingleTimer timer) {
    this.session = session;
    this.lock = lock;
    this.replica = replica;
    this.wallMillis = wallMillis;
    this.timer = timer;
  }

  void arm() {

    long next;
    long now;
    synchronized (lock) {
      LastValueMap table = replica.table();
      if (table.nextDue().isEmpty() || session.isClosed() || isArmed) {
        return;
      }
      next = table.nextDue().getAsLong();
      now = table.now(wallMillis.getAsLong());
    }
    isArmed = true;
    long millis = Math.max(1, Math.min(CLOCK_POLL_MILLIS, next - now));
    timer.arm(
        millis,
        () -> session.inTurn(() -> {
          isArmed = false;
          session.update(session.epoch(), replica::wake);
          session.settle();
        }));
  }

  void stop() {
    timer.disarm();
  }
}
