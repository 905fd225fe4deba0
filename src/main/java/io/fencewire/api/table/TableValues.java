package io.fencewire.api.table;

import io.fencewire.api.BatchRange;
import io.fencewire.api.Latest.Change;
import io.fencewire.api.Message;
import io.fencewire.storage.table.LastValueMap.Version;
import io.fencewire.storage.table.TableReplica;
import java.lang.ref.SoftReference;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Reads a table's values on any thread, under the table's lock, and caches those that it has decoded. */
final class TableValues<T> {
  private final Object lock;
  private final TableReplica replica;
  private final TableDecoder<T> decoder;
  // Soft, because the size of decoded values is unknown.
  private SoftReference<Map<String, T>> decoded = new SoftReference<>(new HashMap<>());

  TableValues(Object lock, TableReplica replica, TableDecoder<T> decoder) {
    this.lock = lock;
    this.replica = replica;
    this.decoder = decoder;
  }

  @Nullable
  T get(String key) {
    synchronized (lock) {
      Version version = replica.table().get(key);
      if (version == null) {
        return null;
      }
      T value = decoded().get(key);
      if (value == null) {
        value = decoder.value(version); // meanwhile the cache can be collected
        decoded().put(key, value);
      }
      return value;
    }
  }

  private Map<String, T> decoded() {
    Map<String, T> cache = decoded.get();
    if (cache == null) {
      cache = new HashMap<>();
      decoded = new SoftReference<>(cache);
    }
    return cache;
  }

  @Nullable
  Message<T> message(String key) {
    synchronized (lock) {
      Version version = replica.table().get(key);
      return version == null ? null : decoder.message(version);
    }
  }

  Set<String> keys() {
    synchronized (lock) {
      return new TreeSet<>(replica.table().keys());
    }
  }

  @Nullable
  String keyAfter(String key) {
    synchronized (lock) {
      return replica.table().keyAfter(key);
    }
  }

  int size() {
    synchronized (lock) {
      return replica.table().size();
    }
  }

  List<BatchRange> uncovered() {
    synchronized (lock) {
      return replica.progress().uncovered().stream()
          .map(hole -> new BatchRange(hole.log(), hole.from(), hole.to()))
          .toList();
    }
  }

  Set<String> staleKeys() {
    synchronized (lock) {
      return new TreeSet<>(replica.staleKeys());
    }
  }

  List<Change<T>> changes(Collection<String> keys) {
    return keys.stream().map(key -> new Change<T>(key, get(key))).toList();
  }

  /** Evicts the decoded values of keys that have changed. The caller has the lock. */
  void invalidate(Collection<String> keys) {
    keys.forEach(decoded()::remove);
  }

  /** Evicts all decoded values. The caller has the lock. */
  void invalidateAll() {
    decoded().clear();
  }
}
