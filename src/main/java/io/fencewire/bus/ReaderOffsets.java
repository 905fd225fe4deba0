package io.fencewire.bus;

import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.bus.message.ReaderMessage.ReaderPosition;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The offsets and dead letters of named readers. The node stores them. Applications in its JVM call
 * it from any thread, because a round trip on the bus for each message would cost more than the message.
 */
public interface ReaderOffsets extends Shareable {
  /** A running reader's lease on its name, for one generation. Its calls take effect in order. */
  interface Bookmark {
    /** Where the reader continues, as of now. */
    ReaderPosition position();

    /** What is before this offset is older than the reader. */
    void moveStart(Position start);

    /** The reader is in sync, so it has found its start in the existing logs. */
    default void foundStart() {}

    /**
     * Remembers a gap. No later offset of its log is saved before the gap is.
     *
     * @param batches those that may arrive late; null if none can
     */
    void skip(Gap gap, @Nullable LogRange batches);

    /** Saves an offset within a second. It stays in memory until earlier gaps and dead letters of its log are fsynced. */
    void put(Position offset);

    /**
     * Writes the offsets now, so that they survive a crash of the process.
     *
     * @param mayBlock whether the calling thread may do the write
     * @return completes, on any thread, when the reader may go on
     */
    default Future<?> write(boolean mayBlock) {
      return Future.succeededFuture();
    }

    /** In a private network, the handler gets the message before this position. It may be revoked before the offset passes it. */
    default void beginCall(Position next) {}

    /** Changes when messages are revoked that the reader has got. */
    long revocationCount();

    /** These messages are finished, though earlier ones may not be. That is saved if those stay unfinished, and goes to a group's other hubs. */
    default void finish(List<MessageId> ids) {}

    /** The numbers of such messages after the offsets, also those that other hubs have finished. */
    default List<LogRange> finished() {
      return List.of();
    }

    /** Replaces the saved attempts. Completes, on any thread, when they would survive a crash. */
    Future<?> saveAttempts(List<Attempts.Count> counts);

    /** Whether the node has made its last save. Unlike {@link #isNodeDown}, it is cheap enough for each message. */
    default boolean isNodeClosed() {
      return false;
    }

    /** Whether the node is closing or closed, which may be why a handler fails. */
    boolean isNodeDown();

    /** Logs and counts messages that were skipped. */
    void logSkip(String messages);

    /** Executes a command for this reader. */
    Future<ReaderMessage> call(ReaderCommand command);

    /** Whether the reader must open its name again: it was moved, or its node does not answer. */
    boolean isStale();

    /** Is called on any thread when this may have become stale, a retry may be due, or messages are revoked. */
    void onChange(Runnable listener);

    /** Releases the name. */
    Future<Void> close();
  }

  /**
   * Acquires a name. Returns null if another reader of the node still has it after the timeout.
   *
   * @param isFromNow whether a new reader starts after all existing messages
   */
  Future<@Nullable Bookmark> open(String topic, String name, boolean isFromNow, long timeoutMillis);

  /** Executes a command. */
  Future<ReaderMessage> call(ReaderCall call);

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, ReaderOffsets> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.bookmarks");
  }

  /** Those of a node: in this JVM if it runs here, else in another one. */
  static ReaderOffsets of(Vertx vertx, NodeBus bus) {
    ReaderOffsets here = all(vertx).get(bus.addresses().node());
    if (here == null && !bus.isClustered()) {
      throw new NoNodeException("node '" + bus.addresses().node()
          + "' does not run in this JVM; it stores the readers' offsets");
    }
    return here != null ? here : new RemoteReaderOffsets(vertx, bus);
  }

  /** Takes the cluster's lock on a reader's name. */
  static Future<Lock> lock(
      Vertx vertx, NodeBus bus, String topic, String name, long timeoutMillis) {
    return vertx
        .sharedData()
        .getLockWithTimeout(
            "fencewire." + bus.addresses().node() + ".reader." + topic + "\0" + name,
            timeoutMillis);
  }

  /** No JVM runs the node that stores the offsets. */
  final class NoNodeException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NoNodeException(String message) {
      super(message);
    }
  }
}
