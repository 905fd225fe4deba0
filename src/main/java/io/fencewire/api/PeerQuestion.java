package io.fencewire.api;

import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerId;

/**
 * A request from a peer of an Aleo network. An application that has the chain may answer it until
 * the deadline.
 */
public sealed interface PeerQuestion {
  /** The connection that it came on. It can be answered only there. */
  ConnectionToken token();

  /** The requesting peer. */
  PeerId peer();

  /** The deadline for the reply, on {@link System#nanoTime}. */
  long deadline();

  /** A request for at most 5 blocks, from start to end (exclusive). Never for the genesis block. */
  record ForBlocks(ConnectionToken token, PeerId peer, long deadline, long start, long end)
      implements PeerQuestion {}

  /** A request for the puzzle of the epoch. */
  record ForPuzzle(ConnectionToken token, PeerId peer, long deadline) implements PeerQuestion {}
}
