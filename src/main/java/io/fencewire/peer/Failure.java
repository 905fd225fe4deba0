package io.fencewire.peer;

import org.jspecify.annotations.Nullable;

/** Why a request or a stream has failed. */
public enum Failure {
  /** The peer's handler failed, or one end has reset the stream. */
  REFUSED(1, true),
  /** The peer has no handler for this topic. */
  NO_HANDLER(2, false),
  /** One end has too many requests or streams in flight. */
  BUSY(3, false),

  /** There is no connection to this peer. */
  NOT_CONNECTED(false),
  /** The peer does not support requests and streams. */
  UNSUPPORTED(false),
  /** The request exceeds the size limit. */
  TOO_LARGE(false),
  /** The connection closed before the request was sent. */
  NOT_SENT(false),
  /** The connection closed while the request was in flight. */
  PEER_GONE(true),
  /** No reply came within the timeout. */
  TIMEOUT(true);

  private final int code;
  private final boolean mayHaveBeenProcessed;

  Failure(boolean mayHaveBeenProcessed) {
    this(0, mayHaveBeenProcessed);
  }

  Failure(int code, boolean mayHaveBeenProcessed) {
    this.code = code;
    this.mayHaveBeenProcessed = mayHaveBeenProcessed;
  }

  /** The code on the wire; 0 for failures that each end detects locally. */
  public int code() {
    return code;
  }

  /** The failure with this wire code; null for an unknown code. */
  public static @Nullable Failure ofCode(int code) {
    return switch (code) {
      case 1 -> REFUSED;
      case 2 -> NO_HANDLER;
      case 3 -> BUSY;
      default -> null;
    };
  }

  /** Whether the peer's handler may have seen the request. If not, a retry is safe. */
  public boolean mayHaveBeenProcessed() {
    return mayHaveBeenProcessed;
  }
}
