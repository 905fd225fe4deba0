package io.fencewire.server;

import io.fencewire.common.EnumNames;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.MemberStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.Manifest;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.NodeProfile;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.ReadScope;
import io.fencewire.policy.Right;
import io.fencewire.protocol.handshake.AuthenticatedPeer;
import io.fencewire.protocol.handshake.Handshake;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.handshake.HandshakeException;
import io.fencewire.protocol.handshake.HandshakeSettings;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.UnconfirmedSolution;
import io.fencewire.protocol.wire.UnconfirmedTransaction;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies the policy of a private network to the connections of one server, and passes it on. The
 * end with the newer policy judges first, so a stranger never gets it. In an open network the gate
 * permits everything.
 */
final class MemberGate {
  /** A handshake waits for a policy as long as it arrives at 2 kB/s. */
  private static final long NANOS_PER_BYTE = 500_000;

  private final MessageSender sender;
  private @Nullable PolicyState state;
  private Authorizer applied = Authorizer.OPEN;

  /** What a connection's peer has shown. */
  static final class PeerMembership {
    private @Nullable MemberNode node;
    private @Nullable Issuer issuer;
    private PolicyVersion version = PolicyVersion.NONE;
    private boolean owesPolicy;
    private boolean hasSentPolicy;
    private boolean hasSentFork;
    private long sentBytes;
    private @Nullable MemberStatus status;
    private ReadScope scope = ReadScope.ALL;
    private ReadScope ownScope = ReadScope.ALL;
    private EnrolmentRelay.Phase enrolment = EnrolmentRelay.Phase.NONE;
    private Bytes application = Bytes.EMPTY;
    // Whether this node has shown an applicant's certificate.
    private boolean isApplying;

    EnrolmentRelay.Phase enrolment() {
      return enrolment;
    }

    void enrolment(EnrolmentRelay.Phase next) {
      enrolment = next;
    }

    /** The application that this node has sent on it; empty if there is none. */
    Bytes application() {
      return application;
    }

    void application(Bytes sent) {
      application = sent;
    }

    /** Whether the connection serves an enrolment, and so will never be admitted. */
    boolean isEnrolling() {
      return enrolment != EnrolmentRelay.Phase.NONE;
    }

    /** What its certificate says; null if it has none. */
    @Nullable
    Issuer issuer() {
      return issuer;
    }

    /** What it may read. */
    ReadScope scope() {
      return scope;
    }

    /** What this node may read. */
    ReadScope ownScope() {
      return ownScope;
    }

    /** Whether it has claimed a newer policy, and has yet to send that. */
    boolean owesPolicy() {
      return owesPolicy;
    }

    /** Its member name; empty if it has none. */
    String name() {
      return status == null ? "" : status.name();
    }

    /** Who it is under the present policy; null in an open network. */
    @Nullable
    MemberStatus status() {
      return status;
    }
  }

  MemberGate(MessageSender sender) {
    this.sender = sender;
  }

  /** The network is private. To be called before the first connection. */
  void enable(PolicyState shared) {
    state = shared;
  }

  /** Whether the policy has changed since the last call. */
  boolean takeChanged() {
    Authorizer before = applied;
    applied = state == null ? before : state.current();
    return !applied.equals(before);
  }

  // The handshake.

  /** Adds our policy version and our certificate. */
  HandshakeSettings present(ServerConnection connection, HandshakeSettings settings) {
    if (state == null) {
      return settings;
    }
    ByteWriter out = new ByteWriter(256);
    MemberNode applicant = state.applicant();
    connection.membership().isApplying = applicant != null;
    state.forHandshake().version().encode(out);
    (applicant == null ? state.self() : applicant).encodeClaims(out);
    return settings.withCredentials(Bytes.wrap(out.toArray()));
  }

  /** Adds the check of the peer's certificate to a step that verifies its identity. */
  HandshakeComputation checking(ServerConnection connection, HandshakeComputation proof)
      throws WireException {
    PolicyState shared = state;
    Handshake.Credentials shown = shared == null ? null : connection.handshake().credentials();
    if (shared == null || shown == null) {
      return proof;
    }
    ByteReader in = ByteReader.of(shown.bytes());
    PeerMembership peer = connection.membership();
    peer.version = PolicyVersion.decode(in);
    MemberNode node = MemberNode.decodeClaims(shown.peer(), in);
    peer.node = node;
    peer.issuer = node.certificate().issuer();
    peer.owesPolicy = peer.version.isAfter(shared.forHandshake().version());
    return () -> {
      HandshakeComputation.Result result = proof.run();
      return result.failure() != null || shared.isAuthentic(node)
          ? result
          : new HandshakeComputation.Result(
              HandshakeException.judged(
                  CloseReason.NOT_ADMITTED,
                  "its certificate is forged, or is that of another node"),
              null);
    };
  }

  /** Whether an authenticated peer has dialled this node to apply to an enroller. */
  boolean isApplicant(ServerConnection connection) {
    Policy policy = state == null ? null : state.current().policy();
    PeerMembership peer = connection.membership();
    return policy != null
        && connection.direction() == Direction.INBOUND
        && !peer.isApplying
        && hasExtensions(connection)
        && policy.isApplicant(connection.handshake().proven().peer(), peer.issuer);
  }

  /** Looks an authenticated peer up in the policy, so that the log can name it. */
  void identify(ServerConnection connection) {
    if (state != null) {
      PeerMembership peer = connection.membership();
      peer.status =
          state.forHandshake().member(connection.handshake().proven().peer(), peer.issuer);
    }
  }

  /** Why an authenticated peer may not be connected; null if it may. */
  @Nullable
  String refusal(ServerConnection connection) {
    if (state == null) {
      return null;
    }
    AuthenticatedPeer proven = connection.handshake().proven();
    Authorizer authorizer = state.forHandshake();
    MemberStatus member = authorizer.member(proven.peer(), connection.membership().issuer);
    connection.membership().status = member;
    if (!hasExtensions(connection)) {
      return "it lacks the extensions of a private network";
    }
    Policy policy = authorizer.policy();
    PeerMembership peer = connection.membership();
    if (peer.isApplying
        && (connection.direction() == Direction.INBOUND
            || connection.handshake().isComplete())) {
      return connection.direction() == Direction.INBOUND
          ? "this node is not enrolled yet"
          : "this node is set to apply to an enroller, but its invitation does not have the role '"
              + Policy.APPLICANT_ROLE + "'";
    }
    if (peer.version.epoch() == authorizer.version().epoch()
        && (peer.hasSentFork || state.isFork(peer.version))) {
      state.sawFork(peer.version);
      return "its policy " + peer.version + " and our policy " + authorizer.version()
          + " were signed by different copies of the owner's directory";
    }
    Manifest.Name seal = policy == null ? null : policy.missingSeal(proven.peer(), peer.issuer);
    if (seal != null) { // until that is here, the peer has no other right than to send it
      state.wantSeal(seal);
      return null;
    }
    return switch (member.state()) {
      case ACTIVE -> null;
      case SUSPENDED, REMOVED ->
        "node " + proven.peer().brief() + " of member '" + member.name() + "' is "
            + EnumNames.of(member.state());
      case UNKNOWN ->
        policy == null
            ? "this node has no policy yet, and the peer has none that knows our invitation"
            : "policy " + authorizer.version() + " has neither its key nor its invitation";
    };
  }

  private static boolean hasExtensions(ServerConnection connection) {
    return connection.handshake().proven().traits().hasExtensions();
  }

  /** A peer is admitted. */
  void admitted(ServerConnection connection) {
    MemberNode node = connection.membership().node;
    if (state != null && node != null) {
      state.met(node);
    }
    noteTopics(connection);
    updateScopes(connection);
    sendPolicy(connection);
  }

  /** Applies the present read rights. Returns whether the peer has lost one. */
  boolean updateScopes(ServerConnection connection) {
    PeerMembership peer = connection.membership();
    ReadScope before = peer.scope;
    if (state != null) {
      peer.scope = state.current().readScope(connection.handshake().proven().peer(), peer.issuer);
      peer.ownScope = state.readScope();
    }
    return !peer.scope.covers(before);
  }

  /** Remembers what a peer may store from now on. Its filter or its rights have changed. */
  void noteTopics(ServerConnection connection) {
    MemberNode node = connection.membership().node;
    if (state != null && node != null && !connection.isOnDemand()) {
      state.addProfile(NodeProfile.of(
          node.identity(),
          connection.handshake().isEdge()
              ? Objects.requireNonNullElse(connection.peerTopics(), TopicFilter.NONE)
              : null,
          state.current().readScope(node.identity(), connection.membership().issuer)));
    }
  }

  /** How much longer the handshake may take for the policy that is being sent or received. */
  static long allowanceNanos(ServerConnection connection) {
    PeerMembership peer = connection.membership();
    return NANOS_PER_BYTE
        * (peer.sentBytes + (peer.owesPolicy ? connection.received().stream().buffered() : 0));
  }

  // The policy.

  /** Sends our policy to a peer that we have judged, unless it has that one. */
  void sendPolicy(ServerConnection connection) {
    Policy policy = state == null ? null : state.forHandshake().policy();
    PeerMembership peer = connection.membership();
    if (policy != null
        && policy.version().isAfter(peer.version)
        && !Objects.requireNonNull(state).isFork(peer.version)) {
      peer.version = policy.version();
      peer.hasSentFork = false;
      peer.sentBytes = policy.bytes().size();
      sender.policy(connection, Frame.encode(new PolicyMessage(policy.bytes())));
    }
  }

  /** Takes a peer's policy. An old one changes nothing. */
  void received(ServerConnection connection, PolicyMessage message) throws WireException {
    if (state == null) {
      throw new WireException("a policy was received, but this network has none");
    }
    PeerMembership peer = connection.membership();
    PolicyVersion version = state.offer(message.policy());
    if (connection.is(ConnectionState.HANDSHAKING) && peer.hasSentPolicy) {
      throw new WireException("a second policy was received in the handshake");
    }
    peer.hasSentPolicy = true;
    peer.hasSentFork = state.hasRefused(version);
    peer.version = peer.owesPolicy || version.isAfter(peer.version) ? version : peer.version;
    peer.owesPolicy = false;
  }

  /** Refuses what this kind of network does not have. */
  void check(WireMessage message) throws WireException {
    if (state == null && message instanceof Batch batch && batch.issuer() != null) {
      throw new WireException("a batch has a certificate, but this network has no policy");
    }
    // We would sign these in our own name.
    if (state != null
        && (message instanceof UnconfirmedTransaction || message instanceof UnconfirmedSolution)) {
      throw new WireException(message.type() + " has no author, and a private network needs one");
    }
  }

  // Requests and streams.

  /** Why a request or a stream is denied; null if it is not. */
  @Nullable
  String denial(ServerConnection connection, boolean isOurs, String topic) {
    if (state == null) {
      return null;
    }
    String own = state.denial(isOurs ? Right.REQUEST : Right.HANDLE, topic);
    return own != null
        ? own
        : state
            .current()
            .denial(
                connection.facts().peer(),
                connection.membership().issuer,
                isOurs ? Right.HANDLE : Right.REQUEST,
                topic);
  }
}
