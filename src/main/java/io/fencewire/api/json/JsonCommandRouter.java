package io.fencewire.api.json;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.JsonMapper;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import org.jspecify.annotations.Nullable;

/** Takes each command to the class that holds its state. */
public final class JsonCommandRouter {
  private final NodeBus bus;
  private final JsonBus json;
  private final JsonCommandExecutor commands;
  private final JsonSubscriptionCommands subscriptions;
  private final JsonConsumerCommands readers;
  private final JsonGroupCommands groups;
  private final JsonTableCommands tables;
  private final JsonHandlerCommands handlers;

  public JsonCommandRouter(Vertx vertx, String node, JsonPort port, @Nullable PeerId hub) {
    this.bus = new NodeBus(vertx, node);
    this.json = new JsonBus(vertx, bus);
    this.commands = new JsonCommandExecutor(port);
    this.subscriptions = new JsonSubscriptionCommands(vertx, bus, json, port);
    this.readers = new JsonConsumerCommands(vertx, bus, json, port);
    this.groups = new JsonGroupCommands(vertx, bus, json, port, hub);
    this.tables = new JsonTableCommands(vertx, node, port);
    this.handlers = new JsonHandlerCommands(vertx, bus, port);
  }

  public Future<?> listen() {
    return Future.all(
        bus.listenInJson(json.gateway(bus.jvm()), this::onEnd).completion(),
        groups.serveMetrics(),
        bus.listenInJson(this::onCommand).completion());
  }

  /** Tells the subscribers on the event bus that the node has stopped. */
  public void announceStop() {
    subscriptions.announceStop();
  }

  private void onCommand(Message<Object> message) {
    bus.call(() -> execute(message.body(), JsonBus.client(message)))
        .otherwise(JsonFormat::error)
        .onSuccess(message::reply);
  }

  private Future<JsonObject> execute(@Nullable Object body, String client) {
    if (!(body instanceof JsonObject command)) {
      return commands.execute(body);
    }
    JsonCommandParser request = JsonCommandParser.of(command);
    String verb = String.valueOf(command.getValue("do"));
    return switch (verb) {
      case "subscribe" -> Future.succeededFuture(subscriptions.subscribe(request, client));
      case "continue" -> readers.start(request, client);
      case "consume" -> groups.consume(request, client);
      case "leave" -> groups.leaveEverywhere(request, client);
      case "latest" -> tables.read(command);
      case "handle" -> handlers.handle(request, client);
      case "unsubscribe", "cancel", "drain" -> endEverywhere(verb, request, client);
      case "release" ->
        client.equals(JsonBus.NO_CLIENT)
            ? commands.execute(command)
            : release(request.text("address"), client);
      default -> commands.execute(command);
    };
  }

  /** Only the WebSocket bridge sends this: a client has left an address. */
  private Future<JsonObject> release(String address, String client) {
    handlers.release(address, client);
    return Future.all(
            readers.release(address, client),
            subscriptions.release(address, client),
            groups.release(address))
        .map(done -> new JsonObject());
  }

  /** In a cluster, another gateway may have got the command that started it. */
  private Future<JsonObject> endEverywhere(String verb, JsonCommandParser request, String client) {
    String topic =
        verb.equals("drain") ? request.text("topic", JsonCommandParser::topic) : request.selector();
    JsonObject reply = JsonMapper.ofSelector(topic);
    if (verb.equals("cancel") || (verb.equals("unsubscribe") && request.has("as"))) {
      reply.put("as", request.text("as"));
    }
    request.end();
    return json.askAll(reply.copy().put("topic", topic).put("do", verb).put("client", client))
        .map(isFound -> {
          if (verb.equals("drain") && !isFound) {
            throw new JsonCommandParser.Fault(
                "topic", "can't drain '" + topic + "': it has no JSON handler");
          }
          return reply;
        });
  }

  private void onEnd(Message<Object> message) {
    JsonObject command = (JsonObject) message.body();
    String topic = command.getString("topic");
    bus.call(() -> switch (command.getString("do")) {
          case "drain" -> handlers.drain(topic);
          case "leave" -> groups.leave(command.getString("address"), command.getString("client"));
          case "cancel" -> readers.cancel(topic, command.getString("as"));
          default ->
            subscriptions.unsubscribe(topic, command.getString("as"), command.getString("client"));
        })
        .onSuccess(message::reply)
        .onFailure(problem -> NodeBus.fail(message, 500, String.valueOf(problem.getMessage())));
  }
}
