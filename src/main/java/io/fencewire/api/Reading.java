package io.fencewire.api;

import io.fencewire.peer.Gap;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;

/** The old name of {@link ReaderOptions}; use that in new code. */
public final class Reading extends ReaderOptions {
  // A subclass, so that no call of an overload is ambiguous, not even with null.

  /** Creates the defaults. */
  public Reading() {}

  @Override
  public Reading setFromNow(boolean fromNow) {
    super.setFromNow(fromNow);
    return this;
  }

  @Override
  public Reading setGapHandler(Handler<Gap> handler) {
    super.setGapHandler(handler);
    return this;
  }

  @Override
  public Reading setStatusHandler(Handler<SyncStatus> handler) {
    super.setStatusHandler(handler);
    return this;
  }

  @Override
  public Reading setMaxAttempts(int attempts) {
    super.setMaxAttempts(attempts);
    return this;
  }

  @Override
  public Reading setBackoff(Duration first, Duration max) {
    super.setBackoff(first, max);
    return this;
  }

  @Override
  public Reading setHandlerTimeout(Duration timeout) {
    super.setHandlerTimeout(timeout);
    return this;
  }

  @Override
  public Reading setDeliverLate(boolean deliverLate) {
    super.setDeliverLate(deliverLate);
    return this;
  }

  @Override
  public Reading setExpiredHandler(Handler<Message<Envelope<Buffer>>> handler) {
    super.setExpiredHandler(handler);
    return this;
  }

  @Override
  public Reading setConcurrency(int calls) {
    super.setConcurrency(calls);
    return this;
  }

  @Override
  public Reading setMaxBatchSize(int messages) {
    super.setMaxBatchSize(messages);
    return this;
  }

  @Override
  public Reading setMaxBatchWait(Duration wait) {
    super.setMaxBatchWait(wait);
    return this;
  }

  @Override
  public Reading setExceptionHandler(Handler<Throwable> handler) {
    super.setExceptionHandler(handler);
    return this;
  }

  @Override
  public Reading setCommitInterval(Duration interval) {
    super.setCommitInterval(interval);
    return this;
  }
}
