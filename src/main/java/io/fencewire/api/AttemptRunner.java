package io.fencewire.api;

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
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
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
  private final Map<AuthorTopic, Runnable> waiting = new LinkedHashMap<>();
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
    this.ledger =
        new AttemptLedger(handler.policy(), Objects.requireNonNullElse(saved, Attempts.NONE));
    this.nanoTime = RuntimeEnvironment.of(context.owner()).nanoTime();
  }

  /** Whether the reader may take any step. If not, the author's latest {@code again} runs later. */
  boolean admit(AuthorTopic author, Runnable again) {
    hasFailedInShutdown = hasFailedInShutdown && bookmark.isNodeDown();
    return (!hasFailedInShutdown && hasClaim.getAsBoolean()) || refuse(author, again);
  }

  /** The same for an attempt, after so many known failures. */
  boolean admit(AuthorTopic author, MessageId id, int failures, Runnable again) {
    return admit(author, again)
        && (ledger.admit(author, id, failures, nanoTime.getAsLong()) || refuse(author, again));
  }

  private boolean refuse(AuthorTopic author, Runnable again) {
    waiting.put(author, again);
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

  /** Makes an admitted attempt, or reports that the message has expired. */
  Future<Void> attempt(Message<Buffer> message, long publishedAt) {
    if (ledger.isExhausted(message.id())) {
      return Future.failedFuture(new HandlerCrashException());
    }
    if (!expiry.isExpired(message.body(), publishedAt)) {
      return handler.attempt(context, message);
    }
    try {
      expiry.report(message);
      return Future.succeededFuture();
    } catch (Throwable problem) {
      return Future.failedFuture(problem);
    }
  }

  /** Ends an attempt that has failed, after so many known failures. */
  Letter.Status failed(AuthorTopic author, MessageId id, int failures, Throwable problem) {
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
    release(author);
    return status;
  }

  private static Letter.Status failure(Throwable problem, int attempts, boolean isRetrying) {
    return new Letter.Status(
        Letter.Reason.FAILED, String.valueOf(problem.getMessage()), attempts, isRetrying);
  }

  /** The message is handled, or is a dead letter. */
  void finished(AuthorTopic author, MessageId id) {
    ledger.forget(id);
    release(author);
  }

  /** An author no longer waits for an attempt. */
  void release(AuthorTopic author) {
    boolean wasIsolating = ledger.isIsolating();
    ledger.release(author);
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

  /** One author in each task: on a virtual thread its handler may wait. */
  private void wake() {
    waiting.values().forEach(again -> context.runOnContext(turn -> again.run()));
    waiting.clear();
  }

  /** Saves nothing more. May be called on any thread. */
  void stop() {
    isStopped = true;
  }
}
