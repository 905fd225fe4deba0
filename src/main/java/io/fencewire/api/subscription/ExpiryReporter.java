package io.fencewire.api.subscription;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.client.LogText;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a message is past its time to live, and reports it. Each stream has one. */
public final class ExpiryReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ExpiryReporter.class);

  private static final long LOG_NANOS = 60_000_000_000L;

  private final String node;
  private final LongSupplier elapsedNanos;
  private final Runnable counter;
  private volatile @Nullable Handler<Message<Envelope<Buffer>>> handler;
  private @Nullable Consumer<Predicate<Envelope<?>>> delegate;
  private long loggedAt;
  private long count;

  ExpiryReporter(String node, LongSupplier elapsedNanos, Runnable counter) {
    this.node = node;
    this.elapsedNanos = elapsedNanos;
    this.counter = counter;
    this.loggedAt = elapsedNanos.getAsLong() - LOG_NANOS;
  }

  void setHandler(@Nullable Handler<Message<Envelope<Buffer>>> next) {
    handler = next;
  }

  /** The age of a message that was published at this time of a clock that counts sleep. */
  public long ageMillis(long publishedAt) {
    return Math.max(0, elapsedNanos.getAsLong() - publishedAt) / 1_000_000;
  }

  /** For how long a message may still be handled. Without a time to live, no clock is read. */
  public long remainingMillis(Buffer body, long publishedAt) {
    EnvelopeFormat.Head head = EnvelopeCodec.head(body);
    long millis = head.size() == 0
        ? 0
        : EnvelopeFormat.timeToLiveMillis(head.get(EnvelopeFormat.TIME_TO_LIVE));
    return millis == 0 ? Long.MAX_VALUE : millis - ageMillis(publishedAt);
  }

  /** Tells a decoded body its age, if it is an envelope, for {@link Envelope#remainingTimeToLive}. */
  public void markAge(@Nullable Object body, long publishedAt) {
    if (body instanceof Envelope<?> envelope) {
      ApiAccess.get().setAge(envelope, () -> ageMillis(publishedAt));
    }
  }

  /** Leaves the checks to a consumer that may send a message again. It gets a check just before each message. */
  void setDelegate(@Nullable Consumer<Predicate<Envelope<?>>> taker) {
    delegate = taker;
  }

  /** Whether a message is to be reported and not handled. */
  public boolean isExpired(Buffer body, long publishedAt) {
    if (delegate == null) {
      return remainingMillis(body, publishedAt) <= 0;
    }
    delegate.accept(envelope -> {
      Duration time = envelope.timeToLive();
      boolean isExpired = time != null && ageMillis(publishedAt) >= time.toMillis();
      if (isExpired) {
        counter.run();
      }
      return isExpired;
    });
    return false;
  }

  /** Counts an expired message, and tells the handler or else the log. Throws what the handler throws. */
  public void report(Message<Buffer> message) {
    counter.run();
    count++;
    Handler<Message<Envelope<Buffer>>> taker = handler;
    if (taker != null) {
      taker.handle(new Message<>(
          message.id(),
          message.topic(),
          message.time(),
          EnvelopeCodec.ENVELOPES.decode(message.body())));
    } else if (elapsedNanos.getAsLong() - loggedAt >= LOG_NANOS) {
      loggedAt = elapsedNanos.getAsLong();
      LOG.warn(
          "{}: message {} of '{}' is past its time to live. Its consumer has no expired handler, and has skipped {} so far",
          node,
          message.id(),
          LogText.printable(message.topic()),
          count);
    }
  }
}
