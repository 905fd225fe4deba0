package io.fencewire.api;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderCommand.AddLetter;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A durable consumer: reads a topic, and stores the offsets of acknowledged messages. Each author's
 * messages are handled in order, and different authors concurrently. A failed message is retried
 * after a backoff, or becomes a dead letter. It blocks only its own author's later messages. If too
 * many of those queue up, they are dropped from memory and read again later.
 *
 * <p>Under a pattern, an author counts as a separate one in each topic.
 *
 * <p>No handler call begins while an offset is being written, so a crash repeats only the calls that ran.
 */
final class DurableReader<T> {
  /** The limit of bytes that are queued for the application. */
  private static final long HELD_MAX = 1024 * 1024;

  /** Failed and hung messages have their own budget, so that they hold up no other author. */
  private static final long FAILED_BYTES_MAX = 16 * 1024 * 1024;

  private static final int FAILED_COUNT_MAX = 10_000;

  /** The minimum interval between rewinds for dropped messages. */
  private static final long REWIND_MILLIS = 1_000;

  private static final int OVERHEAD = 128;

  /** A handler call that takes this long no longer blocks other authors. */
  private static final long SLOW_NANOS = 5_000_000_000L;

  private final Context context;
  private final NodeBus bus;
  private final MessageStream<Buffer> stream;
  private final ReaderHandler<T> handler;
  private final Bookmark bookmark;
  private final AttemptRunner runner;
  private final DeadLetterRetrier retrier;
  private final LateMessageWatcher late;
  private final LongSupplier nanoTime;
  private final Map<AuthorTopic, AuthorQueue> authors = new LinkedHashMap<>();
  // The authors that wait for an offset's write, by the arrival of their next item.
  private final NavigableMap<Long, AuthorTopic> ready = new TreeMap<>();
  private long arrivals;
  private int writes;
  private long held;
  private long failedBytes;
  private int failedCount;
  private boolean hasReportedBudget;
  private boolean isPaused;
  private boolean isRewindScheduled;
  private volatile boolean isStopped;
  private boolean over;

  /** A queued message or gap. An undecodable message is both. */
  private static final class Item {
    private final @Nullable Message<Buffer> message;
    private final Position next;
    private final int size;
    private @Nullable Gap gap;
    private @Nullable LogRange batches;
    private @Nullable Batch source;
    private long publishedAt;
    private long arrival;
    private int attempts;

    // Set from the last attempt until the node has taken the dead letter.
    private Letter.@Nullable Status deadLetter;
    private boolean isDeadLetter;
    private boolean hasWaitedForSpace;
    private boolean isCountedAsFailed;

    private Item(@Nullable Message<Buffer> message, Position next) {
      this.message = message;
      this.next = next;
      this.size = OVERHEAD + (message == null ? 0 : message.body().length());
    }
  }

  /** The queue of one author. */
  private static final class AuthorQueue {
    private final ArrayDeque<Item> waiting = new ArrayDeque<>(1);
    private boolean isBusy;
    private long busySince;
    private boolean isBackingOff;
    private boolean isDeferred;

    // The offsets to rewind to, by log, if later messages were dropped.
    private @Nullable Map<LogId, Position> missed;

    private boolean isIdle() {
      return waiting.isEmpty() && !isBusy && missed == null;
    }
  }

  /** Starts at the stored offsets. Must be called on the context of the handlers. */
  DurableReader(
      Context context,
      NodeBus bus,
      MessageStream<Buffer> stream,
      Bookmark bookmark,
      ReaderHandler<T> handler,
      BooleanSupplier hasClaim) {
    ReaderPosition position = bookmark.position();
    this.context = context;
    this.bus = bus;
    this.nanoTime = RuntimeEnvironment.of(context.owner()).nanoTime();
    this.stream = stream;
    this.bookmark = bookmark;
    this.handler = handler;
    this.runner = new AttemptRunner(
        context, bookmark, position.attempts(), handler, stream.expiry(), hasClaim);
    this.retrier =
        new DeadLetterRetrier(context, bus, bookmark, handler, runner, this::isBusy, this::resume);
    this.late = new LateMessageWatcher(
        context, bus, bookmark, position.generation(), handler, retrier::poll);
    Set<LogId> begun = position.offsets().stream().map(Position::log).collect(Collectors.toSet());
    stream.goTo(position.offsets());
    stream.startAt(position.start(), bookmark::moveStart, bookmark::foundStart);
    stream.topicGapHandler((topic, gap) -> {
      Item item = new Item(null, new Position(gap.log(), stream.batch(), gap.to() + 1));
      item.gap = gap;
      item.batches = stream.gapBatches();
      enqueue(topic, gap.log(), item);
    });
    stream.handler(message -> {
      Item item =
          new Item(message, new Position(message.id().log(), stream.batch(), message.number() + 1));
      item.source = stream.source();
      item.publishedAt = stream.publishedAt();
      if (stream.archive().isBehindHorizon(message.id().log(), message.time().toEpochMilli())
          && !begun.contains(message.id().log())) {
        item.deadLetter = new Letter.Status(
            Letter.Reason.LATE,
            "its run is behind the compaction horizon, and may have been handled",
            0,
            handler.policy().retriesLate());
      }
      enqueue(message.topic(), message.id().log(), item);
    });
    late.refresh();
  }

  private AuthorTopic keyOf(String topic, LogId log) {
    return new AuthorTopic(log.author(), topic.equals(handler.topic()) ? "" : topic);
  }

  private void enqueue(String topic, LogId log, Item item) {
    AuthorTopic key = keyOf(topic, log);
    AuthorQueue author = authors.computeIfAbsent(key, none -> new AuthorQueue());
    Map<LogId, Position> missed = author.missed;
    if (missed != null) {
      missed.putIfAbsent(log, first(item));
      return;
    }
    item.arrival = arrivals++;
    author.waiting.add(item);
    held += item.size;
    handle(key, author);
    enforceLimit();
  }

  /** The offset at which this item is redelivered. */
  private static Position first(Item item) {
    Gap gap = item.gap;
    long message = gap != null ? gap.from() : item.next.message() - 1;
    return new Position(item.next.log(), item.next.batch(), message);
  }

  /** Delivers an author's next items, unless one is in flight or backing off. */
  private void handle(AuthorTopic key, AuthorQueue author) {
    while (!isStopped
        && !author.isBusy
        && !author.isBackingOff
        && !author.waiting.isEmpty()
        && !retrier.reserved().contains(key)) {
      long arrival = author.waiting.element().arrival;
      if (writes > 0 || ready.lowerKey(arrival) != null) {
        ready.put(arrival, key);
        break;
      }
      if (EventLoopBudget.isSpent(context)) {
        defer(key, author);
        break;
      }
      Item item = author.waiting.element();
      if (stream.isVoid(item.source)) {
        runner.release(key);
        dropAll(author);
        break;
      }
      if (!admit(key, item)) {
        break;
      }
      author.isBusy = true; // before the call: on a virtual thread it may wait, and more arrives
      author.busySince = nanoTime.getAsLong();
      Future<?> step = call(key, item);
      if (step.succeeded()) {
        stepped(key, author, step);
      } else {
        step.onComplete(end -> context.runOnContext(turn -> {
          if (!over) {
            stepped(key, author, end);
            handle(key, author);
          }
        }));
      }
    }
    if (author.isIdle()) {
      authors.remove(key, author);
    } else if (author.waiting.isEmpty() && author.missed != null) {
      scheduleRewind();
    }
    if (isPaused && held < HELD_MAX / 2) {
      isPaused = false;
      stream.resume();
    }
  }

  private boolean admit(AuthorTopic key, Item item) {
    Runnable again = () -> resume(key);
    return (item.message != null && item.gap == null && item.deadLetter == null)
        ? runner.admit(key, item.message.id(), item.attempts, again)
        : runner.admit(key, again);
  }

  private void defer(AuthorTopic key, AuthorQueue author) {
    if (!author.isDeferred) {
      author.isDeferred = true;
      EventLoopBudget.run(context, () -> {
        author.isDeferred = false;
        handle(key, author);
      });
    }
  }

  /** Takes an item's next step: an attempt, its dead letter, or its gap. */
  private Future<?> call(AuthorTopic key, Item item) {
    Message<Buffer> message = item.message;
    if (message != null && item.deadLetter != null) {
      return bookmark.call(new AddLetter(
          message.id(),
          message.time().toEpochMilli(),
          Bytes.wrap(message.body().getBytes()),
          item.deadLetter,
          stream.expiry().ageMillis(item.publishedAt),
          key.topic(),
          new DeadLetterFilter(bus.policy()).proofOf(item.source)));
    }

    handler.voidDelegate().accept(() -> stream.isVoid(item.source));
    return item.gap != null
        ? handler.report(key, item.gap, bookmark)
        : runner.attempt(Objects.requireNonNull(message), item.publishedAt);
  }

  private void stepped(AuthorTopic key, AuthorQueue author, AsyncResult<?> step) {
    Item item = author.waiting.element();
    author.isBusy = false;
    if (item.deadLetter != null) {
      added(key, author, item, step);
    } else if (step.succeeded()) {
      finished(key, author, item);
    } else {
      failed(key, author, item, step.cause());
    }
    if (retrier.reserved().contains(key)) {
      retrier.poll();
    }
  }

  private void failed(AuthorTopic key, AuthorQueue author, Item item, Throwable problem) {
    Letter.Status status = item.message != null && item.gap == null
        ? runner.failed(key, item.message.id(), item.attempts, problem)
        : handler.statusAfter(problem, item.attempts + 1);
    item.attempts = status.attempts();
    if (item.message == null || item.isDeadLetter || status.isRetrying()) {
      backOff(key, author, backoffMillis(item));
    } else {
      item.deadLetter = status;
    }
    if (status.reason() == Letter.Reason.FAILED) {
      handler.reportAttempt(
          context, new MessageId(item.next.log(), first(item).message()), problem);
    }
  }

  /** A message blocks its author no longer than it lives. */
  private long backoffMillis(Item item) {
    long backoff = handler.policy().backoffMillis(item.attempts);
    long remaining = item.message == null
        ? 0
        : stream.expiry().remainingMillis(item.message.body(), item.publishedAt);
    return remaining > 0 ? Math.min(backoff, remaining) : backoff;
  }

  /** Without space for its dead letter, a message blocks its author. */
  private void added(AuthorTopic key, AuthorQueue author, Item item, AsyncResult<?> reply) {
    MessageId id = Objects.requireNonNull(item.message).id();
    Letter.Status status = Objects.requireNonNull(item.deadLetter);
    if (!(reply.result() instanceof Done done) || done.count() == 0) {
      backOff(key, author, ReaderHandler.FULL_RETRY_MILLIS);
      if (!bookmark.isStale() && !item.hasWaitedForSpace) { // else the reader restarts

        item.hasWaitedForSpace = true;
        handler.reportFailure(context, handler.full(id));
      }
    } else if (status.reason() == Letter.Reason.UNDECODABLE) {
      item.deadLetter = null;
      item.isDeadLetter = true;
      item.attempts = 0;
      item.gap = new Gap(id.log(), id.number(), id.number(), Gap.Reason.UNREADABLE);
    } else if (status.reason() == Letter.Reason.LATE) {
      finished(key, author, item);
      if (status.isRetrying()) {
        pollRetries();
      } else {
        bookmark.logSkip("late messages of " + id.log() + ", and keeps them as dead letters");
      }
    } else {
      bookmark.logSkip("message " + id + " after " + status.attempts()
          + " failed attempts, and keeps it as a dead letter");
      finished(key, author, item);
    }
  }

  private void finished(AuthorTopic key, AuthorQueue author, Item item) {
    author.waiting.remove();
    release(item);
    if (item.gap != null) {
      bookmark.skip(item.gap, item.batches);
      if (item.batches != null) {
        late.refreshSoon();
      }
    }
    Future<?> written = bookmark.put(item.next);
    if (item.message != null) {
      runner.finished(key, item.message.id());
    }
    if (!written.succeeded()) {
      writes++;
      written.onComplete(end -> context.runOnContext(turn -> offsetWritten(end)));
    }
  }

  private void offsetWritten(AsyncResult<?> write) {
    writes--;
    if (write.failed()) {
      handler.reportFailure(context, write.cause());
    }
    handleReady();
  }

  /** One author in each task: on a virtual thread its handler may wait, and the others must go on. */
  private void handleReady() {
    if (writes == 0 && !ready.isEmpty()) {
      AuthorTopic key = ready.pollFirstEntry().getValue();
      if (!ready.isEmpty()) {
        context.runOnContext(turn -> handleReady());
      }
      resume(key);
    }
  }

  private void resume(AuthorTopic key) {
    AuthorQueue author = authors.get(key);
    if (author != null) {
      handle(key, author);
    }
  }

  private void release(Item item) {
    if (item.isCountedAsFailed) {
      failedBytes -= item.size;
      failedCount--;
      hasReportedBudget &= failedCount > 0;
    } else {
      held -= item.size;
    }
  }

  /** The author's next message is void. No offset moves, so what is or becomes valid comes again. */
  private void dropAll(AuthorQueue author) {
    Map<LogId, Position> missed = new LinkedHashMap<>();
    for (Item item : author.waiting) {
      missed.putIfAbsent(item.next.log(), first(item));
      release(item);
    }
    author.waiting.clear();
    if (author.missed != null) {
      author.missed.forEach(missed::putIfAbsent);
    }
    author.missed = missed;
  }

  private void backOff(AuthorTopic key, AuthorQueue author, long millis) {
    author.isBackingOff = true;
    context
        .owner()
        .setTimer(
            millis,
            due -> context.runOnContext(turn -> {
              author.isBackingOff = false;
              handle(key, author);
            }));
    countAsFailed(author.waiting.element());
  }

  /** Beyond their budget, failed messages take the space of the other authors' messages. */
  private void countAsFailed(Item item) {
    if (item.isCountedAsFailed) {
      return;
    }
    if (failedCount < FAILED_COUNT_MAX && failedBytes + item.size <= FAILED_BYTES_MAX) {
      item.isCountedAsFailed = true;
      failedBytes += item.size;
      failedCount++;
      held -= item.size;
    } else if (!hasReportedBudget) {
      hasReportedBudget = true;
      handler.reportFailure(
          context,
          new IllegalStateException("reader '" + handler.name() + "' of '"
              + TopicSelector.text(handler.topic())
              + "' may stop for all authors: its failed messages are at their limit"
              + " of " + FAILED_COUNT_MAX + " authors or " + (FAILED_BYTES_MAX >> 20) + " MiB"));
    }
  }

  private boolean isBusy(AuthorTopic key) {
    AuthorQueue author = authors.get(key);
    return author != null && author.isBusy;
  }

  /** Looks for dead letters that are to be retried. May be called on any thread. */
  void pollRetries() {
    context.runOnContext(turn -> retrier.poll());
  }

  /** Drops the backlog of blocked authors first. If there is none, pauses the stream. */
  private void enforceLimit() {
    while (held > HELD_MAX) {
      List<AuthorQueue> retried = retrier.reserved().stream()
          .map(authors::get)
          .filter(one -> one != null && !one.isBusy)
          .toList();
      List<AuthorQueue> blocked = authors.values().stream()
          .filter(one -> !one.waiting.isEmpty())
          .filter(one -> one.isBackingOff || retried.contains(one) || isSlow(one))
          .toList();
      AuthorQueue most = blocked.stream()
          .filter(one -> one.waiting.size() > 1)
          .max(Comparator.comparingInt(one -> one.waiting.size()))
          .orElse(null);
      if (most == null) {
        blocked.forEach(one -> countAsFailed(one.waiting.element()));
        if (!isPaused && held > HELD_MAX) {
          isPaused = true;
          stream.pause();
          context
              .owner()
              .setTimer(
                  SLOW_NANOS / 1_000_000 + 1, due -> context.runOnContext(turn -> recheckLimit()));
        }
        return;
      }
      drop(most);
    }
  }

  private boolean isSlow(AuthorQueue author) {
    return author.isBusy && nanoTime.getAsLong() - author.busySince >= SLOW_NANOS;
  }

  private void recheckLimit() {
    if (isPaused && !over) {
      isPaused = false;
      enforceLimit();
      if (!isPaused) {
        stream.resume();
      }
    }
  }

  private void drop(AuthorQueue author) {
    Map<LogId, Position> missed = new LinkedHashMap<>();
    Item head = author.waiting.remove();
    for (Item item : author.waiting) {
      missed.putIfAbsent(item.next.log(), first(item));
      held -= item.size;
    }
    author.waiting.clear();
    author.waiting.add(head);
    author.missed = missed;
  }

  /** Rewinds the authors whose blocking message is acknowledged, to redeliver what was dropped. */
  private void scheduleRewind() {
    if (!isRewindScheduled) {
      isRewindScheduled = true;
      context
          .owner()
          .setTimer(
              REWIND_MILLIS,
              due -> context.runOnContext(turn -> {
                isRewindScheduled = false;
                Map<LogId, Position> from = new LinkedHashMap<>();
                Set<AuthorTopic> rewound = new HashSet<>();
                authors.forEach((key, author) -> {
                  Map<LogId, Position> missed = author.missed;
                  if (missed != null && author.waiting.isEmpty()) {
                    from.putAll(missed);
                    rewound.add(key);
                    author.missed = null;
                  }
                });
                stream
                    .waiting((topic, log) -> rewound.contains(keyOf(topic, log)))
                    .forEach(from::putIfAbsent);
                if (!from.isEmpty() && !over) {
                  stream.readAgain(from);
                }
              }));
    }
  }

  /** Calls the handler no more. May be called on any thread. */
  void stop() {
    isStopped = true;
    runner.stop();
    retrier.stop();
  }

  /** Ends the stream. Acknowledgements that are already queued on the context still count. */
  Future<Void> cancel() {
    stop();
    context.runOnContext(turn -> {
      over = true;
      authors.clear();
    });
    return Future.join(stream.cancel(), late.cancel()).mapEmpty();
  }
}
