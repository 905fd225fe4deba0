package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.LetterList;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Administers the dead letters and the offsets of one durable reader. It works
 * from every JVM of a cluster, whether the reader runs or not. A change succeeds when it is
 * fsynced, and all running JVMs of the node have it. All methods fail with an
 * {@link IllegalArgumentException} if there is no such reader.
 *
 * <p>When the cause of the failures is fixed, deliver the dead letters again:
 *
 * <pre>{@code
 * ReaderAdmin billing = network.reader("orders", "billing");
 * billing.retryAll().onSuccess(count -> log(count + " orders will be retried"));
 * }</pre>
 */
public final class ReaderAdmin {
  private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

  private final String topic;
  private final NodeBus bus;
  private final Function<Supplier<ReaderCommand>, Future<ReaderMessage>> node;
  private volatile int skippedBySeek;

  ReaderAdmin(
      NodeBus bus, String topic, Function<Supplier<ReaderCommand>, Future<ReaderMessage>> node) {
    this.bus = bus;
    this.topic = topic;
    this.node = node;
  }

  /** All dead letters, oldest first. A reader has at most 10,000, with 16 MiB of bodies. */
  public Future<List<DeadLetter>> deadLetters() {
    return node.apply(ReaderCommand.ListLetters::new).map(reply -> {
      List<Letter> letters = ((LetterList) reply).letters();
      letters.forEach(new DeadLetterFilter(bus.policy())::addAuthor);
      return letters.stream().map(letter -> new DeadLetter(topic, letter)).toList();
    });
  }

  /**
   * Marks a dead letter for a retry. The reader gets it now, or when it next runs. It is removed when
   * the handler has succeeded. It gets one attempt, and more while it is below the reader's maximum
   * and the handler does not reject it.
   *
   * @return false if there is no such dead letter
   */
  public Future<Boolean> retry(MessageId id) {
    return count(() -> new ReaderCommand.Retry(given(id))).map(count -> count > 0);
  }

  /** Marks all dead letters for a {@link #retry}, and counts them. */
  public Future<Integer> retryAll() {
    return count(() -> new ReaderCommand.Retry(null));
  }

  /**
   * Removes a dead letter. An attempt that has begun is not interrupted, but is the last.
   *
   * @return false if there is no such dead letter
   */
  public Future<Boolean> discard(MessageId id) {
    return count(() -> new ReaderCommand.Discard(given(id))).map(count -> count > 0);
  }

  /** Removes all dead letters, and counts them. */
  public Future<Integer> discardAll() {
    return count(() -> new ReaderCommand.Discard(null));
  }

  /**
   * Moves the reader to the oldest message. Every seek keeps the dead letters, and clears the gaps, except those that it still awaits.
   */
  public Future<Void> seekToStart() {
    return move(ReaderCommand.SeekToStart::new);
  }

  /** Moves the reader past all that is published until now, as {@link ReaderOptions#setFromNow} does. That includes older messages that arrive later. */
  public Future<Void> seekToEnd() {
    return move(ReaderCommand.SeekToEnd::new);
  }

  /**
   * Moves the reader to what was published at this time or later. A message is skipped only if both
   * its age and its author's clock say that it is older.
   *
   * <p>If the reader has passed a message of that time or later, the seek only goes back: older messages that are unhandled,
   * or that arrive later, are still delivered. Otherwise it skips the older ones, and logs that.
   *
   * @return fails with an {@link IllegalArgumentException} for a time in the future
   */
  public Future<Void> seek(Instant time) {
    return move(() -> new ReaderCommand.SeekToTime(millis(ArgumentCheck.given(time, "time"))));
  }

  /**
   * Moves the reader to this message, and to what has come to this node after it, except its author's earlier messages. If the reader has passed this message,
   * the seek only goes back, and skips nothing that is unhandled. The reader of a pattern moves only on the topic of this message.
   *
   * @return fails with an {@link IllegalArgumentException} if the node does not store the message
   */
  public Future<Void> seek(MessageId id) {
    return move(() -> new ReaderCommand.SeekToMessage(given(id)));
  }

  private Future<Void> move(Supplier<ReaderCommand> seek) {
    return count(seek).map(skipped -> {
      skippedBySeek = skipped;
      return null;
    });
  }

  int skippedBySeek() {
    return skippedBySeek;
  }

  private static long millis(Instant time) {
    return time.isBefore(Instant.EPOCH)
        ? 0
        : time.isAfter(LATEST) ? Long.MAX_VALUE : time.toEpochMilli();
  }

  private static MessageId given(MessageId id) {
    return ArgumentCheck.given(id, "message id");
  }

  private Future<Integer> count(Supplier<ReaderCommand> command) {
    return node.apply(command).map(reply -> ((Done) reply).count());
  }
}
