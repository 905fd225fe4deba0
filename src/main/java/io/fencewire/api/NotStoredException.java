package io.fencewire.api;

import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A message was published, but is not known to be on disk. Peers and subscribers may still get it,
 * and the node retries the write. Publishing it again creates a duplicate.
 */
public final class NotStoredException extends IllegalStateException implements FencewireFailure {
  private static final long serialVersionUID = 1;

  private final String id;
  private final transient @Nullable Supplier<Future<Void>> check;

  NotStoredException(MessageId id, Throwable cause) {
    this(id, cause, null);
  }

  NotStoredException(MessageId id, Throwable cause, @Nullable Supplier<Future<Void>> check) {
    super(
        "message " + id + " could not be stored in storage.directory: " + cause.getMessage()
            + "; peers may still get it",
        cause);
    this.id = id.toString();
    this.check = check;
  }

  /** The id under which the message may still be delivered. */
  public MessageId id() {
    return MessageId.parse(id);
  }

  /**
   * Asks the node again whether the message is on disk.
   *
   * @return succeeds if it is. Fails with another {@code NotStoredException} while the node retries the write. After any other
   *     failure, such as a restart of the node, the message may be lost, so publish it again
   */
  public Future<Void> checkStored() {
    return check == null
        ? Future.failedFuture(new IllegalStateException(
            "can't check message " + id + ": this exception comes from another JVM"))
        : check.get();
  }

  /** False, because the message is published. */
  @Override
  public boolean isRetrySafe() {
    return false;
  }
}
