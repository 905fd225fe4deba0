package io.fencewire.api.bridge;

import io.fencewire.api.EventBusBridgeOptions;
import io.vertx.core.eventbus.DeliveryOptions;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The values of an {@link EventBusBridgeOptions} when a bridge starts.
 *
 * @param timeout null if none was set
 */
public record BridgeSettings(
    Set<String> inbound,
    Set<String> outbound,
    EventBusFormat format,
    @Nullable Duration timeout,
    long maxQueuedBytes,
    BiConsumer<String, Throwable> lossHandler) {
  /** Just under a caller's default, so that it learns the cause. */
  static final Duration DEFAULT_TIMEOUT =
      Duration.ofMillis(DeliveryOptions.DEFAULT_TIMEOUT).minusSeconds(1);

  /** The timeout of a message, given that of its sender if it is known. */
  Duration timeout(@Nullable Duration ofSender) {
    if (ofSender == null) {
      return Objects.requireNonNullElse(timeout, DEFAULT_TIMEOUT);
    }
    Duration limit = Objects.requireNonNullElse(timeout, Duration.ofHours(1));
    return ofSender.compareTo(limit) < 0 ? ofSender : limit;
  }
}
