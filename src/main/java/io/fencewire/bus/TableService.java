package io.fencewire.bus;

import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.PackedLogMap;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Shareable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's service for the last-value tables of its applications: it persists them for the next
 * start, and serves them to other nodes.
 */
public interface TableService extends Shareable {
  /** An open table of an application. */
  interface Holder extends Shareable {
    /** Whether it has all known values. */
    boolean isComplete();

    /** Whether it has loaded its file. Saving it before that would lose the file's values. */
    boolean isLoaded();

    /** How many keys have a value. */
    int keys();

    /** The size of the batches that it holds. */
    long bytes();

    /** Whether it has changed since the last call. */
    boolean takeChanged();

    /** What it has now. */
    Saved save();

    /** Its topic is deleted: it is empty when this returns. Called on any thread. */
    void forget();

    /** Answers another node's pull. */
    SyncReply read(PullRequest request);

    /** Its node now runs in this JVM. Called on any thread. */
    void nodeHasStarted();

    /** The policy of its private network has changed. Called on any thread. */
    void policyChanged();

    /** Its node has stopped: no more updates arrive. */
    void nodeHasEnded();
  }

  /** A message that counts for a key. */
  record Mark(int index, String key, boolean isRemoved) {}

  /** A batch, and which of its messages count. */
  record Kept(Batch batch, List<Mark> marks) {}

  /**
   * Which batches a table's values stand for.
   *
   * @param covered ranges for which it has another table's result
   * @param refused batches that it had no space for
   * @param forgotten batches that {@code purge} deleted
   * @param dropped ranges in which a dropped tombstone may be
   * @param dropTimes for each of their logs, the latest time of such a tombstone
   * @param horizon the latest author's time of what was dropped
   * @param coveredAt the time when a range was last covered
   * @param staleKeys keys that a dropped tombstone may have removed
   * @param lacking covered batches whose values it may lack
   * @param dismissed batches whose missing values the application has dismissed
   * @param finished further applied and covered logs, as in {@code TableSummary}
   */
  record Coverage(
      List<LogRange> applied,
      List<LogRange> covered,
      List<LogRange> refused,
      List<LogRange> forgotten,
      List<LogRange> dropped,
      Map<LogId, Long> dropTimes,
      long horizon,
      long coveredAt,
      List<String> staleKeys,
      List<LogRange> lacking,
      List<LogRange> dismissed,
      Bytes finished) {
    /** All that is applied or covered. */
    public List<LogRange> known() {
      List<LogRange> all = new ArrayList<>(applied);
      all.addAll(covered);
      PackedLogMap.decode(finished)
          .forEach(log -> all.add(new LogRange(log.log(), 1, log.first())));
      return all;
    }

    /** The same for another key function, which has to see each batch that a log still has. */
    public Coverage inherited(long wallMillis) {
      return new Coverage(
          List.of(),
          known(),
          refused,
          forgotten,
          dropped,
          dropTimes,
          horizon,
          wallMillis,
          staleKeys,
          lacking,
          dismissed,
          Bytes.EMPTY);
    }

    /** The same with further stale keys and lacking batches. */
    public Coverage with(List<String> keys, List<LogRange> batches) {
      return new Coverage(
          applied,
          covered,
          refused,
          forgotten,
          dropped,
          dropTimes,
          horizon,
          coveredAt,
          Stream.concat(staleKeys.stream(), keys.stream()).toList(),
          Stream.concat(lacking.stream(), batches.stream()).toList(),
          dismissed,
          finished);
    }
  }

  /** A table as it was. The file of a released node has no coverage. */
  record Saved(List<Kept> batches, @Nullable Coverage coverage) {}

  /**
   * Registers an open table.
   *
   * @return what its file or an open table of that name has; null if there is nothing
   */
  Future<@Nullable Saved> open(String topic, String name, Holder holder);

  /** Persists a table for the next start, if it is the oldest open one of its name. */
  Future<Void> save(String topic, String name, Holder holder);

  /** Unregisters a table. */
  Future<Void> close(String topic, String name, Holder holder);

  /**
   * Visits the batches of the tables of some topics, with the messages that count. Blocks.
   *
   * @param readsClosed whether it also reads the files of the tables that are not open
   */
  void forEachBatch(Predicate<String> topics, boolean readsClosed, Consumer<Kept> visitor)
      throws IOException;

  /** The topics of the open tables that were loaded, or have saved changes, since the last call. */
  Set<String> takeChangedTopics();

  /** The key field of the configured table of this name; null if there is none. */
  @Nullable
  String configuredKey(String topic, String name);

  /** How many bytes a table may have. */
  long bytesMax();

  /** The open tables of a node as keys, also while the node does not run. */
  static LocalMap<Holder, Boolean> holders(Vertx vertx, String node) {
    return vertx.sharedData().getLocalMap("fencewire.tables." + node);
  }

  /** Those of all nodes that run in this Vert.x, by the nodes' names. */
  static LocalMap<String, TableService> all(Vertx vertx) {
    return vertx.sharedData().getLocalMap("fencewire.tables");
  }
}
