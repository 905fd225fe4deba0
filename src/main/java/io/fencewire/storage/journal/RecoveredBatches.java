package io.fencewire.storage.journal;

import java.util.List;

/**
 * What a node takes from its disk into memory when it starts.
 *
 * @param newest the last batches, in the order in which they came
 * @param known which batches there are of the last logs
 */
public record RecoveredBatches(List<JournalRecord> newest, LogInventory known) {
  /** Nothing was there. */
  public static final RecoveredBatches NONE = new RecoveredBatches(List.of(), new LogInventory());
}
