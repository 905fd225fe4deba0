package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.EndRetry;
import io.fencewire.bus.message.ReaderCommand.NextRetry;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.LetterList;
import io.fencewire.protocol.wire.Batch;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives a running reader the dead letters that are marked for a retry, one of each key at a time. Each is fetched
 * just before its attempt, so a discard stops all attempts that have not begun.
 */
final class DeadLetterRetrier {
  /** A backoff may have begun under an earlier reader, whose timer is gone. */
  private static final long BACKOFF_POLL_MILLIS = 1_000;

  private final Context context;
  private final NodeBus bus;
  private final Bookmark bookmark;
  private final ReaderHandler<?> handler;
  private final AttemptRunner runner;
  private final RetryPort reader;
  private final Set<AuthorKey> reserved = new LinkedHashSet<>();
  // Those of them whose retry runs, or waits for its turn.
  private final Set<AuthorKey> retrying = new HashSet<>();
  // When each running attempt began.
  private final Map<Letter, Long> calledAt = new LinkedHashMap<>();
  private boolean wasLastCall;
  private boolean isPolling;
  private boolean isPolledAgain;
  private boolean isPollQueued;
  private boolean isPollScheduled;
  private volatile boolean isStopped;

  /** The reader, whose calls the retries share. It polls when a key or a slot has become free. */
  interface RetryPort {
    /** Whether the handler has another message of this key. */
    boolean isRunning(AuthorKey key);

    /** Whether a retry may begin. */
    boolean hasSlot();

    void attemptBegins();

    void attemptEnded(AuthorKey key, boolean isExpired, @Nullable Throwable problem);

    /** A key's retry has begun or ended, or the key is no longer reserved. */
    void changed(AuthorKey key);
  }

  /** A retrier that is idle until it is polled. */
  DeadLetterRetrier(
      Context context,
      NodeBus bus,
      Bookmark bookmark,
      ReaderHandler<?> handler,
      AttemptRunner runner,
      RetryPort reader) {
    this.context = context;
    this.bus = bus;
    this.bookmark = bookmark;
    this.handler = handler;
    this.runner = runner;
    this.reader = reader;
  }

  /** The keys whose other messages wait for a retry. */
  Set<AuthorKey> reserved() {
    return reserved;
  }

  int running() {
    return retrying.size();
  }

  /** Whether a retry waits only for a slot. */
  boolean hasWaiting() {
    return reserved.size() > retrying.size() && !reserved.stream().allMatch(this::isBusy);
  }

  private boolean isBusy(AuthorKey key) {
    return retrying.contains(key) || reader.isRunning(key);
  }

  /** Whether a retry gets the next slot, beside so many other calls. Both kinds get half, so neither starves the other. */
  boolean hasTurn(int otherCalls) {
    return retrying.size() < otherCalls || (retrying.size() == otherCalls && !wasLastCall);
  }

  /** The reader begins a call that is no retry. */
  void otherCallBegins() {
    wasLastCall = false;
  }

  /** Retries what is due. If the node does not answer, the bookmark restarts the reader. */
  void poll() {
    isPolledAgain = isPolling;
    if (!isPolling && !isStopped) {
      isPolling = true;
      List<AuthorKey> busy = reserved.stream().filter(this::isBusy).toList();
      List<AuthorKey> idle = reserved.stream().filter(key -> !isBusy(key)).toList();
      then(bookmark.call(new NextRetry(handler.dispatch().isKeyed(), busy, idle)), reply -> {
        isPolling = false;
        Letter due =
            reply.result() instanceof LetterList list && !list.letters().isEmpty()
                ? list.letters().get(0)
                : null;
        // A new policy may have overtaken the reply of another JVM.
        boolean isVoid =
            due != null && new DeadLetterFilter(bus.policy()).isVoid(due, handler.topic());
        if (reply.result() instanceof Done || isVoid) {
          schedulePoll();
        }
        if (isPolledAgain) {
          pollSoon();
        }
        if (due == null || isVoid) {
          release(idle);
        } else {
          reserve(due, idle);
        }
      });
    }
  }

  /** The same in a later task. */
  void pollSoon() {
    if (!isPollQueued) {
      isPollQueued = true;
      context.runOnContext(turn -> EventLoopBudget.run(context, () -> {
        isPollQueued = false;
        poll();
      }));
    }
  }

  /** The node prefers the letters of idle keys. So if this one has another key, those have none that is due. */
  private void reserve(Letter letter, List<AuthorKey> idle) {
    AuthorKey key = letter.authorKey(handler.dispatch().isKeyed());
    if (reserved.add(key)) {
      release(idle);
    }
    if (reader.isRunning(key)) {
      pollSoon();
    } else if (!isStopped && reader.hasSlot()) {
      pollSoon();
      retrying.add(key);
      context.runOnContext(turn -> reader.changed(key));
      if (runner.admit(
          key, key.author(), List.of(letter.id()), letter.status().attempts(), () -> ended(key))) {
        attempt(letter, key);
      }
    }
  }

  /** The reader may use the slot first. */
  private void ended(AuthorKey key) {
    retrying.remove(key);
    context.runOnContext(turn -> reader.changed(key));
    pollSoon();
  }

  private void release(List<AuthorKey> idle) {
    for (AuthorKey key : idle) {
      reserved.remove(key);
      runner.release(key);
      context.runOnContext(turn -> reader.changed(key));
    }
  }

  private void schedulePoll() {
    if (!isPollScheduled && !isStopped) {
      isPollScheduled = true;
      context
          .owner()
          .setTimer(
              BACKOFF_POLL_MILLIS,
              due -> context.runOnContext(turn -> {
                isPollScheduled = false;
                poll();
              }));
    }
  }

  /** Why a retry holds up its key; empty if none does. */
  String stallCause(long callNanos, long now, Predicate<byte[]> isDownloading) {
    return calledAt.entrySet().stream()
        .filter(call -> now - call.getValue() >= callNanos
            && !isDownloading.test(call.getKey().body().unwrap()))
        .map(call -> ReaderStallPolicy.unfinished(call.getKey().id(), callNanos))
        .findFirst()
        .orElse("");
  }

  private void attempt(Letter letter, AuthorKey key) {
    wasLastCall = true;
    reader.attemptBegins();
    calledAt.put(letter, RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong());
    handler
        .voidDelegate()
        .accept(() -> new DeadLetterFilter(bus.policy()).isVoid(letter, handler.topic()));
    new DeadLetterFilter(bus.policy()).addAuthor(letter);
    Message<Buffer> message = DeadLetterDecoder.message(handler.topic(), letter, EnvelopeCodec.RAW);
    boolean isExpired = runner.isExpired(message, publishedAt(letter));
    then(runner.attempt(message, publishedAt(letter)), end -> {
      calledAt.remove(letter);
      reader.attemptEnded(key, isExpired, end.cause());
      if (isStopped && end.failed()) {
        return; // it stays marked, for the next reader
      }
      if (end.cause() instanceof ReaderTarget.NotDeliveredException) {
        runner.release(key);
        ended(key);
        return;
      }
      Letter.Status failure = end.succeeded()
          ? null
          : runner.failed(key, letter.id(), letter.status().attempts(), end.cause());
      long backoff = failure == null ? 0 : handler.policy().backoffMillis(failure.attempts());
      then(bookmark.call(new EndRetry(letter.id(), letter.key(), failure, backoff)), reply -> {
        if (failure == null || !failure.isRetrying()) {
          runner.finished(key, List.of(letter.id()));
        } else if (!isStopped) {
          context.owner().setTimer(backoff + 1, due -> context.runOnContext(turn -> poll()));
        }
        ended(key);
      });
      if (failure != null && failure.reason() == Letter.Reason.FAILED) {
        handler.reportAttempt(context, letter.id(), 1, end.cause());
      }
    });
  }

  /** An earlier release has saved no age, so the author's clock must do. */
  private long publishedAt(Letter letter) {
    RuntimeEnvironment clocks = RuntimeEnvironment.of(context.owner());
    Long published = letter.publishedMillis();
    long age = published == null ? clocks.wallMillis().getAsLong() - letter.time() : -published;
    return clocks.elapsedNanos() - Math.max(0, Math.min(age, Batch.AGE_MAX)) * 1_000_000;
  }

  private <R> void then(Future<R> step, Consumer<AsyncResult<R>> next) {
    if (step.isComplete()) {
      next.accept(step);
    } else {
      step.onComplete(end -> context.runOnContext(turn -> next.accept(end)));
    }
  }

  /** Begins no further attempt. May be called on any thread. */
  void stop() {
    isStopped = true;
  }
}
