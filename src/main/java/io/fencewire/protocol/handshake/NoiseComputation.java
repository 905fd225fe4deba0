package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.aleo.EncodingException;
import io.fencewire.protocol.identity.aleo.NoiseHandshake;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.PeerInfo;
import io.fencewire.protocol.wire.WireException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The expensive steps between the messages of a Noise handshake: key agreement, encryption,
 * decryption and signatures. Used by one thread at a time.
 */
final class NoiseComputation {
  private static final int ACCEPTED = 0;
  private static final int REJECTED = 1;

  private final HandshakeSettings settings;
  private final NoiseHandshake noise;
  private PeerInfo.@Nullable Hint hint;
  private @Nullable PeerInfo theirs;
  private @Nullable Bytes theirSignature;

  NoiseComputation(HandshakeSettings settings, NoiseHandshake noise) {
    this.settings = settings;
    this.noise = noise;
  }

  /** The peer has given this hint; what it says later must be the same. */
  void hinted(PeerInfo.Hint said) {
    hint = said;
  }

  /** The identity that the peer claims in its hint. */
  @Nullable
  PeerId claimed() {
    return hint == null ? null : hint.address();
  }

  /** The peer's claims. */
  PeerInfo.Hint said() {
    return Objects.requireNonNull(theirs, "no peer info received yet").hint();
  }

  /** The responder's verdict that accepts the initiator. */
  byte[] accept(Bytes signature) {
    return noise
        .cipher(false)
        .seal(new ByteWriter(160).u8(ACCEPTED).data(signature).toArray());
  }

  /** The responder's verdict that rejects the initiator. */
  byte[] reject(int code) {
    return noise.cipher(false).seal(new ByteWriter(2).u8(REJECTED).u8(code).toArray());
  }

  /** The responder sends its peer info; it signs nothing for an unauthenticated peer. */
  Bytes answer(byte[] message) throws EncodingException {
    noise.read(message);
    ByteWriter out = new ByteWriter(400);
    settings.info().encode(out);
    return Bytes.wrap(noise.write(out.toArray()));
  }

  /** The initiator sends its peer info and its signature. */
  Bytes introduce(byte[] message) throws EncodingException, WireException, HandshakeException {
    theirs = PeerInfo.decode(reader(noise.read(message)));
    settings.check(theirs);
    Bytes ours = settings.identity().sign(noise.binding(true));
    ByteWriter out = new ByteWriter(540);
    settings.info().encode(out);
    return Bytes.wrap(noise.write(out.data(ours).toArray()));
  }

  /** The responder verifies, and then signs. */
  Bytes verifyInitiator(byte[] message)
      throws EncodingException, WireException, HandshakeException {
    byte[] signed = noise.binding(true);
    ByteReader payload = reader(noise.read(message));
    theirs = PeerInfo.decode(payload);
    if (!theirs.hint().equals(hint)) {
      throw HandshakeException.judged(
          CloseReason.PROTOCOL_VIOLATION,
          "peer info " + theirs.hint() + " differs from the earlier hint " + hint);
    }
    settings.check(theirs);
    verify(theirs, signed, payload.data("signature"));
    return settings.identity().sign(noise.binding(false));
  }

  /** The initiator reads the verdict, which is cheap. */
  void readVerdict(byte[] message) throws EncodingException, WireException, HandshakeException {
    ByteReader verdict = reader(noise.cipher(false).open(message));
    int kind = verdict.u8("verdict");
    if (kind == REJECTED) {
      throw HandshakeException.refused(verdict.u8("reason"));
    } else if (kind != ACCEPTED) {
      throw new WireException("invalid handshake verdict " + kind + "; expected 0 or 1");
    }
    theirSignature = verdict.data("signature");
  }

  /** The accepted initiator verifies the responder's signature. */
  @Nullable
  Bytes verifyResponder() throws HandshakeException {
    verify(
        Objects.requireNonNull(theirs),
        noise.binding(false),
        Objects.requireNonNull(theirSignature));
    return null;
  }

  private void verify(PeerInfo signer, byte[] signed, Bytes signature) throws HandshakeException {
    if (!settings.identity().verify(signer.hint().address(), signed, signature)) {
      throw HandshakeException.judged(
          CloseReason.INVALID_CHALLENGE_RESPONSE,
          "invalid handshake signature from " + signer.hint().address());
    }
  }

  private static ByteReader reader(byte[] payload) {
    return new ByteReader(payload, 0, payload.length);
  }
}
