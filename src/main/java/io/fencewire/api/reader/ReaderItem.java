package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import org.jspecify.annotations.Nullable;

/** A message or a gap that a durable reader has queued. An undecodable message is both. */
final class ReaderItem<B> {
  /** What an item counts besides its body. */
  static final int OVERHEAD = 128;

  final AuthorTopic author;
  private final MessageId id;
  private final long batch;
  private final long last;

  /** Items of one author and key are handled in order. */
  String key = "";

  int size;

  @Nullable
  Message<B> message;

  @Nullable
  Gap gap;

  @Nullable
  LogRange batches;

  @Nullable
  Batch source;

  /** It replaces the source, once the message may wait for long. */
  Letter.@Nullable Proof proof;

  long publishedAt;
  /** It is 0 if it has none. */
  long timeToLiveMillis;

  int attempts;
  long firstFailedNanos;
  /** The cause of its last failed attempt. */
  String lastFailure = "";
  /** The largest call that it may be part of. A failed call lowers it, and the end of an outage lifts it. */
  int batchMax = Integer.MAX_VALUE;
  /** Set from the last attempt until the node has taken the dead letter. */
  Letter.@Nullable Status deadLetter;

  /** Whether its last attempt has ended with a {@link FinalFailure}. */
  boolean hasFailedFinally;

  boolean hasWaitedForSpace;

  /** Whether it was finished, dropped and read again. Only its offset is left to save. */
  boolean wasHandled;

  /** Whether its last call began while the reader's circuit breaker was open. */
  boolean isProbe;

  // These are the queue's.
  State state = State.WAITING;
  long arrival;
  long queuedNanos;
  long takenNanos;

  boolean isCountedAsFailed;
  // Its size before it was done. An unfinished message of its batch keeps those bytes alive.
  int doneBytes;
  private @Nullable Position mergedEnd;

  enum State {
    /** It waits for its turn. */
    WAITING,
    /** It is part of a call. */
    RUNNING,
    /** It waits for a timer, and blocks its key. */
    BACKING_OFF,
    /** Only its offset is left. */
    DONE
  }

  ReaderItem(AuthorTopic author, Message<B> message, int bytes, long batch) {
    this(author, message.id(), batch, message.number());
    this.message = message;
    this.size += bytes;
  }

  ReaderItem(AuthorTopic author, Gap gap, long batch) {
    this(author, new MessageId(gap.log(), gap.from()), batch, gap.to());
    this.gap = gap;
  }

  private ReaderItem(AuthorTopic author, MessageId id, long batch, long last) {
    this.author = author;
    this.id = id;
    this.batch = batch;
    this.last = last;
    this.size = OVERHEAD;
  }

  MessageId id() {
    return id;
  }

  /** The offset at which it is redelivered. */
  Position first() {
    return new Position(id.log(), batch, id.number());
  }

  /** The offset after it. */
  Position next() {
    return mergedEnd != null ? mergedEnd : new Position(id.log(), batch, last + 1);
  }

  /** This finished item now also stands for a later one of its log. */
  void merge(ReaderItem<B> later) {
    mergedEnd = later.next();
  }

  AuthorKey authorKey() {
    return new AuthorKey(author, key);
  }

  /** Whether its next step is an attempt, and not its gap or its dead letter. */
  boolean needsAttempt() {
    return gap == null && deadLetter == null && !wasHandled;
  }

  void finish() {
    state = State.DONE;
    size = OVERHEAD;
    message = null;
    source = null;
    proof = null;
    lastFailure = "";
  }
}
