package io.fencewire.protocol.identity.ed25519;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/** Confirms signatures of one public key. Several threads may use it at once. */
final class PrecomputedVerifier {
  private static final int HALF = 32;

  private static final PointMultiples BASE = new PointMultiples(Ed25519Point.decode(base()), 12);

  private final byte[] key;
  private final PointMultiples minusKey;

  /**
   * Has 8 KB, and takes half a millisecond; the first one in a JVM takes some more.
   *
   * @param key one that Bouncy Castle finds valid: canonical, and in the group of the base point
   */
  PrecomputedVerifier(byte[] key) {
    this(key, 6);
  }

  private PrecomputedVerifier(byte[] key, int teeth) {
    this.key = key.clone();
    this.minusKey = new PointMultiples(Ed25519Point.decode(key).negated(), teeth);
  }

  /** One with the same results, which has 246 KB and saves a third of the additions. */
  PrecomputedVerifier widened() {
    return new PrecomputedVerifier(key, 12);
  }

  /**
   * Whether the signature's R is, byte for byte, S times the base point minus the hash times the key.
   * Bouncy Castle accepts each of these. It also accepts an R that differs by a point of small order,
   * which only a signer that knows its key can make: so a no is not the last word.
   *
   * @param signature 64 bytes
   */
  boolean confirms(byte[] message, byte[] signature) {
    BigInteger s = number(Arrays.copyOfRange(signature, HALF, 2 * HALF));
    if (s.compareTo(PointMultiples.ORDER) >= 0) {
      return false;
    }
    Ed25519Point r = PointMultiples.sum(s, BASE, hash(message, signature), minusKey);
    return Arrays.equals(r.encode(), 0, HALF, signature, 0, HALF);
  }

  private BigInteger hash(byte[] message, byte[] signature) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-512");
      digest.update(signature, 0, HALF);
      digest.update(key);
      digest.update(message);
      return number(digest.digest()).mod(PointMultiples.ORDER);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java platform has no SHA-512", e);
    }
  }

  private static BigInteger number(byte[] lowestFirst) {
    return new BigInteger(1, org.bouncycastle.util.Arrays.reverse(lowestFirst));
  }

  /** As RFC 8032 writes it: y is 4/5, and x is even. */
  private static byte[] base() {
    byte[] base = new byte[HALF];
    Arrays.fill(base, (byte) 0x66);
    base[0] = 0x58;
    return base;
  }
}
