package io.fencewire.storage.copy;

/**
 * How many copies a publish or a flush wants.
 *
 * @param minimum how many it accepts while a replica is down
 * @param needsConfirmation whether the last answers of an unreachable node are not enough
 */
record Quorum(
    int copies,
    int minimum,
    NamedReplicas replicas,
    boolean needsConfirmation,
    CopyPolicy.Purpose purpose) {
  /** Whether a node must answer again before its copies count. */
  boolean awaitsConfirmation(StoreCopy copy) {
    return copy.isSuspended() || (needsConfirmation && copy.isAssumed);
  }
}
