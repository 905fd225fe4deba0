package io.fencewire.api;

import io.fencewire.api.table.TableKey;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The key of a message in a last-value table ({@link Latest}). */
public final class Key {
  /** The longest key, in characters. */
  public static final int LENGTH_MAX = 1_024;

  private final TableKey key;

  private Key(TableKey key) {
    this.key = key;
  }

  /** The message sets the value of this key. */
  public static Key of(String key) {
    return new Key(TableKey.of(key));
  }

  /** The message is a tombstone: it removes this key. */
  public static Key removed(String key) {
    return new Key(TableKey.removed(key));
  }

  /** Adapts an application's key function, which returns null to leave a message out. */
  static <T> Function<T, @Nullable TableKey> adapt(Function<T, Key> function) {
    return message -> {
      Key found = function.apply(message);
      return found == null ? null : found.key;
    };
  }
}
