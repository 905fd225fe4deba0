package io.fencewire.api.json;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.json.JsonObject;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Takes each command to the class that holds its state. */
public final class JsonCommandRouter {
  /** The commands that leave something in a gateway, and that a client may repeat. */
  private static final Set<String> STATEFUL = Set.of("subscribe", "startReader", "handle");

  private final NodeBus bus;
  private final JsonCommandExecutor commands;
  private final JsonSubscriptionCommands subscriptions;
  private final JsonConsumerCommands readers;
  private final JsonGroupCommands groups;
  private final JsonTableCommands tables;
  private final JsonHandlerCommands handlers;
  private final JsonMemberCommands members;
  private final JsonGatewayExchange gateways;

  public JsonCommandRouter(Vertx vertx, String node, JsonPort port, @Nullable PeerId hub) {
    this.bus = new NodeBus(vertx, node);
    JsonBus json = new JsonBus(vertx, bus);
    this.commands = new JsonCommandExecutor(port);
    this.subscriptions = new JsonSubscriptionCommands(vertx, bus, json, port);
    this.readers = new JsonConsumerCommands(vertx, bus, json, port);
    this.groups = new JsonGroupCommands(vertx, bus, json, port, hub);
    this.tables = new JsonTableCommands(vertx, node, port);
    this.handlers = new JsonHandlerCommands(vertx, bus, port);
    this.members = new JsonMemberCommands(port.network(), json);
    this.gateways =
        new JsonGatewayExchange(bus, json, subscriptions, readers, groups, handlers, members);
  }

  public Future<?> listen() {
    return Future.all(
        gateways.listen(command -> holds(command) ? execute(command, JsonBus.NO_CLIENT) : null),
        groups.serveMetrics(),
        bus.listenInJson(this::onCommand).completion());
  }

  /** Tells the subscribers on the event bus that the node has stopped. */
  public void announceStop() {
    subscriptions.announceStop();
  }

  private void onCommand(Message<Object> message) {
    bus.call(() -> route(message.body(), JsonBus.client(message)))
        .otherwise(JsonFormat::error)
        .onSuccess(message::reply);
  }

  /** A WebSocket's commands always come to the same gateway. Those on the event bus go to the one that has their state. */
  private Future<JsonObject> route(@Nullable Object body, String client) {
    if (!(body instanceof JsonObject command)) {
      return commands.execute(body);
    }
    String verb = String.valueOf(command.getValue("do"));
    boolean mayBeElsewhere = bus.isClustered()
        && client.equals(JsonBus.NO_CLIENT)
        && (STATEFUL.contains(verb) || (verb.equals("presence") && command.containsKey("cursor")))
        && !holds(command);
    return mayBeElsewhere
        ? gateways.offer(command, () -> execute(command, client))
        : execute(command, client);
  }

  /** Whether a command repeats or continues one that this gateway has executed. */
  private boolean holds(JsonObject command) {
    JsonCommandParser request = JsonCommandParser.of(command);
    return switch (request.text("do")) {
      case "subscribe" ->
        subscriptions.has(request.selector(), request.has("as") ? request.text("as") : null);
      case "startReader" -> readers.has(request.selector(), request.text("as"));
      case "handle" -> handlers.has(request.text("topic"));
      default -> commands.hasPresenceCursor(request.text("cursor"));
    };
  }

  private Future<JsonObject> execute(JsonObject command, String client) {
    JsonCommandParser request = JsonCommandParser.of(command);
    String verb = String.valueOf(command.getValue("do"));
    return switch (verb) {
      case "subscribe" -> Future.succeededFuture(subscriptions.subscribe(request, client));
      case "startReader" -> readers.start(request, client);
      case "consume" -> groups.consume(request, client);
      case "leave" -> groups.leaveEverywhere(request, client);
      case "latest" -> tables.read(command);
      case "handle" -> gateways.handle(request, client);
      case "drain" -> gateways.drain(request);
      case "unsubscribe", "stopReader" -> gateways.end(verb, request, client);
      case "membership" -> members.status(request);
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
}
