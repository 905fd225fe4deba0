package io.fencewire.api;

import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.peer.Gap;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A subscription to a topic or a pattern, or a replay of it. Messages come without duplicates, and in order
 * per author and topic. While the stream is paused, the node retains messages up to its capacity; lost ones
 * are reported to the {@link #gapHandler}. The stream may be created before the node starts. All
 * handlers run on the context that created it.
 *
 * <p>This replays the ten newest messages, and then continues with live ones:
 *
 * <pre>{@code
 * network.replay("prices", From.last(10))
 *     .gapHandler(gap -> log("missed " + gap))
 *     .caughtUpHandler(all -> log("the history is complete"))
 *     .handler(price -> log("price: " + price.body()));
 * }</pre>
 */
public final class MessageStream<T> implements ReadStream<Message<T>> {
  private final MessageSubscription<T> subscription;

  MessageStream(MessageSubscription<T> subscription) {
    this.subscription = subscription;
  }

  @Override
  public MessageStream<T> handler(@Nullable Handler<Message<T>> taker) {
    subscription.handler(taker);
    return this;
  }

  /**
   * Sets the handler for gaps: messages that will not be delivered. Called in the author's order,
   * except for the start of a log that reaches a subscriber's node after later messages. Without a
   * handler, gaps are logged.
   */
  public MessageStream<T> gapHandler(@Nullable Handler<Gap> taker) {
    subscription.gapHandler(taker);
    return this;
  }

  /** Replaces the {@link #gapHandler} with one that also gets the gap's topic. */
  public MessageStream<T> topicGapHandler(@Nullable BiConsumer<String, Gap> taker) {
    subscription.topicGapHandler(taker);
    return this;
  }

  /**
   * Sets the handler for messages that are past their {@linkplain Envelope#setTimeToLive time to live} when
   * their turn comes. They are not decoded, are no gap, and use up no demand. Without a handler, they are logged.
   */
  public MessageStream<T> expiredHandler(@Nullable Handler<Message<Envelope<Buffer>>> taker) {
    subscription.expiredHandler(taker);
    return this;
  }

  /**
   * Sets a handler that is called once, when a replay has delivered all that this node and the
   * reachable replicas listed. {@link #status} says whether any replica was reachable.
   */
  public MessageStream<T> caughtUpHandler(@Nullable Handler<Void> taker) {
    subscription.caughtUpHandler(taker);
    return this;
  }

  /**
   * How this replay compares with the replicas. May be called on any thread.
   *
   * @throws IllegalStateException if the stream is no replay
   */
  public SyncStatus status() {
    return subscription.status();
  }

  /**
   * Is called with the present {@link #status} and with each change, also while paused.
   *
   * @throws IllegalStateException if the stream is no replay
   */
  public MessageStream<T> statusHandler(@Nullable Handler<SyncStatus> taker) {
    subscription.statusHandler(taker);
    return this;
  }

  /**
   * Sets the handler for read errors of stored messages, and for a {@link PermissionDeniedException} when the
   * node, or the hub of a live subscriber, loses its right to read. The stream stays open, and continues when it can.
   */
  @Override
  public MessageStream<T> exceptionHandler(@Nullable Handler<Throwable> taker) {
    subscription.exceptionHandler(taker);
    return this;
  }

  @Override
  public MessageStream<T> endHandler(@Nullable Handler<Void> taker) {
    subscription.endHandler(taker);
    return this;
  }

  @Override
  public MessageStream<T> pause() {
    subscription.pause();
    return this;
  }

  @Override
  public MessageStream<T> resume() {
    subscription.resume();
    return this;
  }

  @Override
  public MessageStream<T> fetch(long amount) {
    subscription.fetch(amount);
    return this;
  }

  /** Unsubscribes. Completes when no further message can arrive. */
  public Future<Void> cancel() {
    return subscription.cancel();
  }
}
