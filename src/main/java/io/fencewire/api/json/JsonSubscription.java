package io.fencewire.api.json;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.api.subscription.MessageSubscription;
import io.fencewire.protocol.wire.Batch;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A named subscription of one JSON consumer, with backpressure. It pauses while a window of messages
 * is unacknowledged. The rest stays in the node's cache, and what that evicts becomes a gap.
 */
final class JsonSubscription {
  /** A smaller message counts as this much of the window. */
  private static final int MESSAGE_BYTES_MIN = 1024;

  private final MessageSubscription<Envelope<Buffer>> stream;
  private final String topic;
  private final int windowBytes;
  private final JsonDelivery delivery;
  private final Consumer<Throwable> onFailure;
  private final ArrayDeque<Pending> unsent = new ArrayDeque<>();
  private int unacknowledgedBytes;

  // Until the first reply, one message is in flight: a retry must not change the order.
  private boolean hasReply;

  private record Pending(
      JsonObject json,
      Supplier<@Nullable JsonObject> expiry,
      @Nullable Batch source,
      int bytes) {}

  /**
   * Starts it.
   *
   * @param onFailure learns that the consumer is gone, or does not reply
   */
  JsonSubscription(
      JsonPort port,
      String topic,
      int windowBytes,
      Function<Message<Envelope<Buffer>>, JsonObject> toJson,
      JsonDelivery delivery,
      Handler<Throwable> onReadError,
      Consumer<Throwable> onFailure) {
    this.topic = topic;
    this.windowBytes = windowBytes;
    this.delivery = delivery;
    this.onFailure = onFailure;
    this.stream = port.subscriptions()
        .open(topic, null, EnvelopeCodec.ENVELOPES)
        .delegateExpiry(delivery::setExpiryCheck);
    stream.exceptionHandler(onReadError);
    stream.setCredit(windowBytes);
    stream.topicGapHandler(
        (gapTopic, gap) -> add(JsonFormat.gap(gapTopic, gap), () -> null, null, 0));
    stream.handler(message -> add(
        toJson.apply(message), delivery.expiryOf(message), stream.source(), size(message.body())));
  }

  private static int size(Envelope<Buffer> envelope) {
    int size = envelope.value().length();
    for (Map.Entry<String, String> header : ApiAccess.get().headersToSend(envelope)) {
      size += header.getKey().length() + header.getValue().length();
    }
    return size;
  }

  private void add(
      JsonObject json, Supplier<@Nullable JsonObject> expiry, @Nullable Batch source, int bytes) {
    unsent.add(new Pending(json, expiry, source, Math.max(MESSAGE_BYTES_MIN, bytes)));
    send();
  }

  private void send() {
    while (!unsent.isEmpty() && hasRoom()) {
      Pending next = unsent.remove();
      int bytes = next.bytes;
      unacknowledgedBytes += bytes;
      delivery.setVoidCheck(() -> stream.isVoid(next.source));
      delivery.deliver(next.json, next.expiry).onComplete(reply -> replied(reply, bytes));
    }
    if (hasRoom()) {
      stream.resume();
    } else {
      stream.pause();
    }
  }

  private boolean hasRoom() {
    return unacknowledgedBytes < (hasReply ? windowBytes : 1);
  }

  private void replied(AsyncResult<Object> reply, int bytes) {
    if (reply.failed() && !(reply.cause() instanceof PermissionDeniedException)) {
      onFailure.accept(reply.cause());
    } else {
      hasReply |= reply.succeeded();
      unacknowledgedBytes -= bytes;
      send();
    }
  }

  String topic() {
    return topic;
  }

  Future<Void> cancel() {
    delivery.stop();
    unsent.clear();
    return stream.cancel();
  }
}
