package io.fencewire.bus;

import io.fencewire.message.CursorOptions;
import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far readers with a name have come. The node keeps that; applications in its JVM call it from
 * any thread, because a round trip on the bus for each message would cost more than the message.
 */
public interface Bookmarks extends Shareable {
  /** Where one reader is. */
  interface Bookmark {
    /** What is older than the reader, as of now. */
    CursorOptions start();

    /** What is before this offset is older than the reader. */
    void moveStart(Position start);

    /** Remembers a gap. No later offset of its log is saved before the gap is. */
    void skip(Gap gap);

    /** Where it is in each log, as far as it has read there. */
    Collection<Position> places();

    /** It is there now. Except directly after a gap, that survives a crash once this returns. */
    void put(Position place);

    /** Logs and counts messages that were skipped, for a reader without a gap handler. */
    void logSkip(String messages);

    /** Another reader may have the name. */
    void close();
  }

  /**
   * Takes a name. Gives null if another reader of the node still has it after the timeout.
   *
   * @param isFromNow whether a new one begins behind all that there is
   */
  Future<@Nullable Bookmark> open(String topic, String name, boolean isFromNow, long timeoutMillis);

  /**
   * A reader with a name.
   *
   * @param lag how many messages that are known it has not done
   */
  record Known(String topic, String name, long lag, boolean isReading) {}

  /** All names that are known. */
  Future<List<Known>> list();

  /** The gaps that a reader has passed; fails for an unknown name. */
  Future<List<Gap>> skipped(String topic, String name);

  /** Forgets a name; fails while somebody reads with it. */
  Future<Void> delete(String topic, String name);

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, Bookmarks> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.bookmarks");
  }
}
