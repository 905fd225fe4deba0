package io.fencewire.server;

import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.PathKind;
import io.fencewire.peer.PeerId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A connection's operations on its one socket and its one timer. It never calls back synchronously.
 */
interface SocketPort {
  /** Names the connection that is called back; said once, before anything else. */
  void ownedBy(ServerConnection connection);

  /**
   * Writes frames, in this order, as one write. {@link PeerServer#written} follows when they have
   * left for the kernel; there is no second write before that, but for the last one.
   */
  void write(List<byte[]> frames);

  /** Reads no more until {@link #resume()}. */
  void pause();

  /** Reads again. */
  void resume();

  /** Ends the socket at once, whatever waits in it. */
  void close();

  /**
   * Ends a socket that has had too many before it: says so to the other end where the transport has
   * a word for that, and waits for nothing. To be called in the turn in which it was accepted.
   */
  default void refuse() {
    close();
  }

  /**
   * The identity that the channel below has proven by itself (TLS), or null if it proves none
   * (plain TCP). To be asked once something has been received.
   */
  @Nullable
  PeerId channelPeer();

  /** The same, which may be asked at any time: null until the channel has proven it. */
  @Nullable
  default PeerId greeted() {
    return null;
  }

  /**
   * Arms the connection's one timer for {@link PeerServer#wake}, in place of what it was armed for.
   */
  void arm(long atNanos);

  /** What its dial waits for, if that is not the peer; else empty. */
  default String dialObstacle() {
    return "";
  }

  /** How long a busy peer, which has refused its dial, has asked to wait; else 0. */
  default int askedWaitMillis() {
    return 0;
  }

  /** How its bytes reach the peer. */
  default PathKind path() {
    return PathKind.DIRECT;
  }

  /** Its ends; null if it is not open, or if a proxy, an ingress or a relay is in between. */
  default @Nullable SocketEnds ends() {
    return null;
  }

  /** Whether its handshake waits for the handshake threads, and has cost nothing yet. */
  default boolean isQueued() {
    return false;
  }

  /** Its connection is past the handshake, or closes. */
  default void handshakeEnded() {}

  /** Cancels the connection's timer. */
  void disarm();

  /** Whether it is known that the peer has not sent one byte. */
  default boolean isSilent() {
    return false;
  }
}
