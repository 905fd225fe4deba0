package io.fencewire.api;

import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A named subscription of one JSON consumer, with backpressure. It pauses while a window of messages
 * is unacknowledged. The rest stays in the node's cache, and what that evicts becomes a gap.
 */
final class JsonSubscription {
  /** A smaller message counts as this much of the window. */
  private static final int MESSAGE_BYTES_MIN = 1024;

  private final MessageStream<Buffer> stream;
  private final int windowBytes;
  private final JsonDelivery delivery;
  private final Consumer<Throwable> onFailure;
  private final ArrayDeque<Pending> unsent = new ArrayDeque<>();
  private int unacknowledgedBytes;

  // Until the first reply, one message is in flight: a retry must not change the order.
  private boolean hasReply;

  private record Pending(JsonObject json, int bytes) {}

  /**
   * Starts it.
   *
   * @param onFailure learns that the consumer is gone, or does not reply
   */
  JsonSubscription(
      PeerNetwork network,
      String topic,
      int windowBytes,
      Function<Message<Buffer>, JsonObject> toJson,
      JsonDelivery delivery,
      Consumer<Throwable> onFailure) {
    this.windowBytes = windowBytes;
    this.delivery = delivery;
    this.onFailure = onFailure;
    this.stream = network.subscribe(topic);
    stream.setCredit(windowBytes);
    stream.gapHandler(gap -> add(JsonCommands.gap(topic, gap), 0));
    stream.handler(message -> add(toJson.apply(message), message.body().length()));
  }

  private void add(JsonObject json, int bytes) {
    unsent.add(new Pending(json, Math.max(MESSAGE_BYTES_MIN, bytes)));
    send();
  }

  private void send() {
    while (!unsent.isEmpty() && hasRoom()) {
      Pending next = unsent.remove();
      int bytes = next.bytes;
      unacknowledgedBytes += bytes;
      delivery.deliver(next.json).onComplete(reply -> replied(reply, bytes));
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
    if (reply.failed()) {
      onFailure.accept(reply.cause());
    } else {
      hasReply = true;
      unacknowledgedBytes -= bytes;
      send();
    }
  }

  Future<Void> cancel() {
    delivery.stop();
    unsent.clear();
    return stream.cancel();
  }
}
