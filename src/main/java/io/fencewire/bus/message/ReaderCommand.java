package io.fencewire.bus.message;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an application asks of the JVM that stores a named reader. The reply is a {@link
 * ReaderMessage}: {@code Done}, unless another one is named.
 */
public sealed interface ReaderCommand {
  /** It begins with what all JVMs know of the reader, and ends when all have its result. */
  sealed interface Operation extends ReaderCommand {}

  // From any caller.

  /** Lists all readers, whatever the call names. The reply is {@code KnownReaders}. */
  record ListReaders() implements ReaderCommand {}

  /** The reply is {@code GapList}. */
  record ListGaps() implements ReaderCommand {}

  /** Lists the messages that the handler may have got. The reply is {@code MessageList}. */
  record ListPassed() implements ReaderCommand {}

  /** The reply is {@code LetterList}. */
  record ListLetters() implements Operation {}

  /**
   * Asks how far the reader is with one message. The reply is {@code MessageProgress}.
   *
   * @param batch the number of its batch; 0 if the node does not store it
   */
  record Trace(MessageId id, long batch) implements Operation {}

  /** Marks one dead letter, or with null all, for a retry. Counts them. */
  record Retry(@Nullable MessageId id) implements Operation {}

  /** Removes one dead letter, or with null all. Counts them. */
  record Discard(@Nullable MessageId id) implements Operation {}

  /** Moves the reader to the oldest message. */
  record SeekToStart() implements Operation {}

  /** Moves the reader past all published messages. Each seek counts the unhandled messages that it skips. */
  record SeekToEnd() implements Operation {}

  /** Moves the reader to a wall time, in milliseconds. */
  record SeekToTime(long time) implements Operation {}

  /** Moves the reader to a stored message. */
  record SeekToMessage(MessageId id) implements Operation {}

  /** Deletes the reader in all JVMs. */
  record Delete() implements ReaderCommand {}

  /** Says that the reader is a consumer group's, before it opens. Counts the earlier readers whose offsets it takes over. */
  record AdoptAsGroup(boolean hasStandbys) implements ReaderCommand {}

  // From the hub of a consumer group that has standbys.

  /** Takes what another hub has not been sent. The reply is a {@code ReaderList} of one or none. */
  record TakeChanges(PeerId hub, boolean isAll) implements ReaderCommand {}

  /** Takes in the changes of another hub. Counts 1 if that hub has finished further messages. */
  record MergeChanges(PeerId hub, ReaderMessage.ReaderProgress changes) implements ReaderCommand {}

  /** Completes when the offsets and dead letters are fsynced. */
  record Fsync() implements ReaderCommand {}

  /** Skips the messages that are older than this, unless the reader has been used. */
  record SkipHistory(long ageMillis) implements ReaderCommand {}

  // From the reader that runs.

  /**
   * Adds a dead letter. Counts 0 if there is no space for it.
   *
   * @param batch the number of the message's batch
   * @param time the author's time of the message
   * @param topic empty unless the reader has a pattern
   */
  record AddLetter(
      MessageId id,
      long batch,
      long time,
      Bytes body,
      Letter.Status status,
      long ageMillis,
      String topic,
      Letter.@Nullable Proof proof)
      implements ReaderCommand {}

  /**
   * Adds the messages of a batch that is late or valid again as dead letters, from an index on. The count is the index of
   * the first one that has no space, or the size of the batch.
   */
  record AddLate(long generation, Batch batch, int from, boolean isRetrying)
      implements ReaderCommand {}

  /**
   * Asks for the next dead letter whose retry is due. The reply is a {@code LetterList} of one or none,
   * or {@code Done} if all marked letters are in their backoff or of busy keys.
   *
   * @param preferred the keys whose letters come first
   */
  record NextRetry(boolean isKeyed, List<AuthorKey> busy, List<AuthorKey> preferred)
      implements ReaderCommand {
    /** Asks for a letter of any key. */
    public static final NextRetry ANY = new NextRetry(false, List.of(), List.of());
  }

  /**
   * Ends one attempt of a retry.
   *
   * @param failure null if the handler has succeeded
   * @param delayMillis the backoff, if it is retried again
   */
  record EndRetry(MessageId id, Letter.Key key, Letter.@Nullable Status failure, long delayMillis)
      implements ReaderCommand {}

  // From a reader that runs in a JVM without the node. It holds the cluster's lock on its name.

  /** Opens or creates the reader. The reply is {@code ReaderPosition}. */
  record Open(boolean isFromNow) implements ReaderCommand {}

  /**
   * Saves progress, and says that the reader runs. The reply is {@code Committed}.
   *
   * @param missed the batches of the gaps
   * @param skips lines for the log
   * @param isLast whether the reader has stopped
   * @param attempts null if they have not changed
   */
  record Commit(
      long generation,
      List<Position> starts,
      List<Gap> gaps,
      List<LogRange> missed,
      List<Position> offsets,
      List<String> skips,
      boolean isLast,
      @Nullable Attempts attempts)
      implements ReaderCommand {}
}
