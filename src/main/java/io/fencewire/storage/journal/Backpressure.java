package io.fencewire.storage.journal;

import io.fencewire.policy.GroupHubList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a retention rule that refuses new messages when it is full.
 *
 * @param readers the durable readers that it waits for, in each of its topics
 * @param authorBytes the limit of one author's backlog; {@link #NO_SHARE} for none
 * @param requiresCopy whether handled own messages need a copy before they are freed; null for the default
 */
public record Backpressure(
    List<AwaitedReader> readers, long authorBytes, @Nullable Boolean requiresCopy) {
  /** One author may fill the rule. */
  public static final long NO_SHARE = Long.MAX_VALUE;

  /** That of a rule with the default for copies. */
  public Backpressure(List<AwaitedReader> readers, long authorBytes) {
    this(readers, authorBytes, null);
  }

  /** Whether its readers alone free own messages. */
  public boolean isWorkQueue() {
    return Boolean.FALSE.equals(requiresCopy);
  }

  /**
   * A reader that a rule names.
   *
   * @param node an identity or a member's name; empty for this node. For the hubs of a group it only describes them
   * @param hubs those of a group, any of which may report its offsets
   */
  public record AwaitedReader(String name, String node, GroupHubList hubs) {
    /** The reader of one node or member. */
    public AwaitedReader(String name, String node) {
      this(name, node, GroupHubList.NONE);
    }

    /** The reader of a group with standby hubs. */
    public AwaitedReader(String name, GroupHubList hubs) {
      this(name, hubs.toString(), hubs);
    }

    /** The same as a file names it. */
    public AwaitedReader key() {
      return new AwaitedReader(name, node);
    }

    @Override
    public String toString() {
      return node.isEmpty() ? name : name + "@" + node;
    }
  }
}
