package io.fencewire.api.table;

import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** The part of the heap that the open tables of a Vert.x instance share. Thread-safe. */
final class TableHeapBudget implements Shareable {
  /** Each table may take this fraction, even if others have used the budget up. */
  private static final int RESERVED_DIVISOR = 256;

  /** The tables of scoped tokens share this fraction. It does not count against the others, so no token can starve those. */
  private static final int SCOPED_DIVISOR = 4;

  private final long bytesMax;
  private final Map<Object, Long> uses = new HashMap<>();
  private final Set<Object> scoped = new HashSet<>();
  private long bytes;
  private long scopedBytes;

  TableHeapBudget(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Two fifths of the heap. Updates may take a quarter more, which makes half. */
  static TableHeapBudget of(Vertx vertx) {
    return Objects.requireNonNull(vertx
        .sharedData()
        .<String, TableHeapBudget>getLocalMap("fencewire.table-heap")
        .computeIfAbsent(
            "", none -> new TableHeapBudget(Runtime.getRuntime().maxMemory() / 5 * 2)));
  }

  synchronized void open(Object table) {
    uses.put(table, 0L);
  }

  /** Only scoped tokens have asked for this table. */
  synchronized void setScoped(Object table) {
    Long used = uses.get(table);
    if (used != null && scoped.add(table)) {
      bytes -= used;
      scopedBytes += used;
    }
  }

  /** Notes what a table takes, unless it is closed. Returns how much it may take. */
  synchronized long report(Object table, long used) {
    Long before = uses.replace(table, used);
    add(table, before == null ? 0 : used - before);
    long free = scoped.contains(table)
        ? Math.min(bytesMax / SCOPED_DIVISOR, bytesMax - bytes) - scopedBytes
        : bytesMax - bytes;
    return Math.max(bytesMax / RESERVED_DIVISOR, free + used);
  }

  private void add(Object table, long change) {
    if (scoped.contains(table)) {
      scopedBytes += change;
    } else {
      bytes += change;
    }
  }

  synchronized void close(Object table) {
    add(table, -Objects.requireNonNullElse(uses.remove(table), 0L));
    scoped.remove(table);
  }
}
