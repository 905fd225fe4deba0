package io.fencewire.api.reader;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.peer.Gap;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The values of a {@link ReaderOptions} when a reader starts, except those of its {@link DispatchPolicy}.
 *
 * @param voidDelegate before each attempt it gets a check whether the message is void
 * @param expiryDelegate see {@link MessageSubscription#delegateExpiry}
 */
public record ReaderSettings(
    boolean isFromNow,
    RetryPolicy retryPolicy,
    @Nullable BiConsumer<String, Gap> gaps,
    @Nullable Handler<Message<Envelope<Buffer>>> expiredHandler,
    @Nullable Handler<SyncStatus> statusHandler,
    @Nullable Handler<Throwable> exceptionHandler,
    Consumer<BooleanSupplier> voidDelegate,
    @Nullable Consumer<Predicate<Envelope<?>>> expiryDelegate) {
  /**
   * Those of a group with standby hubs. Its hubs decide together where it begins. A late message may have waited at
   * another hub, and is delivered.
   */
  public ReaderSettings withStandbys() {
    RetryPolicy retries = new RetryPolicy(
        retryPolicy.maxAttempts(),
        retryPolicy.firstBackoffMillis(),
        retryPolicy.maxBackoffMillis(),
        retryPolicy.timeoutMillis(),
        true);
    return new ReaderSettings(
        false,
        retries,
        gaps,
        expiredHandler,
        statusHandler,
        exceptionHandler,
        voidDelegate,
        expiryDelegate);
  }
}
