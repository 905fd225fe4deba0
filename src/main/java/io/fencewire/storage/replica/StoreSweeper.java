package io.fencewire.storage.replica;

import io.fencewire.storage.journal.BatchStore;

/** Has the disk apply each new policy, one sweep at a time. A failed sweep is retried. */
public final class StoreSweeper {
  private static final long RETRY_MILLIS = 5_000;

  private final LocalStore store;
  private final ReplicationPort port;
  private final TaskScheduler.Task task;
  private boolean isDue;
  private boolean mayVoid;
  private boolean isRunning;

  public StoreSweeper(TaskScheduler clock, LocalStore store, ReplicationPort port) {
    this.store = store;
    this.port = port;
    this.task = clock.task(this::run);
  }

  public void request(boolean isNarrower) {
    isDue = true;
    mayVoid |= isNarrower;
    task.soon();
  }

  /** Whether the disk has yet to apply the present policy. */
  public boolean isBehind() {
    return store.hasFolder() && (isDue || isRunning);
  }

  private void run() {
    BatchStore disk = store.disk();
    if (disk == null || isRunning || !isDue) {
      return;
    }
    boolean isNarrower = mayVoid;
    isRunning = true;
    isDue = false;
    mayVoid = false;
    port.readDisk(
        () -> disk.sweep(isNarrower),
        restored -> {
          isRunning = false;
          store.applyRemovals();
          restored.forEach(store::restore);
          if (!isDue) {
            store.revocations().recheck();
          }
          task.soon();
        },
        cause -> {
          isRunning = false;
          isDue = true;
          mayVoid |= isNarrower;
          task.after(RETRY_MILLIS);
        });
  }
}
