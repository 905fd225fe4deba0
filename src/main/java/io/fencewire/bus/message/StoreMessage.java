package io.fencewire.bus.message;

import io.fencewire.peer.PeerId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.protocol.wire.Batch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Read-only queries about what one JVM of a node stores, and their replies. */
public sealed interface StoreMessage extends BusRecord {
  /** To gossip: lists the topics after this name. Answered with {@link TopicPage}. */
  record ListTopics(String after, int most) implements StoreMessage {}

  /** Asks gossip whether a validator has refused one message of a stored batch. Answered with {@link Refused}. */
  record AskRefused(Batch batch, int index) implements StoreMessage {}

  /** If so, no reader or group gets it. */
  record Refused(boolean isRefused) implements StoreMessage {}

  /** Asks gossip what waits. The reply is a {@link WaitList}. */
  record ListWaits() implements StoreMessage {}

  /** The refusing rules, and the replays, readers and tables that wait. */
  record WaitList(List<RuleStatus> rules, List<WaitSummary> cursors) implements StoreMessage {}

  /**
   * Topics, sorted by name.
   *
   * @param others delivered messages of topics that are not counted individually
   * @param sync the status of the whole store
   */
  record TopicPage(
      List<TopicSummary> topics,
      long others,
      SyncStatus sync,
      List<WaitSummary> waits,
      boolean isAll)
      implements StoreMessage {}

  /**
   * A replay, a reader or a table that waits.
   *
   * @param millis how long it has waited without a delivery
   * @param timeoutMillis how much longer this reason can hold it; {@code Long.MAX_VALUE} for no limit
   */
  record WaitSummary(
      String topic, WaitReason reason, @Nullable PeerId replica, long millis, long timeoutMillis) {}

  /** One topic that is stored, or of which messages were delivered since the start. */
  record TopicSummary(
      String topic, long delivered, TopicSize size, TopicRetention retention, SyncStatus sync) {
    /** The same with more stored messages. */
    public TopicSummary plus(TopicSize more) {
      return new TopicSummary(topic, delivered, size.plus(more), retention, sync);
    }
  }

  /**
   * The size of some stored messages. The times are on this node's clock, and mean nothing without
   * messages.
   *
   * @param bytes of their signed batches
   */
  record TopicSize(long messages, long bytes, long oldestMillis, long newestMillis) {
    /** No messages. */
    public static final TopicSize EMPTY = new TopicSize(0, 0, Long.MAX_VALUE, Long.MIN_VALUE);

    /** The size of both. */
    public TopicSize plus(TopicSize other) {
      return new TopicSize(
          messages + other.messages,
          bytes + other.bytes,
          Math.min(oldestMillis, other.oldestMillis),
          Math.max(newestMillis, other.newestMillis));
    }
  }

  /**
   * The limits of a topic.
   *
   * @param rule the pattern of its retention rule; null for none
   * @param keepBytes the space that it shares with the other topics of its rule, or of no rule
   * @param keepMillis {@code Long.MAX_VALUE} for no limit
   */
  record TopicRetention(@Nullable String rule, long keepBytes, long keepMillis) {}

  /** To the history verticle: lists the tables. Answered with {@link TableList}. */
  record ListTables() implements StoreMessage {}

  /** The open, configured and stored tables, sorted by topic and name. */
  record TableList(List<TableSummary> tables) implements StoreMessage {}

  /**
   * One table.
   *
   * @param name null for a closed table whose file does not have it
   * @param keys null unless it is open and loaded
   * @param bytes of the batches that it holds
   * @param isComplete false if it is closed
   */
  record TableSummary(
      String topic,
      @Nullable String name,
      @Nullable Long keys,
      long bytes,
      boolean isOpen,
      boolean isComplete,
      boolean isConfigured) {}
}
