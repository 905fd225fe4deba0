package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.reader.DispatchPolicy;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.peer.Gap;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Options of a durable reader. By default it starts at the oldest message.
 *
 * <p>By default a failing message is retried forever, so an outage loses nothing. A handler makes a message that can never
 * succeed a {@link DeadLetter} with a {@link MessageRejectedException}. This reader also retries a call that hangs:
 *
 * <pre>{@code
 * ReaderOptions options = new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(30));
 * network.read("orders", "billing", options, order -> book(order));
 * }</pre>
 */
public final class ReaderOptions {

  private @Nullable Consumer<Predicate<Envelope<?>>> expiryDelegate;
  private boolean isFromNow;
  private boolean retriesLate;
  private int maxAttempts = RetryPolicy.UNLIMITED;
  private long backoffMillis = RetryPolicy.DEFAULT_FIRST_BACKOFF_MILLIS;
  private long maxBackoffMillis = RetryPolicy.DEFAULT_MAX_BACKOFF_MILLIS;
  private long timeoutMillis;
  private int concurrency;
  private int maxBatchSize = 500;
  private long maxBatchWaitMillis;
  private long commitMillis;
  private @Nullable BiConsumer<String, Gap> gaps;
  private @Nullable Handler<Message<Envelope<Buffer>>> expiredHandler;
  private Consumer<BooleanSupplier> voidDelegate = check -> {};
  private @Nullable Handler<SyncStatus> statusHandler;
  private @Nullable Handler<Throwable> exceptionHandler;

  /** Creates the defaults. */
  public ReaderOptions() {}

  /** Whether a new reader skips the history. It has no effect once the name has offsets. */
  public ReaderOptions setFromNow(boolean fromNow) {
    isFromNow = fromNow;
    return this;
  }

  /**
   * Sets the handler for gaps: messages that will not be delivered. Called in the author's order.
   */
  public ReaderOptions setGapHandler(Handler<Gap> handler) {
    ArgumentCheck.given(handler, "handler");
    return setTopicGapHandler((topic, gap) -> handler.handle(gap));
  }

  /** Replaces the {@linkplain #setGapHandler gap handler} with one that also gets the gap's topic. */
  public ReaderOptions setTopicGapHandler(BiConsumer<String, Gap> handler) {
    gaps = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /**
   * Sets the handler for messages that are past their {@linkplain Envelope#setTimeToLive time to live}. It is called
   * in place of an attempt, which fails if it throws. Without a handler, they are logged.
   */
  public ReaderOptions setExpiredHandler(Handler<Message<Envelope<Buffer>>> handler) {
    expiredHandler = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /**
   * Sets the handler for errors that stop the reader for now: a failed disk read, or a lost right to read. It keeps its
   * offsets, and continues when it can. Without a handler, they are logged.
   */
  public ReaderOptions setExceptionHandler(Handler<Throwable> handler) {
    exceptionHandler = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /** Sets a handler for the reader's sync status. Called at the start, and with each change. */
  public ReaderOptions setStatusHandler(Handler<SyncStatus> handler) {
    statusHandler = ArgumentCheck.given(handler, "handler");
    return this;
  }

  /**
   * After this many failed attempts a message becomes a {@link DeadLetter}, and the reader
   * continues. By default there is no limit. The count is saved. A crash is an attempt, and a shutdown is none.
   * An outage uses up the attempts of good messages too, so prefer a {@link MessageRejectedException}. That makes a dead
   * letter at once, and so does a failure with {@link FileTransferException.Reason#NOT_FOUND}.
   */
  public ReaderOptions setMaxAttempts(int attempts) {
    if (attempts < 1) {
      throw new IllegalArgumentException("maxAttempts must be at least 1, not " + attempts);
    }
    maxAttempts = attempts;
    return this;
  }

  /** The delay after the first failed attempt. It doubles up to the maximum. The defaults are 1 s and 5 min. */
  public ReaderOptions setBackoff(Duration first, Duration max) {
    long firstMillis = ArgumentCheck.millis(first, "backoff");
    long maxMillis = ArgumentCheck.millis(max, "maximum backoff");
    if (maxMillis < firstMillis) {
      throw new IllegalArgumentException(
          "the maximum backoff must be at least the first one, " + first + ", not " + max);
    }
    backoffMillis = firstMillis;
    maxBackoffMillis = maxMillis;
    return this;
  }

  /**
   * An attempt fails if the future that the handler has returned is not complete after this time.
   * The handler is not interrupted, and its late success does not count. By default there is no timeout.
   */
  public ReaderOptions setHandlerTimeout(Duration timeout) {
    timeoutMillis = ArgumentCheck.millis(timeout, "handler timeout");
    return this;
  }

  /**
   * Whether the handler gets messages that arrive after their gap was reported, out of order. By
   * default they stay {@link DeadLetter}s until they are retried.
   */
  public ReaderOptions setDeliverLate(boolean deliverLate) {
    retriesLate = deliverLate;
    return this;
  }

  /**
   * Runs up to this many handler calls at a time, 1 to 1,024. Order then holds per author and {@linkplain Envelope#setKey key}; an
   * author's messages without a key count as one key. By default {@code read} runs one call for each author, and {@code readBatch} one in all.
   */
  public ReaderOptions setConcurrency(int calls) {
    concurrency = ArgumentCheck.count(calls, DispatchPolicy.CONCURRENCY_MAX, "concurrency");
    return this;
  }

  /** The most messages in one call of a {@linkplain Topic#readBatch batch handler}, 1 to 10,000. The default is 500. */
  public ReaderOptions setMaxBatchSize(int messages) {
    maxBatchSize = ArgumentCheck.count(messages, DispatchPolicy.BATCH_SIZE_MAX, "maxBatchSize");
    return this;
  }

  /** How long a message waits for others to fill its batch. The default is zero: a batch takes what is queued. */
  public ReaderOptions setMaxBatchWait(Duration wait) {
    maxBatchWaitMillis =
        Duration.ZERO.equals(wait) ? 0 : ArgumentCheck.millis(wait, "maximum batch wait");
    return this;
  }

  /**
   * Writes the offsets at this interval, 1 ms to 1 s, and goes on meanwhile. That is faster, but a crash of the process repeats what was
   * handled since the last write: at most 10,000 messages and the running calls. With the default, zero, each offset is written before the next call.
   */
  public ReaderOptions setCommitInterval(Duration interval) {
    long millis =
        Duration.ZERO.equals(interval) ? 0 : ArgumentCheck.millis(interval, "commit interval");
    if (millis > 1_000) {
      throw new IllegalArgumentException(
          "the commit interval must be at most 1 s, at which offsets are fsynced, not " + interval);
    }
    commitMillis = millis;
    return this;
  }

  DispatchPolicy dispatchPolicy(boolean isBatched) {
    return DispatchPolicy.of(isBatched, concurrency, maxBatchSize, maxBatchWaitMillis)
        .withCommitMillis(commitMillis);
  }

  ReaderSettings toSettings() {
    return new ReaderSettings(
        isFromNow,
        retryPolicy(),
        gaps,
        expiredHandler,
        statusHandler,
        exceptionHandler,
        voidDelegate,
        expiryDelegate);
  }

  RetryPolicy retryPolicy() {
    return new RetryPolicy(
        maxAttempts, backoffMillis, maxBackoffMillis, timeoutMillis, retriesLate);
  }

  /** See {@link ReaderSettings#expiryDelegate}. */
  void setExpiryDelegate(Consumer<Predicate<Envelope<?>>> taker) {
    expiryDelegate = taker;
  }

  /** For a handler that may send a message again. Before each attempt it gets a check whether that is void. */
  void setVoidDelegate(Consumer<BooleanSupplier> taker) {
    voidDelegate = taker;
  }
}
