package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.NodeType;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.aleo.NoiseHandshake;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.FrameLimits;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Two sides of a handshake, joined by a line on which bytes can be changed on their way. */
public final class HandshakePair {
  public static final HandshakeSettings ALICE = terms(1, "test", 4130);
  public static final HandshakeSettings BOB = terms(2, "test", 4131);

  private static final FrameLimits NONE = type -> Integer.MAX_VALUE;

  public final Handshake initiator;
  public final Handshake responder;

  /** What each side has written, in order. */
  final List<byte[]> fromInitiator = new ArrayList<>();

  final List<byte[]> fromResponder = new ArrayList<>();

  /** What each side has not read. */
  final FrameDecoder toInitiator = new FrameDecoder(NONE);

  final FrameDecoder toResponder = new FrameDecoder(NONE);

  private final Map<Handshake, HandshakeException> failures = new HashMap<>();
  private final BiFunction<Integer, byte[], byte[]> change;
  private boolean welcomed;
  private int number;

  /** What is written, counted from 0, is changed on its way. */
  HandshakePair(
      HandshakeSettings dialler,
      HandshakeSettings dialled,
      long randomSeed,
      BiFunction<Integer, byte[], byte[]> change) {
    Random random = new Random(randomSeed);
    this.initiator = dialler.begin(true, random);
    this.responder = initiator instanceof NoiseExchange
        ? new NoiseExchange(dialled, false, random)
        : dialled.begin(false, random);
    this.change = change;
  }

  public HandshakePair(HandshakeSettings dialler, HandshakeSettings dialled, long randomSeed) {
    this(dialler, dialled, randomSeed, (which, bytes) -> bytes);
  }

  static HandshakeSettings terms(int seed, String network, int listenPort) {
    byte[] bytes = new byte[Ed25519Identity.SEED_SIZE];
    Arrays.fill(bytes, (byte) seed);
    return new HandshakeSettings(
        Ed25519Identity.fromSeed(bytes),
        NetworkParameters.ofPrivate(network),
        listenPort,
        NodeType.CLIENT);
  }

  /** These terms as a node says them that knows no extensions. */
  static HandshakeSettings withoutExtensions(HandshakeSettings terms) {
    NetworkParameters full = terms.profile();
    byte[] genesis = full.genesis().toArray();
    genesis[32] = 0;
    NetworkParameters plain = new NetworkParameters(
        full.network(), full.protocol(), Bytes.wrap(genesis), full.restrictionsId(), null);
    return new HandshakeSettings(terms.identity(), plain, terms.listenPort(), terms.nodeType());
  }

  /** Hands a side a message, and has proved what is to be proved then; answers what it says. */
  static List<WireMessage> tell(Handshake side, WireMessage message) throws HandshakeException {
    FrameDecoder stream = new FrameDecoder(NONE);
    stream.feed(Frame.encode(message));
    try {
      HandshakeComputation proof = Objects.requireNonNull(side.take(stream)).proof();
      return proof == null ? List.of() : messages(side.goOn(proof.run()));
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  /** What a side of the challenge handshake has written. */
  static List<WireMessage> messages(List<byte[]> frames) {
    return frames.stream().map(HandshakePair::message).toList();
  }

  private static WireMessage message(byte[] frame) {
    try {
      return Frame.decode(new ByteReader(frame, 0, frame.length));
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  /** The usual two, changing what is on its way by {@code change}. */
  static HandshakePair tampered(UnaryOperator<WireMessage> change) {
    return new HandshakePair(
            ALICE, BOB, 7, (which, bytes) -> Frame.encode(change.apply(message(bytes))))
        .run();
  }

  /**
   * Runs until both sides have nothing more to say, the responder taking on each peer that is
   * proven.
   */
  public HandshakePair run() {
    try {
      write(initiator, initiator.opening());
      if (initiator instanceof NoiseExchange && !toResponder.skip(NoiseHandshake.magic())) {
        throw new AssertionError("no Noise handshake was begun");
      }
      while (read(responder, toResponder) || read(initiator, toInitiator)) {
        if (responder.isComplete() && !welcomed) {
          welcomed = true;
          write(responder, responder.welcome());
        }
      }
      return this;
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  /** How one side failed; null if it did not. */
  @Nullable
  HandshakeException failureOf(Handshake side) {
    return failures.get(side);
  }

  private boolean read(Handshake side, FrameDecoder stream) throws WireException {
    if (side.isComplete() || failures.containsKey(side)) {
      return false;
    }
    try {
      Handshake.Taken taken = side.take(stream);
      if (taken == null) {
        return false;
      }
      HandshakeComputation proof = taken.proof();
      write(side, proof == null ? List.of() : side.goOn(proof.run()));
    } catch (HandshakeException e) {
      failures.put(side, e);
      boolean ours = e.origin() == CloseOrigin.SERVER;
      byte[] last = ours ? side.farewell(e.reason(), List.of()) : null;
      write(side, last == null ? List.of() : List.of(last));
    }
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private void write(Handshake side, List<byte[]> blocks) {
    boolean initiates = side == initiator;
    for (byte[] block : blocks) {
      (initiates ? fromInitiator : fromResponder).add(block);
      (initiates ? toResponder : toInitiator).feed(change.apply(number++, block.clone()));
    }
  }
}
