package io.fencewire.api.table;

import io.fencewire.api.client.EnvelopeCodec;
import io.fencewire.bus.message.TableRevision;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.storage.table.LastValueMap.Version;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a key function depends on more than another table's key field. A function has no
 * definition to compare, so it gets copies of messages in which one other field or header is changed.
 */
final class KeyFieldProbe {
  /** One comparison decodes changed copies of this many bytes at most. */
  private static final long BYTES_MAX = 1 << 20;

  private final BiFunction<Version, Buffer, @Nullable TableKey> keyFunction;
  private final @Nullable Version leftOut;
  private final Predicate<Version> usesPosition;
  private long bytesLeft = BYTES_MAX;

  /** The function gets a message with another body. It returns null for a message without a key, such as {@code leftOut}. */
  KeyFieldProbe(
      BiFunction<Version, Buffer, @Nullable TableKey> keyFunction,
      Predicate<Version> usesPosition,
      @Nullable Version leftOut) {
    this.usesPosition = usesPosition;
    this.leftOut = leftOut;
    this.keyFunction = keyFunction;
  }

  /** The field with this tag, if a sample shows that it is coarser than the function; else null. */
  @Nullable
  String coarserField(int keyTag, List<Version> samples) {
    for (Version sample : samples) {
      JsonObject message = parse(sample.body());
      List<Map.Entry<String, String>> headers =
          EnvelopeFormat.read(sample.body()).headers();
      for (String field : message.fieldNames()) {
        Object value = message.getValue(field);
        if (TableRevision.keyTagOf(field) == keyTag
            && value != null
            && (filtersByOtherField(message, headers, field)
                || usesPosition.test(sample)
                || (!value.toString().equals(sample.key())
                    && new Trial(message, headers, sample, value.toString())
                        .usesMoreThan(field)))) {
          return field;
        }
      }
    }
    return null;
  }

  /** Whether a message that is left out can replace a value at the other table, as another shop's price does. */
  private boolean filtersByOtherField(
      JsonObject message, List<Map.Entry<String, String>> headers, String field) {
    if (leftOut == null) {
      return false;
    }
    Object value = parse(leftOut.body()).getValue(field);
    return value != null
        && keyFunction.apply(
                leftOut,
                EnvelopeCodec.wrap(headers, message.copy().put(field, value).toBuffer()))
            != null;
  }

  private static JsonObject parse(byte[] body) {
    try {
      return new JsonObject(Buffer.buffer(EnvelopeFormat.strip(body)));
    } catch (DecodeException noObject) { // a configured table keeps all of these
      return new JsonObject();
    }
  }

  /** Another value of the same shape, so that a date or a UUID mostly stays one. */
  private static Object changed(Object value) {
    if (value instanceof Boolean flag) {
      return !flag;
    }
    if (value instanceof Number number) {
      return number.longValue() + 1;
    }
    String text = value.toString();
    return text.substring(0, text.isEmpty() ? 0 : text.offsetByCodePoints(text.length(), -1))
        + (text.endsWith("1") ? "2" : "1");
  }

  /** Changes the fields of one message in turn. */
  private final class Trial {
    private final JsonObject message;
    private final List<Map.Entry<String, String>> headers;
    private final String fieldValue;
    private final Version sample;
    private final String restOfKey;

    private Trial(
        JsonObject message,
        List<Map.Entry<String, String>> headers,
        Version sample,
        String fieldValue) {
      this.headers = new ArrayList<>(headers);
      this.fieldValue = fieldValue;
      this.message = message;
      this.sample = sample;
      this.restOfKey =
          sample.key().toLowerCase(Locale.ROOT).replace(fieldValue.toLowerCase(Locale.ROOT), "");
    }

    private boolean usesMoreThan(String field) {
      return IntStream.range(0, headers.size()).anyMatch(this::usesHeader)
          || usesFields(message, field);
    }

    /** A header that repeats the field is no finer. An empty one may have no room to change. */
    private boolean usesHeader(int index) {
      Map.Entry<String, String> header = headers.get(index);
      return !header.getValue().isEmpty()
          && !header.getValue().equals(fieldValue)
          && uses(
              header.getValue(),
              value -> headers.set(index, Map.entry(header.getKey(), value.toString())));
    }

    private boolean usesFields(JsonObject object, @Nullable String except) {
      return List.copyOf(object.fieldNames()).stream()
          .filter(field -> !field.equals(except))
          .anyMatch(field -> uses(object.getValue(field), value -> object.put(field, value)));
    }

    private boolean uses(@Nullable Object value, Consumer<Object> setter) {
      if (value == null || bytesLeft <= 0) {
        return false;
      }
      if (value instanceof JsonObject object) {
        return usesFields(object, null);
      }
      if (value instanceof JsonArray array) {
        return !array.isEmpty() && uses(array.getValue(0), first -> array.set(0, first));
      }
      setter.accept(changed(value));
      Buffer copy = EnvelopeCodec.wrap(headers, message.toBuffer());
      setter.accept(value);
      bytesLeft -= copy.length();
      TableKey other = keyFunction.apply(sample, copy);
      if (other != null) {
        return !other.text().equals(sample.key());
      }
      // The copy is invalid, as with an enum. Then the key's text decides.
      String text = value.toString().toLowerCase(Locale.ROOT);
      return !text.isEmpty() && restOfKey.contains(text);
    }
  }
}
