package io.fencewire.api.table;

import io.fencewire.api.Key;
import io.fencewire.api.client.ArgumentCheck;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/** Implements a {@link Key}: the key of a message in a table, and whether the message removes it. */
public final class TableKey {
  /** Keeps a message whose key the function can't tell: other nodes' functions may. */
  static final TableKey UNKNOWN = new TableKey("", false);

  private final String text;
  private final boolean isRemoved;

  private TableKey(String text, boolean isRemoved) {
    if (ArgumentCheck.given(text, "key").length() > Key.LENGTH_MAX) {
      throw new IllegalArgumentException(
          "a key has at most " + Key.LENGTH_MAX + " characters, not " + text.length());
    }
    this.text = text;
    this.isRemoved = isRemoved;
  }

  /** The message sets the value of this key. */
  public static TableKey of(String key) {
    return new TableKey(key, false);
  }

  /** The message is a tombstone: it removes this key. */
  public static TableKey removed(String key) {
    return new TableKey(key, true);
  }

  /** Throws if the message is no JSON object, or lacks the key field. */
  public static TableKey ofField(Buffer message, String keyField, String removedField) {
    JsonObject json = new JsonObject(message);
    Object keyValue = json.getValue(keyField);
    if (keyValue == null) {
      throw new IllegalArgumentException("the message has no field '" + keyField + "'");
    }
    String key = keyValue.toString();
    return Boolean.TRUE.equals(json.getValue(removedField)) ? removed(key) : of(key);
  }

  public TableKey withPrefix(String prefix) {
    return new TableKey(prefix + text, isRemoved);
  }

  boolean isUnknown() {
    return this == UNKNOWN;
  }

  String text() {
    return text;
  }

  boolean isRemoved() {
    return isRemoved;
  }
}
