package io.fencewire.api;

import io.fencewire.protocol.wire.TopicSelector;
import org.jspecify.annotations.Nullable;

/**
 * A set of topics, for {@link PeerNetwork#topics}. {@code *} matches any characters, also none, dots and
 * slashes. A backslash makes a literal of itself, of {@code *}, or of a character that {@link #of} refuses.
 */
public final class TopicPattern {
  private final TopicSelector selector;

  TopicPattern(TopicSelector selector) {
    this.selector = selector;
  }

  /**
   * Parses a pattern such as {@code orders.*}.
   *
   * @param text 1 to 240 bytes of UTF-8
   * @throws IllegalArgumentException if it is malformed, or in the syntax of NATS, MQTT, a glob or a regular expression
   */
  public static TopicPattern of(String text) {
    if (text == null) {
      throw new IllegalArgumentException("topic pattern must not be null");
    }
    return new TopicPattern(TopicSelector.ofPattern(text));
  }

  /** Whether the topic is in this set. */
  public boolean matches(String topic) {
    if (topic == null) {
      throw new IllegalArgumentException("topic must not be null");
    }
    return selector.matches(topic);
  }

  /** Stands for the topic in each call that subscribes, replays or concerns a reader. */
  String name() {
    return selector.name();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof TopicPattern pattern && name().equals(pattern.name());
  }

  @Override
  public int hashCode() {
    return name().hashCode();
  }

  /** The text that it was parsed from. */
  @Override
  public String toString() {
    return TopicSelector.text(name());
  }
}
