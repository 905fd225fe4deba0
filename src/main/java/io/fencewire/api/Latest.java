package io.fencewire.api;

import io.fencewire.api.table.TableHandle;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A last-value table: the latest message of each key, continuously updated. Any thread may read it.
 * It is empty until its file is loaded or messages arrive; {@link #complete} waits until it has
 * caught up.
 *
 * <p>For each key, an author's last message replaces its earlier ones. Between authors, the later
 * timestamp wins by default (last-writer-wins).
 *
 * <p>While the node's role may not read the topic, reads fail with a {@link PermissionDeniedException}.
 *
 * <p>This table has the current price of each article:
 *
 * <pre>{@code
 * Topic<Price> prices = network.topic("prices", Codec.lenientJson(Price.class));
 * Latest<Price> current = prices.latest(price -> Key.of(price.article()));
 * current.complete().onSuccess(all -> log("tea: " + current.get("tea")));
 * }</pre>
 */
public final class Latest<T> {
  private final TableHandle<T> table;

  /**
   * A change of a key's value.
   *
   * @param value the new value; null if the key was removed
   */
  public record Change<V>(String key, @Nullable V value) {}

  Latest(
      Vertx vertx,
      NodeBus bus,
      String topic,
      String name,
      Codec<T> codec,
      Function<Message<T>, Key> reader,
      @Nullable Comparator<Message<T>> rule) {
    this.table = new TableHandle<>(this, vertx, bus, topic, name, codec, Key.adapt(reader), rule);
  }

  /** The latest value of a key; null if there is none. */
  public @Nullable T get(String key) {
    return table.get(key);
  }

  /** The message that holds the value of a key; null if there is none. */
  public @Nullable Message<T> message(String key) {
    return table.message(key);
  }

  /** The keys that have a value, sorted. */
  public Set<String> keys() {
    return table.keys();
  }

  /** How many keys have a value. */
  public int size() {
    return table.size();
  }

  /**
   * Completes when the table has caught up with all that this node and the reachable replicas
   * listed. {@link #status} says whether any replica was reachable. It fails if the table or the
   * node is closed first, or if the table's file can't be read. It does not wait for batches that
   * only tables with stale keys have; {@link #isComplete} is false then.
   */
  public Future<Void> complete() {
    return table.complete();
  }

  /**
   * Whether the table has all that this node and the reachable replicas list. Unreachable nodes may
   * have more; see {@link #status}. False until it has caught up, while a listed batch is missing,
   * if it is full, or if it has stale keys or {@link #missingValues}.
   */
  public boolean isComplete() {
    return table.isComplete();
  }

  /**
   * The values that are undecodable, ahead of the clock, or dropped by a table with a coarser key. The
   * table applies each when it can. {@link #complete} does not wait for them.
   */
  public MissingValues missingValues() {
    return new MissingValues(table.missingValues());
  }

  /**
   * Accepts the loss of the present {@link #missingValues}, so that they no longer make the table
   * incomplete. Undecodable messages are dropped. Deferred ones still apply when they are due.
   *
   * @return completes when the table is saved
   */
  public Future<Void> dismissMissing() {
    return table.dismissMissing();
  }

  /** The sync status: how the table compares with the replicas. */
  public SyncStatus status() {
    return table.status();
  }

  /** Adds a listener for the current {@link #status} and each change, on the caller's context. */
  public Latest<T> onStatus(Consumer<SyncStatus> listener) {
    table.onStatus(listener);
    return this;
  }

  /** The batches that neither a log nor another node's table has supplied. They apply if they turn up. */
  public List<BatchRange> uncovered() {
    return table.uncovered();
  }

  /**
   * The keys whose removal the table may have missed, because a tombstone was dropped for lack of
   * space. While there are any, the table is incomplete, and other nodes can't copy it.
   */
  public Set<String> staleKeys() {
    return table.staleKeys();
  }

  /**
   * Removes the {@link #staleKeys} that another node's table of this name has dropped. That claim is
   * unsigned, so call this only if you trust the reachable nodes.
   *
   * @return fails with an {@link IllegalStateException} if stale keys remain
   */
  public Future<Void> rebuild() {
    return table.rebuild();
  }

  /** Adds a listener for each current value, and then each change, on the caller's context. If it is 100,000 changes behind, it gets only each key's last one. */
  public Latest<T> onChange(Consumer<Change<T>> listener) {
    table.onChange(listener);
    return this;
  }

  /** Stops updating the table. Its values can still be read. */
  public Future<Void> close() {
    return table.close();
  }
}
