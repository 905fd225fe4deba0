package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.api.subscription.ExpiryReporter;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Letter;
import io.fencewire.peer.MessageId;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes the handler calls of a running reader when its {@link AttemptLedger} and its claim allow them,
 * and saves the ledger. Use it from the reader's context.
 */
final class AttemptRunner {
  private static final long POLL_MILLIS = 250;

  private final Context context;
  private final Bookmark bookmark;
  private final ReaderHandler<?> handler;
  private final BooleanSupplier hasClaim;
  private final ExpiryReporter expiry;
  private final AttemptLedger ledger;
  private final LongSupplier nanoTime;
  private final Map<Object, Runnable> waiting = new LinkedHashMap<>();
  private long sentVersion;
  private boolean isPollScheduled;
  private boolean hasFailedInShutdown;
  private volatile boolean isStopped;

  AttemptRunner(
      Context context,
      Bookmark bookmark,
      @Nullable Attempts saved,
      ReaderHandler<?> handler,
      ExpiryReporter expiry,
      BooleanSupplier hasClaim) {
    this.expiry = expiry;
    this.context = context;
    this.bookmark = bookmark;
    this.handler = handler;
    this.hasClaim = hasClaim;
    Attempts last = Objects.requireNonNullElse(saved, Attempts.NONE);
    this.ledger =
        new AttemptLedger(handler.policy(), last, handler.dispatch().target()::hasLocalHandler);
    this.nanoTime = RuntimeEnvironment.of(context.owner()).nanoTime();
  }

  /** Whether the reader may take any step. If not, the caller's latest {@code again} runs later. */
  boolean admit(Object caller, Runnable again) {
    hasFailedInShutdown = hasFailedInShutdown && bookmark.isNodeDown();
    return (!hasFailedInShutdown && hasClaim.getAsBoolean()) || refuse(caller, again);
  }

  /** The same for an attempt, after so many known failures. */
  boolean admit(
      Object caller, AuthorTopic author, List<MessageId> ids, int failures, Runnable again) {
    return admit(caller, again)
        && (ledger.admit(caller, author, ids, failures, nanoTime.getAsLong())
            || refuse(caller, again));
  }

  private boolean refuse(Object caller, Runnable again) {
    waiting.put(caller, again);
    save();
    if (!isPollScheduled && !isStopped) {
      isPollScheduled = true;
      context
          .owner()
          .setTimer(
              POLL_MILLIS,
              due -> context.runOnContext(turn -> {
                isPollScheduled = false;
                wake();
              }));
    }
    return false;
  }

  /** Whether a message may be part of a batch, after so many known failures. */
  boolean mayShareCall(MessageId id, int failures) {
    return ledger.mayShareCall(id, failures);
  }

  boolean isExpired(Message<Buffer> message, long publishedAt) {
    return expiry.remainingMillis(message.body(), publishedAt) <= 0;
  }

  /** Makes an admitted attempt, or reports that the message has expired. */
  Future<Void> attempt(Message<Buffer> message, long publishedAt) {
    if (ledger.isExhausted(message.id())) {
      return Future.failedFuture(new HandlerCrashException());
    }
    if (!expiry.isExpired(message.body(), publishedAt)) {
      return attemptAll(List.of(message), index -> publishedAt);
    }
    try {
      expiry.report(message);
      return Future.succeededFuture();
    } catch (Throwable problem) {
      return Future.failedFuture(problem);
    }
  }

  /** Makes an admitted call with messages that have not expired. */
  Future<Void> attemptAll(List<Message<Buffer>> messages, IntToLongFunction publishedAt) {
    return handler.attempt(
        context, messages, (body, index) -> expiry.markAge(body, publishedAt.applyAsLong(index)));
  }

  /** Ends an attempt that has failed, after so many known failures. */
  Letter.Status failed(Object caller, MessageId id, int failures, Throwable problem) {
    Letter.Status status;
    if (problem instanceof HandlerCrashException) {
      int attempts = ledger.crashed(id, failures);
      status = failure(problem, attempts, !ledger.isExhausted(id));
    } else if (bookmark.isNodeDown()) {
      hasFailedInShutdown = true;
      status = failure(problem, failures, true);
    } else if (ReaderHandler.isUndecodable(problem)) {
      status = handler.statusAfter(problem, failures + 1);
    } else {
      status = handler.statusAfter(problem, ledger.failed(id, failures));
    }
    release(caller);
    return status;
  }

  private static Letter.Status failure(Throwable problem, int attempts, boolean isRetrying) {
    return new Letter.Status(
        Letter.Reason.FAILED, String.valueOf(problem.getMessage()), attempts, isRetrying);
  }

  /** The messages are handled, or are dead letters. */
  void finished(Object caller, List<MessageId> ids) {
    ids.forEach(ledger::forget);
    release(caller);
  }

  /** A caller no longer waits for an attempt. */
  void release(Object caller) {
    boolean wasIsolating = ledger.isIsolating();
    ledger.release(caller);
    save();
    if (wasIsolating) {
      wake();
    }
  }

  /** If that fails, the reader goes on, and the node reports it. */
  private void save() {
    long version = ledger.version();
    if (version > sentVersion && !isStopped) {
      sentVersion = version;
      bookmark
          .saveAttempts(ledger.counts())
          .onComplete(end -> context.runOnContext(turn -> {
            ledger.saved(version);
            wake();
          }));
    }
  }

  /** One caller in each task: on a virtual thread its handler may wait. */
  private void wake() {
    waiting.values().forEach(again -> context.runOnContext(turn -> again.run()));
    waiting.clear();
  }

  /** Saves nothing more. May be called on any thread. */
  void stop() {
    isStopped = true;
  }
}
