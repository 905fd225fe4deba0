package io.fencewire.protocol.handshake;

import io.fencewire.common.Sha256;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.WireLimits;

/** A family of networks with the same wire protocol: private or Aleo. */
public enum ProtocolFamily {
  /** A Fencewire network: Ed25519 identities, and extension messages between nodes that know them. */
  PRIVATE(HandshakeSettings.VERSION, WireLimits.PRIVATE),
  /**
   * The networks of snarkOS: identities are Aleo accounts, and the genesis field is the header of
   * the first block and nothing else, so that there are no extensions. A node takes a peer that
   * announces at least the version required at the node's height.
   */
  ALEO(AleoNetwork.VERSION, WireLimits.ALEO);

  // The genesis field of the profile "private" has the network id, the extension version (u16),
  // a 1 if no peer should be evicted for the sender, and a 1 if it is an edge node. The rest has
  // the credentials of a member, or zeros.
  private static final int NETWORK_SIZE = 32;
  private static final int MODEST = NETWORK_SIZE + 2;
  private static final int EDGE = MODEST + 1;

  /** The offset of the credentials. */
  static final int CREDENTIALS = EDGE + 1;

  private final long version;
  private final WireLimits limits;

  ProtocolFamily(long version, WireLimits limits) {
    this.version = version;
    this.limits = limits;
  }

  /** The message version that we announce unless the configuration says otherwise. */
  public long version() {
    return version;
  }

  /** The lowest message version that we accept; that of snarkOS in 2024. */
  public long versionMin() {
    return HandshakeSettings.VERSION;
  }

  /** How long messages may be. */
  public WireLimits limits() {
    return limits;
  }

  /** The bytes of a genesis field that must be the same at both ends. */
  Bytes networkOf(Bytes genesis) {
    return this == ALEO ? genesis : genesis.slice(0, NETWORK_SIZE);
  }

  /** What the log calls a network: those bytes, or a digest of them if they are many. */
  String nameOf(Bytes network) {
    return this == ALEO
        ? "the one with genesis header SHA-256 " + Bytes.wrap(Sha256.of(network.toArray()))
        : network.toString();
  }

  /** The extension version that a genesis field names. */
  int extensionVersionOf(Bytes genesis) {
    return this == ALEO
        ? 0
        : Byte.toUnsignedInt(genesis.at(NETWORK_SIZE))
            | Byte.toUnsignedInt(genesis.at(NETWORK_SIZE + 1)) << Byte.SIZE;
  }

  /** Whether a genesis field says that no peer should be evicted for its sender. */
  boolean isModest(Bytes genesis) {
    return this == PRIVATE && genesis.at(MODEST) == 1;
  }

  /** The same genesis field with that flag set. Aleo networks have no such flag. */
  Bytes modest(Bytes genesis) {
    return withFlag(genesis, MODEST);
  }

  /** Whether a genesis field says that its sender is an edge node. */
  boolean isEdge(Bytes genesis) {
    return this == PRIVATE && genesis.at(EDGE) == 1;
  }

  /** The same genesis field with that flag set. */
  Bytes edge(Bytes genesis) {
    return withFlag(genesis, EDGE);
  }

  private Bytes withFlag(Bytes genesis, int offset) {
    if (this == ALEO) {
      return genesis;
    }
    byte[] said = genesis.toArray();
    said[offset] = 1;
    return Bytes.wrap(said);
  }

  /** Whether provers are exempt from the check of the restrictions id. */
  boolean sparesProvers() {
    return this == ALEO;
  }
}
