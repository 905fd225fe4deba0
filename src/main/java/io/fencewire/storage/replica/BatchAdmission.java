package io.fencewire.storage.replica;

import io.fencewire.common.RangeSet;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.storage.journal.RetentionClass;
import org.jspecify.annotations.Nullable;

/** What the store and the pulls ask the refusing rules. A topic without such a rule is always admitted. */
public interface BatchAdmission {
  /** Whether a batch may go to the disk now. If not, it is deferred. */
  boolean admit(LogIndex log, Batch batch);

  /** Whether a background pull from this batch on would find space. */
  boolean mayFetch(LogIndex log, long number);

  /** Whether a refusing rule keeps the messages of all authors of a topic. */
  boolean refuses(String topic);

  /** Whether that rule still waits for a reader or a copy in this log. */
  boolean waitsFor(LogIndex log);

  /** What is stored or listed of a log has changed. */
  void changed(LogIndex log);

  boolean hasOutbox();

  /** The outbox, if it keeps this node's own messages of a topic; else null. */
  @Nullable
  RetentionClass outboxOf(String topic);

  boolean isDeferred(LogIndex log);

  /** The batches up to a log's floor that a consumer group of this node has yet to get. The floor does not keep them out. */
  RangeSet neededBelowFloor(LogIndex log);

  /** Whether another node's rule, which waits for a reader here, still expects a batch that no replica lists. So does a group whose other hub is silent. */
  boolean isExpected(LogIndex log, long batch);
}
