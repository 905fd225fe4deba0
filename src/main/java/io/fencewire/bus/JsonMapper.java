package io.fencewire.bus;

import io.fencewire.bus.message.Announcement;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage.Asked;
import io.fencewire.bus.message.DirectMessage.Handled;
import io.fencewire.bus.message.GossipCommand.Judged;
import io.fencewire.common.EnumNames;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.TopicSelector;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps records and events to JSON. Tokens, identities and sessions are strings, because JSON has no
 * 64-bit integers. Bytes are base64, and also text if they are UTF-8. Enum names are in lower case.
 */
public final class JsonMapper {
  private JsonMapper() {}

  /** A request to a validator or a handler, or an event. */
  static JsonObject of(BusRecord record) {
    if (record instanceof Judge question) {
      JsonArray messages = new JsonArray();
      question
          .messages()
          .forEach(body -> messages.add(base64(EnvelopeFormat.strip(body.toArray()))));
      return new JsonObject()
          .put("topic", question.topic())
          .put("messages", messages)
          .put("author", question.log().author().toString())
          .put("from", question.from() == null ? null : question.from().toString());
    }
    if (record instanceof Asked asked) {
      JsonObject request = new JsonObject()
          .put("peer", asked.peer().toString())
          .put("topic", asked.topic())
          .put("call", HexFormat.of().toHexDigits(asked.call()));
      if (asked.remainingMillis() > 0) {
        request.put(JsonDeadlineInterceptor.FIELD, asked.remainingMillis());
      }
      byte[] body = asked.body().toArray();
      return withHeaders(
          withBody(request, EnvelopeFormat.strip(body)),
          EnvelopeFormat.read(body).headers());
    }
    if (record instanceof Announcement announcement) {
      return of(announcement.event());
    }
    throw new IllegalArgumentException("no JSON form of a " + record.getClass().getSimpleName());
  }

  /** One connection. A relayed one has no address. */
  public static JsonObject of(PeerConnection connection) {
    PeerId relay = connection.address().relay();
    ListenAddress address = relay == null ? connection.address() : ListenAddress.NOWHERE;
    return new JsonObject()
        .put("token", connection.token().text())
        .put("peer", connection.peer().toString())
        .put("address", address.toString())
        .put("through", relay == null ? null : relay.toString())
        .put("direction", EnumNames.of(connection.direction()))
        .put("nodeType", EnumNames.of(connection.traits().nodeType()))
        .put("version", connection.traits().version())
        .put("extensions", connection.traits().extensions())
        .put("session", HexFormat.of().toHexDigits(connection.session()));
  }

  /** Parses a validator's JSON reply; throws if it is invalid. */
  static Judged judged(Object answer, int count) {
    if (answer instanceof JsonObject json && json.getValue("judgements") instanceof JsonArray all) {
      if (all.size() != count) {
        throw new IllegalArgumentException(
            "a validator must reply " + count + " judgements, not " + all.size());
      }
      return new Judged(all.stream().map(JsonMapper::judgement).toList(), List.of());
    }
    return new Judged(judgement(answer));
  }

  static Judgement judgement(Object answer) {
    Object said = answer instanceof JsonObject json ? json.getValue("judgement") : answer;
    for (Judgement judgement : Judgement.values()) {
      if (EnumNames.of(judgement).equals(said)) {
        return judgement;
      }
    }
    throw new IllegalArgumentException(
        "a validator must reply {\"judgement\": \"accept\"}, \"ignore\" or \"reject\", not "
            + answer);
  }

  /**
   * Parses a handler's JSON reply. Throws if it is invalid, and a {@link ReplyException} if it
   * reports an error; the peer gets that message.
   */
  static Handled handled(Object answer) {
    if (answer instanceof JsonObject json && json.size() == (json.containsKey("headers") ? 2 : 1)) {
      List<Map.Entry<String, String>> headers = headers(json.getValue("headers"));
      if (json.getValue("text") instanceof String text) {
        return Handled.of(EnvelopeFormat.wrap(headers, text.getBytes(StandardCharsets.UTF_8)));
      }
      if (json.getValue("body") instanceof String base64) {
        return Handled.of(EnvelopeFormat.wrap(headers, bytes(base64)));
      }
      if (json.getValue("error") instanceof String error) {
        throw new ReplyException(ReplyFailure.RECIPIENT_FAILURE, 500, error);
      }
    }
    throw new IllegalArgumentException(
        "a handler must reply {\"body\": \"<base64>\"}, {\"text\": \"...\"}"
            + " or {\"error\": \"...\"}, and nothing else but headers");
  }

  /** Adds the bytes of a message: {@code body} in base64, and {@code text} if it is UTF-8. */
  public static JsonObject withBody(JsonObject json, byte[] bytes) {
    return json.put("body", base64(bytes)).put("text", text(bytes));
  }

  /** Adds {@code headers}, {@code key} and {@code timeToLive}, each only if it is present. */
  public static JsonObject withHeaders(
      JsonObject json, Iterable<Map.Entry<String, String>> headers) {
    Map<String, JsonArray> named = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Map.Entry<String, String> header : headers) {
      String name = header.getKey();
      long millis = name.equals(EnvelopeFormat.TIME_TO_LIVE)
          ? EnvelopeFormat.timeToLiveMillis(header.getValue())
          : 0;
      if (millis > 0) {
        json.getMap()
            .putIfAbsent("timeToLive", millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms");
      } else if (name.equals(EnvelopeFormat.KEY)) {
        json.getMap().putIfAbsent("key", header.getValue());
      } else if (!EnvelopeFormat.isReserved(name)) {
        named.computeIfAbsent(name, none -> new JsonArray()).add(header.getValue());
      }
    }
    return named.isEmpty() ? json : json.put("headers", new JsonObject(new LinkedHashMap<>(named)));
  }

  /** Parses the field {@code headers}: a string or a list of strings for each name. Null means none. */
  public static List<Map.Entry<String, String>> headers(@Nullable Object field) {
    if (field == null) {
      return List.of();
    }
    if (!(field instanceof JsonObject named)) {
      throw new IllegalArgumentException(
          "headers must be an object such as {\"tenant\": \"north\"}");
    }
    List<Map.Entry<String, String>> all = new ArrayList<>();
    for (String name : named.fieldNames()) {
      EnvelopeFormat.checkName(name);
      if (EnvelopeFormat.isReserved(name)) {
        throw new IllegalArgumentException(
            "header '" + name + "': names that start with 'fw-' are reserved");
      }
      Object values = named.getValue(name);
      for (Object value : values instanceof JsonArray list ? list : new JsonArray().add(values)) {
        if (!(value instanceof String text)) {
          throw new IllegalArgumentException(
              "header '" + name + "' must be a string or a list of strings, not " + value);
        }
        all.add(Map.entry(name, text));
      }
    }
    return Collections.unmodifiableList(all);
  }

  /** An object with the {@code topic} or the {@code pattern} that a {@link TopicSelector}'s name stands for. */
  public static JsonObject ofSelector(String name) {
    return JsonObject.of(
        TopicSelector.isPattern(name) ? "pattern" : "topic", TopicSelector.text(name));
  }

  /** Decodes base64, of either alphabet. */
  public static byte[] bytes(String base64) {
    try {
      return Base64.getDecoder().decode(base64.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException problem) {
      throw new IllegalArgumentException("body is not base64: " + problem.getMessage(), problem);
    }
  }

  /** A connection event. */
  public static JsonObject of(PeerEvent event) {
    if (event instanceof PeerEvent.Connected connected) {
      return of(connected.connection()).put("event", "connected");
    }
    if (event instanceof PeerEvent.Disconnected over) {
      return of(over.connection())
          .put("event", "disconnected")
          .put("reason", EnumNames.of(over.reason()))
          .put("origin", EnumNames.of(over.origin()));
    }
    PeerEvent.Abandoned abandoned = (PeerEvent.Abandoned) event;
    return new JsonObject()
        .put("event", "abandoned")
        .put("session", HexFormat.of().toHexDigits(abandoned.session()))
        .put("peer", abandoned.peer().toString())
        .put("reason", EnumNames.of(abandoned.reason()))
        .put("origin", EnumNames.of(abandoned.origin()));
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  /** Decodes UTF-8; null if the bytes are not valid UTF-8. */
  private static @Nullable String text(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException noText) {
      return null;
    }
  }
}
