package io.fencewire.storage.journal;

import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.VerdictMask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The indexed batches on disk. Methods that throw {@link IOException} block. The others never wait
 * for the disk, and may be called on an event loop.
 */
public interface BatchStore {
  /** Order keys advance by this much in a millisecond. */
  long ORDER_PER_MILLI = 1_024;

  /** The most that a batch takes in a segment besides its own size. */
  int BATCH_OVERHEAD = 2 * SegmentWriter.RECORD + Long.BYTES;

  /**
   * A stored batch.
   *
   * @param age milliseconds since it was published
   * @param order its key in the topic's arrival order
   */
  record StoredBatch(Batch batch, long age, long order) {}

  /**
   * What there is of one log.
   *
   * @param time the author's time of its first stored batch
   * @param batches not empty; the caller may change it
   * @param nextMessage the number after its last stored message
   * @param lastOrder its highest order key
   */
  record LogSummary(
      LogId log, String topic, long time, RangeSet batches, long nextMessage, long lastOrder) {}

  /**
   * A correctly signed batch with refused messages.
   *
   * @param verdicts empty if the third release has saved it, which kept none for single messages
   */
  record RefusedBatch(
      LogId log,
      String topic,
      long number,
      long firstMessage,
      long nextMessage,
      VerdictMask verdicts) {
    public static RefusedBatch of(Batch batch) {
      return new RefusedBatch(
          batch.log(),
          batch.topic(),
          batch.number(),
          batch.first(),
          batch.first() + batch.count(),
          batch.verdicts());
    }

    public BatchId id() {
      return new BatchId(log, number);
    }

    public int count() {
      return (int) (nextMessage - firstMessage);
    }

    /** Whether it has accepted messages too. */
    public boolean isMixed() {
      return !verdicts.isEmpty() && verdicts.refusedCount() < count();
    }
  }

  /**
   * The last batch of a log, which damage has cost. It makes a gap of the messages that no replica has.
   *
   * @param time the author's time of the log's first batch
   */
  record LostEnd(LogId log, String topic, long time, long number, long nextMessage) {}

  /** Some messages of a log of this node, and the number of the log's last batch. */
  record OwnMessages(LogId log, String topic, long lastBatch, RangeSet numbers) {}

  /**
   * What the directory held at the start.
   *
   * @param store a random number that names the directory. Never 0
   * @param discarded what the start itself has evicted, or has found expired
   */
  record Inventory(
      long store,
      List<LogSummary> logs,
      List<RefusedBatch> refused,
      List<LostEnd> lost,
      List<OwnMessages> discarded) {}

  /** Consecutive batches that are void under the policy, and the numbers of their messages. */
  record VoidRange(String topic, LogRange batches, LogRange messages) {
    /** That of one batch. */
    public static VoidRange of(Batch batch) {

      return new VoidRange(
          batch.topic(),
          new LogRange(batch.log(), batch.number(), batch.number()),
          LogRange.messagesOf(batch));
    }

    /** Adds a range to a list, or joins it with the last one. */
    public static void append(List<VoidRange> ranges, VoidRange next) {
      VoidRange last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
      LogId log = next.batches.log();
      if (last != null
          && last.batches.log().equals(log)
          && last.batches.to() + 1 == next.batches.from()
          && last.messages.to() + 1 == next.messages.from()) {
        ranges.set(
            ranges.size() - 1,
            new VoidRange(
                next.topic,
                new LogRange(log, last.batches.from(), next.batches.to()),
                new LogRange(log, last.messages.from(), next.messages.to())));
      } else {
        ranges.add(next);
      }
    }
  }

  /** Whether a fetched batch was stored. */
  enum AddResult {
    STORED,
    /** It has expired, or newer messages would be evicted for it. */
    TOO_OLD,
    /** The disk fails or is behind, or an own message without a replica would be evicted. */
    LATER
  }

  /** Called once, before anything is added. */
  Inventory inventory() throws IOException;

  /**
   * Adds a live batch. From now on {@link #read} finds it, also before it is written.
   *
   * @param isOwn an own batch is always queued
   * @return false if the disk is too far behind
   */
  boolean addLive(Batch batch, long order, RetentionClass retentionClass, boolean isOwn);

  /** Adds a fetched batch. It is evicted and expires by its age. */
  AddResult addFetched(StoredBatch batch, RetentionClass retentionClass);

  /** Whether this class is that of {@code storage.retainAll}, in which {@link #addUpload} stores. */
  boolean takesUploads(RetentionClass retentionClass);

  /**
   * Adds a batch that was fetched from an edge node. It expires by its age, but is evicted in the order of arrival, so that
   * readers have as much time for it as for a live one.
   *
   * @param lacksCopy whether its author knows of no copy. It may then evict newer messages
   */
  AddResult addUpload(StoredBatch batch, boolean lacksCopy);

  /** The highest age that {@link #addUpload} would take now; negative if it would take none. */
  long uploadAgeMax(boolean lacksCopy);

  /** Adds a batch that came only to be read. It evicts nothing, and needs a quarter of free space. */
  AddResult addIfSpare(StoredBatch batch, RetentionClass retentionClass);

  /** Whether a batch was published before its topic came into use here. */
  boolean isHistory(StoredBatch batch);

  /** The highest age that {@link #addFetched} would take now; negative if it would take none. */
  long fetchAgeMax(RetentionClass retentionClass);

  /**
   * The own batches that no other directory lists, and that so many more bytes would evict. Null if
   * the closed segments can't make that much room, and while the disk fails.
   */
  @Nullable
  RangeMap<LogId> unreplicatedVictims(RetentionClass retentionClass, long bytes);

  /** Another directory lists these own batches, so fetched ones may evict them. */
  void markReplicated(LogId log, RangeSet batches);

  /** Undoes that for a whole log. */
  void clearReplicated(LogId log);

  /** The size of a class's segments, and of its batches that wait for the disk. */
  long usedBytes(RetentionClass retentionClass);

  /** Whether the last write has failed, or the running one hangs. */
  boolean isFailing();

  /** Whether the running write hangs. What is stored may not be readable then. */
  boolean isHanging();

  /** Whether its writes or its reads have failed or hung for some seconds, so that another node should do its work. */
  boolean isStalled();

  /**
   * Shrinks a refusing class towards a size, and keeps its backlog.
   *
   * @param backlogs a log that it lacks is kept whole
   */
  BacklogSize free(RetentionClass retentionClass, Map<LogId, LogBacklog> backlogs, long targetBytes)
      throws IOException;

  /** Measures the backlog of these logs in a refusing class, and frees nothing. All other logs count as having none. */
  BacklogSize measure(RetentionClass retentionClass, Map<LogId, LogBacklog> backlogs)
      throws IOException;

  /** The numbers of a log's messages that are fsynced. The caller may change the result. */
  RangeSet fsyncedMessages(LogId log);

  /** The same with those that wait for the disk. */
  RangeSet storedMessages(LogId log);

  /** Batches that have left the index since the last call: evicted, expired, purged or damaged. */
  List<LogRange> takeRemoved();

  /** Copies of batches that have left the index since the last call, because they are void. */
  List<VoidRange> takeVoided();

  /**
   * Applies the present policy. Returns the logs with batches that were void and are valid again.
   *
   * @param mayVoid whether to look for batches that have become void
   */
  List<LogSummary> sweep(boolean mayVoid) throws IOException;

  /** The numbers of a log's batches. The caller may change the result. */
  RangeSet storedBatches(LogId log);

  /** Sets what is called, on any thread, when batches have left the index. */
  void onRemoved(Runnable listener);

  /** The highest batch of a log that was evicted, expired or purged; 0 if none. It is saved. */
  long floor(LogId log);

  /** The same with its message number. */
  LogFloor floorOf(LogId log);

  /** The batch that was a log's last when it was evicted or expired; null if none is kept. Not to be delivered. */
  @Nullable
  StoredBatch end(LogId log);

  /** Whether damage has cost the end of this log. */
  boolean hasLostEnd(LogId log);

  /** Keeps a verified end of another store. It may be gone after a restart. */
  void keepEnd(Batch batch, long ageMillis);

  /** The logs whose {@link #end} may have changed since the last call. */
  List<LogId> takeChangedEnds();

  /** Raises a floor. */
  void raiseFloor(LogId log, long number);

  /** Persists verdicts: the last 65,536 on whole batches, and all on mixed ones, before the batch itself. */
  void addRefused(RefusedBatch batch);

  /** Drops the verdicts on a mixed batch that has left the disk. */
  void removeRefused(BatchId batch);

  /**
   * Reads a prefix of what is stored of each range, in the order of the ranges. Each range gets an
   * equal share of the bytes, and at least one batch, until the bytes are used up. A record that
   * turns out damaged, expired or deleted is in {@link #takeRemoved} when this returns.
   */
  List<StoredBatch> read(List<LogRange> ranges, int bytesMax) throws IOException;

  /** A batch's number, the number after its last message, and an order key. */
  record BatchMark(long number, long nextMessage, long order) {}

  /**
   * The batch with this message, with the highest order key of the log up to it; null if absent.
   */
  @Nullable
  BatchMark find(MessageId message) throws IOException;

  /** The last batch up to which all stored ones of a log have a lower order key; null if none. */
  @Nullable
  BatchMark lastBefore(LogId log, long order) throws IOException;
}
