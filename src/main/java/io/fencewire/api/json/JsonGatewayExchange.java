package io.fencewire.api.json;

import io.fencewire.bus.JsonBus;
import io.fencewire.bus.JsonMapper;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the gateways of a node's JVMs ask each other. The event bus gives each command to any of them, but a subscription, a
 * reader or a handler lives in one.
 */
record JsonGatewayExchange(
    NodeBus bus,
    JsonBus json,
    JsonSubscriptionCommands subscriptions,
    JsonConsumerCommands readers,
    JsonGroupCommands groups,
    JsonHandlerCommands handlers,
    JsonMemberCommands members) {

  /** {@code holder} executes a command if this gateway has its state, and else returns null. */
  Future<Void> listen(Function<JsonObject, @Nullable Future<JsonObject>> holder) {
    return bus.listenInJson(
            json.gateway(bus.jvm()),
            message -> bus.call(
                    () -> answer((JsonObject) message.body(), holder).map(Object.class::cast))
                .onSuccess(message::reply)
                .onFailure(
                    problem -> NodeBus.fail(message, 500, String.valueOf(problem.getMessage()))))
        .completion();
  }

  private Future<?> answer(
      JsonObject question, Function<JsonObject, @Nullable Future<JsonObject>> holder) {
    String topic = question.getString("topic");
    return switch (question.getString("do")) {
      case "offer" -> {
        Future<JsonObject> reply = holder.apply(question.getJsonObject("command"));
        yield reply == null ? Future.succeededFuture(false) : reply.otherwise(JsonFormat::error);
      }
      case "member" ->
        Future.succeededFuture(members.known(PeerId.parse(question.getString("peer"))));
      case "hasHandler" -> Future.succeededFuture(handlers.isKnown(topic));
      case "drain" -> handlers.drain(topic).map(true);
      case "reopen" -> {
        handlers.reopen(topic);
        yield Future.succeededFuture(true);
      }
      case "leave" -> groups.leave(question.getString("address"), question.getString("client"));
      case "stopReader" -> readers.cancel(topic, question.getString("as"));
      case "unsubscribe" ->
        subscriptions.unsubscribe(topic, question.getString("as"), question.getString("client"));
      default -> Future.failedFuture("unknown question " + question.getString("do"));
    };
  }

  /** Lets the gateway that has a command's state execute it. If no other has that, {@code here} does. */
  Future<JsonObject> offer(JsonObject command, Supplier<Future<JsonObject>> here) {
    return json.askOthers(JsonObject.of("do", "offer", "command", command))
        .compose(replies -> replies.stream()
            .filter(JsonObject.class::isInstance)
            .findFirst()
            .map(reply -> Future.succeededFuture((JsonObject) reply))
            .orElseGet(here));
  }

  /** Starts a handler here, and ends an earlier drain of its topic in all JVMs. */
  Future<JsonObject> handle(JsonCommandParser request, String client) {
    return handlers
        .handle(request, client)
        .compose(
            reply -> json.askOthers(JsonObject.of("do", "reopen", "topic", request.text("topic")))
                .map(reply));
  }

  /** Each JVM with a server passes requests to the consumer, so each must stop that. */
  Future<JsonObject> drain(JsonCommandParser request) {
    String topic = request.text("topic", JsonCommandParser::topic);
    request.end();
    return json.askAll(JsonObject.of("do", "hasHandler", "topic", topic))
        .compose(isFound -> {
          if (!isFound) {
            throw new JsonCommandParser.Fault(
                "topic", "can't drain '" + topic + "': it has no JSON handler");
          }
          return json.askAll(JsonObject.of("do", "drain", "topic", topic));
        })
        .map(drained -> JsonMapper.ofSelector(topic));
  }

  /** Executes {@code unsubscribe} or {@code stopReader} at every gateway. */
  Future<JsonObject> end(String verb, JsonCommandParser request, String client) {
    String topic = request.selector();
    JsonObject reply = JsonMapper.ofSelector(topic);
    if (verb.equals("stopReader") || request.has("as")) {
      reply.put("as", request.text("as"));
    }
    request.end();
    return json.askAll(reply.copy().put("topic", topic).put("do", verb).put("client", client))
        .map(reply);
  }
}
