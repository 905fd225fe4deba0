package io.fencewire.api;

import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.EndRetry;
import io.fencewire.bus.message.ReaderCommand.NextRetry;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.LetterList;
import io.fencewire.peer.PeerId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a running reader the dead letters that are marked for a retry, one at a time. Each is fetched
 * just before its attempt, so a discard stops all attempts that have not begun.
 */
final class DeadLetterRetrier {
  /** A backoff may have begun under an earlier reader, whose timer is gone. */
  private static final long BACKOFF_POLL_MILLIS = 1_000;

  private final Context context;
  private final Bookmark bookmark;
  private final ReaderHandler<?> handler;
  private final AuthorGate gate;
  private boolean isBusy;
  private boolean isAttempting;
  private boolean isPolledAgain;
  private boolean isPollScheduled;
  private volatile boolean isStopped;

  /** Keeps the handler from getting two messages of one author at a time. */
  interface AuthorGate {
    /**
     * Reserves an author, or with null none. Returns whether it is idle. Unless it is busy, the other
     * idle authors are released.
     */
    boolean reserve(@Nullable PeerId author);

    /** The reserved authors whose handler call has not ended. */
    List<PeerId> busyAuthors();
  }

  DeadLetterRetrier(Context context, Bookmark bookmark, ReaderHandler<?> handler, AuthorGate gate) {
    this.context = context;
    this.bookmark = bookmark;
    this.handler = handler;
    this.gate = gate;
  }

  /** Retries what is due. If the node does not answer, the bookmark restarts the reader. */
  void poll() {
    isPolledAgain = isBusy;
    if (!isBusy && !isStopped) {
      isBusy = true;
      then(bookmark.call(new NextRetry(gate.busyAuthors())), reply -> {
        if (reply.result() instanceof Done) {
          schedulePoll();
        }
        Letter next = reply.result() instanceof LetterList due && !due.letters().isEmpty()
            ? due.letters().get(0)
            : null;
        if (next != null && gate.reserve(next.id().log().author())) {
          attempt(next);
        } else if (next != null || isPolledAgain) {
          isBusy = false;
          context.runOnContext(turn -> poll());
        } else {
          isBusy = false;
          gate.reserve(null);
        }
      });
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

  /** Whether the handler has a dead letter now. */
  boolean isAttempting() {
    return isAttempting;
  }

  private void attempt(Letter letter) {
    isAttempting = true;
    then(handler.attempt(context, new DeadLetter(handler.topic(), letter).message()), end -> {
      isAttempting = false;
      if (isStopped && end.failed()) {
        return; // it stays marked, for the next reader
      }
      int attempts = letter.status().attempts() + 1;
      Letter.Status failure = end.succeeded() ? null : handler.statusAfter(end.cause(), attempts);
      long backoff = handler.policy().backoffMillis(attempts);
      then(bookmark.call(new EndRetry(letter.id(), letter.key(), failure, backoff)), reply -> {
        if (failure != null && failure.isRetrying() && !isStopped) {
          context.owner().setTimer(backoff + 1, due -> context.runOnContext(turn -> poll()));
        }
        isBusy = false;
        context.runOnContext(turn -> EventLoopBudget.run(context, this::poll));
      });
      if (failure != null && failure.reason() == Letter.Reason.FAILED) {
        handler.reportAttempt(context, letter.id(), end.cause());
      }
    });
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
