package io.fencewire.protocol.handshake;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.aleo.AleoAccount;
import io.fencewire.protocol.identity.aleo.AleoIdentity;
import io.fencewire.protocol.wire.Bytes;
import java.security.SecureRandom;

/** Claims another identity, for a while or for ever, and has only its own account to sign with. */
final class Impostor implements SigningIdentity {
  private final PeerId first;
  private final PeerId later;
  private final SigningIdentity signer;
  private boolean asked;

  private Impostor(PeerId first, PeerId later, SigningIdentity signer) {
    this.first = first;
    this.later = later;
    this.signer = signer;
  }

  /** A new account. */
  static SigningIdentity account() {
    SecureRandom random = new SecureRandom();
    return new AleoIdentity(AleoAccount.generate(random), random);
  }

  /** Claims to be this one, and can't sign so. */
  static SigningIdentity of(PeerId claimed) {
    return new Impostor(claimed, claimed, account());
  }

  /** Claims another identity at first. */
  static SigningIdentity turningInto(SigningIdentity self) {
    return new Impostor(account().peerId(), self.peerId(), self);
  }

  @Override
  public PeerId peerId() {
    PeerId said = asked ? later : first;
    asked = true;
    return said;
  }

  @Override
  public Bytes sign(byte[] message) {
    return signer.sign(message);
  }

  @Override
  public boolean verify(PeerId other, byte[] message, Bytes signature) {
    return signer.verify(other, message, signature);
  }
}
