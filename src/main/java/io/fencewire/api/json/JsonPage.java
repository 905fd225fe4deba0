package io.fencewire.api.json;

import io.fencewire.bus.JsonBus;
import io.vertx.core.json.JsonObject;

/** Counts the entries of one page of a reply, and their size after encoding. */
final class JsonPage {
  /** Leaves room for the reply's other fields, and for a bridge's envelope. */
  private static final int BYTES_MAX = JsonBus.BYTES_MAX - 16 * 1024;

  private final int most;
  private int entries;
  private long bytes;

  JsonPage(int most) {
    this.most = most;
  }

  /** Counts an entry, unless the page is full. The first one always fits. */
  boolean add(JsonObject entry) {
    return add("", entry);
  }

  /** The same for an entry of a map. */
  boolean add(String key, JsonObject entry) {
    boolean isAdded = !isFull() && addBytes(key, entry);
    entries += isAdded ? 1 : 0;
    return isAdded;
  }

  /** Counts only the bytes of something that is no entry, unless they don't fit. */
  boolean addBytes(String key, JsonObject json) {
    long size = new JsonObject().put(key, json).toBuffer().length();
    boolean fits = bytes == 0 || bytes + size <= BYTES_MAX;
    bytes += fits ? size : 0;
    return fits;
  }

  /** Whether it has the requested number of entries. */
  boolean isFull() {
    return entries == most;
  }
}
