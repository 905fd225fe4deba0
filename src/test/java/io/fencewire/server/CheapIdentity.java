package io.fencewire.server;

import io.fencewire.common.Sha256;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Bytes;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Random;

/** An identity for thousands of handshakes; anybody could forge its signatures. */
record CheapIdentity(PeerId peerId) implements SigningIdentity {
  static CheapIdentity draw(Random random) {
    byte[] bytes = new byte[PeerId.SIZE];
    random.nextBytes(bytes);
    return new CheapIdentity(PeerId.of(bytes));
  }

  @Override
  public Bytes sign(byte[] message) {
    return signature(peerId, message);
  }

  @Override
  public boolean verify(PeerId signer, byte[] message, Bytes signature) {
    return signature(signer, message).equals(signature);
  }

  private static Bytes signature(PeerId signer, byte[] message) {
    MessageDigest digest = Sha256.begin();
    digest.update(signer.toBytes());
    return Bytes.wrap(Arrays.copyOf(digest.digest(message), 64));
  }
}
