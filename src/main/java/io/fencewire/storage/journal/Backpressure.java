package io.fencewire.storage.journal;

import java.util.List;

/**
 * The part of a retention rule that refuses new messages when it is full.
 *
 * @param readers the durable readers that it waits for, in each of its topics
 * @param authorBytes the limit of one author's backlog; {@link #NO_SHARE} for none
 * @param isWorkQueue whether a reader is a consumer group of this node. Handled own messages then need no copy
 */
public record Backpressure(List<AwaitedReader> readers, long authorBytes, boolean isWorkQueue) {
  /** One author may fill the rule. */
  public static final long NO_SHARE = Long.MAX_VALUE;

  /** That of a rule without a consumer group. */
  public Backpressure(List<AwaitedReader> readers, long authorBytes) {
    this(readers, authorBytes, false);
  }

  /**
   * A reader that a rule names.
   *
   * @param node an identity or a member's name; empty for this node
   */
  public record AwaitedReader(String name, String node) {
    @Override
    public String toString() {
      return node.isEmpty() ? name : name + "@" + node;
    }
  }
}
