package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.jackson.JacksonCodec;
import java.util.function.Function;

/** Serializes and deserializes message bodies. */
public interface Codec<T> {
  /** Encodes a value in at most 128 KiB. */
  Buffer encode(T value);

  /** Decodes a value. For invalid bytes it throws a {@link RuntimeException}, or returns null. */
  T decode(Buffer bytes);

  /** A codec for {@link JsonObject}s. */
  static Codec<JsonObject> json() {
    return of(JsonObject::toBuffer, JsonObject::new);
  }

  /**
   * A JSON codec for records and other classes. An unknown field is an error; see
   * {@link #lenientJson}.
   *
   * @throws IllegalStateException if the application does not provide
   *     {@code com.fasterxml.jackson.core:jackson-databind}
   */
  static <T> Codec<T> json(Class<T> type) {
    ArgumentCheck.given(type, "type");
    if (Json.CODEC.getClass() == JacksonCodec.class) {
      throw new IllegalStateException("Codec.json(" + type.getSimpleName() + ".class) needs"
          + " com.fasterxml.jackson.core:jackson-databind on the class path; Codec.json() does"
          + " not");
    }
    return of(Json::encodeToBuffer, bytes -> Json.decodeValue(bytes, type));
  }

  /**
   * Like {@link #json(Class)}, but ignores fields that the class does not have. So a newer program
   * may add fields before its readers are upgraded.
   *
   * @throws IllegalStateException without {@code com.fasterxml.jackson.core:jackson-databind}
   */
  static <T> Codec<T> lenientJson(Class<T> type) {
    return of(
        Json::encodeToBuffer, LenientJsonDecoder.of(Json.CODEC, ArgumentCheck.given(type, "type")));
  }

  /** Creates a codec from two functions. */
  static <T> Codec<T> of(Function<T, Buffer> encoder, Function<Buffer, T> decoder) {
    ArgumentCheck.given(encoder, "encoder");
    ArgumentCheck.given(decoder, "decoder");
    return new Codec<>() {
      @Override
      public Buffer encode(T value) {
        return encoder.apply(value);
      }

      @Override
      public T decode(Buffer bytes) {
        return decoder.apply(bytes);
      }
    };
  }
}
