package io.fencewire.api;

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
  /** The offset at which it is redelivered. */
  final Position first;
  /** The offset after it. */
  final Position next;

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

  long publishedAt;
  int attempts;
  /** The largest call that it may be part of. A failed call lowers it. */
  int batchMax = Integer.MAX_VALUE;
  /** Set from the last attempt until the node has taken the dead letter. */
  Letter.@Nullable Status deadLetter;

  boolean hasWaitedForSpace;

  // These are the queue's.
  State state = State.WAITING;
  long arrival;
  long queuedNanos;
  long takenNanos;

  boolean isCountedAsFailed;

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
    this(author, new Position(message.id().log(), batch, message.number()), message.number());
    this.message = message;
    this.size += bytes;
  }

  ReaderItem(AuthorTopic author, Gap gap, long batch) {
    this(author, new Position(gap.log(), batch, gap.from()), gap.to());
    this.gap = gap;
  }

  private ReaderItem(AuthorTopic author, Position first, long last) {
    this.author = author;
    this.first = first;
    this.next = new Position(first.log(), first.batch(), last + 1);
    this.size = OVERHEAD;
  }

  MessageId id() {
    return new MessageId(first.log(), first.message());
  }

  /** Whether its next step is an attempt, and not its gap or its dead letter. */
  boolean needsAttempt() {
    return gap == null && deadLetter == null;
  }

  void finish() {
    state = State.DONE;
    size = OVERHEAD;
    message = null;
    source = null;
  }
}
