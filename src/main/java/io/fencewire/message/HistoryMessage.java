package io.fencewire.message;

import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.MessageId;
import io.fencewire.wire.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is said about messages that gossip no longer has in memory, or never had. */
public sealed interface HistoryMessage extends BusRecord {
  /**
   * A subscriber wants the next ones; answered with {@link Recalled}.
   *
   * @param subscriber its number, and with which attempt it asks
   * @param places where it is in the logs that it has begun
   * @param others whether it wants other logs, too, and what other nodes have
   * @param newest it wants the last so many messages; 0 for all
   * @param after it wants what came after this one; null for all
   * @param hasPeers whether the node is known to have a peer
   */
  record Recall(
      long subscriber,
      long attempt,
      String topic,
      List<Position> places,
      boolean others,
      long newest,
      @Nullable MessageId after,
      boolean hasPeers)
      implements HistoryMessage {}

  /** Whether other nodes were asked for old messages. */
  enum Others {
    /** They were, or need not be. */
    ASKED,
    /** There was none yet; the node is looking for peers. */
    EXPECTED,
    /** There was none, and the node knows no address to dial. */
    NONE
  }

  /**
   * Some old messages.
   *
   * @param skipped where the subscriber begins, if it has named a message
   * @param isLast whether there are no more; else it has to ask again
   * @param error why the messages could not be read; null if they could
   */
  record Recalled(
      List<Position> skipped,
      List<Batch> batches,
      boolean isLast,
      Others others,
      @Nullable String error)
      implements HistoryMessage {
    /** An answer without an error. */
    public Recalled(List<Position> skipped, List<Batch> batches, boolean isLast, Others others) {
      this(skipped, batches, isLast, others, null);
    }
  }

  /** A subscriber asks for no more old messages with this attempt. */
  record Enough(long subscriber, long attempt) implements HistoryMessage {}

  /** To gossip: what of this topic is in memory? Answered with {@link Held}. */
  record AskHeld(String topic) implements HistoryMessage {}

  /** In the order in which they came, with their present age. */
  record Held(List<Batch> batches) implements HistoryMessage {}

  /** To gossip: answers when the messages from this one on are on disk, or fails with the cause. */
  record AskKept(MessageId first) implements HistoryMessage {}

  /** Deletes a topic from disk, memory and tables; answered when that is done. */
  record Forget(String topic) implements HistoryMessage {}
}
