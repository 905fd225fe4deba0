package io.fencewire.storage.journal;

import java.util.List;

/**
 * What a node loads from disk into memory when it starts.
 *
 * @param newest the last batches, in arrival order
 * @param known the stored batches of the latest logs
 */
public record RecoveredBatches(List<JournalRecord> newest, LogInventory known) {
  /** An empty journal. */
  public static final RecoveredBatches NONE = new RecoveredBatches(List.of(), new LogInventory());
}
