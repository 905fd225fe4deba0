package io.fencewire.api.table;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Counts the changes that wait for a listener. Beyond a limit it keeps only each key's last one. Thread-safe. */
final class ChangeBacklog<C> {
  static final int QUEUED_MAX = 100_000;

  private final Function<C, String> key;
  private final Map<String, C> merged = new LinkedHashMap<>();
  private long queued;

  ChangeBacklog(Function<C, String> key) {
    this.key = key;
  }

  /** Whether the caller may queue these changes. If not, {@link #handled} returns them later. */
  synchronized boolean admit(List<C> changes) {
    if (merged.isEmpty() && queued < QUEUED_MAX) {
      queued += changes.size();
      return true;
    }
    for (C change : changes) {
      merged.remove(key.apply(change));
      merged.put(key.apply(change), change);
    }
    return false;
  }

  /** One change has left the queue. Returns those that the caller must queue now. */
  synchronized List<C> handled() {
    if (--queued > 0 || merged.isEmpty()) {
      return List.of();
    }
    List<C> next = List.copyOf(merged.values());
    merged.clear();
    queued = next.size();
    return next;
  }
}
