package io.fencewire.api;

import io.fencewire.bus.JsonMapper;
import io.fencewire.common.QuantityParser;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one command in JSON, and is strict: what is missing, of another type, or asked for by
 * nobody is a {@link Fault} that names the key.
 */
final class JsonCommandParser {
  private final JsonObject json;
  private final Set<String> asked = new HashSet<>(Set.of("do"));

  private JsonCommandParser(JsonObject json) {
    this.json = json;
  }

  /** The command that is this message's body. */
  static JsonCommandParser of(@Nullable Object body) {
    if (body instanceof JsonObject json) {
      return new JsonCommandParser(json);
    }
    throw new Fault(
        "",
        "a command is a JSON object with a key \"do\", not "
            + (body == null ? "nothing" : "a " + body.getClass().getSimpleName()));
  }

  /** What is wrong with a command, and with which of its keys; "" for the command as a whole. */
  static final class Fault extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final String key;

    Fault(String key, String message) {
      super(message);
      this.key = key;
    }

    String key() {
      return key;
    }
  }

  /** Whether there is such a key. */
  boolean has(String key) {
    asked.add(key);
    return json.containsKey(key);
  }

  /** True or false; false if it is missing. */
  boolean flag(String key) {
    asked.add(key);
    if (json.getValue(key, false) instanceof Boolean flag) {
      return flag;
    }
    throw new Fault(key, key + " must be true or false, not " + json.getValue(key));
  }

  /** A text that must be there. */
  String text(String key) {
    asked.add(key);
    if (json.getValue(key) instanceof String text) {
      return text;
    }
    throw new Fault(
        key,
        json.containsKey(key)
            ? key + " must be a string, not " + json.getValue(key)
            : key + " is missing" + given());
  }

  /** What is missing may be there under a mistyped name. */
  private String given() {
    Set<String> names = new TreeSet<>(json.fieldNames());
    names.remove("do");
    return names.isEmpty() ? "" : "; the command has only " + names;
  }

  /** A text that means something; what the reader throws says what would be right. */
  <T> T text(String key, Function<String, T> reader) {
    String text = text(key);
    try {
      return reader.apply(text);
    } catch (IllegalArgumentException problem) {
      throw new Fault(key, key + ": " + problem.getMessage());
    }
  }

  /** A list of texts, or one text; empty if the key is missing. */
  <T> List<T> texts(String key, Function<String, T> reader) {
    Object value = has(key) ? json.getValue(key) : new JsonArray();
    List<T> all = new ArrayList<>();
    for (Object one : value instanceof JsonArray array ? array : new JsonArray().add(value)) {
      all.add(new JsonCommandParser(new JsonObject().put(key, one)).text(key, reader));
    }
    return all;
  }

  /** A whole number in a range, that must be there. */
  long number(String key, long min, long max) {
    asked.add(key);
    Object value = json.getValue(key);
    long number = whole(key, value).orElse(min - 1);
    if (number < min || number > max) {
      throw new Fault(
          key, key + " must be a whole number from " + min + " to " + max + ", not " + value);
    }
    return number;
  }

  /** Takes {@code 60}, {@code 60.0} and {@code "60"}; for "seconds" also {@code "1m"}. */
  private static OptionalLong whole(String key, @Nullable Object value) {
    if (value instanceof Number number) {
      double whole = (double) number.longValue();
      return whole == number.doubleValue()
          ? OptionalLong.of(number.longValue())
          : OptionalLong.empty();
    }
    if (!(value instanceof String text)) {
      return OptionalLong.empty();
    }
    if (text.strip().matches("[0-9]{1,18}")) {
      return OptionalLong.of(Long.parseLong(text.strip()));
    }
    return key.equals("seconds") ? seconds(key, text) : OptionalLong.empty();
  }

  private static OptionalLong seconds(String key, String text) {
    try {
      Duration duration = QuantityParser.duration(text);
      QuantityParser.durationWarning(text).ifPresent(why -> {
        throw new Fault(key, key + ": " + why);
      });
      return duration.toMillisPart() == 0
          ? OptionalLong.of(duration.toSeconds())
          : OptionalLong.empty();
    } catch (QuantityParser.FormatException wrong) {
      throw new Fault(
          key, key + " must be a whole number, or a duration such as 10m; " + wrong.getMessage());
    }
  }

  /** A whole number in a range, or the usual one if there is none. */
  long number(String key, long min, long max, long usual) {
    asked.add(key);
    return json.containsKey(key) ? number(key, min, max) : usual;
  }

  /** Bytes: as base64, of either alphabet, in "body", or as UTF-8 in "text". */
  byte[] body() {
    asked.add("body");
    asked.add("text");
    if (json.containsKey("body") == json.containsKey("text")) {
      throw new Fault("body", "either body (base64) or text is needed, and not both" + given());
    }
    if (json.containsKey("text")) {
      return text("text").getBytes(StandardCharsets.UTF_8);
    }
    String base64 = text("body");
    try {
      return JsonMapper.bytes(base64);
    } catch (IllegalArgumentException problem) {
      throw new Fault("body", String.valueOf(problem.getMessage()));
    }
  }

  /** To be called last: refuses every key that was not asked for. */
  void end() {
    Set<String> unknown = new TreeSet<>(json.fieldNames());
    unknown.removeAll(asked);
    if (!unknown.isEmpty()) {
      String key = unknown.iterator().next();
      throw new Fault(
          key, "there is no key '" + key + "' in this command; known are " + new TreeSet<>(asked));
    }
  }
}
