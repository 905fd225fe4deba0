package io.fencewire.protocol.identity;

import java.security.SecureRandom;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The text format of one kind of private key in a {@link KeyFile}. */
public interface KeyFormat {
  /** What a line looks like, for errors. */
  String line();

  /** What lines of this kind begin with, and of no other kind. */
  String mark();

  /** What people call an identity. */
  default String named(SigningIdentity identity) {
    return identity.peerId().toString();
  }

  /** A new key's line. */
  String draw(SecureRandom random);

  /** A new identity, which is kept nowhere. */
  default SigningIdentity create(SecureRandom random) {
    return Objects.requireNonNull(read(draw(random), random), "a generated key must be valid");
  }

  /** The identity that a line gives; null if it is no line of this kind. */
  @Nullable
  SigningIdentity read(String line, SecureRandom random);
}
