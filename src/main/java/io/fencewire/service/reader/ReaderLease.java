package io.fencewire.service.reader;

import io.fencewire.bus.ReaderOffsets.Bookmark;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.Shareable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hold of a running reader on its name. It may outlive the node, and go on with its next
 * start.
 */
final class ReaderLease implements Bookmark, Shareable {
  private final ReaderRegistry.Key key;
  private final Lock lock;
  private final long generation;
  private volatile Runnable listener = () -> {};
  private volatile ReaderRegistry readers;
  private volatile ReaderStore store;
  private Future<?> written = Future.succeededFuture();
  private @Nullable List<Attempts.Count> counts;
  private long earlierRevocations;
  private boolean hasMoved;
  private boolean isReleased;

  ReaderLease(ReaderRegistry readers, ReaderRegistry.Key key, ReaderStore store, Lock lock) {
    this.readers = readers;
    this.key = key;
    this.store = store;
    this.lock = lock;
    this.generation = store.query(ReaderState::generation);
    store.opened();
    readers.addLease(key, this);
  }

  /** Blocks, but not under the lock that the reader needs. */
  void moveTo(ReaderRegistry restarted) throws IOException {
    long now = restarted.steadyMillis();
    ReaderStore old = store;
    long oldNow = readers.steadyMillis();
    ReaderStore next = restarted.create(old.progress(oldNow));
    synchronized (this) {
      next.merge(old.progress(oldNow), now);
      earlierRevocations += old.revocationCount();
      old.query(ReaderState::calls).forEach(end -> next.beginCall(generation, end));
      store = next;
      readers = restarted;
      hasMoved = true;
      List<Attempts.Count> current = counts;
      if (current != null && !isReleased) {
        next.changeAttempts(generation, saved -> saved.with(current));
      }
    }
    old.writeOffsets(); // so that none of them lands on a newer one
    next.writeOffsets();
  }

  @Override
  public synchronized ReaderPosition position() {
    return store.query(state -> state.position(readers.steadyMillis()));
  }

  @Override
  public synchronized void moveStart(Position start) {
    store.moveStart(generation, start);
  }

  @Override
  public synchronized void foundStart() {
    store.dropSavedAge();
  }

  @Override
  public synchronized void put(Position offset) {
    store.put(generation, offset);
  }

  /** A reader with few messages would gain nothing by a write on its own thread, so it does not risk that. */
  @Override
  public Future<?> write(boolean mayBlock) {
    ReaderStore current = store;
    if (mayBlock && !isNodeClosed() && current.isBusy()) {
      current.writeOffsets(); // without this lease's lock, which the node needs
      return Future.succeededFuture();
    }
    synchronized (this) {
      written = readers.writeOffsets(store);
      return written;
    }
  }

  @Override
  public synchronized void beginCall(Position next) {
    store.beginCall(generation, next);
  }

  @Override
  public synchronized long revocationCount() {
    return earlierRevocations + store.revocationCount();
  }

  @Override
  public synchronized void finish(List<MessageId> ids) {
    store.finish(generation, ids);
  }

  @Override
  public synchronized List<LogRange> finished() {
    return store.query(ReaderState::finished);
  }

  @Override
  public synchronized void skip(Gap gap, @Nullable LogRange batches) {
    readers.skip(store, generation, List.of(gap), batches == null ? List.of() : List.of(batches));
    readers.save(store);
  }

  @Override
  public synchronized Future<?> saveAttempts(List<Attempts.Count> next) {
    counts = next;
    return isReleased || readers.isClosed()
        ? Future.succeededFuture()
        : readers.attempts().change(store, generation, saved -> saved.with(next));
  }

  @Override
  public boolean isNodeClosed() {
    return readers.isClosed();
  }

  /** A restarted node moves its leases before its other parts run. */
  @Override
  public synchronized boolean isNodeDown() {
    return readers.isNodeDown() || (hasMoved && readers.isStarting());
  }

  @Override
  public synchronized void logSkip(String messages) {
    readers.logSkip(store, messages);
  }

  @Override
  public synchronized Future<ReaderMessage> call(ReaderCommand command) {
    ReaderMessage reply = readers.commands().executeRunning(store, command);
    if (isStale()) {
      readers.runLater(listener);
    }
    return Future.succeededFuture(reply);
  }

  @Override
  public synchronized boolean isStale() {
    return generation != store.runningGeneration();
  }

  @Override
  public void onChange(Runnable changeListener) {
    listener = changeListener;
  }

  /** Tells the reader that it may have been moved, or have a retry. */
  void changed() {
    listener.run();
  }

  @Override
  public synchronized Future<Void> close() {
    isReleased = true;
    Future<?> stopped = readers.attempts().change(store, generation, this::stopped);
    readers.removeLease(key, this);
    lock.release();
    return Future.join(store.hasQueuedOffsets() ? write(false) : written, stopped)
        .mapEmpty();
  }

  /** A reader that has saved nothing leaves the record of an earlier crash. */
  private Attempts stopped(Attempts saved) {
    return counts == null ? saved : saved.stopped();
  }

  synchronized void nodeStops() {
    store.changeAttempts(generation, this::stopped);
  }
}
