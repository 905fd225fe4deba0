package io.fencewire.bus;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.Shareable;
import java.util.function.Function;

/**
 * Checks a request's deadline after the queue of a JSON consumer in this JVM. It sees every message of the event bus, so it is
 * installed only while such requests are in flight. Thread-safe.
 */
final class JsonDeadlineInterceptor implements Handler<DeliveryContext<Object>>, Shareable {
  /** The field that tells a consumer how long the caller still waits. */
  static final String FIELD = "remainingMillis";

  private static final String NAME = JsonDeadlineInterceptor.class.getName();
  private static final String HEADER = "fencewire-deadline";

  private final Vertx vertx;
  private final RuntimeEnvironment environment;
  // A header without this prefix has a time of another JVM's clock.
  private final String prefix;
  private int inFlight;

  private JsonDeadlineInterceptor(Vertx vertx) {
    this.vertx = vertx;
    this.environment = RuntimeEnvironment.of(vertx);
    this.prefix = Long.toHexString(environment.random().nextLong()) + "/";
  }

  static JsonDeadlineInterceptor of(Vertx vertx) {
    return vertx
        .sharedData()
        .<String, JsonDeadlineInterceptor>getLocalMap(NAME)
        .computeIfAbsent(NAME, none -> new JsonDeadlineInterceptor(vertx));
  }

  /** Sends a request that no consumer in this JVM gets after so many milliseconds. */
  <T> Future<T> send(
      long millis, DeliveryOptions options, Function<DeliveryOptions, Future<T>> request) {
    long end = environment.elapsedNanos() + millis * 1_000_000;
    count(1);
    return Future.succeededFuture(options.addHeader(HEADER, prefix + end))
        .compose(request)
        .andThen(answered -> count(-1));
  }

  private synchronized void count(int change) {
    inFlight += change;
    if (inFlight == 0) {
      vertx.eventBus().removeInboundInterceptor(this);
    } else if (inFlight == 1 && change > 0) {
      vertx.eventBus().addInboundInterceptor(this);
    }
  }

  /** Vert.x calls it on the consumer's context, directly before the consumer. */
  @Override
  public void handle(DeliveryContext<Object> delivery) {
    Message<Object> message = delivery.message();
    String header = message.headers().get(HEADER);
    if (header != null
        && header.startsWith(prefix)
        && message.body() instanceof JsonObject request) {
      long millis = (Long.parseLong(header.substring(prefix.length())) - environment.elapsedNanos())
          / 1_000_000;
      if (millis <= 0) {
        message.fail(
            NodeBus.BUSY, "the request's deadline has passed in the queue of its consumer");
        return;
      }
      request.put(FIELD, millis);
    }
    delivery.next();
  }
}
