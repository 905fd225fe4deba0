package io.fencewire.peer;

import java.util.HexFormat;

/**
 * Identifies a log: one author's messages on one topic, numbered from 1. An author starts new logs
 * after each restart, so no number is reused.
 *
 * @param author the identity of the node that writes it
 * @param run the log's epoch, which the author chooses
 */
public record LogId(PeerId author, long run) implements Comparable<LogId> {
  /** Orders by run, then by author. Peers choose both, so hash collisions must stay cheap. */
  @Override
  public int compareTo(LogId other) {
    int byRun = Long.compare(run, other.run);
    return byRun != 0 ? byRun : author.compareTo(other.author);
  }

  /** The first digits of the author, and the run. */
  @Override
  public String toString() {
    return author.brief() + "/" + HexFormat.of().toHexDigits(run);
  }
}
