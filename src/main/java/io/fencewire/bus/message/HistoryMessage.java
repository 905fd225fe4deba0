package io.fencewire.bus.message;

import io.fencewire.peer.MessageId;

/** Commands about the messages on disk. */
public sealed interface HistoryMessage extends BusRecord {
  /** To gossip: answers when the messages from this one on are on disk, or fails with the cause. */
  record AskKept(MessageId first) implements HistoryMessage {
    /** The failure code if the write is not retried. */
    public static final int DROPPED = 1;
  }

  /** Deletes a topic from disk, memory and tables; answered when that is done. */
  record Forget(String topic) implements HistoryMessage {}
}
