package io.fencewire.policy;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;

/** The root key's statement that this key signs the policies of an epoch. */
public record OwnerCertificate(long epoch, PeerId key, Bytes signature) {
  /** Certifies an owner key. */
  public static OwnerCertificate issue(
      PrivateNetwork network, SigningIdentity root, long epoch, PeerId key) {
    return new OwnerCertificate(epoch, key, root.sign(digest(network, epoch, key)));
  }

  boolean isAuthentic(PrivateNetwork network, SignatureCheck check) {
    return check.verify(network.root(), digest(network, epoch, key), signature);
  }

  private static byte[] digest(PrivateNetwork network, long epoch, PeerId key) {
    return network.digest(
        "owner", new ByteWriter(36).u32(epoch).bytes(key.toBytes()).toArray());
  }
}
