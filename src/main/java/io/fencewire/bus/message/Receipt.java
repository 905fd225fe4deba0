package io.fencewire.bus.message;

/** What other nodes have confirmed of an own message. */
public enum Receipt {
  /** A peer or a hub has it; on disk, if that node retains the topic. */
  CONFIRMED,
  /** A gateway has it, and none of its hubs has answered. */
  AT_GATEWAY,
  /** A node that should store it has not done so, and still may. */
  NOT_STORED,
  /** No node has taken it. */
  NONE
}
