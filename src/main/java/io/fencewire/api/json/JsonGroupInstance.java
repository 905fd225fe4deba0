package io.fencewire.api.json;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.reader.HandlerCrashException;
import io.fencewire.api.reader.ReaderTarget;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BooleanSupplier;

/** One JSON client as an instance of a consumer group. It passes the hub's calls to the client's address. */
final class JsonGroupInstance {
  private static final int IDS_PER_NOTICE = 500;
  private static final long RETRY_MILLIS = 1_000;

  private final Vertx vertx;
  private final ArrayDeque<LogRange> revoked = new ArrayDeque<>();
  private final JsonDelivery delivery;
  private final Runnable onGone;
  private boolean isNotifying;
  private BooleanSupplier endCheck = () -> false;

  /** {@code onGone} runs when a call finds that the client has disconnected. */
  JsonGroupInstance(
      Vertx vertx, JsonBus json, String address, long timeoutMillis, Runnable onGone) {
    this.vertx = vertx;
    this.onGone = onGone;
    this.delivery = new JsonDelivery(vertx, json, address, timeoutMillis, true);
    delivery.setNoticeSender(notice -> json.deliverNotice(address, notice, timeoutMillis));
  }

  /** Takes the check whether the next call has ended. Another instance may then have its messages. */
  void setEndCheck(BooleanSupplier check) {
    endCheck = check;
  }

  Future<Void> deliver(Message<Envelope<Buffer>> message) {
    return send(JsonFormat.messageWithHeaders(message), true, endCheck);
  }

  /** As JSON a batch may have seven times its size. It is then sent in parts, each after the last one's acknowledgement. */
  Future<Void> deliverBatch(List<Message<Envelope<Buffer>>> batch) {
    return sendParts(batch, true, endCheck);
  }

  private Future<Void> sendParts(
      List<Message<Envelope<Buffer>>> batch, boolean isFirst, BooleanSupplier hasEnded) {
    JsonPage page = new JsonPage(batch.size());
    JsonArray part = new JsonArray();
    for (Message<Envelope<Buffer>> message : batch) {
      JsonObject json = JsonFormat.messageWithHeaders(message);
      if (!page.add(json)) {
        break;
      }
      part.add(json);
    }
    List<Message<Envelope<Buffer>>> rest = batch.subList(part.size(), batch.size());
    return send(JsonObject.of("messages", part), isFirst, hasEnded)
        .compose(
            done -> rest.isEmpty() ? Future.succeededFuture() : sendParts(rest, false, hasEnded));
  }

  /** Only a call that has begun waits for its client. Another goes back to the hub, or its timeout would use an attempt. */
  private Future<Void> send(JsonObject body, boolean isFirst, BooleanSupplier hasEnded) {
    return (isFirst ? delivery.offer(body) : delivery.deliverUnless(body, hasEnded))
        .compose(JsonDelivery::acknowledgement, this::failed);
  }

  private Future<Void> failed(Throwable problem) {
    if (JsonBus.code(problem) == JsonBus.CRASHED) {
      onGone.run();
      return Future.failedFuture(new HandlerCrashException());
    }
    if (problem instanceof PermissionDeniedException) { // the part is void
      return Future.failedFuture("the batch has timed out, or lost its hub, before its last part");
    }
    if (NodeBus.isAbsence(problem)) {
      onGone.run();
    }
    return Future.failedFuture(
        isUndelivered(problem)
            ? new ReaderTarget.NotDeliveredException("the client has left, or takes no messages")
            : problem);
  }

  private boolean isUndelivered(Throwable problem) {
    return delivery.isStopped() || NodeBus.isAbsence(problem) || delivery.isHandedBack(problem);
  }

  /** Sends the client an error. It need not reply. */
  Future<?> report(JsonObject error) {
    return delivery
        .deliver(error, () -> error)
        .recover(problem -> isUndelivered(problem) || NodeBus.isTimeout(problem)
            ? Future.succeededFuture()
            : Future.failedFuture(problem));
  }

  /** Sends the ids of revoked messages, a page at a time. Each page is repeated until the client acknowledges it. */
  void sendInvalidated(List<LogRange> messages) {
    revoked.addAll(messages);
    if (!isNotifying) {
      sendNextNotice();
    }
  }

  private void sendNextNotice() {
    JsonArray ids = new JsonArray();
    while (!revoked.isEmpty() && ids.size() < IDS_PER_NOTICE) {
      LogRange next = revoked.remove();
      ids.add(new MessageId(next.log(), next.from()).toString());
      if (next.from() < next.to()) {
        revoked.addFirst(new LogRange(next.log(), next.from() + 1, next.to()));
      }
    }
    isNotifying = !ids.isEmpty();
    if (isNotifying) {
      sendNotice(JsonObject.of("invalidated", ids));
    }
  }

  /** If the client is gone, its next instance gets the whole list. */
  private void sendNotice(JsonObject notice) {
    send(notice, true, () -> false).onComplete(reply -> {
      if (reply.succeeded()) {
        sendNextNotice();
      } else if (!delivery.isStopped()) {
        vertx.setTimer(RETRY_MILLIS, due -> sendNotice(notice));
      }
    });
  }

  /** Sends nothing more. */
  void stop() {
    delivery.stop();
  }
}
