package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.BigIntegers;

/** Knows its key, and writes signatures that no honest signer would. */
public final class OddSigner {
  /** The order of the base point. */
  static final BigInteger ORDER = new BigInteger(
      "7237005577332262213973186563042994240857116359379907606001950938285454250989");

  private static final Ed25519Point BASE = Ed25519Point.decode(
      bytes(BigInteger.valueOf(4).multiply(inverse(5)).mod(FieldElement.MODULUS)));
  private static final Ed25519Point OF_ORDER_8 = ofOrder8();

  private final Random random;
  private final BigInteger secret;
  private final byte[] key;

  /** A new one. */
  public OddSigner(Random random) {
    this.random = random;
    this.secret = new BigInteger(252, random);
    this.key = times(BASE, secret).encode();
  }

  /** A copy of the public key. */
  public byte[] key() {
    return key.clone();
  }

  /** A signature as anybody would write it, but for the way to find r. */
  public byte[] sign(byte[] message) {
    return signWithSmallOrder(message, 0);
  }

  /** To R comes a point of an order that divides 8, which Bouncy Castle multiplies away. */
  public byte[] signWithSmallOrder(byte[] message, int timesOfOrder8) {
    BigInteger r = new BigInteger(252, random);
    Ed25519Point added = times(OF_ORDER_8, BigInteger.valueOf(timesOfOrder8));
    return sign(message, times(BASE, r).plus(added).encode(), r);
  }

  /** R is whatever is given, and S is as if it were r times the base point. */
  byte[] sign(byte[] message, byte[] encodedR, BigInteger r) {
    BigInteger hash = number(sha512(encodedR, key, message));
    byte[] signature = Arrays.copyOf(encodedR, Ed25519.SIGNATURE_SIZE);
    byte[] s = bytes(hash.multiply(secret).add(r).mod(ORDER));
    System.arraycopy(s, 0, signature, encodedR.length, s.length);
    return signature;
  }

  /** The key with a point of small order added, which a check with the cofactor ignores. */
  byte[] keyOfMixedOrder(int timesOfOrder8) {
    return times(BASE, secret)
        .plus(times(OF_ORDER_8, BigInteger.valueOf(timesOfOrder8)))
        .encode();
  }

  /** One addition or two for each bit: slow, and easy to believe. */
  static Ed25519Point times(Ed25519Point point, BigInteger factor) {
    Ed25519Point product = new Ed25519Point();
    for (int bit = factor.bitLength() - 1; bit >= 0; bit--) {
      product = product.plus(product);
      if (factor.testBit(bit)) {
        product = product.plus(point);
      }
    }
    return product;
  }

  static Ed25519Point base() {
    return BASE;
  }

  static byte[] bytes(BigInteger number) {
    return org.bouncycastle.util.Arrays.reverse(
        BigIntegers.asUnsignedByteArray(FieldElement.SIZE, number));
  }

  static BigInteger number(byte[] lowestFirst) {
    return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(lowestFirst));
  }

  private static BigInteger inverse(int number) {
    return BigInteger.valueOf(number).modInverse(FieldElement.MODULUS);
  }

  /** Of the points with small y, one in two has a part of order 8; the rest is multiplied away. */
  private static Ed25519Point ofOrder8() {
    byte[] neutral = new Ed25519Point().encode();
    for (int y = 2; ; y++) {
      try {
        Ed25519Point small = times(Ed25519Point.decode(bytes(BigInteger.valueOf(y))), ORDER);
        if (!Arrays.equals(times(small, BigInteger.valueOf(4)).encode(), neutral)) {
          return small;
        }
      } catch (IllegalArgumentException notOnTheCurve) {
        // the next y may be on it
      }
    }
  }

  private static byte[] sha512(byte[]... parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512");
      for (byte[] part : parts) {
        digest.update(part);
      }
      return digest.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
