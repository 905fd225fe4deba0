package io.fencewire.bus;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any JSON as a handler's answer: bytes, or an IllegalArgumentException. */
@Timeout(30)
class HandlerAnswerFuzzTest {
  @MethodSource("seeds")
  @FuzzTest
  void answer(byte[] input) {
    String text = new String(input, StandardCharsets.UTF_8);
    try {
      if (EnvelopeFormat.strip(JsonMapper.handled(Json.decodeValue(text)).body().toArray()).length
          > text.getBytes(StandardCharsets.UTF_8).length) {
        throw new AssertionError(text + " has become longer");
      }
    } catch (DecodeException | IllegalArgumentException | ReplyException refused) {
      if (refused.getMessage() == null) {
        throw new AssertionError("refused without a word", refused);
      }
    }
  }

  static Stream<byte[]> seeds() {
    return Stream.of(
            "{\"text\":\"e5\"}",
            "{\"body\":\"aGk=\"}",
            "{\"body\":\"_-\"}",
            "{\"error\":\"\"}",
            "{\"text\":\"\\ud800\"}",
            "[\"e5\"]",
            "{\"text\":\"\",\"headers\":{\"a\":[\"1\",\"2\"]}}",
            "null")
        .map(text -> text.getBytes(StandardCharsets.UTF_8));
  }
}
