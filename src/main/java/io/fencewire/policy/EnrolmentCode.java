package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * A one-time code, with which one device gets one name. Its text is a secret.
 *
 * @param tag the {@linkplain EnrollerEntry#tagOf first bits} of its enroller's key
 * @param index its number in that enroller's ledger
 * @param secret 100 random bits
 */
public record EnrolmentCode(int tag, int index, Bytes secret) {
  /** The highest index. */
  public static final int INDEX_MAX = (1 << 20) - 1;

  /** The bytes of a secret, whose first four bits are zero. */
  public static final int SECRET_SIZE = 13;

  private static final String PREFIX = "fwcode1";

  /** Crockford's base 32, which has no letters that look like digits. */
  private static final String DIGITS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

  private static final int LENGTH = 30;
  private static final int GROUP = 5;
  private static final int INDEX_BITS = 20;
  private static final int SECRET_BITS = 100;
  private static final int CHECK_BITS = 10;

  /** A new code. The generator must be unpredictable. */
  public static EnrolmentCode draw(PeerId enroller, int index, RandomGenerator random) {
    byte[] secret = new byte[SECRET_SIZE];
    random.nextBytes(secret);
    secret[0] &= 0x0f;
    return new EnrolmentCode(EnrollerEntry.tagOf(enroller), index, Bytes.wrap(secret));
  }

  private int checksum() {
    byte[] hash = Sha256.of(new ByteWriter(32).u32(tag).u32(index).bytes(secret).toArray());
    return ByteBuffer.wrap(hash).getInt() >>> (Integer.SIZE - CHECK_BITS);
  }

  /** The secret text. */
  public String encode() {
    BigInteger all = BigInteger.valueOf((long) tag << INDEX_BITS | index)
        .shiftLeft(SECRET_BITS)
        .or(new BigInteger(1, secret.toArray()))
        .shiftLeft(CHECK_BITS)
        .or(BigInteger.valueOf(checksum()));
    StringBuilder text = new StringBuilder(PREFIX);
    for (int place = 0; place < LENGTH; place++) {
      text.append(place % GROUP == 0 ? "-" : "")
          .append(DIGITS.charAt(all.shiftRight(5 * (LENGTH - 1 - place)).intValue() & 31));
    }
    return text.toString();
  }

  /**
   * Reads a code as people type it: in any case, with any separators, and with or without its prefix.
   *
   * @throws IllegalArgumentException with the cause, and without the text
   */
  public static EnrolmentCode parse(String typed) {
    String text = typed
        .toUpperCase(Locale.ROOT)
        .replaceAll("[^\\p{L}\\p{N}]", "")
        .replace('O', '0')
        .replace('I', '1')
        .replace('L', '1')
        .replaceFirst("^FWC0DE1", "");
    if (text.length() != LENGTH) {
      throw new IllegalArgumentException("the enrolment code has " + text.length()
          + " letters and digits after '" + PREFIX + "'; expected " + LENGTH);
    }
    BigInteger all = BigInteger.ZERO;
    for (int place = 0; place < LENGTH; place++) {
      int digit = DIGITS.indexOf(text.charAt(place));
      if (digit < 0) {
        throw new IllegalArgumentException(
            "character " + (place + 1) + " of the enrolment code is in no code; check it");
      }
      all = all.shiftLeft(5).or(BigInteger.valueOf(digit));
    }
    byte[] secret = new byte[SECRET_SIZE];
    for (int i = 0; i < SECRET_SIZE; i++) {
      secret[i] = all.shiftRight(CHECK_BITS + 8 * (SECRET_SIZE - 1 - i)).byteValue();
    }
    secret[0] &= 0x0f;
    long head = all.shiftRight(CHECK_BITS + SECRET_BITS).longValue();
    EnrolmentCode code =
        new EnrolmentCode((int) (head >>> INDEX_BITS), (int) head & INDEX_MAX, Bytes.wrap(secret));
    if (code.checksum() != (all.intValue() & ((1 << CHECK_BITS) - 1))) {
      throw new IllegalArgumentException(
          "the enrolment code has a wrong checksum, so a character is mistyped; check it");
    }
    return code;
  }

  /** Shows that the holder of a secret wants this node enrolled. It is worth nothing for another node. */
  public static Bytes proof(Bytes secret, PeerId node) {
    return Bytes.wrap(Sha256.hmac(secret.toArray(), node.toBytes()));
  }

  /** Without the secret. */
  @Override
  public String toString() {
    return "enrolment code " + index;
  }
}
