package io.fencewire.protocol.identity.aleo;

import static io.fencewire.protocol.identity.aleo.AleoDecodingFuzzTest.require;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/** Any bytes as a message of the Noise handshake, which nobody has sealed. */
@Timeout(30)
class AleoNoiseFuzzTest {
  /**
   * The first message, to a responder; and the second, to an initiator, whom it must not convince.
   */
  @MethodSource("io.fencewire.protocol.identity.aleo.AleoDecodingFuzzTest#seeds")
  @FuzzTest
  void noise(byte[] input) {
    byte[] secret = new byte[AleoFieldElement.SIZE];
    NoiseHandshake responder = new NoiseHandshake(false, input, secret, secret);
    NoiseHandshake initiator = new NoiseHandshake(true, input, secret, secret);
    initiator.write(secret);
    try {
      require(
          responder.read(input).length == input.length - AleoFieldElement.SIZE,
          "another payload is read");
      initiator.read(input);
      throw new AssertionError("a message that nobody has sealed is believed");
    } catch (EncodingException e) {
      require(!String.valueOf(e.getMessage()).isBlank(), "it is refused without a word");
    }
  }
}
