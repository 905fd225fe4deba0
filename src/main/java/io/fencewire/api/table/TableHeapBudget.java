package io.fencewire.api.table;

import io.vertx.core.Vertx;
import io.vertx.core.shareddata.Shareable;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The part of the heap that the open tables of a Vert.x instance share. Thread-safe. */
final class TableHeapBudget implements Shareable {
  /** Each table may take this fraction, even if others have used the budget up. */
  private static final int RESERVED_DIVISOR = 256;

  private final long bytesMax;
  private final Map<Object, Long> uses = new HashMap<>();
  private long bytes;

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

  /** Notes what a table takes, unless it is closed. Returns how much it may take. */
  synchronized long report(Object table, long used) {
    Long before = uses.replace(table, used);
    bytes += before == null ? 0 : used - before;
    return Math.max(bytesMax / RESERVED_DIVISOR, bytesMax - (bytes - used));
  }

  synchronized void close(Object table) {
    bytes -= Objects.requireNonNullElse(uses.remove(table), 0L);
  }
}
