package io.fencewire.api;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.EndRetry;
import io.fencewire.bus.message.ReaderCommand.NextRetry;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.LetterList;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives a running reader the dead letters that are marked for a retry, one of each author at a time. Each is fetched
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
  private final Predicate<AuthorTopic> isInHandler;
  private final Consumer<AuthorTopic> onChange;
  private final Set<AuthorTopic> reserved = new LinkedHashSet<>();
  // Those of them whose retry runs, or waits for its turn.
  private final Set<AuthorTopic> retrying = new HashSet<>();
  // When each running attempt began.
  private final Map<MessageId, Long> calledAt = new LinkedHashMap<>();
  private boolean isPolling;
  private boolean isPolledAgain;
  private boolean isPollQueued;
  private boolean isPollScheduled;
  private volatile boolean isStopped;

  /**
   * A retrier that is idle until it is polled.
   *
   * @param isInHandler whether the handler has another message of an author, or no free slot. Poll when that ends
   * @param onChange gets an author whose retry has begun, or that is no longer reserved
   */
  DeadLetterRetrier(
      Context context,
      NodeBus bus,
      Bookmark bookmark,
      ReaderHandler<?> handler,
      AttemptRunner runner,
      Predicate<AuthorTopic> isInHandler,
      Consumer<AuthorTopic> onChange) {
    this.context = context;
    this.bus = bus;
    this.bookmark = bookmark;
    this.handler = handler;
    this.runner = runner;
    this.isInHandler = isInHandler;
    this.onChange = onChange;
  }

  /** The authors whose other messages wait for a retry. */
  Set<AuthorTopic> reserved() {
    return reserved;
  }

  int running() {
    return retrying.size();
  }

  /** Whether such an author is reserved, and has no retry running. */
  boolean hasWaiting(Predicate<AuthorTopic> kind) {
    return reserved.size() > retrying.size()
        && reserved.stream().anyMatch(author -> !retrying.contains(author) && kind.test(author));
  }

  /** Retries what is due. If the node does not answer, the bookmark restarts the reader. */
  void poll() {
    isPolledAgain = isPolling;
    if (!isPolling && !isStopped) {
      isPolling = true;
      List<AuthorTopic> busy =
          reserved.stream().filter(isInHandler.or(retrying::contains)).toList();
      then(bookmark.call(new NextRetry(busy)), reply -> {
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
        if (due != null && !isVoid) {
          pollSoon();
          reserve(due);
        } else {
          if (isPolledAgain) {
            pollSoon();
          }
          releaseAllBut(Set.copyOf(busy));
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

  private void reserve(Letter letter) {
    AuthorTopic author = letter.source();
    reserved.add(author);
    if (!isStopped && !isInHandler.test(author)) {
      retrying.add(author);
      context.runOnContext(turn -> onChange.accept(author));
      if (runner.admit(
          author, author, List.of(letter.id()), letter.status().attempts(), () -> ended(author))) {
        attempt(letter);
      }
    }
  }

  private void ended(AuthorTopic author) {
    retrying.remove(author);
    pollSoon();
  }

  private void releaseAllBut(Set<AuthorTopic> busy) {
    for (AuthorTopic author : List.copyOf(reserved)) {
      if (!busy.contains(author)) {
        reserved.remove(author);
        runner.release(author);
        context.runOnContext(turn -> onChange.accept(author));
      }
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

  /** Why a retry holds up its author; empty if none does. */
  String stallCause(long callNanos, long now) {
    return calledAt.entrySet().stream()
        .filter(call -> now - call.getValue() >= callNanos)
        .map(call -> ReaderStallPolicy.unfinished(call.getKey(), callNanos))
        .findFirst()
        .orElse("");
  }

  private void attempt(Letter letter) {
    calledAt.put(letter.id(), RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong());
    handler
        .voidDelegate()
        .accept(() -> new DeadLetterFilter(bus.policy()).isVoid(letter, handler.topic()));
    then(
        runner.attempt(
            new DeadLetter(handler.topic(), letter).message(EnvelopeCodec.RAW),
            publishedAt(letter)),
        end -> {
          calledAt.remove(letter.id());
          if (isStopped && end.failed()) {
            return; // it stays marked, for the next reader
          }
          if (end.cause() instanceof ReaderTarget.NotDeliveredException) {
            runner.release(letter.source());
            ended(letter.source());
            return;
          }
          Letter.Status failure = end.succeeded()
              ? null
              : runner.failed(
                  letter.source(), letter.id(), letter.status().attempts(), end.cause());
          long backoff = failure == null ? 0 : handler.policy().backoffMillis(failure.attempts());
          then(bookmark.call(new EndRetry(letter.id(), letter.key(), failure, backoff)), reply -> {
            if (failure == null || !failure.isRetrying()) {
              runner.finished(letter.source(), List.of(letter.id()));
            } else if (!isStopped) {
              context.owner().setTimer(backoff + 1, due -> context.runOnContext(turn -> poll()));
            }
            ended(letter.source());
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
