package io.fencewire.bus;

import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.CursorOptions;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderCommand.Commit;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.Committed;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.Gap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Lock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lease of a reader whose node runs in another JVM. It has one request in flight, and the next
 * one carries all offsets since. After a failure it sends nothing more: an offset must not pass a
 * gap or a dead letter that the node may lack. Thread-safe.
 */
final class RemoteReaderLease implements ReaderOffsets.Bookmark {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteReaderLease.class);

  /** An idle reader commits at this interval, and so learns of seeks and retries. */
  private static final long POLL_MILLIS = 500;

  private final Vertx vertx;
  private final NodeBus bus;
  private final Context context;
  private final Function<ReaderCommand, Future<ReaderMessage>> node;
  private final ReaderPosition opened;
  private final long askedAt;
  private final Lock lock;
  private final Map<LogId, Position> starts = new LinkedHashMap<>();
  private final Map<LogId, Position> offsets = new LinkedHashMap<>();
  private final List<Gap> gaps = new ArrayList<>();
  private final List<LogRange> missed = new ArrayList<>();
  private final List<String> skips = new ArrayList<>();
  private Future<?> lastRequest = Future.succeededFuture(); // only used on the context
  private @Nullable Attempts attempts;
  private Future<?> lastCommit = Future.succeededFuture();
  private volatile boolean isNodeDown;
  private volatile long revocationCount;
  private boolean isCommitQueued;
  private boolean isClosed;
  private long timer = -1;
  private volatile boolean isStale;
  private volatile Runnable listener = () -> {};

  /**
   * To be made on a context that outlives the reader's verticle.
   *
   * @param askedAt when the position was asked for, in nanoseconds
   */
  RemoteReaderLease(
      Vertx vertx,
      NodeBus bus,
      Function<ReaderCommand, Future<ReaderMessage>> node,
      ReaderPosition opened,
      long askedAt,
      Lock lock) {
    this.vertx = vertx;
    this.bus = bus;
    this.context = vertx.getOrCreateContext();
    this.node = node;
    this.opened = opened;
    this.askedAt = askedAt;
    this.lock = lock;
  }

  synchronized RemoteReaderLease start() {
    timer = vertx.setPeriodic(POLL_MILLIS, due -> queueCommit());
    return this;
  }

  /** The reply's transit time makes the start slightly early, never late. */
  @Override
  public ReaderPosition position() {
    long elapsed = (RuntimeEnvironment.of(vertx).nanoTime().getAsLong() - askedAt) / 1_000_000 + 1;
    CursorOptions start = opened.start();
    return new ReaderPosition(
        opened.generation(),
        start.startingAt(start.ageMax() < 0 ? -1 : start.ageMax() + elapsed, start.starts()),
        opened.offsets(),
        opened.attempts());
  }

  @Override
  public synchronized void moveStart(Position start) {
    starts.put(start.log(), start);
    queueCommit();
  }

  @Override
  public synchronized void skip(Gap gap, @Nullable LogRange batches) {
    gaps.add(gap);
    if (batches != null) {
      missed.add(batches);
    }
    queueCommit();
  }

  @Override
  public synchronized void put(Position offset) {
    offsets.put(offset.log(), offset);
    queueCommit();
  }

  @Override
  public synchronized Future<?> saveAttempts(List<Attempts.Count> counts) {
    attempts = Attempts.NONE.with(counts);
    queueCommit();
    return lastCommit;
  }

  @Override
  public boolean isNodeDown() {
    return isNodeDown;
  }

  @Override
  public synchronized void logSkip(String messages) {
    skips.add(messages);
    queueCommit();
  }

  @Override
  public Future<ReaderMessage> call(ReaderCommand command) {
    return queue(() -> command);
  }

  @Override
  public boolean isStale() {
    return isStale;
  }

  @Override
  public void onChange(Runnable changeListener) {
    listener = changeListener;
  }

  /** If the last commit fails, its messages are delivered again. */
  @Override
  public synchronized Future<Void> close() {
    isClosed = true;
    vertx.cancelTimer(timer);
    return queue(() -> takeCommit(true)).transform(end -> {
      lock.release();
      return Future.succeededFuture();
    });
  }

  private synchronized void queueCommit() {
    if (!isCommitQueued && !isClosed) {
      isCommitQueued = true;
      lastCommit = queue(() -> takeCommit(false)).onSuccess(reply -> committed((Committed) reply));
    }
  }

  private synchronized Commit takeCommit(boolean isLast) {
    Commit commit = new Commit(
        opened.generation(),
        List.copyOf(starts.values()),
        List.copyOf(gaps),
        List.copyOf(missed),
        List.copyOf(offsets.values()),
        List.copyOf(skips),
        isLast,
        attempts);
    attempts = null;
    List.of(starts.values(), offsets.values(), gaps, missed, skips).forEach(one -> one.clear());
    isCommitQueued = false;
    return commit;
  }

  @Override
  public long revocationCount() {
    return revocationCount;
  }

  private void committed(Committed reply) {
    isNodeDown = reply.isNodeDown();
    if (reply.generation() != opened.generation()) {
      isStale = true;
    }
    boolean hasRevocations = revocationCount != reply.revocationCount();
    revocationCount = reply.revocationCount();
    if (isStale || reply.hasRetries() || hasRevocations) {
      listener.run();
    }
  }

  private Future<ReaderMessage> queue(Supplier<ReaderCommand> command) {
    Promise<ReaderMessage> reply = VertxInternals.promise(context);
    bus.run(
        context,
        () -> lastRequest = FutureLoops.inNewTask(context, lastRequest)
            .compose(before -> node.apply(command.get()).onFailure(this::failed))
            .onComplete(reply));
    return reply.future();
  }

  private void failed(Throwable problem) {
    LOG.warn(
        "Restarting a reader: the request to the JVM of node '{}' that stores its offsets failed: {}",
        bus.addresses().node(),
        problem.toString());
    isStale = true;
    listener.run();
  }
}
