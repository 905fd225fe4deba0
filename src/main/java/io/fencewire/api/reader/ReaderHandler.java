package io.fencewire.api.reader;

import io.fencewire.api.Codec;
import io.fencewire.api.Message;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.LogText;
import io.fencewire.api.client.MessageTracer;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the application of a durable reader: its codec, its handler with the timeout, and its gap
 * handler.
 *
 * @param unreadable gets decoding failures, if there is no gap handler
 */
public record ReaderHandler<T>(
    String topic,
    String name,
    Codec<T> codec,
    Function<List<Message<T>>, Future<Void>> handler,
    @Nullable BiConsumer<String, Gap> gaps,
    BiConsumer<PeerId, Throwable> unreadable,
    RetryPolicy policy,
    DispatchPolicy dispatch,
    Consumer<BooleanSupplier> voidDelegate,
    AttemptLogLimiter logLimiter) {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderHandler.class);

  /** The retry interval of a message that finds no space among the dead letters. */
  static final long FULL_RETRY_MILLIS = 1_000;

  /** The codec has thrown its cause, for the message at this index of a call. */
  public static final class DecodeFailure extends Exception {
    private static final long serialVersionUID = 1;

    private final int index;

    public DecodeFailure(int index, Throwable cause) {
      super(cause.toString(), cause, false, false);
      this.index = index;
    }

    public int index() {
      return index;
    }
  }

  /**
   * Decodes messages and handles them in one call. It throws nothing.
   *
   * @param onDecoded gets each decoded body with its index
   */
  Future<Void> attempt(
      Context context, List<Message<Buffer>> messages, ObjIntConsumer<Object> onDecoded) {
    List<Message<T>> decoded = new ArrayList<>(messages.size());
    for (Message<Buffer> message : messages) {
      try {
        T body = codec.decode(message.body());
        onDecoded.accept(body, decoded.size());
        decoded.add(new Message<>(message.id(), message.topic(), message.time(), body));
      } catch (Throwable problem) { // in Kotlin it may be any
        if (gaps == null) {
          unreadable.accept(message.author(), problem);
        }
        return Future.failedFuture(new DecodeFailure(decoded.size(), problem));
      }
    }

    Message<Buffer> first = messages.get(0);
    Supplier<Future<Void>> call = () -> {
      Future<Void> done = ArgumentCheck.given(handler.apply(decoded), "the handler's future");
      return policy.timeoutMillis() == 0
              || done.isComplete()
              || dispatch.target().isRemote()
          ? done
          : withTimeout(context, done, first.id(), messages.size());
    };
    if (dispatch.target().isRemote()) { // the group's instance has the span
      return MessageTracer.untraced(context, call);
    }
    MessageTracer.Receiver receiver = MessageTracer.Receiver.reader(topic, name);
    return dispatch.isBatched()
        ? MessageTracer.processBatch(context, receiver, messages, call)
        : MessageTracer.process(context, receiver, first.topic(), first.id(), first.body(), call);
  }

  private static String describe(MessageId first, int count) {
    return (count == 1 ? "message " : "a batch of " + count + " from message ") + first;
  }

  private Future<Void> withTimeout(Context context, Future<Void> done, MessageId id, int count) {
    Promise<Void> attempt = Promise.promise();
    long timer = context
        .owner()
        .setTimer(
            policy.timeoutMillis(),
            due -> attempt.tryFail(new TimeoutException("reader '" + name + "' of '"
                + TopicSelector.text(topic) + "' has not handled " + describe(id, count)
                + " within "
                + policy.timeoutMillis() + " ms")));
    done.onComplete(end -> {
      context.owner().cancelTimer(timer);
      if (end.succeeded()) {
        attempt.tryComplete();
      } else if (!attempt.tryFail(end.cause())) {
        reportAttempt(context, id, count, end.cause());
      }
    });
    return attempt.future();
  }

  static boolean isUndecodable(Throwable problem) {
    return problem instanceof DecodeFailure;
  }

  /** What a message is after so many attempts, of which the last has failed. */
  Letter.Status statusAfter(Throwable problem, int attempts) {
    return problem instanceof DecodeFailure
        ? new Letter.Status(
            Letter.Reason.UNDECODABLE, String.valueOf(problem.getMessage()), attempts, false)
        : new Letter.Status(
            Letter.Reason.FAILED,
            FinalFailure.describe(problem),
            attempts,
            policy.allowsRetryAfter(attempts) && !FinalFailure.isIn(problem));
  }

  /** Reports a gap to the gap handler, or else to the log. */
  Future<Void> report(AuthorTopic source, Gap gap, Bookmark bookmark) {
    try {
      if (gaps != null) {
        gaps.accept(source.topic().isEmpty() ? topic : source.topic(), gap);
      } else if (gap.reason() == Gap.Reason.UNREADABLE) {
        bookmark.logSkip("message " + new MessageId(gap.log(), gap.from())
            + ", which its codec can't decode, and keeps it as a dead letter");
      } else {
        bookmark.logSkip("messages " + gap.from() + " to " + gap.to() + " of " + gap.log()
            + (source.topic().isEmpty() ? "" : " on '" + LogText.printable(source.topic()) + "'")
            + ": " + gap.reason());
      }
      return Future.succeededFuture();
    } catch (Throwable problem) {
      return Future.failedFuture(problem);
    }
  }

  /**
   * An attempt has failed. Without an exception handler, the log names the reader and the message. A final failure is reported
   * once: where the handler runs, when its message has failed alone.
   */
  void reportAttempt(Context context, MessageId id, int count, Throwable problem) {
    boolean isFinal = FinalFailure.isIn(problem);
    if (isFinal && (count > 1 || dispatch.target().isRemote())) {
      return;
    }
    if (context.exceptionHandler() != null || context.owner().exceptionHandler() != null) {
      reportFailure(context, problem);
      return;
    }
    long number =
        logLimiter.count(RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong());
    if (number <= AttemptLogLimiter.ENTRIES_MAX) {
      LOG.error(
          "reader '{}' of '{}' has failed to handle {}{}",
          name,
          TopicSelector.text(topic),
          describe(id, count),
          isFinal ? FinalFailure.LOG_SUFFIX : "",
          problem);
    } else if (number == AttemptLogLimiter.ENTRIES_MAX + 1) {
      LOG.error(
          "reader '{}' of '{}' logs no more failed attempts in this minute",
          name,
          TopicSelector.text(topic));
    }
  }

  /** Tells the context's exception handler. If that throws, the reader still continues. */
  void reportFailure(Context context, Throwable problem) {
    try {
      VertxInternals.reportException(context, problem);
    } catch (Throwable thrown) {
      LOG.warn(
          "reader '{}' of '{}' could not report {}: the exception handler has failed",
          name,
          TopicSelector.text(topic),
          problem,
          thrown);
    }
  }

  /** The error for a message that finds no space among the dead letters. */
  IllegalStateException full(MessageId id) {
    return new IllegalStateException(
        "reader '" + name + "' of '" + TopicSelector.text(topic) + "' stops at message "
            + id + ": its dead letters are at their limit for that author, who shares "
            + Letter.COUNT_MAX + " messages and "
            + (Letter.BYTES_MAX >> 20) + " MiB with the others; retry or discard some");
  }

  /** The error when failed messages exceed their memory. */
  IllegalStateException overloaded() {
    return new IllegalStateException("reader '" + name + "' of '" + TopicSelector.text(topic)
        + "' may stop for all authors: its failed messages are at their limit of "
        + ReaderQueue.FAILED_COUNT_MAX + (dispatch.isKeyed() ? " messages or " : " authors or ")
        + (ReaderQueue.FAILED_BYTES_MAX >> 20) + " MiB");
  }

  /** The health finding for a stuck reader. */
  String stuck(String cause) {
    return "reader '" + name + "' of '" + TopicSelector.text(topic) + "' is stuck: " + cause;
  }
}
