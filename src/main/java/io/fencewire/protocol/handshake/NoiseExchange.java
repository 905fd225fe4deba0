package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.PeerTraits;
import io.fencewire.protocol.identity.aleo.EncodingException;
import io.fencewire.protocol.identity.aleo.NoiseHandshake;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.PeerInfo;
import io.fencewire.protocol.wire.WireException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One side of the handshake that snarkOS's sources have had since July 2026. Inside a Noise XX
 * channel each end sends its peer info and a signature over the transcript. This rules out a man in
 * the middle, and only signed data is trusted. The keys are then discarded, and the connection
 * continues unencrypted.
 *
 * <p>There are four length-prefixed blocks. First the initiator's key, with a plaintext hint, so
 * that an unwanted peer costs no key agreement. Then the responder's key and peer info. Then the
 * initiator's, with its signature. Last the responder's verdict: its own signature, or the reason
 * for a refusal.
 */
final class NoiseExchange implements Handshake {
  /** What this side waits for. */
  private enum Phase {
    /** The initiator's hint. */
    EXPECT_HINT,
    /** What the responder says of itself. */
    EXPECT_INFO,
    /** What the initiator says of itself, signed. */
    EXPECT_PROOF,
    /** Whether the responder takes us on. */
    EXPECT_WELCOME,
    /** Nothing. */
    COMPLETE,
    /** Nothing: it was broken off and can't go on. */
    FAILED
  }

  /** A part of a step that needs no other thread. */
  private interface Check {
    void run() throws EncodingException, WireException, HandshakeException;
  }

  private final HandshakeSettings settings;
  private final boolean dialled;
  private final NoiseHandshake noise;
  private final NoiseComputation steps;
  private Phase phase;
  private boolean proving;
  private @Nullable Bytes signature;
  private @Nullable AuthenticatedPeer proven;

  /**
   * One side. The one that was dialled has taken {@link NoiseHandshake#magic} out of the stream.
   * The keys must be unpredictable, as a SecureRandom's are.
   */
  NoiseExchange(HandshakeSettings settings, boolean dialled, RandomGenerator keys) {
    this.settings = settings;
    this.dialled = dialled;
    this.noise = dialled ? NoiseHandshake.initiator(keys) : NoiseHandshake.responder(keys);
    this.steps = new NoiseComputation(settings, noise);
    this.phase = dialled ? Phase.EXPECT_INFO : Phase.EXPECT_HINT;
  }

  @Override
  public List<byte[]> opening() {
    if (!dialled) {
      return List.of();
    }
    byte[] first = block(noise.write(settings.info().hint().toBytes()));
    return List.of(NoiseHandshake.magic(), first);
  }

  @Override
  public @Nullable Taken take(FrameDecoder stream) throws HandshakeException, WireException {
    if (proving || phase == Phase.COMPLETE || phase == Phase.FAILED) {
      throw new IllegalStateException("the handshake is " + phase + " and accepts no message");
    }
    byte[] message = stream.nextBlock(NoiseHandshake.MESSAGE_MAX);
    if (message == null) {
      return null;
    }
    if (phase == Phase.EXPECT_HINT) {
      beforeProof(() -> look(message));
    } else if (phase == Phase.EXPECT_WELCOME) {
      // a peer that refuses us hangs up at once: off the event loop the reason would come too late
      beforeProof(() -> steps.readVerdict(message));
    }
    proving = true;
    return new Taken(() -> step(message));
  }

  @Override
  public List<byte[]> goOn(HandshakeComputation.Result result) throws HandshakeException {
    if (!proving) {
      throw new IllegalStateException(
          "the handshake is " + phase + " and has no pending computation");
    }
    proving = false;
    HandshakeException failure = result.failure();
    if (failure != null) {
      become(Phase.FAILED);
      throw failure;
    }
    Bytes product = result.product();
    become(following());
    if (phase != Phase.COMPLETE) {
      return product == null ? List.of() : List.of(block(product.toArray()));
    }
    signature = product;
    proven = establish();
    return List.of();
  }

  @Override
  public List<byte[]> welcome() {
    if (dialled || signature == null) {
      return List.of();
    }
    return List.of(block(steps.accept(signature)));
  }

  /**
   * The reason for a peer that dialled, once there is a channel; nothing for one that we dialled.
   */
  @Override
  public byte @Nullable [] farewell(CloseReason reason, List<ListenAddress> others) {
    boolean understood = !dialled && !proving && noise.isOver();
    return understood ? block(steps.reject(reason.code(false))) : null;
  }

  @Override
  public boolean isProving() {
    return proving;
  }

  @Override
  public boolean isProven() {
    return proven != null;
  }

  @Override
  public boolean isComplete() {
    return phase == Phase.COMPLETE;
  }

  @Override
  public @Nullable PeerId claimed() {
    return phase == Phase.EXPECT_HINT ? steps.claimed() : null;
  }

  @Override
  public boolean hasWelcome() {
    return true;
  }

  @Override
  public AuthenticatedPeer proven() {
    if (proven == null) {
      throw new IllegalStateException("the peer is not authenticated: " + phase);
    }
    return proven;
  }

  @Override
  public boolean accepts(long version) {
    return settings.accepts(version);
  }

  /** All that can be said against a peer before a key is agreed. */
  private void look(byte[] first) throws EncodingException, WireException, HandshakeException {
    PeerInfo.Hint hint = PeerInfo.Hint.of(NoiseHandshake.clearText(first));
    settings.check(hint);
    steps.hinted(hint);
  }

  /** What costs next to nothing is checked at once. */
  private void beforeProof(Check check) throws HandshakeException {
    try {
      check.run();
    } catch (EncodingException | WireException e) {
      become(Phase.FAILED);
      throw violation(e);
    } catch (HandshakeException e) {
      become(Phase.FAILED);
      throw e;
    }
  }

  private HandshakeComputation.Result step(byte[] message) {
    try {
      return HandshakeComputation.Result.of(
          switch (phase) {
            case EXPECT_HINT -> steps.answer(message);
            case EXPECT_INFO -> steps.introduce(message);
            case EXPECT_PROOF -> steps.verifyInitiator(message);
            case EXPECT_WELCOME -> steps.verifyResponder();
            case COMPLETE, FAILED -> throw new IllegalStateException("the handshake is " + phase);
          });
    } catch (EncodingException | WireException e) {
      return HandshakeComputation.Result.failed(violation(e));
    } catch (HandshakeException e) {
      return HandshakeComputation.Result.failed(e);
    }
  }

  private AuthenticatedPeer establish() {
    PeerInfo.Hint said = steps.said();
    return new AuthenticatedPeer(
        said.address(),
        said.listenPort(),
        new PeerTraits(said.nodeType(), said.version(), 0),
        ByteBuffer.wrap(noise.hash()).getLong());
  }

  private Phase following() {
    return switch (phase) {
      case EXPECT_HINT -> Phase.EXPECT_PROOF;
      case EXPECT_INFO -> Phase.EXPECT_WELCOME;
      case EXPECT_PROOF, EXPECT_WELCOME -> Phase.COMPLETE;
      case COMPLETE, FAILED -> throw new IllegalStateException("nothing follows " + phase);
    };
  }

  private void become(Phase next) {
    assert phase != Phase.COMPLETE && phase != Phase.FAILED : phase + " can't become " + next;
    phase = next;
  }

  private static HandshakeException violation(Exception problem) {
    return HandshakeException.judged(
        CloseReason.PROTOCOL_VIOLATION, String.valueOf(problem.getMessage()));
  }

  private static byte[] block(byte[] message) {
    return new ByteWriter(Integer.BYTES + message.length)
        .u32(message.length)
        .bytes(message)
        .toArray();
  }
}
