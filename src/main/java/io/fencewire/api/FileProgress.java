package io.fencewire.api;

import io.fencewire.common.EnumNames;

/** How far a {@link FileTransfer} is. Each phase counts from 0. */
public final class FileProgress {
  private final Phase phase;
  private final long bytes;
  private final long total;

  /** What a transfer is doing. */
  public enum Phase {
    /** A publish reads the file into this node's store. */
    STORING,
    /** A publish waits for its copies. The bytes are those of the slowest replica that it needs. */
    COPYING,
    /** A fetch writes verified bytes to its target. */
    FETCHING
  }

  FileProgress(Phase phase, long bytes, long total) {
    this.phase = phase;
    this.bytes = bytes;
    this.total = total;
  }

  /** The present phase. */
  public Phase phase() {
    return phase;
  }

  /** The bytes that are done in this phase. */
  public long bytes() {
    return bytes;
  }

  /** All bytes of this phase; 0 while a stream of unknown size is stored. */
  public long total() {
    return total;
  }

  @Override
  public String toString() {
    return EnumNames.of(phase) + ": " + bytes + " of " + total + " bytes";
  }
}
