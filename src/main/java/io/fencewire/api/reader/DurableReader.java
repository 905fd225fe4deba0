package io.fencewire.api.reader;

import io.fencewire.api.Message;
import io.fencewire.api.reader.ReaderTarget.NotDeliveredException;
import io.fencewire.api.subscription.BodySlice;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.AuthorKey;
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
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A durable consumer: reads a topic, calls the handler in the order of its {@link ReaderQueue}, and stores the offsets.
 * A failed batch is retried in halves. A failed message is retried after a backoff, or becomes a dead letter.
 * If all calls fail, its {@link ReaderCircuitBreaker} allows only probes.
 *
 * <p>Under a pattern, an author counts as a separate one in each topic.
 *
 * <p>No handler call begins while an offset is being written, so a crash repeats only what follows each author's oldest
 * unfinished message.
 */
final class DurableReader<T> {
  /** The minimum interval between rewinds for dropped messages. */
  private static final long REWIND_MILLIS = 1_000;

  /** After each so many items, it checks whether it has read far enough. */
  private static final int AHEAD_CHECK = 128;

  private final Context context;

  private final MessageSubscription<Buffer> stream;
  private final ReaderHandler<T> handler;
  private final DispatchPolicy policy;
  private final Bookmark bookmark;
  private final AttemptRunner runner;
  private final DeadLetterRetrier retrier;
  private final LateMessageWatcher late;
  private final ReaderQueue<BodySlice> queue;
  private final ReaderCircuitBreaker breaker = new ReaderCircuitBreaker();
  private final DeadLetterFilter filter;
  private final LongSupplier nanoTime;
  private final SingleTimer batchTimer;
  private final SingleTimer limitTimer;
  private final Runnable wake = this::dispatchLater;
  // The calls that the runner has refused, and may admit now.
  private final ArrayDeque<List<ReaderItem<BodySlice>>> woken = new ArrayDeque<>();
  private final Runnable removeCheck;
  private int calls;
  private int writes;
  private boolean isPaused;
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
    this.stream = stream;
    this.filter = new DeadLetterFilter(bus.policy());
    this.bookmark = bookmark;
    this.handler = handler;
    this.policy = handler.dispatch();
    this.limitTimer = new SingleTimer(context.owner());
    this.batchTimer = new SingleTimer(context.owner());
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
    Set<LogId> begun = position.offsets().stream().map(Position::log).collect(Collectors.toSet());
    stream.goTo(position.offsets());
    stream.startAt(position.start(), bookmark::moveStart, bookmark::foundStart);
    stream.topicGapHandler((topic, gap) -> {
      ReaderItem<BodySlice> item = new ReaderItem<>(keyOf(topic, gap.log()), gap, stream.batch());
      item.batches = stream.gapBatches();
      enqueue(item);
    });
    stream.setReader(message -> {
      ReaderItem<BodySlice> item = new ReaderItem<>(
          keyOf(message.topic(), message.id().log()),
          message,
          message.body().length(),
          stream.batch());
      EnvelopeFormat.Head head = message.body().head();
      item.key =
          policy.isKeyed() ? Objects.requireNonNullElse(head.get(EnvelopeFormat.KEY), "") : "";
      item.timeToLiveMillis =
          EnvelopeFormat.timeToLiveMillis(head.get(EnvelopeFormat.TIME_TO_LIVE));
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
      enqueue(item);
    });
    late.refresh();
    policy.target().attach(wake);
    long callNanos = ReaderStallPolicy.callNanos(handler.policy().timeoutMillis());
    ReaderStallProbe probe =
        new ReaderStallProbe(context, () -> stallCause(callNanos), callNanos, nanoTime);
    this.removeCheck = bus.health()
        .add(
            HealthRegistry.Subject.READER,
            () -> probe.ask().map(cause -> cause.isEmpty() ? "" : handler.stuck(cause)));
  }

  private String stallCause(long callNanos) {
    long now = nanoTime.getAsLong();
    if (calls == 0
        && policy.target().capacity() == 0
        && queue
            .windows()
            .anyMatch(item -> now - item.queuedNanos >= ReaderStallPolicy.STUCK_NANOS)) {
      return "no instance of its group takes messages";
    }
    if (breaker.outageNanos(now) >= ReaderStallPolicy.STUCK_NANOS
        && (queue.peek() != null || !retrier.reserved().isEmpty())) {
      return "all its calls have failed for " + breaker.outageNanos(now) / 1_000_000_000 + " s";
    }
    return Stream.concat(
            queue.windows().map(item -> ReaderStallPolicy.cause(item, callNanos, now)),
            queue
                .overflowing(now)
                .filter(item -> policy.isKeyed())
                .map(item -> ReaderStallPolicy.overflow(item, now)))
        .filter(cause -> !cause.isEmpty())
        .findFirst()
        .orElseGet(() -> retrier.stallCause(callNanos, now));
  }

  private AuthorTopic keyOf(String topic, LogId log) {
    return new AuthorTopic(log.author(), topic.equals(handler.topic()) ? "" : topic);
  }

  private void enqueue(ReaderItem<BodySlice> item) {
    queue.add(item, nanoTime.getAsLong());
    if (policy.isBatched()) {
      dispatchLater(); // the rest of this delivery comes first
    } else {
      dispatch();
    }
    enforceLimit();
    if (item.arrival % AHEAD_CHECK == AHEAD_CHECK - 1 && !isPaused && isAhead()) {
      isPaused = true;
      stream.pause();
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
    while (!isStopped && writes == 0 && hasWork()) {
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
    if (isPaused && (policy.isLimited() ? !queue.isFull() && !isAhead() : queue.isHalfEmpty())) {
      isPaused = false;
      stream.resume();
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
    return item.needsAttempt() && !isVoid(item) && !isExpired(item);
  }

  private boolean isExpired(ReaderItem<BodySlice> item) {
    return item.timeToLiveMillis > 0
        && stream.expiry().ageMillis(item.publishedAt) >= item.timeToLiveMillis;
  }

  private boolean isVoid(ReaderItem<BodySlice> item) {
    return item.proof == null
        ? stream.isVoid(item.source)
        : filter.isVoid(item.author, item.proof, handler.topic());
  }

  /** Towards the runner, a call goes by its first item. */
  private void begin(List<ReaderItem<BodySlice>> call) {
    ReaderItem<BodySlice> first = call.get(0);
    if (call.size() == 1 && isVoid(first)) {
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
      return handler.attempt(context, call.stream().map(DurableReader::copyOf).toList());
    }
    ReaderItem<BodySlice> item = call.get(0);
    if (item.wasHandled) {
      return Future.succeededFuture();
    }
    Message<BodySlice> message = item.message;
    if (message != null && item.deadLetter != null) {
      return bookmark.call(new AddLetter(
          message.id(),
          item.first().batch(),
          message.time().toEpochMilli(),
          Bytes.wrap(message.body().toArray()),
          item.deadLetter,
          stream.expiry().ageMillis(item.publishedAt),
          item.author.topic(),
          item.proof != null ? item.proof : filter.proofOf(item.source)));
    }

    Batch source = item.source;
    Letter.Proof proof = item.proof;
    handler
        .voidDelegate()
        .accept(() -> proof == null
            ? stream.isVoid(source)
            : filter.isVoid(item.author, proof, handler.topic()));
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
      tellBreaker(first.authorKey(), first.isProbe, isExpired(first), step.cause());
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

  /** Only what the handler itself has answered says whether it works. */
  private void tellBreaker(
      AuthorKey key, boolean isProbe, boolean isExpired, @Nullable Throwable problem) {
    if (problem == null ? isExpired : ReaderHandler.isUndecodable(problem)) {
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
    item.batchMax = 1;
    if (item.gap != null || status.isRetrying()) {
      backOff(item, backoffMillis(item));
    } else {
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
    long remaining = item.message == null
        ? 0
        : stream.expiry().remainingMillis(item.message.body().toBuffer(), item.publishedAt);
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
      bookmark.logSkip("message " + id + " after " + status.attempts()
          + " failed attempts, and keeps it as a dead letter");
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
    for (Position offset : queue.finish(call)) {
      Future<?> written = bookmark.put(offset);
      if (!written.succeeded()) {
        writes++;
        written.onComplete(end -> context.runOnContext(turn -> offsetWritten(end)));
      }
    }
    runner.finished(first, ids(call));
    compact();
  }

  private void offsetWritten(AsyncResult<?> write) {
    writes--;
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
        || (breaker.isOpen() ? queue.peek() == null : !policy.isLimited() || writes == 0);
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

  /** Looks for dead letters that are to be retried. May be called on any thread. */
  void pollRetries() {
    context.runOnContext(turn -> retrier.poll());
  }

  // Memory.

  /** A message that others have overtaken keeps only its own body, and the proof of its batch. */
  private void compact() {
    if (queue.needsCompaction()) {
      IdentityHashMap<Batch, Letter.@Nullable Proof> proofs = new IdentityHashMap<>();
      queue.compact(item -> {
        if (item.message != null) {
          item.message.body().detach();
        }
        if (item.source != null) {
          item.proof = proofs.computeIfAbsent(item.source, filter::proofOf);
          item.source = null;
        }
      });
    }
  }

  /** Drops the backlog of blocked authors, if others could run. Otherwise it pauses the stream. */
  private void enforceLimit() {
    compact();
    if (queue.isFull() && nextLimit() != null) {
      queue.makeRoom(breaker::holdsBack, freeSlots(), nanoTime.getAsLong());
    }
    if (queue.isFull() && !isPaused) {
      isPaused = true;
      stream.pause();
      limitTimer.arm(
          ReaderQueue.SLOW_NANOS / 1_000_000 + 1,
          () -> context.runOnContext(turn -> recheckLimit()));
    }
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

  /** Redelivers what was dropped. */
  private void scheduleRewind() {
    if (!isRewindScheduled) {
      isRewindScheduled = true;
      after(REWIND_MILLIS, () -> {
        isRewindScheduled = false;
        Map<AuthorTopic, Map<LogId, Position>> rewinds = queue.takeRewinds();
        Map<LogId, Position> from =
            stream.waiting((topic, log) -> rewinds.containsKey(keyOf(topic, log)));
        rewinds.values().forEach(from::putAll);
        stream.readAgain(from);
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
    removeCheck.run();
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
      policy.target().detach(wake);
    });
    return Future.join(stream.cancel(), late.cancel()).mapEmpty();
  }
}
