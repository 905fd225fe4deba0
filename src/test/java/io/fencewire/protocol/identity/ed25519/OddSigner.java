package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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

  /** A signature, and whether every node must accept it. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record EdgeCase(String name, byte[] key, byte[] signature, boolean isValid) {}

  /** Signatures on which verifiers are known to differ. Each satisfies the equation with the cofactor. */
  public List<EdgeCase> edgeCases(byte[] message) {
    List<EdgeCase> all = new ArrayList<>();
    List<Part> keys = parts(secret);
    for (Part r : parts(new BigInteger(252, random))) {
      for (Part a : keys) {
        BigInteger hash = number(sha512(bytes(r.encoded), bytes(a.encoded), message));
        BigInteger s = hash.multiply(a.factor).add(r.factor).mod(ORDER);
        boolean isOurs = a.encoded.equals(number(key));
        for (int excess = 0; excess < (isOurs ? 15 : 1); excess++) {
          all.add(new EdgeCase(
              "key " + a.name + ", R " + r.name + ", S + " + excess + "L",
              bytes(a.encoded),
              org.bouncycastle.util.Arrays.concatenate(bytes(r.encoded), bytes(s)),
              isOurs && r.isCanonical && excess == 0));
          s = s.add(ORDER);
        }
      }
    }
    return all;
  }

  /** A key or an R: the factor times the base point, plus a point of small order. */
  private record Part(String name, BigInteger encoded, BigInteger factor, boolean isCanonical) {}

  /** All eight points for this factor, and all 14 encodings of the points of small order. */
  private static List<Part> parts(BigInteger factor) {
    List<Part> all = new ArrayList<>();
    Ed25519Point prime = times(BASE, factor);
    for (int i = 0; i < 8; i++) {
      Ed25519Point small = times(OF_ORDER_8, BigInteger.valueOf(i));
      all.add(new Part("nB + " + i + "T", number(prime.plus(small).encode()), factor, true));
      BigInteger canonical = number(small.encode());
      // x = 0 may have either sign, and y < 19 may have p added.
      for (BigInteger signed :
          i % 4 == 0 ? List.of(canonical, canonical.setBit(255)) : List.of(canonical)) {
        boolean isCanonical = signed.equals(canonical);
        String name = i + (isCanonical ? "T" : "T with x = -0");
        all.add(new Part(name, signed, BigInteger.ZERO, isCanonical));
        if (signed.clearBit(255).bitLength() <= 1) {
          all.add(new Part(
              name + " as y + p", signed.add(FieldElement.MODULUS), BigInteger.ZERO, false));
        }
      }
    }
    return all;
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
