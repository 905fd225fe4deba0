package io.fencewire.server.flight;

import io.fencewire.common.EnumNames;
import io.fencewire.common.InvisibleCharacters;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Direction;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.server.flight.FlightEvent.Became;
import io.fencewire.server.flight.FlightEvent.Began;
import io.fencewire.server.flight.FlightEvent.Commanded;
import io.fencewire.server.flight.FlightEvent.Connected;
import io.fencewire.server.flight.FlightEvent.Ended;
import io.fencewire.server.flight.FlightEvent.Leased;
import io.fencewire.server.flight.FlightEvent.Order;
import io.fencewire.server.flight.FlightEvent.Prepared;
import io.fencewire.server.flight.FlightEvent.Timed;
import io.fencewire.server.flight.FlightEvent.Timing;
import io.fencewire.server.flight.FlightSnapshot.Header;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * Parses the lines that {@link FlightFormatter} writes. Any other line causes an
 * {@link IllegalArgumentException} that says what is missing or invalid.
 */
final class FlightParser {
  private FlightParser() {}

  /** The object that a line is. */
  static JsonObject object(String line) {
    try {
      return new JsonObject(line);
    } catch (DecodeException | ClassCastException noObject) {
      throw new IllegalArgumentException("not a JSON object"
          + InvisibleCharacters.hint(line.substring(0, Math.min(1, line.length()))));
    }
  }

  /** Whether a line begins a record. */
  static boolean isHeader(JsonObject json) {
    return json.containsKey(FlightFormatter.VERSION_KEY);
  }

  static Header header(JsonObject json) {
    long version = number(json, FlightFormatter.VERSION_KEY);
    if (version != FlightFormatter.VERSION) {
      throw new IllegalArgumentException("a flight record of version " + version + "; this program"
          + " reads version " + FlightFormatter.VERSION);
    }
    if (!(json.getValue("dropped") instanceof JsonObject dropped)) {
      throw new IllegalArgumentException("dropped is missing, or not an object");
    }
    Map<FlightCategory, Long> lanes = new EnumMap<>(FlightCategory.class);
    for (FlightCategory category : FlightCategory.values()) {
      lanes.put(category, number(dropped, EnumNames.of(category)));
    }
    return new Header(
        text(json, "node"),
        text(json, "server"),
        number(json, "at"),
        number(json, "wallMillis"),
        text(json, "why"),
        lanes);
  }

  static FlightEntry entry(JsonObject json) {
    return new FlightEntry(
        number(json, "number"),
        number(json, "at"),
        number(json, "connection"),
        json.containsKey("token") ? token(json, "token") : null,
        json.containsKey("peer") ? peer(json) : null,
        note(json));
  }

  private static FlightEvent note(JsonObject json) {
    String what = text(json, "what");
    return switch (what) {
      case "began" -> new Began(word(json, "direction", Direction.class), remote(json));
      case "became" ->
        new Became(
            word(json, "from", ConnectionState.class),
            word(json, "to", ConnectionState.class),
            text(json, "why"));
      case "leased" ->
        new Leased(word(json, "role", Role.class), lease(json), text(json, "holder"));
      case "prepared" -> new Prepared(word(json, "role", Role.class), lease(json));
      case "connected" -> new Connected();
      case "disconnected", "ended" ->
        new Ended(
            what.equals("disconnected"),
            word(json, "reason", CloseReason.class),
            word(json, "origin", CloseOrigin.class),
            text(json, "why"));
      case "commanded" -> command(json);
      case "armed", "fired", "cancelled" ->
        new Timed(word(json, "what", Timing.class), number(json, "due"));
      default ->
        throw new IllegalArgumentException(
            "unknown event '" + what + "'; a newer version may have written this");
    };
  }

  private static ListenAddress remote(JsonObject json) {
    String text = text(json, "address");
    ListenAddress address = text.contains("://")
        ? ListenAddress.webSocket(WebSocketUrl.parse(text))
        : ListenAddress.parse(text);
    return json.containsKey("through")
        ? ListenAddress.through(PeerId.parse(text(json, "through")), address.port())
        : address;
  }

  private static Commanded command(JsonObject json) {
    return new Commanded(
        word(json, "order", Order.class),
        text(json, "of").toUpperCase(Locale.ROOT),
        token(json, "named"),
        lease(json),
        number(json, "leftNanos"),
        word(json, "outcome", Outcome.class));
  }

  private static ConnectionToken token(JsonObject json, String key) {
    return ConnectionToken.parse(text(json, key));
  }

  private static PeerId peer(JsonObject json) {
    try {
      return PeerId.parse(text(json, "peer"));
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException("peer: an identity has 64 hexadecimal digits", wrong);
    }
  }

  private static Lease lease(JsonObject json) {
    return new Lease(number(json, "lease"));
  }

  private static <E extends Enum<E>> E word(JsonObject json, String key, Class<E> type) {
    String said = text(json, key);
    return Arrays.stream(type.getEnumConstants())
        .filter(constant -> EnumNames.of(constant).equals(said))
        .findAny()
        .orElseThrow(() -> new IllegalArgumentException(
            key + " = '" + said + "' is not a valid " + type.getSimpleName()));
  }

  private static String text(JsonObject json, String key) {
    if (json.getValue(key) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException(key + " is missing, or not a string");
  }

  private static long number(JsonObject json, String key) {
    Object value = json.getValue(key);
    if (value instanceof Long || value instanceof Integer) {
      return ((Number) value).longValue();
    }
    throw new IllegalArgumentException(key + " is missing, or not an integer");
  }
}
