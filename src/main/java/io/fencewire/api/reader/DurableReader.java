package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.api.reader.ReaderTarget.NotDeliveredException;
import io.fencewire.api.subscription.BodySlice;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage.Done;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A durable reader: reads a topic, calls the handler in the order of its {@link ReaderQueue}, and stores the offsets.
 * A failed batch is retried in halves. A failed message is retried after a backoff, or becomes a dead letter.
 * After a {@link FinalFailure} it becomes one at once.
 * If all calls fail, its {@link ReaderCircuitBreaker} allows only probes.
 *
 * <p>Under a pattern, an author counts as a separate one in each topic.
 *
 * <p>By default no handler call begins while an offset is being written, so a crash repeats only what follows each author's oldest
 * unfinished message.
 */
final class DurableReader<T> {
  /** The minimum interval between rewinds for dropped messages. */
  private static final long REWIND_MILLIS = 1_000;

  /** After each so many items, it checks whether it has read far enough. */
  private static final int AHEAD_CHECK = 128;

  private final Context context;

  private final ReaderSource source;
  private final ReaderHandler<T> handler;
  private final DispatchPolicy policy;
  private final Bookmark bookmark;
  private final AttemptRunner runner;
  private final DeadLetterRetrier retrier;
  private final LateMessageWatcher late;
  private final ReaderQueue<BodySlice> queue;
  private final ReaderCircuitBreaker breaker = new ReaderCircuitBreaker();
  private final LongSupplier nanoTime;
  private final SingleTimer batchTimer;
  private final SingleTimer limitTimer;
  private final Runnable wake = this::dispatchLater;
  // The calls that the runner has refused, and may admit now.
  private final ArrayDeque<List<ReaderItem<BodySlice>>> woken = new ArrayDeque<>();
  private final ReaderHealthCheck health;
  private final OffsetCommitter offsets;
  private int calls;
  private boolean isDispatchQueued;
  private boolean isRewindScheduled;
  private volatile boolean isStopped;
  private boolean over;

  /** Starts at the stored offsets. Must be called on the context of the handlers. */
  DurableReader(
      Context context,
      NodeBus bus,
      MessageSubscription<Buffer> stream,
      Bookmark bookmark,
      ReaderHandler<T> handler,
      BooleanSupplier hasClaim) {
    ReaderPosition position = bookmark.position();
    this.context = context;

    this.nanoTime = RuntimeEnvironment.of(context.owner()).nanoTime();
    this.source = new ReaderSource(bus, stream, handler);
    this.bookmark = bookmark;
    this.handler = handler;
    this.policy = handler.dispatch();
    this.limitTimer = new SingleTimer(context.owner());
    this.batchTimer = new SingleTimer(context.owner());
    this.offsets = new OffsetCommitter(
        context,
        bus.loops(),
        bookmark,
        policy.commitMillis(),
        position.attempts(),
        this::offsetWritten);
    this.runner = new AttemptRunner(
        context, bookmark, position.attempts(), handler, stream.expiry(), hasClaim);
    this.retrier =
        new DeadLetterRetrier(context, bus, bookmark, handler, runner, new RetryScheduler());
    this.queue = new ReaderQueue<>(
        policy.readAhead(),
        retrier.reserved(),
        () -> handler.reportFailure(context, handler.overloaded()));
    this.late = new LateMessageWatcher(
        context, bus, bookmark, position.generation(), handler, retrier::poll);
    queue.skip(bookmark.finished());
    source.start(bookmark, position, this::enqueue);
    late.refresh();
    policy.target().attach(wake);
    this.health =
        new ReaderHealthCheck(context, bus, handler, queue, breaker, retrier, () -> calls);
    policy.target().watch(health::blockages);
  }

  private void enqueue(ReaderItem<BodySlice> item) {
    queue.add(item, nanoTime.getAsLong());
    if (policy.isBatched()) {
      dispatchLater(); // the rest of this delivery comes first
    } else {
      dispatch();
    }
    if (isFullAfterEviction() && !source.isPaused()) {
      pauseAtLimit();
    }
    if (item.arrival % AHEAD_CHECK == AHEAD_CHECK - 1 && !source.isPaused() && isAhead()) {
      source.pause();
    }
  }

  // Beginning calls.

  private void dispatchLater() {
    if (!isDispatchQueued) {
      isDispatchQueued = true;
      context.runOnContext(turn -> EventLoopBudget.run(context, () -> {
        isDispatchQueued = false;
        dispatch();
      }));
    }
  }

  private void dispatch() {
    // A loop that shuts down has no budget, so a backlog would hold up the close of Vert.x.
    while (!isStopped
        && !offsets.isWaiting()
        && hasWork()
        && !VertxInternals.isClosed(context.owner())) {
      if (EventLoopBudget.isSpent(context)) {
        dispatchLater();
        break;
      }
      List<ReaderItem<BodySlice>> call = woken.isEmpty() ? takeCall() : woken.remove();
      if (call.isEmpty()) {
        break;
      }
      if (hasWork()) {
        dispatchLater(); // on a virtual thread the handler may wait, and the others must go on
      }
      begin(call);
    }
    if (retrier.hasWaiting() && hasSlotForRetry()) {
      retrier.pollSoon();
    }
    if (queue.needsRewind()) {
      scheduleRewind();
    }
    if (source.isPaused()
        && (policy.isLimited() ? !queue.isFull() && !isAhead() : queue.isHalfEmpty())) {
      source.resume();
    }
  }

  /** Reading on would only take memory. In an outage it may find a key that works. */
  private boolean isAhead() {
    if (!policy.isLimited() || !queue.isAhead() || breaker.isOpen()) {
      return false;
    }
    BatchLimit limit = nextLimit();
    return limit == null || queue.fills(limit);
  }

  private boolean hasWork() {
    return !woken.isEmpty() || queue.peek() != null;
  }

  private int freeSlots() {
    return Math.min(policy.concurrency(), policy.target().capacity()) - calls - retrier.running();
  }

  private @Nullable BatchLimit nextLimit() {
    return freeSlots() > 0 ? policy.target().next() : null;
  }

  /** A dead letter's retry gets the next free slot. */
  private boolean isRetryNext() {
    return (policy.isLimited() || breaker.isOpen())
        && retrier.hasTurn(calls)
        && retrier.hasWaiting();
  }

  /** Empty if it must wait. */
  private List<ReaderItem<BodySlice>> takeCall() {
    ReaderItem<BodySlice> first = Objects.requireNonNull(queue.peek());
    BatchLimit limit = first.needsAttempt() ? nextLimit() : BatchLimit.SINGLE;
    if (limit == null || isRetryNext()) {
      return List.of();
    }
    if (breaker.isOpen() && needsHandler(first)) {
      return isProbeDue() ? takeProbe() : List.of();
    }
    if (limit.size() > 1 && !mayShareCall(first)) {
      limit = BatchLimit.SINGLE;
    }

    long now = nanoTime.getAsLong();
    long waitMillis = limit.waitMillis() - (now - first.queuedNanos) / 1_000_000;
    if (waitMillis > 0 && first.batchMax == Integer.MAX_VALUE && !queue.fills(limit)) {
      batchTimer.arm(waitMillis, wake);
      return List.of();
    }
    countCall();
    return queue.take(limit, this::mayShareCall, now);
  }

  /** If it is not, the reader wakes when it is. */
  private boolean isProbeDue() {
    long waitNanos = breaker.nanosUntilProbe(nanoTime.getAsLong());
    if (waitNanos > 0) {
      batchTimer.arm(waitNanos / 1_000_000 + 1, wake);
    }
    return waitNanos == 0;
  }

  private List<ReaderItem<BodySlice>> takeProbe() {
    long now = nanoTime.getAsLong();
    countCall();
    return queue.takeProbe(breaker.probe(queue.runnable(), now), now);
  }

  private void countCall() {
    calls++;
    retrier.otherCallBegins();
  }

  private boolean mayShareCall(ReaderItem<BodySlice> item) {
    return needsHandler(item) && runner.mayShareCall(item.id(), item.attempts);
  }

  private boolean needsHandler(ReaderItem<BodySlice> item) {
    return item.needsAttempt() && !source.isVoid(item) && !source.isExpired(item);
  }

  /** Towards the runner, a call goes by its first item. */
  private void begin(List<ReaderItem<BodySlice>> call) {
    ReaderItem<BodySlice> first = call.get(0);
    if (call.size() == 1 && source.isVoid(first)) {
      calls--;
      runner.release(first);
      queue.dropVoid(first);
      pollIfReserved(call);
      return;
    }
    Runnable again = () -> wakeCall(call);
    if (first.needsAttempt()
        ? !runner.admit(
            first, first.author, ids(call), call.size() == 1 ? first.attempts : 0, again)
        : !runner.admit(first, again)) {
      return;
    }

    if (source.isRevocable()) {
      call.forEach(item -> bookmark.beginCall(item.next()));
    }
    Future<?> step = step(call);
    if (step.succeeded() && !over) {
      stepped(call, step);
    } else {
      if (first.message != null) {
        first.message.body().detach();
      }
      step.onComplete(end -> context.runOnContext(turn -> {
        if (!over) {
          stepped(call, end);
          dispatch();
        }
      }));
    }
  }

  /** Meanwhile a message of a batch may have expired, or become void. */
  private void wakeCall(List<ReaderItem<BodySlice>> call) {
    if (call.size() == 1 || call.stream().allMatch(this::mayShareCall)) {
      woken.add(call);
    } else if (!over) {
      stepped(call, Future.failedFuture(new NotDeliveredException("the batch has changed")));
    }
    dispatch();
  }

  private static List<MessageId> ids(List<ReaderItem<BodySlice>> call) {
    return call.size() == 1
        ? List.of(call.get(0).id())
        : call.stream().map(ReaderItem::id).toList();
  }

  /** Takes the next step: an attempt, a dead letter, or a gap. */
  private Future<?> step(List<ReaderItem<BodySlice>> call) {
    if (call.size() > 1) {
      return runner.attemptAll(
          call.stream().map(DurableReader::copyOf).toList(), index -> call.get(index).publishedAt);
    }
    ReaderItem<BodySlice> item = call.get(0);
    if (item.wasHandled) {
      return Future.succeededFuture();
    }
    Message<BodySlice> message = item.message;
    if (message != null && item.deadLetter != null) {
      return bookmark.call(source.toLetter(item, message, item.deadLetter));
    }

    handler.voidDelegate().accept(source.voidCheck(item));
    return item.gap != null
        ? handler.report(item.author, item.gap, bookmark)
        : runner.attempt(copyOf(item), item.publishedAt);
  }

  private static Message<Buffer> copyOf(ReaderItem<BodySlice> item) {
    Message<BodySlice> queued = Objects.requireNonNull(item.message);
    return new Message<>(
        queued.id(), queued.topic(), queued.time(), queued.body().toBuffer());
  }

  // Their results.

  private void stepped(List<ReaderItem<BodySlice>> call, AsyncResult<?> step) {
    ReaderItem<BodySlice> first = call.get(0);
    calls--;
    if (first.needsAttempt()) {
      tellBreaker(first.authorKey(), first.isProbe, source.isExpired(first), step.cause());
    }
    if (first.deadLetter != null) {
      added(first, step);
    } else if (step.succeeded()) {
      finished(call);
    } else if (call.size() > 1 || step.cause() instanceof NotDeliveredException) {
      runner.release(first);
      split(call, step.cause());
      queue.requeue(call);
    } else {
      failed(first, step.cause());
    }
    pollIfReserved(call);
  }

  /** Only what the handler itself has answered says whether it works. A final failure is about its message alone. */
  private void tellBreaker(
      AuthorKey key, boolean isProbe, boolean isExpired, @Nullable Throwable problem) {
    if (problem == null
        ? isExpired
        : ReaderHandler.isUndecodable(problem) || FinalFailure.isIn(problem)) {
      if (isProbe) {
        breaker.skipped(nanoTime.getAsLong());
      }
    } else if (problem == null) {
      if (breaker.succeeded()) {
        queue.windows().forEach(item -> item.batchMax = Integer.MAX_VALUE);
      }
    } else if (!(problem instanceof NotDeliveredException
        || problem instanceof HandlerCrashException)) {
      breaker.failed(key, isProbe, nanoTime.getAsLong());
    }
  }

  private void pollIfReserved(List<ReaderItem<BodySlice>> call) {
    if (!retrier.reserved().isEmpty()
        && call.stream().anyMatch(item -> retrier.reserved().contains(item.authorKey()))) {
      retrier.poll();
    }
  }

  /** Only a message that fails alone uses up an attempt. */
  private void split(List<ReaderItem<BodySlice>> call, Throwable problem) {
    if (problem instanceof ReaderHandler.DecodeFailure undecodable) {
      call.get(undecodable.index()).batchMax = 1;
    } else if (!(problem instanceof NotDeliveredException)) {
      // Halving would cost a process at each step.
      boolean isSecondCrash =
          problem instanceof HandlerCrashException && call.get(0).batchMax < Integer.MAX_VALUE;
      call.forEach(item -> item.batchMax = isSecondCrash ? 1 : (call.size() + 1) / 2);
      handler.reportAttempt(context, call.get(0).id(), call.size(), problem);
    }
  }

  private void failed(ReaderItem<BodySlice> item, Throwable problem) {
    Letter.Status status = item.gap == null
        ? runner.failed(item, item.id(), item.attempts, problem)
        : handler.statusAfter(problem, item.attempts + 1);
    if (item.attempts == 0) {
      item.firstFailedNanos = nanoTime.getAsLong();
    }
    item.attempts = status.attempts();
    item.lastFailure = status.cause();
    item.batchMax = 1;
    if (item.gap != null || status.isRetrying()) {
      backOff(item, backoffMillis(item));
    } else {
      item.hasFailedFinally = FinalFailure.isIn(problem);
      item.deadLetter = status;
      queue.requeue(List.of(item));
    }
    if (status.reason() == Letter.Reason.FAILED) {
      handler.reportAttempt(context, item.id(), 1, problem);
    }
  }

  /** A message blocks its author no longer than it lives. */
  private long backoffMillis(ReaderItem<BodySlice> item) {
    long backoff = handler.policy().backoffMillis(item.attempts);
    long remaining = source.remainingMillis(item);
    return remaining > 0 ? Math.min(backoff, remaining) : backoff;
  }

  private void backOff(ReaderItem<BodySlice> item, long millis) {
    queue.backOff(item);
    after(millis, () -> {
      queue.endBackoff(item);
      dispatch();
    });
  }

  /** Without space for its dead letter, a message blocks its author. */
  private void added(ReaderItem<BodySlice> item, AsyncResult<?> reply) {
    MessageId id = item.id();
    Letter.Status status = Objects.requireNonNull(item.deadLetter);
    if (!(reply.result() instanceof Done done) || done.count() == 0) {
      backOff(item, ReaderHandler.FULL_RETRY_MILLIS);
      if (!bookmark.isStale() && !item.hasWaitedForSpace) { // else the reader restarts
        item.hasWaitedForSpace = true;
        handler.reportFailure(context, handler.full(id));
      }
    } else if (status.reason() == Letter.Reason.UNDECODABLE) {
      item.deadLetter = null;
      item.attempts = 0;
      item.gap = new Gap(id.log(), id.number(), id.number(), Gap.Reason.UNREADABLE);
      queue.requeue(List.of(item));
    } else if (status.reason() == Letter.Reason.LATE) {
      finished(List.of(item));
      if (status.isRetrying()) {
        pollRetries();
      } else {
        bookmark.logSkip("late messages of " + id.log() + ", and keeps them as dead letters");
      }
    } else {
      if (!item.hasFailedFinally) { // else its one report has said so
        bookmark.logSkip("message " + id + " after " + status.attempts()
            + " failed attempts, and keeps it as a dead letter");
      }
      finished(List.of(item));
    }
  }

  private void finished(List<ReaderItem<BodySlice>> call) {
    ReaderItem<BodySlice> first = call.get(0);
    if (first.gap != null) {
      bookmark.skip(first.gap, first.batches);
      if (first.batches != null) {
        late.refreshSoon();
      }
    }
    offsets.commit(queue.finish(call), call.size());
    List<MessageId> ids = ids(call);
    if (first.gap == null && policy.isKeyed()) {
      bookmark.finish(ids);
    }
    runner.finished(first, ids);
    source.compact(queue);
  }

  private void offsetWritten(AsyncResult<?> write) {
    if (write.failed()) {
      handler.reportFailure(context, write.cause());
    }
    dispatch();
  }

  // Retries of dead letters.

  /** Out of its turn, a retry gets only a slot or a probe that the queue has left free. */
  private boolean hasSlotForRetry() {
    if (nextLimit() == null || (breaker.isOpen() && !isProbeDue())) {
      return false;
    }
    return retrier.hasTurn(calls)
        || (breaker.isOpen() ? queue.peek() == null : !policy.isLimited() || !offsets.isWaiting());
  }

  private final class RetryScheduler implements DeadLetterRetrier.RetryPort {
    @Override
    public boolean isRunning(AuthorKey key) {
      return queue.isRunning(key);
    }

    @Override
    public boolean hasSlot() {
      return hasSlotForRetry();
    }

    @Override
    public void attemptBegins() {
      if (breaker.isOpen()) {
        breaker.beginProbe(nanoTime.getAsLong());
      }
    }

    @Override
    public void attemptEnded(AuthorKey key, boolean isExpired, @Nullable Throwable problem) {
      tellBreaker(key, breaker.isOpen(), isExpired, problem);
    }

    @Override
    public void changed(AuthorKey key) {
      queue.resume(key);
      dispatch();
    }
  }

  /** Looks for dead letters that are to be retried, and for revoked messages. May be called on any thread. */
  void pollRetries() {
    context.runOnContext(turn -> {
      late.checkRevocations();
      retrier.poll();
    });
  }

  // Memory.

  /** Drops the backlog of blocked authors, if others could run. Returns whether the queue is still full. */
  private boolean isFullAfterEviction() {
    source.compact(queue);
    if (queue.isFull() && nextLimit() != null) {
      queue.makeRoom(breaker::holdsBack, freeSlots(), nanoTime.getAsLong());
    }
    return queue.isFull();
  }

  private void pauseAtLimit() {
    source.pause();
    limitTimer.arm(
        ReaderQueue.SLOW_NANOS / 1_000_000 + 1, () -> context.runOnContext(turn -> recheckLimit()));
  }

  private void recheckLimit() {
    if (source.isPaused() && !over) {
      if (isFullAfterEviction()) {
        pauseAtLimit();
      } else {
        source.resume();
      }
    }
  }

  /** Redelivers what was dropped. */
  private void scheduleRewind() {
    if (!isRewindScheduled) {
      isRewindScheduled = true;
      after(REWIND_MILLIS, () -> {
        isRewindScheduled = false;
        source.rewind(queue.takeRewinds());
      });
    }
  }

  private void after(long millis, Runnable task) {
    context
        .owner()
        .setTimer(
            millis,
            due -> context.runOnContext(turn -> {
              if (!over) {
                task.run();
              }
            }));
  }

  /** Calls the handler no more. May be called on any thread. */
  void stop() {
    isStopped = true;
    health.close();
    runner.stop();
    retrier.stop();
  }

  /** Ends the stream. Acknowledgements that are already queued on the context still count. */
  Future<Void> cancel() {
    stop();
    context.runOnContext(turn -> {
      over = true;
      queue.clear();
      batchTimer.disarm();
      limitTimer.disarm();
      offsets.close();
      policy.target().detach(wake);
    });
    return Future.join(source.cancel(), late.cancel()).mapEmpty();
  }
}
