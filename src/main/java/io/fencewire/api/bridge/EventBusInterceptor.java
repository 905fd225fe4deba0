package io.fencewire.api.bridge;

import io.fencewire.api.EventBusBridge;
import io.fencewire.bus.EventBusInternals;
import io.fencewire.bus.EventBusInternals.BusCall;
import io.fencewire.bus.VertxInternals;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps local messages from the bridge's consumer of an outbound address, and lets a {@code write}
 * wait for its result. It runs on the threads of senders and consumers.
 */
final class EventBusInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(EventBusBridge.class);
  private static final String LOCAL = "fw-local";
  private static final String WRITE = "fw-write";

  /** An application's interceptor may drop messages, whose results would stay for ever. */
  private static final int WRITES_MAX = 65_536;

  private final String address;
  private final Context bridge;
  private final @Nullable EventBusReceiver receiver;
  private final Map<String, Promise<Void>> writes = new ConcurrentHashMap<>();
  private long lastWrite;
  private boolean hasWarned;

  /** There is a receiver if the address is inbound too. */
  EventBusInterceptor(String address, Context bridge, @Nullable EventBusReceiver receiver) {
    this.address = address;
    this.bridge = bridge;
    this.receiver = receiver;
  }

  /** The lock keeps other senders from the round robin until this message has its consumer. */
  synchronized void outbound(DeliveryContext<Object> delivery) {
    BusCall call = EventBusInternals.call(delivery);
    if (call == null) {
      warnOnce();
      delivery.next();
      return;
    }
    boolean isLocalOnly = call.options().isLocalOnly();
    if (isLocalOnly) {
      call.setHeader(LOCAL, "");
    }
    if (!delivery.send()
        || ((isLocalOnly || receiver != null) && EventBusInternals.skipConsumer(bridge, address))) {
      delivery.next();
    } else if (isLocalOnly) {
      call.outcome().tryFail(noHandlers());
    } else if (call.message().replyAddress() != null
        || bridge.owner().isClustered()
        || call.message().headers().contains(EventBusReceiver.MARKER)) {
      delivery.next();
    } else {
      deferWrite(delivery, call);
    }
  }

  private void deferWrite(DeliveryContext<Object> delivery, BusCall call) {
    String number = Long.toString(++lastWrite);
    Promise<Void> result = VertxInternals.promise(bridge.owner().getOrCreateContext());
    writes.put(number, result);
    call.setHeader(WRITE, number);
    delivery.next();
    if (!call.replaceWriteResult(result)) {
      writes.remove(number);
    }
    take(Long.toString(lastWrite - WRITES_MAX)).complete();
  }

  private void warnOnce() {
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn(
          "The bridge can't read delivery options, so it also forwards localOnly messages for '{}'."
              + " On the module path, start Java with --add-opens io.vertx.core/{}=io.fencewire",
          address,
          EventBusInternals.PACKAGE);
    }
  }

  /** Runs on the context of each consumer, for its own copy of the message. */
  void inbound(DeliveryContext<Object> delivery) {
    Message<Object> message = delivery.message();
    MultiMap headers = message.headers();
    if (!bridge.deploymentID().equals(bridge.owner().getOrCreateContext().deploymentID())) {
      headers.remove(LOCAL).remove(EventBusReceiver.MARKER);
      takeWrite(message).complete();
      delivery.next();
    } else if (receiver != null && headers.contains(EventBusReceiver.MARKER)) {
      receiver.cameBack(message);
    } else {
      delivery.next();
    }
  }

  static boolean isLocalOnly(Message<?> message) {
    return message.headers().contains(LOCAL);
  }

  private ReplyException noHandlers() {
    return new ReplyException(ReplyFailure.NO_HANDLERS, "No handlers for address " + address);
  }

  /** The result of the message's {@code write}, which the caller must complete. */
  Promise<Void> takeWrite(Message<?> message) {
    String number = message.headers().get(WRITE);
    message.headers().remove(WRITE);
    return take(number == null ? "" : number);
  }

  private Promise<Void> take(String number) {
    return Objects.requireNonNullElseGet(writes.remove(number), Promise::promise);
  }

  /** Fails the writes that the bridge's consumer has missed. */
  void close() {
    writes.keySet().forEach(number -> take(number).fail(noHandlers()));
  }
}
