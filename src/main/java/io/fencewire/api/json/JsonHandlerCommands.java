package io.fencewire.api.json;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.RequestDeadline;
import io.fencewire.api.client.HandlerLimiter;
import io.fencewire.api.client.UndeliveredRequestException;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.DrainNotice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The commands {@code handle} and {@code drain} of the JSON gateway. A topic has one handler, whose
 * concurrency limit is the sum of its clients' limits.
 */
final class JsonHandlerCommands {
  private static final int AT_ONCE_MAX = 1_000_000;

  /** Beyond so many drained topics, the oldest is forgotten. Its consumer is long gone. */
  private static final int DRAINED_MAX = 1_024;

  private final Vertx vertx;
  private final NodeBus bus;
  private final JsonPort port;
  private final Map<String, JsonHandler> byAddress = new HashMap<>();
  private final Map<String, Future<Void>> drained = new LinkedHashMap<>();
  private final KeyedTaskQueue<String> tasks = new KeyedTaskQueue<>();

  private final class JsonHandler {
    private final String topic;
    private final Map<String, Integer> slots = new HashMap<>(); // by client
    private final HandlerLimiter limiter =
        new HandlerLimiter(0, RuntimeEnvironment.of(vertx).nanoTime());
    private final Future<Subscription> started;

    private JsonHandler(String topic) {
      this.topic = topic;
      this.started = tasks.run(
          topic, () -> port.handleEncoded(topic, limiter, request -> forward(this, request)));
    }

    private void updateLimit() {
      limiter.setPermits((int) Math.min(
          AT_ONCE_MAX, slots.values().stream().mapToLong(count -> count).sum()));
    }
  }

  JsonHandlerCommands(Vertx vertx, NodeBus bus, JsonPort port) {
    this.vertx = vertx;
    this.bus = bus;
    this.port = port;
  }

  /** Advertises a JSON consumer as the topic's handler, until a request finds no consumer. */
  Future<JsonObject> handle(JsonCommandParser request, String client) {
    String topic = request.text("topic", JsonCommandParser::topic);
    int atOnce = (int) request.number("atOnce", 1, AT_ONCE_MAX, AT_ONCE_MAX);
    request.end();
    String address = bus.addresses().jsonHandler(topic);
    JsonHandler handler = byAddress.computeIfAbsent(address, none -> new JsonHandler(topic));
    handler.slots.put(client, atOnce);
    handler.updateLimit();
    reopen(topic);
    return handler
        .started
        .onFailure(problem -> byAddress.remove(address, handler))
        .map(started -> new JsonObject().put("address", address).put("atOnce", atOnce));
  }

  /** Whether this gateway has the topic's handler. */
  boolean has(String topic) {
    return byAddress.containsKey(bus.addresses().jsonHandler(topic));
  }

  /** Whether it has that handler, or has drained it. */
  boolean isKnown(String topic) {
    return has(topic) || drained.containsKey(topic);
  }

  /** Ends a drain, so that the topic's consumer gets requests again. */
  void reopen(String topic) {
    drained.remove(topic);
    setClosed(topic, false);
  }

  private Future<Buffer> forward(JsonHandler handler, PeerRequest request) {
    Bytes body = Bytes.wrap(request.body().getBytes());
    return bus.handleInJson(new Asked(request.from(), request.topic(), request.call(), body)
            .within(RequestDeadline.current().map(RequestDeadline::remaining).orElse(null)))
        .map(answer -> Buffer.buffer(answer.toArray()))
        .recover(problem -> {
          if (NodeBus.isDiscarded(problem)) {
            return Future.failedFuture(
                new UndeliveredRequestException(NodeBus.BUSY, DrainNotice.HANDED_BACK));
          }
          String why = String.valueOf(problem.getMessage());
          if (NodeBus.isAbsence(problem)) {
            end(handler).onFailure(bus.reporter());
            return Future.failedFuture(new UndeliveredRequestException(NodeBus.ABSENT, why));
          }
          return Future.failedFuture(
              JsonBus.code(problem) == NodeBus.BUSY
                  ? new UndeliveredRequestException(NodeBus.BUSY, why)
                  : problem);
        });
  }

  /** A client no longer consumes this address. Its slots end, and with the last ones the handler. */
  void release(String address, String client) {
    JsonHandler handler = byAddress.get(address);
    if (handler != null && handler.slots.remove(client) != null) {
      if (handler.slots.isEmpty()) {
        end(handler).onFailure(bus.reporter());
      } else {
        handler.updateLimit();
      }
    }
  }

  /** Completes when the handler's jobs have ended. A successor need not wait for that. */
  private Future<Void> end(JsonHandler handler) {
    if (!byAddress.remove(bus.addresses().jsonHandler(handler.topic), handler)) {
      return Future.succeededFuture();
    }
    return tasks
        .run(
            handler.topic,
            () -> handler.started.map(Subscription::cancel).otherwise(Future.succeededFuture()))
        .compose(jobs -> jobs);
  }

  /** Drains the topic's handler, if this gateway has it. This JVM sends its consumer no request until the next {@code handle}. */
  Future<Void> drain(String topic) {
    setClosed(topic, true);
    JsonHandler active = byAddress.get(bus.addresses().jsonHandler(topic));
    Future<Void> jobs =
        active == null ? drained.getOrDefault(topic, Future.succeededFuture()) : end(active);
    drained.put(topic, jobs);
    if (drained.size() > DRAINED_MAX) {
      Iterator<String> oldest = drained.keySet().iterator();
      setClosed(oldest.next(), false);
      oldest.remove();
    }
    return jobs;
  }

  private void setClosed(String topic, boolean isClosed) {
    JobRegistry registry = JobRegistry.find(vertx, bus.addresses().node());
    if (registry != null) {
      registry.setClosed(topic, isClosed);
    }
  }
}
