package io.fencewire.bus;

import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads what the event bus shows neither to consumers nor to interceptors. It needs reflection, so on
 * the module path the application must open {@link #PACKAGE}. Otherwise each method finds nothing.
 */
public final class EventBusInternals {
  /** The package of Vert.x that is read. */
  public static final String PACKAGE = "io.vertx.core.eventbus.impl";

  private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
    @Override
    protected Map<String, Field> computeValue(Class<?> type) {
      Map<String, Field> fields = new HashMap<>();
      for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
        for (Field field : owner.getDeclaredFields()) {
          if (field.trySetAccessible()) {
            fields.putIfAbsent(field.getName(), field);
          }
        }
      }
      return fields;
    }
  };

  private EventBusInternals() {}

  /**
   * A call of {@code send}, {@code request} or {@code publish}, in an outbound interceptor.
   *
   * @param outcome fails the request or the {@code write}, in place of the delivery
   */
  public record BusCall(Message<?> message, DeliveryOptions options, Promise<?> outcome) {
    /** Sets a header on a copy of the headers. The original belongs to the caller's options. */
    public void setHeader(String name, String value) {
      write(
          message,
          "headers",
          MultiMap.caseInsensitiveMultiMap().addAll(message.headers()).set(name, value));
    }

    /** Makes {@code write} return this result. False unless a consumer has just got the message. */
    public boolean replaceWriteResult(Promise<Void> result) {
      return read(outcome, "writePromise") instanceof Promise<?> written
          && written.future().succeeded()
          && write(outcome, "writePromise", result);
    }
  }

  /** The call behind an outbound delivery, or null if it is hidden. */
  public static @Nullable BusCall call(DeliveryContext<?> delivery) {
    // In Vert.x 5.0 the delivery is the call. Later it has a method reference to it.
    Object call =
        delivery instanceof Promise ? delivery : read(read(delivery, "dispatch"), "arg$1");
    return call instanceof Promise<?> outcome
            && read(call, "options") instanceof DeliveryOptions options
        ? new BusCall(delivery.message(), options, outcome)
        : null;
  }

  /** The timeout of an open request of this JVM, or null. */
  public static @Nullable Duration timeout(Vertx vertx, String replyAddress) {
    for (Object consumer : consumers(vertx, replyAddress)) {
      if (read(read(consumer, "handler"), "timeout") instanceof Long millis) {
        return Duration.ofMillis(millis);
      }
    }
    return null;
  }

  /**
   * Advances the round robin of an address, so that the next send misses this verticle's consumer.
   * The caller must exclude other sends meanwhile.
   *
   * @return false if this JVM has no other consumer
   */
  public static boolean skipConsumer(Context verticle, String address) {
    Iterable<?> consumers = consumers(verticle.owner(), address);
    long count = StreamSupport.stream(consumers.spliterator(), false).count();
    if (consumers instanceof Iterator<?> cycle) {
      for (long tried = 0; tried < count; tried++) {
        if (read(cycle.next(), "context") instanceof Context next
            && !verticle.deploymentID().equals(next.deploymentID())) {
          for (long step = 1; step < count; step++) {
            cycle.next(); // it can't step back, so it goes round
          }
          return true;
        }
      }
    }
    return false;
  }

  private static Iterable<?> consumers(Vertx vertx, String address) {
    return read(vertx.eventBus(), "handlerMap") instanceof Map<?, ?> all
            && all.get(address) instanceof Iterable<?> consumers
        ? consumers
        : List.of();
  }

  private static @Nullable Object read(@Nullable Object owner, String name) {
    Field field = owner == null ? null : FIELDS.get(owner.getClass()).get(name);
    try {
      return field == null ? null : field.get(owner);
    } catch (IllegalAccessException hidden) {
      return null;
    }
  }

  private static boolean write(Object owner, String name, Object value) {
    Field field = FIELDS.get(owner.getClass()).get(name);
    try {
      if (field != null) {
        field.set(owner, value);
      }
      return field != null;
    } catch (IllegalAccessException hidden) {
      return false;
    }
  }
}
