package io.fencewire.service.blob;

import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.BlobId;

/** What one node asks another about a blob. docs/internals/protocol.md has the format. */
sealed interface BlobRequest {
  /** Stands for no piece. */
  int NO_PIECE = -1;

  BlobId id();

  /** Why a node asks for the status. The order gives the codes on the wire. */
  enum Purpose {
    /** It only looks for pieces. */
    LOOK,
    /** It fetches the whole blob, and offers to share that work. */
    SHARE,
    /** It is an edge node, and asks its gateway or hub to fetch what that lacks. */
    FORWARD
  }

  /**
   * Asks which pieces a node has.
   *
   * @param from the first piece that the caller lacks
   * @param to the last such piece
   * @param corrupt a piece that this node has sent with wrong bytes; or {@link #NO_PIECE}
   */
  record AskStatus(BlobId id, Purpose purpose, int from, int to, int corrupt)
      implements BlobRequest {}

  /** Asks for a slice of a piece. */
  record Read(BlobId id, int piece, int offset, int length) implements BlobRequest {}

  /**
   * Asks a node to fetch a copy from the caller.
   *
   * @param message the reference, which that node must store
   * @param isNamed whether the author has named that node as a replica
   * @param isRecheck whether that node has confirmed the copy before. One that it has evicted since then counts
   */
  record Keep(BlobId id, MessageId message, boolean isNamed, boolean isRecheck)
      implements BlobRequest {}
}
