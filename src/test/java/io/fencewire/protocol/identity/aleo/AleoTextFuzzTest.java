package io.fencewire.protocol.identity.aleo;

import static io.fencewire.protocol.identity.aleo.AleoDecodingFuzzTest.require;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any text as what a user may type: refused with a reason, or what would be written. */
@Timeout(30)
class AleoTextFuzzTest {
  @MethodSource("seeds")
  @FuzzTest
  void texts(byte[] input) {
    String text = new String(input, StandardCharsets.UTF_8);
    String lower = text.toLowerCase(Locale.ROOT);
    requireSame(lower, () -> AleoAddress.parse(text).toString());
    requireSame(text, () -> AleoAccount.parse(text).privateKey());
  }

  static Stream<byte[]> seeds() {
    JsonObject vector = Vectors.of("positive").get(0);
    Stream<String> right =
        Stream.of("privateKey", "viewKey", "address", "signature").map(vector::getString);
    Stream<String> odd = Stream.of("addressStrings", "privateKeyStrings", "signatureStrings")
        .flatMap(kind -> Vectors.of(kind).stream())
        .map(entry -> entry.getString("s"));
    return Stream.concat(right, odd).map(text -> text.getBytes(StandardCharsets.UTF_8));
  }

  private static void requireSame(String expected, Reading reading) {
    try {
      require(reading.read().equals(expected), "another text is written");
    } catch (EncodingException e) {
      require(!String.valueOf(e.getMessage()).isBlank(), "it is refused without a word");
    }
  }

  private interface Reading {
    String read() throws EncodingException;
  }
}
