package io.fencewire.api.json;

import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.reader.ReaderTarget;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to the JSON consumer at one address. A message that a bridge hands back is sent
 * again. So is the first one while there is no consumer yet: a client may learn the address from
 * the reply to its command.
 */
final class JsonDelivery {
  /** The default timeout of a consumer's reply. */
  static final long TIMEOUT_MILLIS = 600_000;

  private static final long REGISTER_NANOS = 10_000_000_000L;
  private static final long RETRY_MILLIS = 50;

  private final Vertx vertx;
  private final JsonBus json;
  private final String address;
  private final long timeoutMillis;
  private final LongSupplier nanoTime;
  private final long startedAt;
  private final boolean countsCrashes;
  private Function<JsonObject, Future<Object>> noticeSender;
  private Predicate<Envelope<?>> expiryCheck = envelope -> false;
  private BooleanSupplier voidCheck = () -> false;
  private boolean hasConsumer;
  private boolean isStopped;

  /** With {@code countsCrashes}, a client's crash fails its messages. */
  JsonDelivery(
      Vertx vertx, JsonBus json, String address, long timeoutMillis, boolean countsCrashes) {

    this.countsCrashes = countsCrashes;
    this.vertx = vertx;
    this.json = json;
    this.address = address;
    this.timeoutMillis = timeoutMillis;
    this.nanoTime = RuntimeEnvironment.of(vertx).nanoTime();
    this.startedAt = nanoTime.getAsLong();
    this.noticeSender = notice -> json.deliver(address, notice, timeoutMillis);
  }

  /** By default, a notice of expiry is sent like a message. */
  void setNoticeSender(Function<JsonObject, Future<Object>> sender) {
    noticeSender = sender;
  }

  /** Takes the check for the next message. */
  void setExpiryCheck(Predicate<Envelope<?>> check) {
    expiryCheck = check;
  }

  /** Takes the check whether the next message to be delivered has become void. */
  void setVoidCheck(BooleanSupplier check) {
    voidCheck = check;
  }

  /** Gives the notice for the current message once that has expired, and null until then. */
  Supplier<@Nullable JsonObject> expiryOf(Message<Envelope<Buffer>> message) {
    Predicate<Envelope<?>> check = expiryCheck;
    return message.body().timeToLive() == null
        ? () -> null
        : () -> check.test(message.body()) ? JsonFormat.expired(message) : null;
  }

  /** Completes with the consumer's reply. Any reply to a notice of expiry acknowledges it. A void message fails as denied. */
  Future<Object> deliver(JsonObject message, Supplier<@Nullable JsonObject> expiry) {
    Promise<Object> reply = Promise.promise();
    attempt(message, voidCheck, expiry, nanoTime.getAsLong(), reply);
    return reply.future();
  }

  /** Like {@link #deliver}, with its own check whether the message is void. */
  Future<Object> deliverUnless(JsonObject message, BooleanSupplier isVoid) {
    return Future.future(
        reply -> attempt(message, isVoid, () -> null, nanoTime.getAsLong(), reply));
  }

  /** Sends a message once, for a caller that can give it to another consumer. A handed-back one fails after a delay. */
  Future<Object> offer(JsonObject message) {
    if (isStopped) {
      return Future.failedFuture("the consumer of " + address + " was cancelled");
    }
    return json.deliver(address, message, timeoutMillis)
        .andThen(this::noteConsumer)
        .recover(problem ->
            isHandedBack(problem) || (NodeBus.isAbsence(problem) && isAwaitingConsumer())
                ? Future.future(later -> vertx.setTimer(
                    RETRY_MILLIS,
                    due -> later.fail(new ReaderTarget.NotDeliveredException(
                        "the consumer has not taken the message"))))
                : Future.failedFuture(problem));
  }

  private void attempt(
      JsonObject message,
      BooleanSupplier isVoid,
      Supplier<@Nullable JsonObject> expiry,
      long since,
      Promise<Object> reply) {
    if (isStopped) {
      reply.fail("the consumer of " + address + " was cancelled");
      return;
    }
    if (isVoid.getAsBoolean()) {
      reply.fail(ApiAccess.get().permissionDenied("the message was revoked"));
      return;
    }
    JsonObject notice = expiry.get();
    Future<Object> sent =
        notice == null ? json.deliver(address, message, timeoutMillis) : noticeSender.apply(notice);
    sent.onComplete(result -> {
      noteConsumer(result);
      if (result.failed() && mayRetry(result.cause(), since)) {
        vertx.setTimer(
            RETRY_MILLIS,
            due -> attempt(message, isVoid, notice == null ? expiry : () -> notice, since, reply));
      } else if (notice != null && result.succeeded()) {
        reply.complete(new JsonObject());
      } else {
        reply.handle(result);
      }
    });
  }

  private void noteConsumer(AsyncResult<?> result) {
    hasConsumer |= result.succeeded() || !NodeBus.isAbsence(result.cause());
  }

  /** Whether the client still has time to register. */
  private boolean isAwaitingConsumer() {
    return !hasConsumer && nanoTime.getAsLong() - startedAt < REGISTER_NANOS;
  }

  private boolean mayRetry(Throwable problem, long since) {
    long now = nanoTime.getAsLong();
    if (NodeBus.isAbsence(problem)) {
      return isAwaitingConsumer();
    }
    return isHandedBack(problem) && (now - since) / 1_000_000 < timeoutMillis;
  }

  /** Whether this failure of a message is no attempt of its consumer. */
  boolean isHandedBack(Throwable problem) {
    int code = JsonBus.code(problem);
    return code == JsonBus.GONE
        || (code == JsonBus.CRASHED && !countsCrashes)
        || code == NodeBus.BUSY
        || NodeBus.isDiscarded(problem);
  }

  /** Fails unless this reply acknowledges a message. The field {@code reject}, a text or true, makes the failure final. */
  static Future<Void> acknowledgement(@Nullable Object reply) {
    Object rejection = reply instanceof JsonObject fields ? fields.getValue("reject") : null;
    if (rejection instanceof String || Boolean.TRUE.equals(rejection)) {
      return Future.failedFuture(new MessageRejectedException(
          rejection instanceof String why ? why : "the reply was " + reply));
    }
    return reply instanceof JsonObject body && body.isEmpty()
        ? Future.succeededFuture()
        : Future.failedFuture(
            "the reader did not acknowledge the message with {}; it replied: " + reply);
  }

  boolean isStopped() {
    return isStopped;
  }

  /** Sends nothing more. */
  void stop() {
    isStopped = true;
  }
}
