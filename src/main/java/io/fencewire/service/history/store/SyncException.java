package io.fencewire.service.history.store;

import io.fencewire.api.PeerException;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.Failure;
import java.util.Objects;

/** Carries a {@link SyncFailure} through futures. */
public final class SyncException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final FailureKind kind;

  public SyncException(FailureKind kind, String cause) {
    super(cause, null, false, false);
    this.kind = kind;
  }

  /** The reply as this type; throws if it is a failure. */
  public static <T> T expect(Class<T> type, SyncReply reply) {
    if (reply instanceof SyncFailure failure) {
      throw new SyncException(failure.kind(), failure.cause());
    }
    return type.cast(reply);
  }

  public static boolean is(Throwable problem, Failure failure) {
    return problem instanceof PeerException peer && peer.failure() == failure;
  }

  /** Classifies any error of an exchange. */
  public static SyncFailure toFailure(Throwable problem) {
    FailureKind kind = FailureKind.TEMPORARY;
    if (problem instanceof SyncException known) {
      kind = known.kind;
    } else if (is(problem, Failure.NOT_CONNECTED)) {
      kind = FailureKind.UNREACHABLE;
    } else if (is(problem, Failure.UNSUPPORTED)) {
      kind = FailureKind.UNSUPPORTED;
    }
    return new SyncFailure(
        kind,
        SyncFailure.printable(
            Objects.requireNonNullElseGet(problem.getMessage(), problem::toString)));
  }
}
