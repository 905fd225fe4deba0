package io.fencewire.api;

/** The key of a message in a last-value table ({@link Latest}). */
public final class Key {
  /** The longest key, in characters. */
  public static final int LENGTH_MAX = 1_024;

  /** Keeps a message whose key the function can't tell: other nodes' functions may. */
  static final Key UNKNOWN = new Key("", false);

  private final String text;
  private final boolean isRemoved;

  private Key(String text, boolean isRemoved) {
    if (ArgumentCheck.given(text, "key").length() > LENGTH_MAX) {
      throw new IllegalArgumentException(
          "a key has at most " + LENGTH_MAX + " characters, not " + text.length());
    }
    this.text = text;
    this.isRemoved = isRemoved;
  }

  /** The message sets the value of this key. */
  public static Key of(String key) {
    return new Key(key, false);
  }

  /** The message is a tombstone: it removes this key. */
  public static Key removed(String key) {
    return new Key(key, true);
  }

  Key withPrefix(String prefix) {
    return new Key(prefix + text, isRemoved);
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
