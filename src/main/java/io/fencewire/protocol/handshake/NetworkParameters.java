package io.fencewire.protocol.handshake;

import io.fencewire.common.Sha256;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.identity.aleo.AleoNetwork;
import io.fencewire.protocol.wire.AleoBlockLocators;
import io.fencewire.protocol.wire.AleoBlockLocators.Locator;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Ping;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parameters that identify a network in the handshake.
 *
 * @param network its name, for the log
 * @param protocol its protocol family
 * @param genesis 280 bytes that its nodes send in the handshake; in an Aleo network the header of
 *     the genesis block
 * @param restrictionsId 32 bytes that all its nodes share
 * @param firstBlock the hash of its genesis block, which a client's pings need in an Aleo network;
 *     null if it is unknown, or there are no blocks
 * @param opening the handshake that we start when we dial
 * @param version the message version that we announce
 */
public record NetworkParameters(
    String network,
    ProtocolFamily protocol,
    Bytes genesis,
    Bytes restrictionsId,
    @Nullable Bytes firstBlock,
    HandshakeKind opening,
    long version) {
  /**
   * A network where we start the challenge handshake, and announce its family's default version.
   */
  public NetworkParameters(
      String network,
      ProtocolFamily protocol,
      Bytes genesis,
      Bytes restrictionsId,
      @Nullable Bytes firstBlock) {
    this(
        network,
        protocol,
        genesis,
        restrictionsId,
        firstBlock,
        HandshakeKind.CHALLENGE,
        protocol.version());
  }

  /** An Aleo network, under this name in the log. */
  public static NetworkParameters ofAleo(String name, AleoNetwork network) {
    return new NetworkParameters(
            name,
            ProtocolFamily.ALEO,
            network.genesis(),
            network.restrictionsId(),
            network.firstBlock())
        .announcing(network.version());
  }

  /** The same network, where we begin with this handshake when we dial. */
  public NetworkParameters beginning(HandshakeKind with) {
    return new NetworkParameters(
        network, protocol, genesis, restrictionsId, firstBlock, with, version);
  }

  /** The same network, where we announce this message version. */
  public NetworkParameters announcing(long other) {
    return new NetworkParameters(
        network, protocol, genesis, restrictionsId, firstBlock, opening, other);
  }

  /** The same network, as a node with enough peers announces it. */
  NetworkParameters modestly() {
    Bytes said = protocol.modest(genesis);
    return new NetworkParameters(
        network, protocol, said, restrictionsId, firstBlock, opening, version);
  }

  /** The same network, as an edge node announces it. */
  public NetworkParameters asEdge() {
    return new NetworkParameters(
        network, protocol, protocol.edge(genesis), restrictionsId, firstBlock, opening, version);
  }

  /** Whether we announce ourselves as an edge node. */
  public boolean isEdge() {
    return protocol.isEdge(genesis);
  }

  /** The same parameters with these bytes in the genesis field. */
  NetworkParameters with(int offset, Bytes bytes) {
    byte[] changed = genesis.toArray();
    bytes.copyTo(changed, offset);
    return new NetworkParameters(
        network, protocol, Bytes.wrap(changed), restrictionsId, firstBlock, opening, version);
  }

  /** The same parameters for a network whose id does not follow from its name. */
  public NetworkParameters renamed(String name, Bytes id) {
    return new NetworkParameters(
            name, protocol, genesis, restrictionsId, firstBlock, opening, version)
        .with(0, id);
  }

  /** The open network of the profile {@code private} with this name. */
  public static NetworkParameters ofPrivate(String network) {
    ByteWriter genesis = new ByteWriter(ChallengeResponse.GENESIS_SIZE)
        .bytes(Sha256.of(network.getBytes(StandardCharsets.UTF_8)))
        .u16(HandshakeSettings.EXTENSION_VERSION);
    return new NetworkParameters(
        network,
        ProtocolFamily.PRIVATE,
        Bytes.wrap(Arrays.copyOf(genesis.toArray(), ChallengeResponse.GENESIS_SIZE)),
        Bytes.wrap(new byte[ChallengeResponse.RESTRICTIONS_SIZE]),
        null);
  }

  /**
   * The ping of a node of this type. In an Aleo network it advertises blocks, except for a prover,
   * which must not. We have only the genesis block.
   */
  public Ping ping(NodeType nodeType) {
    AleoBlockLocators locators = null;
    if (firstBlock != null && nodeType != NodeType.PROVER) {
      List<Locator> first = List.of(new Locator(0, firstBlock));
      locators = new AleoBlockLocators(first, first);
    }
    return new Ping(version, nodeType, locators);
  }
}
