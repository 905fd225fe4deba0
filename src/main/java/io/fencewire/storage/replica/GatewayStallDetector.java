package io.fencewire.storage.replica;

/**
 * Decides how long a device leaves to its gateway what the hubs list, so that the batches cross the uplink once.
 */
final class GatewayStallDetector {
  /** A gateway that brings nothing of what a hub lists for this long may have evicted it. */
  private static final long STALL_MILLIS = 30_000;

  private final TaskScheduler clock;
  private long progressAt;
  private long wantedAt = TaskScheduler.NEVER;

  GatewayStallDetector(TaskScheduler clock) {
    this.clock = clock;
  }

  /** The gateway has new work, and gets time for it. */
  void restart() {
    wantedAt = TaskScheduler.NEVER;
  }

  /** A peer has brought a batch that a replica without a connection lists. */
  void progressed() {
    progressAt = clock.now();
  }

  /**
   * A pull over the uplink is due. Returns whether to leave its batches to the gateway for now.
   *
   * @param hasAdvanced whether it begins later than the last one for its log
   */
  boolean defersPull(boolean hasAdvanced) {
    if (wantedAt < clock.now() - 2 * STALL_MILLIS || (hasAdvanced && !isStalled())) {
      progressed();
    }
    wantedAt = clock.now();
    return !isStalled();
  }

  private boolean isStalled() {
    return clock.now() - progressAt >= STALL_MILLIS;
  }
}
