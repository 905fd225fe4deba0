package io.fencewire.api;

import io.fencewire.api.table.MissingValueCounts;
import java.util.List;

/** The values that a table knows of, but has not applied. Each makes it incomplete. */
public final class MissingValues {
  private final int undecodable;
  private final int deferred;
  private final List<BatchRange> batches;

  MissingValues(MissingValueCounts counts) {
    this.undecodable = counts.undecodable();
    this.deferred = counts.deferred();
    this.batches = counts.batches();
  }

  /** How many messages the table keeps until its codec can decode them. */
  public int undecodable() {
    return undecodable;
  }

  /** How many messages wait because they are more than 10 minutes ahead of the clock. */
  public int deferred() {
    return deferred;
  }

  /**
   * The batches whose values may be missing: a table with a coarser key has dropped them, or they
   * were undecodable and had no space, or the table's file was damaged.
   */
  public List<BatchRange> batches() {
    return batches;
  }

  /** Whether no value is missing for one of these reasons. */
  public boolean isEmpty() {
    return undecodable == 0 && deferred == 0 && batches.isEmpty();
  }

  @Override
  public String toString() {
    return undecodable + " undecodable, " + deferred + " deferred, " + batches.size()
        + " ranges of batches";
  }
}
