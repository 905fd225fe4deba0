package io.fencewire.storage.cursor;

import io.fencewire.bus.message.CursorEvent.StatusChanged;
import io.fencewire.bus.message.Delivery;
import io.fencewire.peer.SyncStatus;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/** Tells a cursor's subscriber of its sync status, and of the failures that are retried. */
final class CursorReporter {
  private static final long ERROR_INTERVAL_MILLIS = 400;

  private final ReplicaContext node;
  private final StoreCursor cursor;
  private SyncStatus nodeStatus = SyncStatus.ALONE;
  private @Nullable SyncStatus reported;
  private long errorAt = TaskScheduler.NEVER;
  private @Nullable String laterError;
  private long laterErrorAt;

  CursorReporter(ReplicaContext node, StoreCursor cursor) {
    this.node = node;
    this.cursor = cursor;
  }

  void report(String error) {
    if (node.clock().now() - errorAt >= ERROR_INTERVAL_MILLIS) {
      errorAt = node.clock().now();
      cursor.send(Delivery.Part.ofError(error));
    }
  }

  /** Reports the cause of a wait if that lasts until this time. Null cancels the report. */
  void reportLater(@Nullable String error, long at) {
    laterError = error;
    laterErrorAt = at;
  }

  void reportIfDue() {
    if (laterError != null && node.clock().now() < laterErrorAt) {
      cursor.recheck.at(laterErrorAt);
    } else if (laterError != null) {
      cursor.send(Delivery.Part.ofError(laterError));
      laterError = null;
    }
  }

  void setNodeStatus(SyncStatus status) {
    nodeStatus = status;
  }

  /**
   * Sends the status if it has changed.
   *
   * @param lacks whether the cursor waits for listed batches, whose number {@code missing} counts
   * @param isBehind whether it is not caught up, or waits for a read right
   */
  void reportStatus(boolean lacks, boolean isBehind, DoubleSupplier missing) {
    SyncStatus.State state = nodeStatus.state() == SyncStatus.State.IN_SYNC && (lacks || isBehind)
        ? SyncStatus.State.SYNCING
        : nodeStatus.state();
    SyncStatus last = reported;
    if (last == null
        || last.state() != state
        || last.replicas() != nodeStatus.replicas()
        || (last.missingBatches() > 0) != lacks) {
      SyncStatus status = new SyncStatus(
          state, nodeStatus.replicas(), lacks ? (long) Math.max(1, missing.getAsDouble()) : 0);
      reported = status;
      cursor.send(new StatusChanged(status));
      node.replicas().changed();
    }
  }
}
