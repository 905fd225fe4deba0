package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.FrameDecoder;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One side of the exchange that authenticates both ends of a connection. It reads its messages from
 * the stream one at a time, and returns the frames to write.
 *
 * <p>Expensive work, such as signatures, is left to a {@link HandshakeComputation}, which runs on a
 * worker thread. No message is read while one is pending.
 */
public interface Handshake {
  /** What to write as soon as the socket is open. */
  List<byte[]> opening();

  /**
   * Takes in the next message of the peer, and makes every check that costs nothing.
   *
   * @return what came of it; null if the message is not all there
   * @throws HandshakeException if the handshake fails with it
   * @throws WireException if the stream holds something else; then it is of no further use
   * @throws IllegalStateException if the handshake was over before, or something is being proved
   */
  @Nullable
  Taken take(FrameDecoder stream) throws HandshakeException, WireException;

  /**
   * Goes on after the costly part of a step.
   *
   * @return what to write now
   * @throws HandshakeException if the handshake fails with it
   * @throws IllegalStateException if nothing is being proved
   */
  List<byte[]> goOn(HandshakeComputation.Result result) throws HandshakeException;

  /** What tells a peer that dialled that it is taken on; empty where peers are not told. */
  List<byte[]> welcome();

  /**
   * The last word to a peer that is not taken on; null if it could not understand any.
   *
   * @param others where it may try instead; left out where the peer can't be told
   */
  byte @Nullable [] farewell(CloseReason reason, List<ListenAddress> others);

  /** Where we may try instead, as the peer said when it refused us. */
  default List<ListenAddress> others() {
    return List.of();
  }

  /** Whether it goes on with {@link #goOn} alone. */
  boolean isProving();

  /** Whether the identity of the peer is proven; it remains so if the peer then refuses us. */
  boolean isProven();

  /** Whether nothing is owed any more: the identities are proven. */
  boolean isComplete();

  /** Whether a peer that dialled hears that it is taken on before its side is complete. */
  boolean hasWelcome();

  /**
   * What was established about the peer.
   *
   * @throws IllegalStateException if its identity is not proven (yet)
   */
  AuthenticatedPeer proven();

  /**
   * The identity that the peer claims before any key is agreed, so that an unwanted peer costs
   * nothing; null if it claims none so early.
   */
  default @Nullable PeerId claimed() {
    return null;
  }

  /** What the peer says of its membership; null until both of its messages have come. */
  default @Nullable Credentials credentials() {
    return null;
  }

  /** The unverified credentials of a peer. */
  record Credentials(PeerId peer, Bytes bytes) {}

  /** Whether the peer has enough other peers, and takes a free place or none. */
  default boolean isModest() {
    return false;
  }

  /** Whether the peer is an edge node, which wants only the topics that it names. */
  default boolean isEdge() {
    return false;
  }

  /** Whether the peer may ping with this message version. */
  boolean accepts(long version);

  /**
   * What came of a message.
   *
   * @param proof the costly part of this step, after which {@link #goOn} goes on; null if there is
   *     none
   * @param aside the policy or the step of an enrolment that an authenticated peer has sent before the verdict; mostly null
   */
  record Taken(
      @Nullable HandshakeComputation proof, @Nullable WireMessage aside) {
    /** A step without such a message. */
    public Taken(@Nullable HandshakeComputation proof) {
      this(proof, null);
    }
  }

  /** Why the peer's extensions are too old, and what helps; null if they are not, or if it has none. */
  default @Nullable String outdatedExtensions() {
    return null;
  }
}
