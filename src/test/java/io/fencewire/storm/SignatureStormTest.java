package io.fencewire.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.ed25519.SignatureVerifierCache;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.math.ec.rfc8032.Ed25519.PublicPoint;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Genuine and altered signatures, half of them each, of which our check never confirms one that
 * Bouncy Castle refuses; and it confirms all that are genuine.
 */
class SignatureStormTest {
  private static final int THREADS = 2;

  /** Of one signer after the other. */
  private static final int OF_ONE_SIGNER = 500;

  private static final BigInteger ORDER = new BigInteger(
      "7237005577332262213973186563042994240857116359379907606001950938285454250989");

  @Test
  @Tag("slow")
  void ofThousandsNoneIsConfirmedThatBouncyCastleRefuses() {
    storm(3_000);
  }

  @Test
  @Tag("storm")
  void ofAMillionNoneIsConfirmedThatBouncyCastleRefuses() {
    storm(StormSize.of("signatures", 1_000_000));
  }

  private static void storm(int signatures) {
    SignatureVerifierCache signers = new SignatureVerifierCache();
    int turns = (signatures + OF_ONE_SIGNER - 1) / OF_ONE_SIGNER;
    Crowd.run("signers with " + OF_ONE_SIGNER + " signatures", THREADS, turns, (thread, number) -> {
      Random random = new Random(number);
      byte[] seed = new byte[Ed25519.SECRET_KEY_SIZE];
      random.nextBytes(seed);
      byte[] key = new byte[Ed25519.PUBLIC_KEY_SIZE];
      Ed25519.generatePublicKey(seed, 0, key, 0);
      PublicPoint point = Ed25519.validatePublicKeyFullExport(key, 0);
      PeerId signer = PeerId.of(key);
      introduce(signers, signer, seed);
      for (int i = 0; i < OF_ONE_SIGNER; i++) {
        byte[] message = new byte[random.nextInt(100)];
        random.nextBytes(message);
        byte[] signature = sign(seed, message);
        boolean isGenuine = i % 2 == 0;
        if (!isGenuine) {
          alter(signature, message, i / 2 % 4, random);
        }
        boolean isAccepted = Ed25519.verify(signature, 0, point, message, 0, message.length);
        assertThat(signers.confirms(signer, message, signature))
            .as(
                "signer %d, signature %d: key %s, message %s, signature %s",
                number, i, hex(key), hex(message), hex(signature))
            .isEqualTo(isAccepted)
            .isEqualTo(isGenuine);
      }
    });
  }

  /** Until there is a table; that of another signer may be in the making. */
  private static void introduce(SignatureVerifierCache signers, PeerId signer, byte[] seed) {
    byte[] signature = sign(seed, new byte[0]);
    while (!signers.confirms(signer, new byte[0], signature)) {
      signers.noteGenuine(signer);
    }
  }

  private static byte[] sign(byte[] seed, byte[] message) {
    byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
    return signature;
  }

  private static void alter(byte[] signature, byte[] message, int way, Random random) {
    switch (way) {
      case 0 -> flipOneBit(signature, random);
      case 1 -> addOrderToS(signature);
      case 2 -> signature[31] ^= (byte) 0x80; // the sign of R's x
      default -> flipOneBit(message.length == 0 ? signature : message, random);
    }
  }

  private static void flipOneBit(byte[] bytes, Random random) {
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
  }

  private static void addOrderToS(byte[] signature) {
    byte[] s = org.bouncycastle.util.Arrays.reverse(Arrays.copyOfRange(signature, 32, 64));
    byte[] sum = BigIntegers.asUnsignedByteArray(32, new BigInteger(1, s).add(ORDER));
    System.arraycopy(org.bouncycastle.util.Arrays.reverse(sum), 0, signature, 32, 32);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }
}
