package io.fencewire.protocol.handshake;

import io.fencewire.peer.CloseReason;
import io.fencewire.protocol.wire.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The expensive part of one handshake step. Nothing else touches its data meanwhile, so any thread
 * may run it.
 */
public interface HandshakeComputation {
  /** Runs the signatures and key agreement; this is slow. */
  Result run();

  /**
   * The result of a computation.
   *
   * @param failure why the handshake fails; null if it continues
   * @param product the output, such as our signature; null if there is none
   */
  record Result(
      @Nullable HandshakeException failure, @Nullable Bytes product) {
    /** A success with this output. */
    static Result of(@Nullable Bytes product) {
      return new Result(null, product);
    }

    /** A failure of the handshake. */
    static Result failed(HandshakeException failure) {
      return new Result(failure, null);
    }

    /** The computation was rejected for lack of capacity, or could not be run. */
    public static Result undone(String why) {
      return failed(HandshakeException.judged(CloseReason.PENDING_FULL, why));
    }
  }
}
