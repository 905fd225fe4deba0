package io.fencewire.protocol.identity.aleo;

import io.fencewire.protocol.identity.KeyFormat;
import io.fencewire.protocol.identity.SigningIdentity;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/** The key of an Aleo account, as its wallets write it. */
public final class AleoKeyFormat implements KeyFormat {
  /** The only one. */
  public static final KeyFormat FORM = new AleoKeyFormat();

  private AleoKeyFormat() {}

  @Override
  public String line() {
    return mark() + "…";
  }

  @Override
  public String mark() {
    return AleoAccount.KIND;
  }

  /** The address, and the same in the digits by which the node knows it. */
  @Override
  public String named(SigningIdentity identity) {
    return identity + " (" + identity.peerId() + ")";
  }

  @Override
  public String draw(SecureRandom random) {
    return AleoAccount.generate(random).privateKey();
  }

  @Override
  public @Nullable SigningIdentity read(String line, SecureRandom random) {
    try {
      return new AleoIdentity(AleoAccount.parse(line), random);
    } catch (EncodingException e) {
      return null;
    }
  }
}
