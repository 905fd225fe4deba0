package io.fencewire.api;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.spi.json.JsonCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.function.Function;

/**
 * Decodes with the Jackson mapper of Vert.x, but ignores unknown fields. The application brings
 * Jackson's data binding, of version 2 or 3, so it is reached by reflection.
 */
final class LenientJsonDecoder {
  private LenientJsonDecoder() {}

  static <T> Function<Buffer, T> of(JsonCodec codec, Class<T> type) {
    Object reader;
    Method read;
    try {
      Method mapperOf = codec.getClass().getMethod("mapper");
      Class<?> mapper = mapperOf.getReturnType();
      Class<?> feature = Class.forName(
          mapper.getPackageName() + ".DeserializationFeature", true, mapper.getClassLoader());
      Method readerFor = mapper.getMethod("readerFor", Class.class);
      read = readerFor.getReturnType().getMethod("readValue", byte[].class);
      reader = readerFor
          .getReturnType()
          .getMethod("without", feature)
          .invoke(
              readerFor.invoke(mapperOf.invoke(null), type),
              feature.getField("FAIL_ON_UNKNOWN_PROPERTIES").get(null));
    } catch (ReflectiveOperationException absent) {
      throw new IllegalStateException(
          "Codec.lenientJson(" + type.getSimpleName() + ".class) needs"
              + " com.fasterxml.jackson.core:jackson-databind on the class path; Codec.json() does"
              + " not",
          absent);
    }
    return bytes -> {
      try {
        @SuppressWarnings("unchecked") // type.cast would refuse the box of a primitive
        T value = (T) read.invoke(reader, (Object) bytes.getBytes());
        return value;
      } catch (ReflectiveOperationException problem) {
        Throwable cause =
            problem instanceof InvocationTargetException call ? call.getTargetException() : problem;
        throw new DecodeException("Failed to decode: " + cause.getMessage(), cause);
      }
    };
  }
}
