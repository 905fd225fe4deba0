package io.fencewire.api;

import io.fencewire.bus.Bookmarks.Bookmark;
import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.internal.ContextInternal;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a topic under a name, and remembers what is done. Each author's messages are handled one
 * after the other, and those of several authors at a time. One that fails comes again after a pause,
 * and holds up only what its own author said after it: when that becomes too much, it is dropped
 * from memory, and read again later.
 */
final class NamedReader<T> {
  /** Bytes that wait here for the application. */
  private static final long HELD_MAX = 1024 * 1024;

  private static final long PAUSE_MILLIS = 1_000;
  private static final long PAUSE_MILLIS_MAX = 300_000;

  /** Messages that were dropped are read again so often at most. */
  private static final long AGAIN_MILLIS = 1_000;

  private static final int OVERHEAD = 128;

  /** An application that takes so long for one message holds up no other author. */
  private static final long SLOW_NANOS = 5_000_000_000L;

  private final ContextInternal context;
  private final MessageStream<T> stream;
  private final Function<Message<T>, Future<Void>> handler;
  private final @Nullable Handler<Gap> gaps;
  private final Bookmark bookmark;
  private final LongSupplier nanoTime;
  private final Map<PeerId, Author<T>> authors = new LinkedHashMap<>();
  private long held;
  private boolean isPaused;
  private boolean isComingAgain;
  private volatile boolean isStopped;
  private boolean over;

  /** A message or a gap, in its place. */
  private record Item<T>(
      @Nullable Message<T> message, @Nullable Gap gap, Position next, int size) {}

  /** What waits of one author. */
  private static final class Author<T> {
    private final ArrayDeque<Item<T>> waiting = new ArrayDeque<>(1);
    private boolean isBusy;
    private long busySince;
    private boolean isResting;
    private long pause = PAUSE_MILLIS;

    // Where it goes on, by log, if what came after this was dropped.
    private @Nullable Map<LogId, Position> missed;

    private boolean isIdle() {
      return waiting.isEmpty() && !isBusy && missed == null;
    }
  }

  /** Begins where the bookmark is. To be called on the context on which the handlers are to run. */
  NamedReader(
      ContextInternal context,
      MessageStream<T> stream,
      Bookmark bookmark,
      Function<Message<T>, Future<Void>> handler,
      @Nullable Handler<Gap> gaps,
      LongSupplier nanoTime) {
    this.context = context;
    this.nanoTime = nanoTime;
    this.stream = stream;
    this.bookmark = bookmark;
    this.handler = handler;
    this.gaps = gaps;
    stream.goTo(bookmark.places());
    stream.startAt(bookmark.start(), bookmark::moveStart);
    stream.gapHandler(gap -> heard(
        gap.log(),
        new Item<>(null, gap, new Position(gap.log(), stream.batch(), gap.to() + 1), OVERHEAD)));
    stream.handler(message -> heard(
        message.id().log(),
        new Item<>(
            message,
            null,
            new Position(message.id().log(), stream.batch(), message.number() + 1),
            OVERHEAD + stream.size())));
  }

  private void heard(LogId log, Item<T> item) {
    Author<T> author = authors.computeIfAbsent(log.author(), none -> new Author<>());
    Map<LogId, Position> missed = author.missed;
    if (missed != null) {
      missed.putIfAbsent(log, first(item));
      return;
    }
    author.waiting.add(item);
    held += item.size;
    handle(log.author(), author);
    makeRoom();
  }

  /** Where a reader has to go to get this item once more. */
  private static Position first(Item<?> item) {
    Gap gap = item.gap;
    long message = gap != null ? gap.from() : item.next.message() - 1;
    return new Position(item.next.log(), item.next.batch(), message);
  }

  /** Gives the application what is next, unless it works on that or has failed lately. */
  private void handle(PeerId peer, Author<T> author) {
    while (!isStopped && !author.isBusy && !author.isResting && !author.waiting.isEmpty()) {
      Item<T> item = author.waiting.element();
      author.isBusy = true; // before the call: on a virtual thread it may wait, and more arrives
      author.busySince = nanoTime.getAsLong();
      Future<Void> done = call(item);
      if (done.succeeded()) {
        author.isBusy = false;
        finished(author, item);
      } else {
        done.onComplete(end -> context.runOnContext(turn -> {
          author.isBusy = false;
          if (over) {
            return;
          }
          if (end.succeeded()) {
            finished(author, item);
          } else {
            rest(peer, author);
            context.reportException(end.cause());
          }
          handle(peer, author);
        }));
      }
    }
    if (author.isIdle()) {
      authors.remove(peer, author);
    } else if (author.waiting.isEmpty() && author.missed != null) {
      comeAgain();
    }
    if (isPaused && held < HELD_MAX / 2) {
      isPaused = false;
      stream.resume();
    }
  }

  private Future<Void> call(Item<T> item) {
    try {
      if (item.message == null) {
        report(Objects.requireNonNull(item.gap));
        return Future.succeededFuture();
      }
      return PeerNetwork.given(handler.apply(item.message), "future");
    } catch (Throwable problem) { // in Kotlin it may be any
      return Future.failedFuture(problem);
    }
  }

  private void report(Gap gap) {
    if (gaps != null) {
      gaps.handle(gap);
    } else if (gap.reason() != Gap.Reason.UNREADABLE) { // that was reported with its cause
      bookmark.logSkip(
          "messages " + gap.from() + " to " + gap.to() + " of " + gap.log() + ": " + gap.reason());
    }
  }

  private void finished(Author<T> author, Item<T> item) {
    author.waiting.remove();
    author.pause = PAUSE_MILLIS;
    held -= item.size;
    if (item.gap != null) {
      bookmark.skip(item.gap);
    }
    bookmark.put(item.next);
  }

  private void rest(PeerId peer, Author<T> author) {
    author.isResting = true;
    context
        .owner()
        .setTimer(
            author.pause,
            due -> context.runOnContext(turn -> {
              author.isResting = false;
              handle(peer, author);
            }));
    author.pause = Math.min(2 * author.pause, PAUSE_MILLIS_MAX);
  }

  /** What waits for a message that has failed goes first; else the application is slow. */
  private void makeRoom() {
    while (held > HELD_MAX) {
      Author<T> most = authors.values().stream()
          .filter(one -> (one.isResting || isSlow(one)) && one.waiting.size() > 1)
          .max(Comparator.comparingInt(one -> one.waiting.size()))
          .orElse(null);
      if (most == null) {
        if (!isPaused) {
          isPaused = true;
          stream.pause();
          context
              .owner()
              .setTimer(
                  SLOW_NANOS / 1_000_000 + 1, due -> context.runOnContext(turn -> lookForRoom()));
        }
        return;
      }
      drop(most);
    }
  }

  private boolean isSlow(Author<T> author) {
    return author.isBusy && nanoTime.getAsLong() - author.busySince >= SLOW_NANOS;
  }

  private void lookForRoom() {
    if (isPaused && !over) {
      isPaused = false;
      makeRoom();
      if (!isPaused) {
        stream.resume();
      }
    }
  }

  private void drop(Author<T> author) {
    Map<LogId, Position> missed = new LinkedHashMap<>();
    Item<T> head = author.waiting.remove();
    for (Item<T> item : author.waiting) {
      missed.putIfAbsent(item.next.log(), first(item));
      held -= item.size;
    }
    author.waiting.clear();
    author.waiting.add(head);
    author.missed = missed;
  }

  /** Authors whose failed message is done get what was dropped behind it. */
  private void comeAgain() {
    if (!isComingAgain) {
      isComingAgain = true;
      context
          .owner()
          .setTimer(
              AGAIN_MILLIS,
              due -> context.runOnContext(turn -> {
                isComingAgain = false;
                Map<LogId, Position> from = new LinkedHashMap<>();
                authors.forEach((peer, author) -> {
                  Map<LogId, Position> missed = author.missed;
                  if (missed != null && author.waiting.isEmpty()) {
                    from.putAll(missed);
                    stream.waiting().forEach((log, place) -> {
                      if (log.author().equals(peer)) {
                        from.putIfAbsent(log, place);
                      }
                    });
                    author.missed = null;
                  }
                });
                if (!from.isEmpty() && !over) {
                  stream.readAgain(from);
                }
              }));
    }
  }

  /** Calls the handler no more. May be called on any thread. */
  void stop() {
    isStopped = true;
  }

  /** Ends the stream. Acknowledgements that are already queued on the context still count. */
  Future<Void> cancel() {
    stop();
    context.runOnContext(turn -> {
      over = true;
      authors.clear();
    });
    return stream.cancel();
  }
}
