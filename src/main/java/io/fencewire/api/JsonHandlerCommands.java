package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.DrainNotice;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The commands {@code handle} and {@code drain} of the JSON gateway. */
final class JsonHandlerCommands {
  private static final int AT_ONCE_MAX = 1_000_000;

  /** Beyond so many drained topics, the oldest is forgotten. Its consumer is long gone. */
  private static final int DRAINED_MAX = 1_024;

  /** No job takes longer. */
  private static final long DRAIN_MILLIS_MAX = 3_600_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final PeerNetwork network;
  private final Map<String, Subscription> handlers = new HashMap<>();
  private final Map<String, Subscription> drained = new LinkedHashMap<>();

  JsonHandlerCommands(Vertx vertx, NodeBus bus, PeerNetwork network) {
    this.vertx = vertx;
    this.bus = bus;
    this.network = network;
  }

  /** In a cluster, {@code drain} may reach another gateway than {@code handle} did. */
  Future<Void> start() {
    return bus.listenInJson(address(bus.jvm()), this::drainHere).completion();
  }

  private String address(String jvm) {
    return bus.addresses().work(jvm) + ".drain";
  }

  /**
   * Advertises a JSON consumer as the topic's handler. While the consumer is unregistered, this
   * node does not handle the topic.
   */
  Future<JsonObject> handle(Object body) {
    return bus.call(() -> {
      JsonCommandParser request = JsonCommandParser.of(body);
      String topic = request.text("topic", JsonCommands::topic);
      int atOnce = (int) request.number("atOnce", 1, AT_ONCE_MAX, AT_ONCE_MAX);
      request.end();
      return network
          .handle(topic, atOnce, this::forward)
          .onSuccess(handler -> {
            handlers.put(topic, handler);
            drained.remove(topic);
            setClosed(topic, false);
          })
          .recover(problem ->
              handlers.containsKey(topic) ? Future.succeededFuture() : Future.failedFuture(problem))
          .map(done -> new JsonObject().put("address", bus.addresses().jsonHandler(topic)));
    });
  }

  private Future<Buffer> forward(PeerRequest request) {
    Bytes body = Bytes.wrap(request.body().getBytes());
    return bus.handleInJson(new Asked(request.from(), request.topic(), request.call(), body))
        .map(answer -> Buffer.buffer(answer.toArray()))
        .recover(problem -> {
          if (NodeBus.isDiscarded(problem)) {
            return Future.failedFuture(
                new RequestClient.NotDelivered(NodeBus.BUSY, DrainNotice.HANDED_BACK));
          }
          if (!NodeBus.isAbsence(problem)) {
            return Future.failedFuture(problem);
          }
          Subscription gone = handlers.remove(request.topic());
          if (gone != null) {
            gone.cancel().onFailure(bus.reporter());
          }
          return Future.failedFuture(
              new RequestClient.NotDelivered(NodeBus.ABSENT, String.valueOf(problem.getMessage())));
        });
  }

  /** Drains the topic's JSON handler. Its consumer gets no request until the next {@code handle}. */
  Future<JsonObject> drain(Object body) {
    return bus.call(() -> {
      JsonCommandParser request = JsonCommandParser.of(body);
      String topic = request.text("topic", JsonCommands::topic);
      request.end();
      return Future.all(bus.members().stream().map(jvm -> drainIn(jvm, topic)).toList())
          .map(found -> {
            if (!found.list().contains(true)) {
              throw new JsonCommandParser.Fault(
                  "topic", "can't drain '" + topic + "': it has no JSON handler");
            }
            return new JsonObject().put("topic", topic);
          });
    });
  }

  /** Completes with whether the gateway of that JVM knows the topic. */
  private Future<Boolean> drainIn(String jvm, String topic) {
    DeliveryOptions options =
        new DeliveryOptions().setSendTimeout(DRAIN_MILLIS_MAX).setLocalOnly(jvm.equals(bus.jvm()));
    return vertx
        .eventBus()
        .<Boolean>request(address(jvm), topic, options)
        .map(Message::body)
        .recover(problem -> NodeBus.isAbsence(problem)
            ? Future.succeededFuture(false)
            : Future.failedFuture(problem));
  }

  private void drainHere(Message<Object> message) {
    String topic = String.valueOf(message.body());
    Subscription active = handlers.remove(topic);
    if (active != null) {
      drained.put(topic, active);
      setClosed(topic, true);
    }
    if (drained.size() > DRAINED_MAX) {
      Iterator<String> oldest = drained.keySet().iterator();
      setClosed(oldest.next(), false);
      oldest.remove();
    }
    Subscription handler = drained.get(topic);
    if (handler == null) {
      message.reply(false);
    } else {
      handler
          .cancel()
          .onSuccess(done -> message.reply(true))
          .onFailure(problem -> message.fail(500, String.valueOf(problem.getMessage())));
    }
  }

  private void setClosed(String topic, boolean isClosed) {
    JobRegistry registry = JobRegistry.find(vertx, bus.addresses().node());
    if (registry != null) {
      registry.setClosed(topic, isClosed);
    }
  }
}
