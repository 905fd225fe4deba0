package io.fencewire.api.json;

import io.fencewire.api.DeviceQuery;
import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.MemberPatterns;
import io.fencewire.policy.TopicPatterns;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The JSON commands {@code devices}, {@code dismissDevice} and {@code trace}. */
record JsonDeviceCommands(JsonPort port) {
  Future<JsonObject> list(JsonCommandParser request) {
    DeviceQuery query = new DeviceQuery()
        .setStates(request
            .texts("state", text -> constant(DeviceState.values(), text))
            .toArray(DeviceState[]::new))
        .setProblemsOnly(request.flag("problems"))
        .setOrder(
            request.has("sort")
                ? request.text("sort", text -> constant(DeviceQuery.Order.values(), text))
                : DeviceQuery.Order.WORST,
            request.flag("descending"))
        .setPageSize((int) request.number("most", 1, DeviceQuery.PAGE_MAX, 100));
    if (request.has("members")) {
      request.field(
          "members",
          () -> query.setMembers(
              request.texts("members", MemberPatterns::parse).toArray(String[]::new)));
    }
    Map.<String, Function<String, DeviceQuery>>of(
            "role",
            query::setRole,
            "device",
            query::setDevice,
            "search",
            query::setSearch,
            "after",
            query::setAfter)
        .forEach((field, setter) -> {
          if (request.has(field)) {
            request.text(field, setter);
          }
        });
    return ask(port.toJson(query), request);
  }

  /** The {@code scope} of a scoped token limits the members that the reply may name. */
  private Future<JsonObject> ask(JsonObject query, JsonCommandParser request) {
    if (request.has("scope")) {
      query.put("scope", new JsonArray(request.texts("scope", MemberPatterns::parse)));
    }
    request.end();
    return port.askDeviceService(query);
  }

  /** Takes {@code last-seen} and {@code Last_Seen} too. */
  private static <E extends Enum<E>> E constant(E[] all, String text) {
    return Stream.of(all)
        .filter(one -> one.name().equalsIgnoreCase(text.strip().replace('-', '_')))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException(
            "expected one of " + Stream.of(all).map(EnumNames::of).toList() + ", not "
                + InvisibleCharacters.quoted(text)));
  }

  Future<JsonObject> dismiss(JsonCommandParser request) {
    PeerId device = request.text("peer", PeerId::parse);
    request.end();
    return port.network()
        .dismissDevice(device)
        .map(isDismissed -> JsonObject.of("isDismissed", isDismissed));
  }

  Future<JsonObject> trace(JsonCommandParser request) {
    JsonObject query = JsonObject.of("do", "trace");
    if (request.has("id")) {
      query.put("id", request.text("id", JsonDeviceCommands::messageId).toString());
    } else if (request.has("key")) {
      query.put("selector", request.selector()).put("key", request.text("key"));
    } else {
      throw new JsonCommandParser.Fault(
          "id", "a trace needs the id of a message, or a topic and a key");
    }
    TopicPatterns readable = request.has("readable")
        ? request.field(
            "readable", () -> new TopicPatterns(request.texts("readable", text -> text)))
        : null;
    return ask(query, request).map(trace -> readable == null ? trace : limit(trace, readable));
  }

  private static MessageId messageId(String text) {
    MessageId id = MessageId.parse(text);
    if (id.number() < 1) {
      throw new IllegalArgumentException(
          "no message has the number " + id.number() + "; the numbers of a log begin at 1");
    }
    return id;
  }

  /** Leaves only the messages on these topics, without the rows of their authors. */
  private static JsonObject limit(JsonObject trace, TopicPatterns readable) {
    return trace.put(
        "messages",
        new JsonArray(trace.getJsonArray("messages").stream()
            .map(JsonObject.class::cast)
            .filter(message ->
                message.getString("topic") != null && readable.matches(message.getString("topic")))
            .map(message -> message.putNull("device"))
            .toList()));
  }
}
