package io.fencewire.peer;

/**
 * How a node, a replay, a durable reader or a table compares with the replicas.
 *
 * @param replicas how many other stores with a folder were compared and are reachable
 * @param missingBatches how many batches a replica lists that are still to be fetched
 */
public record SyncStatus(State state, int replicas, long missingBatches) {
  /** No other store is reachable. */
  public static final SyncStatus ALONE = new SyncStatus(State.ALONE, 0, 0);

  /** The progress of synchronization. */
  public enum State {
    /** No other store is reachable, or the node has no way to a hub. Others may have more. */
    ALONE,
    /** A search, a comparison or a transfer is not finished. */
    SYNCING,
    /** Nothing that a reachable store lists is missing. */
    IN_SYNC
  }
}
