package io.fencewire.api;

import io.fencewire.peer.Failure;
import io.vertx.core.VertxException;

/** A request or a stream has failed. */
public final class PeerException extends VertxException {
  private static final long serialVersionUID = 1;

  private final Failure failure;
  private final long code;

  PeerException(Failure failure, String message) {
    this(failure, message, 0);
  }

  PeerException(Failure failure, String message, long code) {
    super(failure + (message.isEmpty() ? "" : ": " + message), true);
    this.failure = failure;
    this.code = code;
  }

  /** The kind of failure. */
  public Failure failure() {
    return failure;
  }

  /** Whether the peer's handler may have seen the request. If not, a retry is safe. */
  public boolean mayHaveBeenProcessed() {
    return failure.mayHaveBeenProcessed();
  }

  /** The code that was passed to {@link PeerStream#reset}; otherwise 0. */
  public long code() {
    return code;
  }
}
