package io.fencewire.protocol.identity.aleo;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;

/**
 * An Aleo account with its private key, which is a seed: a field element that all else follows
 * from.
 *
 * <p>The secret scalars are multiplied with the generator, and hashed, in steps that don't depend
 * on them (see {@link AleoFieldElement}). Additions and products of scalars are BigInteger's, as are conversions:
 * one such product goes into each signature, and its time depends on the secret a little.
 */
public final class AleoAccount {
  /** What a private key in text begins with. */
  static final String KIND = "APrivateKey1";

  /** Stands before the seed in a private key, so that in base 58 its text begins with its kind. */
  private static final String PREFIX = "7f86bd74d2ddd2899112fd";

  private static final int KEY_LENGTH = 59;

  private final AleoFieldElement seed;
  private final AleoScalar signingSecret;
  private final ComputeKey computeKey;
  private final AleoAddress address;

  private AleoAccount(AleoFieldElement seed) {
    this.seed = seed;
    this.signingSecret = part("AleoAccountSignatureSecretKey0", seed);
    AleoScalar randomizer = part("AleoAccountSignatureRandomizer0.0", seed);
    this.computeKey =
        ComputeKey.of(GeneratorTable.times(signingSecret), GeneratorTable.times(randomizer));
    this.address = computeKey.address();
  }

  /** A new account, its seed drawn from {@code random}. */
  public static AleoAccount generate(SecureRandom random) {
    return new AleoAccount(
        AleoFieldElement.of(UniformSampler.below(AleoFieldElement.MODULUS, random)));
  }

  /**
   * The account of a private key in text, APrivateKey1…
   *
   * @throws EncodingException if it is no private key; the message does not quote it
   */
  public static AleoAccount parse(String privateKey) throws EncodingException {
    if (privateKey.length() == KEY_LENGTH) {
      String digits = HexFormat.of().formatHex(Base58.decode(privateKey));
      if (digits.startsWith(PREFIX)
          && digits.length() == PREFIX.length() + 2 * AleoFieldElement.SIZE) {
        byte[] seed = HexFormat.of().parseHex(digits.substring(PREFIX.length()));
        return new AleoAccount(AleoFieldElement.decode(seed, 0));
      }
    }
    throw new EncodingException(
        "it should be " + KEY_LENGTH + " characters, beginning with " + KIND);
  }

  /** The private key in text. It is all that somebody needs to act as this account. */
  public String privateKey() {
    HexFormat hex = HexFormat.of();
    return Base58.encode(hex.parseHex(PREFIX + hex.formatHex(seed.encode())));
  }

  /** Who the account is. */
  public AleoAddress address() {
    return address;
  }

  /**
   * Signs a message, with a nonce from {@code random}.
   *
   * @throws IllegalArgumentException if it has more than 131,071 bytes
   */
  public AleoSignature sign(byte[] message, SecureRandom random) {
    return AleoSignature.make(this, message, AleoScalar.random(random));
  }

  ComputeKey computeKey() {
    return computeKey;
  }

  /** The secret sk_sig, which each signature hides behind its nonce. */
  AleoScalar signingSecret() {
    return signingSecret;
  }

  private static AleoScalar part(String use, AleoFieldElement seed) {
    return PoseidonHash.RATE_2.hashToScalar(List.of(PoseidonHash.separator(use), seed));
  }

  /** The public half only: this text may end up in a log. */
  @Override
  public String toString() {
    return address.toString();
  }
}
