package io.fencewire.bus;

import io.fencewire.message.Delivery.Position;
import io.fencewire.wire.Batch;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the node does for the tables of its applications: it keeps them for the next start, gives them
 * to other nodes, and gets theirs.
 */
public interface Tables extends Shareable {
  /** A table as long as an application has it. */
  interface Holder extends Shareable {
    /** Whether it has all there is. */
    boolean isComplete();

    /** Whether it has taken in its file. Saving it before that would lose the file's values. */
    boolean isLoaded();

    /** What it has now. */
    Saved save();

    /** Its topic is deleted: it is empty when this returns. Called on any thread. */
    void forget();

    /** Whether it has dropped tombstones: its batches may then contain values of removed keys. */
    boolean hasDroppedTombstones();

    /** Its node now runs in this JVM. Called on any thread. */
    void nodeHasStarted();

    /** Nothing more comes. */
    void nodeHasEnded();
  }

  /** A message that counts for a key. */
  record Mark(int index, String key, boolean isRemoved) {}

  /** A batch, and which of its messages count. */
  record Kept(Batch batch, List<Mark> marks) {}

  /** A table as it was, and how far its logs were read. */
  record Saved(List<Kept> batches, List<Position> places) {}

  /**
   * An application has a table from now on.
   *
   * @return what its file or an open table of that name has; null if there is nothing
   */
  Future<@Nullable Saved> open(String topic, String name, Holder holder);

  /** Keeps a table for the next start, if it is the oldest open one of its name. */
  Future<Void> save(String topic, String name, Holder holder);

  /** The application has it no more. */
  Future<Void> close(String topic, String name, Holder holder);

  /** How many bytes a table may have. */
  long bytesMax();

  /** The open tables of a node as keys, also while the node does not run. */
  static LocalMap<Holder, Boolean> holders(Vertx vertx, String node) {
    return vertx.sharedData().getLocalMap("fencewire.tables." + node);
  }

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, Tables> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.tables");
  }
}
