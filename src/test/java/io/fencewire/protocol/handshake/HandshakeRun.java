package io.fencewire.protocol.handshake;

import io.fencewire.fuzz.Allocation;
import io.fencewire.fuzz.Script;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.ChallengeRequest;
import io.fencewire.protocol.wire.ChallengeResponse;
import io.fencewire.protocol.wire.Disconnect;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.PolicyMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireLimits;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** One handshake of a node with a scripted peer, and the checks at each of its steps. */
final class HandshakeRun {
  static final int DIALED = 1;
  static final int WE_ARE_PLAIN = 2;
  static final int THEY_ARE_PLAIN = 4;

  private static final int STEPS_MAX = 12;
  private static final HandshakeSettings ALICE = ScriptedPeer.remembering(HandshakePair.ALICE);

  private final CountedIdentity identity = new CountedIdentity(ALICE.identity());
  private final FrameDecoder decoder = new FrameDecoder(WireLimits.PRIVATE);
  private final Script script;
  private final ScriptedPeer peer;
  private final Handshake node;
  private @Nullable ChallengeRequest ourRequest;
  private @Nullable ChallengeResponse theirResponse;
  private long fed;
  private long allocated;

  HandshakeRun(byte[] input) {
    script = new Script(input);
    int mode = script.u8();
    HandshakeSettings full =
        new HandshakeSettings(identity, ALICE.profile(), 4130, ALICE.nodeType());
    HandshakeSettings terms =
        (mode & WE_ARE_PLAIN) == 0 ? full : HandshakePair.withoutExtensions(full);
    node = terms.begin((mode & DIALED) == 0, new SplittableRandom(7));
    peer = new ScriptedPeer(script, (mode & THEY_ARE_PLAIN) == 0);
    say(HandshakePair.messages(node.opening()));
  }

  /** Runs the script to its end or to that of the handshake. */
  HandshakeRun run() {
    try {
      for (int step = 0; step < STEPS_MAX && !script.isOver(); step++) {
        byte[] bytes = peer.next();
        fed += bytes.length;
        decoder.feed(bytes);
        takeIn();
      }
    } catch (HandshakeException e) {
      checkOver(new Disconnect(0, 0));
      require(!String.valueOf(e.getMessage()).isBlank(), "fails without a word");
    } catch (WireException e) {
      require(!node.isProving(), "proves bytes that it was never given");
    }
    return this;
  }

  boolean isComplete() {
    return node.isComplete();
  }

  /** The bytes the peer has sent. */
  long fed() {
    return fed;
  }

  /** What the node allocated for them. */
  long allocated() {
    return allocated;
  }

  private void takeIn() throws HandshakeException, WireException {
    for (WireMessage message = next(); message != null; message = next()) {
      if (node.isComplete()) {
        checkComplete(message);
      } else if (message instanceof PolicyMessage && node.isProven()) {
        HandshakePair.tell(node, message);
        require(!node.isComplete(), "takes a policy for a verdict");
      } else {
        handle(message);
      }
    }
  }

  private @Nullable WireMessage next() throws WireException {
    long before = Allocation.soFar();
    try {
      return decoder.next();
    } finally {
      allocated += Allocation.soFar() - before;
    }
  }

  private void handle(WireMessage message) throws HandshakeException {
    boolean proven = node.isProven();
    if (!proven && message instanceof ChallengeResponse response) {
      theirResponse = response;
    }
    long before = Allocation.soFar();
    List<WireMessage> answer;
    try {
      answer = HandshakePair.tell(node, message);
    } finally {
      allocated += Allocation.soFar() - before;
      checkProof();
    }
    require(answer.isEmpty() || !proven, "speaks after the proof: " + answer);
    say(answer);
  }

  private void say(List<WireMessage> messages) {
    for (WireMessage message : messages) {
      if (message instanceof ChallengeRequest request) {
        require(ourRequest == null, "asks twice");
        ourRequest = request;
      }
    }
    peer.hear(messages);
  }

  /** Only the peer with the key is ever proven, and only by signing our nonce. */
  private void checkProof() {
    require(identity.signatures <= 1, "signs " + identity.signatures + " times");
    if (node.isProven()) {
      ChallengeRequest ours = require(ourRequest);
      ChallengeResponse theirs = require(theirResponse);
      PeerId mallory = ScriptedPeer.MALLORY.identity().peerId();
      require(
          node.proven().peer().equals(mallory), "has proven " + node.proven().peer());
      byte[] signed = new ByteWriter(16).u64(ours.nonce()).u64(theirs.nonce()).toArray();
      require(peer.hasSigned(signed), "took a signature that was never made");
      require(identity.signatures == 1, "is done without a signature of its own");
    } else {
      require(!node.isComplete(), "is complete without a proof");
    }
  }

  /** A complete handshake passes a policy on, and refuses all else. */
  private void checkComplete(WireMessage message) {
    try {
      HandshakePair.tell(node, message);
      require(message instanceof PolicyMessage, "takes in what comes behind its end");
    } catch (HandshakeException refused) {
      require(!(message instanceof PolicyMessage), "refuses a policy");
    }
    require(node.isComplete(), "is no longer complete");
  }

  /** To speak to a failed one is a mistake of the caller, and an exception says so. */
  private void checkOver(WireMessage message) {
    try {
      HandshakePair.tell(node, message);
    } catch (IllegalStateException right) {
      return;
    } catch (HandshakeException wrong) {
      throw new AssertionError("the node fails again", wrong);
    }
    require(false, "takes in what comes behind its end");
  }

  private static <T> T require(@Nullable T value) {
    require(value != null, "is proven before anything was said");
    return Objects.requireNonNull(value);
  }

  private static void require(boolean right, String problem) {
    if (!right) {
      throw new AssertionError("the node " + problem);
    }
  }

  /** An identity that counts what it signs. */
  private static final class CountedIdentity implements SigningIdentity {
    private final SigningIdentity identity;
    private int signatures;

    CountedIdentity(SigningIdentity identity) {
      this.identity = identity;
    }

    @Override
    public PeerId peerId() {
      return identity.peerId();
    }

    @Override
    public Bytes sign(byte[] message) {
      signatures++;
      return identity.sign(message);
    }

    @Override
    public boolean verify(PeerId signer, byte[] message, Bytes signature) {
      return identity.verify(signer, message, signature);
    }
  }
}
