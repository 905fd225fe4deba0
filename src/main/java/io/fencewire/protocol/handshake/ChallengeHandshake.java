package io.fencewire.protocol.handshake;

import io.fencewire.common.Sha256;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.EnrolmentMessage;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.HandshakeVerdict;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One side of the challenge handshake. The initiator sends a ChallengeRequest. The responder
 * replies with a ChallengeResponse and its own ChallengeRequest. The initiator verifies both and
 * sends its ChallengeResponse. Each response signs the other side's nonce and a random nonce of the
 * signer. If both ends have extensions, the responder ends with a {@link HandshakeVerdict}, once
 * the server has decided on admission.
 *
 * <p>Signing and verifying are left to a {@link HandshakeComputation}, which runs on a worker
 * thread.
 *
 * <p>A man in the middle can forward the whole handshake. It authenticates the peer, not the
 * channel.
 */
final class ChallengeHandshake implements Handshake {
  /** What this side waits for. */
  private enum Phase {
    /** The peer owes the signature over our nonce. */
    EXPECT_RESPONSE,
    /** The peer owes its name and its nonce. */
    EXPECT_REQUEST,
    /** Nothing is taken in before a signature of the peer is verified, or ours is made. */
    PROVING,
    /** The identities are proven; the responder has yet to say whether it admits us. */
    EXPECT_VERDICT,
    /** Nothing is owed any more: the identities are proven. */
    COMPLETE,
    /** It was broken off and can't go on. */
    FAILED;

    private boolean isOver() {
      return this == COMPLETE || this == FAILED;
    }
  }

  private final HandshakeSettings settings;
  private final boolean dialled;
  private final ChallengeRequest ourRequest;
  private final long ourResponseNonce;
  private Phase phase;
  private @Nullable ChallengeRequest request;
  private @Nullable ChallengeResponse response;
  private @Nullable AuthenticatedPeer proven;
  private List<ListenAddress> others = List.of();

  /** One side, which has dialled or not. The nonces must be unpredictable, as a SecureRandom's are. */
  ChallengeHandshake(HandshakeSettings settings, boolean dialled, RandomGenerator nonces) {
    this.settings = settings;
    this.dialled = dialled;
    this.ourRequest = new ChallengeRequest(
        settings.profile().version(),
        settings.listenPort(),
        settings.nodeType(),
        settings.identity().peerId(),
        nonces.nextLong());
    this.ourResponseNonce = nonces.nextLong();
    this.phase = dialled ? Phase.EXPECT_RESPONSE : Phase.EXPECT_REQUEST;
  }

  @Override
  public List<byte[]> opening() {
    return dialled ? List.of(Frame.encode(ourRequest)) : List.of();
  }

  @Override
  public @Nullable Taken take(FrameDecoder stream) throws HandshakeException, WireException {
    WireMessage message = stream.next();
    if ((message instanceof PolicyMessage || message instanceof EnrolmentMessage)
        && (phase == Phase.EXPECT_VERDICT || phase == Phase.COMPLETE)) {
      return new Taken(null, message);
    }
    return message == null ? null : new Taken(handle(message));
  }

  @Override
  public List<byte[]> welcome() {
    return owesVerdict() ? List.of(Frame.encode(new HandshakeVerdict(true, 0))) : List.of();
  }

  @Override
  public byte[] farewell(CloseReason reason, List<ListenAddress> instead) {
    int code = reason.code(hasWelcome());
    return Frame.encode(
        owesVerdict() ? new HandshakeVerdict(false, code, instead) : new Disconnect(code, 0));
  }

  @Override
  public List<ListenAddress> others() {
    return others;
  }

  private @Nullable HandshakeComputation handle(WireMessage message) throws HandshakeException {
    try {
      // A complete responder may still wait for a policy.
      if (message instanceof Disconnect disconnect && phase != Phase.FAILED) {
        throw HandshakeException.refused(disconnect.code());
      }
      return switch (phase) {
        case EXPECT_RESPONSE -> onResponse(expect(message, ChallengeResponse.class));
        case EXPECT_REQUEST -> onRequest(expect(message, ChallengeRequest.class));
        case EXPECT_VERDICT -> onVerdict(expect(message, HandshakeVerdict.class));
        case COMPLETE ->
          throw HandshakeException.judged(
              CloseReason.PROTOCOL_VIOLATION, "expected a policy, got " + message.type());
        case PROVING, FAILED ->
          throw new IllegalStateException(
              "the handshake is " + phase + " and does not accept " + message.type());
      };
    } catch (HandshakeException e) {
      if (!phase.isOver()) {
        become(Phase.FAILED, e.reason().name());
      }
      throw e;
    }
  }

  @Override
  public List<byte[]> goOn(HandshakeComputation.Result result) throws HandshakeException {
    if (phase != Phase.PROVING) {
      throw new IllegalStateException(
          "the handshake is " + phase + " and has no pending computation");
    }
    HandshakeException failure = result.failure();
    if (failure != null) {
      become(Phase.FAILED, failure.reason().name());
      throw failure;
    }
    boolean responds = response == null;
    if (response != null) {
      proven = establish(Objects.requireNonNull(request), response);
    }
    become(next(), "proved");
    Bytes signature = result.product();
    if (signature == null) {
      return List.of();
    }
    NetworkParameters profile = settings.profile();
    byte[] answer = Frame.encode(new ChallengeResponse(
        profile.genesis(), profile.restrictionsId(), signature, ourResponseNonce));
    return responds ? List.of(answer, Frame.encode(ourRequest)) : List.of(answer);
  }

  @Override
  public @Nullable Credentials credentials() {
    return request == null || response == null
        ? null
        : new Credentials(
            request.address(),
            response.genesis().slice(ProtocolFamily.CREDENTIALS, ChallengeResponse.GENESIS_SIZE));
  }

  @Override
  public @Nullable String outdatedExtensions() {
    return response == null ? null : settings.outdatedExtensions(response);
  }

  @Override
  public boolean isModest() {
    return response != null && settings.isModest(response);
  }

  @Override
  public boolean isEdge() {
    return response != null && settings.profile().protocol().isEdge(response.genesis());
  }

  @Override
  public boolean accepts(long version) {
    return settings.accepts(version);
  }

  @Override
  public boolean isProving() {
    return phase == Phase.PROVING;
  }

  @Override
  public boolean isComplete() {
    return phase == Phase.COMPLETE;
  }

  @Override
  public boolean hasWelcome() {
    return proven != null && proven.traits().hasExtensions();
  }

  @Override
  public boolean isProven() {
    return proven != null;
  }

  @Override
  public AuthenticatedPeer proven() {
    if (proven == null) {
      throw new IllegalStateException("the peer is not authenticated: " + phase);
    }
    return proven;
  }

  // The initiator gets the response first, the responder the request.

  private @Nullable HandshakeComputation onResponse(ChallengeResponse theirs)
      throws HandshakeException {
    settings.check(theirs, request);
    response = theirs;
    if (request == null) {
      become(Phase.EXPECT_REQUEST, "got a response");
      return null;
    }
    return prove(claim(request, theirs), null);
  }

  private HandshakeComputation onRequest(ChallengeRequest theirs) throws HandshakeException {
    settings.check(theirs);
    if (response != null) {
      settings.check(response, theirs);
    }
    request = theirs;
    return prove(
        response == null ? null : claim(theirs, response),
        nonces(theirs.nonce(), ourResponseNonce));
  }

  private @Nullable HandshakeComputation onVerdict(HandshakeVerdict verdict)
      throws HandshakeException {
    if (!verdict.accepted()) {
      others = verdict.others();
      throw HandshakeException.refused(verdict.code());
    }
    become(Phase.COMPLETE, "admitted");
    return null;
  }

  private HandshakeComputation prove(
      SignatureComputation.@Nullable Claim claim, @Nullable Bytes ours) {
    become(Phase.PROVING, "signatures");
    return new SignatureComputation(settings.identity(), claim, ours);
  }

  private SignatureComputation.Claim claim(ChallengeRequest theirs, ChallengeResponse answer) {
    Bytes signed = nonces(ourRequest.nonce(), answer.nonce());
    return new SignatureComputation.Claim(theirs.address(), signed, answer.signature());
  }

  private AuthenticatedPeer establish(ChallengeRequest theirs, ChallengeResponse answer) {
    long first = dialled ? ourRequest.nonce() : theirs.nonce();
    Bytes both = nonces(first, dialled ? theirs.nonce() : ourRequest.nonce());
    return new AuthenticatedPeer(
        theirs.address(),
        theirs.listenPort(),
        new PeerTraits(theirs.nodeType(), theirs.version(), settings.extensionsWith(answer)),
        ByteBuffer.wrap(Sha256.of(both.toArray())).getLong());
  }

  /** What follows when nothing is left to be proved. */
  private Phase next() {
    if (proven == null) {
      return Phase.EXPECT_RESPONSE;
    }
    boolean awaitsVerdict = dialled && proven.traits().hasExtensions();
    return awaitsVerdict ? Phase.EXPECT_VERDICT : Phase.COMPLETE;
  }

  /** Whether the other end waits for our last word. */
  private boolean owesVerdict() {
    return !dialled && hasWelcome();
  }

  private static Bytes nonces(long first, long second) {
    return Bytes.wrap(new ByteWriter(16).u64(first).u64(second).toArray());
  }

  private <T extends WireMessage> T expect(WireMessage message, Class<T> type)
      throws HandshakeException {
    if (!type.isInstance(message)) {
      String what = "expected a " + type.getSimpleName() + ", got " + message.type();
      throw HandshakeException.judged(CloseReason.PROTOCOL_VIOLATION, what);
    }
    return type.cast(message);
  }

  private void become(Phase next, String why) {
    assert !phase.isOver() : phase + " is final; cannot become " + next + ": " + why;
    phase = next;
  }
}
