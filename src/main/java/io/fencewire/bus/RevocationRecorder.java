package io.fencewire.bus;

import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import java.util.List;

/**
 * The named readers of this JVM, which must know of a revocation before an application does. The application may undo
 * a message, so its reader gets it again if it becomes valid again. {@link ReaderOffsets#all} has the instances.
 */
public interface RevocationRecorder {
  /** Consecutive revoked batches, and the numbers of their messages. */
  record RevokedRange(String topic, LogRange batches, LogRange messages) {
    /** That of one batch. */
    public static RevokedRange of(Batch batch) {
      return new RevokedRange(batch.topic(), LogRange.of(batch), LogRange.messagesOf(batch));
    }
  }

  /**
   * Saves a revocation in each reader that has got the messages. A failed save is logged and retried.
   *
   * @param report tells the applications. It runs after the save, on any thread, unless the node has stopped
   */
  Future<?> recordRevoked(List<RevokedRange> ranges, Runnable report);
}
