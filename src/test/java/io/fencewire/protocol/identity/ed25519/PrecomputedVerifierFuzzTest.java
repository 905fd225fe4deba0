package io.fencewire.protocol.identity.ed25519;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.stream.Stream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Any bytes as a change to a genuine signature, and as two numbers. What is confirmed is what Bouncy
 * Castle accepts, and the field is that of BigInteger.
 */
@Timeout(30)
class PrecomputedVerifierFuzzTest {
  private static final byte[] SEED = new byte[Ed25519.SECRET_KEY_SIZE];
  private static final byte[] KEY = new byte[Ed25519.PUBLIC_KEY_SIZE];

  static {
    Ed25519.generatePublicKey(SEED, 0, KEY, 0);
  }

  private static final PrecomputedVerifier CHECK = new PrecomputedVerifier(KEY);
  private static final PrecomputedVerifier WIDE = CHECK.widened();

  /** One target for both: Jazzer runs one of each class. */
  @MethodSource("seeds")
  @FuzzTest
  void bytes(byte[] input) {
    checkSignature(input);
    checkNumbers(input);
  }

  /** What is changed in the signature, and the message. */
  private static void checkSignature(byte[] input) {
    int size = Ed25519.SIGNATURE_SIZE;
    byte[] message = Arrays.copyOfRange(input, Math.min(size, input.length), input.length);
    byte[] signature = new byte[size];
    Ed25519.sign(SEED, 0, message, 0, message.length, signature, 0);
    boolean isChanged = false;
    for (int i = 0; i < size && i < input.length; i++) {
      signature[i] ^= input[i];
      isChanged |= input[i] != 0;
    }
    boolean isConfirmed = CHECK.confirms(message, signature);
    require(WIDE.confirms(message, signature) == isConfirmed, "the wide table differs");
    require(isConfirmed == !isChanged, "a genuine one is not confirmed, or a changed one is");
    require(
        !isConfirmed || Ed25519.verify(signature, 0, KEY, 0, message, 0, message.length),
        "Bouncy Castle refuses what is confirmed");
  }

  private static void checkNumbers(byte[] input) {
    byte[] both = Arrays.copyOf(input, 2 * FieldElement.SIZE);
    BigInteger a = new BigInteger(1, both, 0, FieldElement.SIZE).mod(FieldElement.MODULUS);
    BigInteger b = new BigInteger(1, both, FieldElement.SIZE, FieldElement.SIZE);
    FieldElement result = new FieldElement();
    result.setProduct(FieldElement.of(a), FieldElement.of(b));
    requireSame(result, a.multiply(b), "the product");
    if (a.signum() != 0) {
      ModularInverse.invert(result, FieldElement.of(a));
      requireSame(result, a.modInverse(FieldElement.MODULUS), "the inverse");
    }
  }

  static Stream<byte[]> seeds() {
    byte[] oneBit = new byte[80];
    oneBit[40] = 1;
    byte[] high = new byte[64];
    Arrays.fill(high, (byte) 0xff);
    return Stream.of(new byte[0], new byte[64], new byte[100], oneBit, high);
  }

  private static void requireSame(FieldElement result, BigInteger expected, String what) {
    result.reduce();
    BigInteger number = OddSigner.number(result.encode());
    require(number.equals(expected.mod(FieldElement.MODULUS)), what + " is another");
  }

  private static void require(boolean right, String problem) {
    if (!right) {
      throw new AssertionError(problem);
    }
  }
}
