package io.fencewire.protocol.identity.aleo;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as a peer's address and signature: refused with a reason, or what would be written. */
@Timeout(30)
class AleoDecodingFuzzTest {
  /** An address, a signature, and the message they are for. */
  @MethodSource("seeds")
  @FuzzTest
  void bytes(byte[] input) {
    byte[] encoded =
        Arrays.copyOfRange(input, Math.min(AleoAddress.SIZE, input.length), input.length);
    byte[] message =
        Arrays.copyOfRange(encoded, Math.min(AleoSignature.SIZE, encoded.length), encoded.length);
    try {
      AleoAddress address = AleoAddress.decode(input);
      require(isPrefix(address.encode().toArray(), input), "another address is written");
      AleoSignature signature = AleoSignature.decode(encoded);
      require(isPrefix(signature.encode().toArray(), encoded), "another signature is written");
      signature.isValid(address, message);
    } catch (EncodingException e) {
      require(!String.valueOf(e.getMessage()).isBlank(), "it is refused without a word");
    }
  }

  /** Two that are valid, and one of each kind that the reference was asked about. */
  static Stream<byte[]> seeds() {
    Map<String, JsonObject> kinds = new TreeMap<>();
    Vectors.of("negative").forEach(vector -> kinds.put(vector.getString("kind"), vector));
    Stream<JsonObject> valid = Vectors.of("positive").stream().limit(2);
    return Stream.concat(
        Stream.concat(valid, kinds.values().stream()).map(AleoDecodingFuzzTest::joined),
        Stream.of(new byte[0], new byte[32], new byte[160]));
  }

  private static byte[] joined(JsonObject vector) {
    byte[] address = Vectors.hex(vector, "addressHex");
    byte[] signature = Vectors.hex(vector, "signatureHex");
    byte[] message = Vectors.hex(vector, "messageHex");
    byte[] all = Arrays.copyOf(address, address.length + signature.length + message.length);
    System.arraycopy(signature, 0, all, address.length, signature.length);
    System.arraycopy(message, 0, all, address.length + signature.length, message.length);
    return all;
  }

  private static boolean isPrefix(byte[] prefix, byte[] bytes) {
    return Arrays.equals(prefix, Arrays.copyOf(bytes, prefix.length));
  }

  static void require(boolean right, String problem) {
    if (!right) {
      throw new AssertionError(problem);
    }
  }
}
