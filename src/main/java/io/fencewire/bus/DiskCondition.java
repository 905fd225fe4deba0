package io.fencewire.bus;

/** How a node's storage directory has worked in the last seconds. The worst condition comes last. */
public enum DiskCondition {
  /** Reads and writes succeed. */
  WORKING,
  /** They fail, as on a full disk. A group may still deliver what is stored. */
  FAILING,
  /** They don't return, so a group makes no progress at all. */
  HANGING;

  /** The condition of a disk that is stalled by errors, or hangs. */
  public static DiskCondition of(boolean isStalled, boolean isHanging) {
    return isHanging ? HANGING : isStalled ? FAILING : WORKING;
  }
}
