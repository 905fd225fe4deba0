package io.fencewire.storage.replica;

import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import java.util.List;

/** What the store and the pulls need of a replay, a reader or a table. */
public interface TopicCursor extends HolderNeed {
  /** Whether it reads a topic of this name. */
  boolean matches(String topic);

  /** The table whose catalog entries it needs, beside those of the logs. */
  String section();

  /** Whether a log has to stay in the index. A replica that returns does not list an unchanged log again. */
  boolean isUsing(LogIndex log);

  /** What is stored or listed of a log has changed. */
  void changed(LogIndex log);

  /** A log has left the index. */
  void forgotten(LogIndex log);

  /**
   * Keeps a fetched batch if it continues what the cursor has. The store may have no space for it.
   */
  void offer(LogIndex log, StoredBatch stored);

  /** What it wants now of the batches that a replica lists. */
  List<LogRange> wanted(LogIndex log, LogIndex.Listing listing);

  /** Tells the subscriber of a failure that is retried. */
  void report(String error);

  /** Marks the batches that it has yet to deliver, although it has delivered later arrivals. */
  void markOvertaken();

  /** Whether its subscriber may be given more. */
  boolean hasCredit();

  /** Whether it waits for batches that a replica lists. */
  boolean isFetching();

  /** How many listed batches of one of its topics it is waiting for. */
  long missingBatches(TopicIndex one);
}
