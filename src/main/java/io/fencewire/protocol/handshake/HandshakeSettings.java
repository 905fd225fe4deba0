package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.NodeType;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.identity.aleo.NoiseHandshake;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.PeerInfo;
import io.fencewire.protocol.wire.Ping;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What we send in every handshake, and the checks of what the peer sends. One per server.
 *
 * @param identity our identity
 * @param profile the network that we belong to
 * @param listenPort our listen port
 * @param nodeType the node type that we announce
 */
public record HandshakeSettings(
    SigningIdentity identity, NetworkParameters profile, int listenPort, NodeType nodeType) {
  /** The message version of Fencewire networks. */
  public static final long VERSION = 17;

  /** The version of the extensions that we speak. The lower one of both ends is in force. */
  public static final int EXTENSION_VERSION = 8;

  /** The oldest version that a peer with extensions may have. */
  static final int EXTENSION_VERSION_OLDEST = 7;

  /** A peer with an older version is treated as if it had no extensions. */
  static final int EXTENSION_VERSION_MIN = 2;

  /**
   * These settings for a node with enough peers: it takes a free slot, and asks for no eviction.
   */
  public HandshakeSettings modestly() {
    return new HandshakeSettings(identity, profile.modestly(), listenPort, nodeType);
  }

  /** These settings for a member of a private network. */
  public HandshakeSettings withCredentials(Bytes credentials) {
    return new HandshakeSettings(
        identity, profile.with(ProtocolFamily.CREDENTIALS, credentials), listenPort, nodeType);
  }

  /** Our ping for peers without extensions, unless an application reports more blocks. */
  public Ping ping() {
    return profile.ping(nodeType);
  }

  /** Whether a peer takes only a free slot, and asks for no eviction. */
  boolean isModest(ChallengeResponse theirs) {
    return profile.protocol().isModest(theirs.genesis());
  }

  /** The cheap checks of a peer's claims. */
  void check(ChallengeRequest theirs) throws HandshakeException {
    check(theirs.address(), theirs.version());
  }

  /** Checks a peer's claims in a Noise handshake, where provers are not exempt. */
  void check(PeerInfo theirs) throws HandshakeException {
    check(theirs.hint());
    checkNetwork(theirs.genesis());
    checkRestrictions(theirs.restrictionsId());
  }

  /** Checks the claims in a peer's plaintext hint. */
  void check(PeerInfo.Hint theirs) throws HandshakeException {
    check(theirs.address(), theirs.version());
  }

  /**
   * Checks which network a response was made for.
   *
   * @param theirs the request of the same peer; null if it has not come
   */
  void check(ChallengeResponse response, @Nullable ChallengeRequest theirs)
      throws HandshakeException {
    checkNetwork(response.genesis());
    if (countsRestrictions(theirs)) {
      checkRestrictions(response.restrictionsId());
    }
  }

  /** A new handshake; the generator must be unpredictable, as a SecureRandom is. */
  public Handshake begin(boolean dialled, RandomGenerator random) {
    return dialled && profile.opening() == HandshakeKind.NOISE
        ? new NoiseExchange(this, true, random)
        : new ChallengeHandshake(this, dialled, random);
  }

  /**
   * The handshake that an inbound peer starts instead of the challenge handshake, or null. Its
   * magic bytes are consumed.
   */
  public @Nullable Handshake begunInstead(FrameDecoder stream, RandomGenerator random) {
    boolean noise =
        profile.protocol() == ProtocolFamily.ALEO && stream.skip(NoiseHandshake.magic());
    return noise ? new NoiseExchange(this, false, random) : null;
  }

  /** Our peer info for a Noise handshake. */
  PeerInfo info() {
    PeerInfo.Hint hint =
        new PeerInfo.Hint(profile.version(), listenPort, nodeType, identity.peerId());
    return new PeerInfo(hint, profile.genesis(), profile.restrictionsId());
  }

  /** The extension version that both ends know; 0 for none. */
  int extensionsWith(ChallengeResponse theirs) {
    ProtocolFamily protocol = profile.protocol();
    int common = Math.min(
        protocol.extensionVersionOf(theirs.genesis()),
        protocol.extensionVersionOf(profile.genesis()));
    return common < EXTENSION_VERSION_MIN ? 0 : common;
  }

  /** Why a peer's extensions are too old, and what helps; null if they are not, or if it has none. */
  @Nullable
  String outdatedExtensions(ChallengeResponse theirs) {
    int version = profile.protocol().extensionVersionOf(theirs.genesis());
    if (extensionsWith(theirs) == 0 || version >= EXTENSION_VERSION_OLDEST) {
      return null;
    }
    return "the peer runs " + (version == 6 ? "0.5.0" : "a release before 0.5.0")
        + " (extension version " + version + "); upgrade it to 0.6.0 or later";
  }

  /** Whether a peer may have this message version. */
  boolean accepts(long version) {
    return version >= profile.protocol().versionMin();
  }

  private void check(PeerId peer, long version) throws HandshakeException {
    if (peer.equals(identity.peerId())) {
      throw HandshakeException.judged(
          CloseReason.SELF_CONNECTION, "the other end has our own identity");
    }
    if (!accepts(version)) {
      throw HandshakeException.judged(
          CloseReason.OUTDATED_VERSION,
          "message version " + version + " is too old; it must be at least "
              + profile.protocol().versionMin());
    }
    if (!identity.canBe(peer)) {
      throw HandshakeException.judged(
          CloseReason.PROTOCOL_VIOLATION, peer + " is not a valid address");
    }
  }

  private void checkNetwork(Bytes theirs) throws HandshakeException {
    ProtocolFamily protocol = profile.protocol();
    Bytes network = protocol.networkOf(theirs);
    Bytes ours = protocol.networkOf(profile.genesis());
    if (!network.equals(ours)) {
      throw HandshakeException.judged(
          CloseReason.OTHER_NETWORK,
          "its network is " + protocol.nameOf(network) + ", ours is " + protocol.nameOf(ours));
    }
  }

  private void checkRestrictions(Bytes theirs) throws HandshakeException {
    if (!theirs.equals(profile.restrictionsId())) {
      throw HandshakeException.judged(
          CloseReason.OTHER_NETWORK,
          "its restrictions id is " + theirs + ", ours is " + profile.restrictionsId());
    }
  }

  /**
   * Where provers are exempt, restrictions count only once the peer has said that it is no prover.
   */
  private boolean countsRestrictions(@Nullable ChallengeRequest theirs) {
    return !profile.protocol().sparesProvers()
        || (theirs != null && nodeType != NodeType.PROVER && theirs.nodeType() != NodeType.PROVER);
  }
}
