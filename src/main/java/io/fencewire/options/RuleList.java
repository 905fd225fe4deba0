package io.fencewire.options;

import io.fencewire.common.InvisibleCharacters;
import io.fencewire.common.QuantityParser;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a key whose value is a list of JSON objects. In a variable it is that JSON as text. */
final class RuleList {
  private RuleList() {}

  /** One object of the list. Its errors name its position and the field. */
  record Entry(int number, JsonObject json) {
    /** Null if the field is missing. */
    <T> @Nullable T optional(String field, OptionType<T> kind) {
      Object raw = json.getValue(field);
      if (raw == null) {
        return null;
      }
      String setting =
          field + " = " + InvisibleCharacters.quoted(raw.toString()) + " is wrong: " + kind.form();
      try {
        return kind.read().apply(raw instanceof String text ? kind.fromText().apply(text) : raw);
      } catch (QuantityParser.FormatException | OptionType.WrongItem cause) {
        throw wrong(setting + "; " + cause.getMessage());
      } catch (IllegalArgumentException | ArithmeticException cause) {
        throw wrong(setting);
      }
    }

    <T> T required(String field, OptionType<T> kind) {
      T value = optional(field, kind);
      if (value == null) {
        throw wrong(field + " is missing: " + kind.form());
      }
      return value;
    }

    /** Which of a field's two names this entry uses. */
    String nameOf(String field, String alias) {
      if (json.getValue(field) != null && json.getValue(alias) != null) {
        throw wrong(alias + " is another name of " + field + "; give only one");
      }
      return json.getValue(alias) == null ? field : alias;
    }

    IllegalArgumentException wrong(String why) {
      return new OptionType.WrongItem("in entry " + number + ", " + why, null);
    }
  }

  /** Turns an entry into a rule, and checks it against the earlier ones. */
  interface Reader<T> {
    T read(Entry entry, List<T> earlier);
  }

  /** The kind of a list with at most {@code max} entries, which may have these fields. */
  static <T> OptionType<List<T>> kind(
      String form,
      int max,
      List<String> fields,
      Reader<T> reader,
      Function<T, JsonObject> writer,
      Function<Entry, Optional<String>> warning) {
    return new OptionType<>(
        form,
        RuleList::parse,
        value -> {
          List<Entry> entries = entries(value);
          if (entries.size() > max) {
            throw new OptionType.WrongItem(
                "it has " + entries.size() + " entries, and the limit is " + max, null);
          }
          List<T> rules = new ArrayList<>();
          for (Entry entry : entries) {
            for (String field : entry.json.fieldNames()) {
              if (!fields.contains(field)) {
                throw entry.wrong("there is no field " + InvisibleCharacters.quoted(field)
                    + "; known are " + fields);
              }
            }
            rules.add(reader.read(entry, rules));
          }
          return List.copyOf(rules);
        },
        rules -> new JsonArray(rules.stream().map(writer).toList()),
        text -> entries(parse(text)).stream()
            .flatMap(entry -> warning.apply(entry).stream())
            .findFirst());
  }

  private static Object parse(String text) {
    try {
      return text.isBlank()
          ? new JsonArray()
          : Objects.requireNonNullElse(Json.decodeValue(text), text);
    } catch (DecodeException cause) {
      throw new OptionType.WrongItem(
          "it is not valid JSON; in a shell, put it in single quotes: "
              + String.valueOf(cause.getMessage()).lines().findFirst().orElse(""),
          cause);
    }
  }

  /** A single object is a list of one. */
  private static List<Entry> entries(Object value) {
    JsonArray list = value instanceof JsonArray array ? array : JsonArray.of(value);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < list.size(); i++) {
      if (!(list.getValue(i) instanceof JsonObject json)) {
        throw new OptionType.WrongItem("entry " + (i + 1) + " is not a JSON object", null);
      }
      entries.add(new Entry(i + 1, json));
    }
    return entries;
  }
}
