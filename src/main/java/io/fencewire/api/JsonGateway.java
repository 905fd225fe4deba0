package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves JSON commands on the event bus, for bridges and other languages. An invalid command gets a
 * reply with the text in {@code error} and the offending field in {@code key}. No command can stop
 * the gateway.
 */
public final class JsonGateway extends VerticleBase {
  private static final int TOPICS_MAX = 1_024;

  private final String node;
  private final Map<String, MessageStream<Buffer>> streams = new HashMap<>();
  private final Map<String, Subscription> readers = new HashMap<>();
  private String id = "";

  @SuppressWarnings("NullAway.Init") // set by start(), before any command arrives
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private PeerNetwork network;

  @SuppressWarnings("NullAway.Init")
  private JsonCommands commands;

  @SuppressWarnings("NullAway.Init")
  private JsonTableCommands tables;

  @SuppressWarnings("NullAway.Init")
  private JsonHandlerCommands handlers;

  /** The gateway of the node with this name. */
  public JsonGateway(String node) {
    this.node = node;
  }

  @Override
  public Future<?> start() {
    id = Long.toHexString(RuntimeEnvironment.of(vertx).random().nextLong());
    bus = new NodeBus(vertx, node);
    network = PeerNetwork.of(vertx, node);
    commands = new JsonCommands(network);
    tables = new JsonTableCommands(network);
    handlers = new JsonHandlerCommands(vertx, bus, network);
    return Future.all(handlers.start(), bus.listenInJson(this::onCommand).completion());
  }

  private void onCommand(io.vertx.core.eventbus.Message<Object> message) {
    Object body = message.body();
    Object command = body instanceof JsonObject json ? json.getValue("do") : null;
    answer(String.valueOf(command), body).otherwise(JsonCommands::error).onSuccess(message::reply);
  }

  /** The gateway holds the state of long-lived commands. The others are single calls. */
  private Future<JsonObject> answer(String command, Object body) {
    return switch (command) {
      case "subscribe" -> subscribe(body);
      case "continue" -> read(body);
      case "latest" -> tables.read(body);
      case "handle" -> handlers.handle(body);
      case "drain" -> handlers.drain(body);
      default -> commands.execute(body);
    };
  }

  /** Replies with the address at which messages arrive. Subscribers of one topic share it. */
  private Future<JsonObject> subscribe(Object body) {
    try {
      JsonCommandParser request = JsonCommandParser.of(body);
      String topic = request.text("topic", JsonCommands::topic);
      request.end();
      if (streams.size() >= TOPICS_MAX && !streams.containsKey(topic)) {
        throw new IllegalStateException(
            "can't subscribe to '" + topic + "': the gateway is at its limit of " + TOPICS_MAX
                + " topics; use the REST interface, or fewer topics");
      }
      String address = bus.addresses().jsonTopic(topic) + "." + id;
      streams.computeIfAbsent(topic, none -> begin(topic, address));
      return Future.succeededFuture(new JsonObject().put("address", address));
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }

  /**
   * Starts a durable consumer. The client acknowledges each message by replying. If the client is
   * gone, the consumer is cancelled. The client then repeats the command, and all unacknowledged
   * messages are redelivered.
   */
  private Future<JsonObject> read(Object body) {
    try {
      JsonCommandParser request = JsonCommandParser.of(body);
      String topic = request.text("topic", JsonCommands::topic);
      String name = request.text("as");
      Reading how = JsonReaderCommands.options(request, (JsonObject) body);
      request.end();
      String address = bus.addresses().jsonReader(topic, name);
      if (readers.size() >= TOPICS_MAX && !readers.containsKey(address)) {
        throw new IllegalStateException("can't start reader '" + name + "' of '" + topic
            + "': the gateway is at its limit of " + TOPICS_MAX + " readers");
      }
      how.setGapHandler(gap -> bus.announce(address, JsonCommands.gap(topic, gap)));
      return end(readers.remove(address))
          .compose(ended -> network.read(
              topic,
              name,
              how,
              message -> bus.giveInJson(address, JsonCommands.message(message))
                  .onFailure(problem -> {
                    if (NodeBus.isAbsence(problem)) {
                      end(readers.remove(address));
                    }
                  })))
          .onSuccess(reader -> end(readers.put(address, reader)))
          .map(reader -> new JsonObject().put("address", address));
    } catch (RuntimeException problem) {
      return Future.failedFuture(problem);
    }
  }

  private static Future<Void> end(@Nullable Subscription reader) {
    return reader == null ? Future.succeededFuture() : reader.cancel();
  }

  private MessageStream<Buffer> begin(String topic, String address) {
    return network
        .subscribe(topic)
        .handler(message -> bus.announce(address, JsonCommands.message(message)))
        .gapHandler(gap -> bus.announce(address, JsonCommands.gap(topic, gap)));
  }
}
