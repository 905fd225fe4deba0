package io.fencewire.storage.journal;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code gossip.retention}.
 *
 * @param topic a topic, or a prefix followed by {@code *}
 * @param keepBytes the space that is reserved for the matching topics, and their limit
 * @param keepFor their highest age; zero for any age, null for {@code storage.maxAge}
 * @param backpressure null if it evicts when it is full
 */
public record RetentionRule(
    String topic,
    long keepBytes,
    @Nullable Duration keepFor,
    @Nullable Backpressure backpressure) {
  /** A rule that evicts. */
  public RetentionRule(String topic, long keepBytes, @Nullable Duration keepFor) {
    this(topic, keepBytes, keepFor, null);
  }

  /** Whether it applies to this topic. */
  public boolean matches(String name) {
    return matches(topic, name);
  }

  /** Whether a rule with this topic or prefix applies to that topic. */
  public static boolean matches(String pattern, String name) {
    return pattern.endsWith("*")
        ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
        : name.equals(pattern);
  }

  /** Whether some topic matches both. */
  public boolean overlaps(RetentionRule other) {
    return matches(other.stem()) || other.matches(stem());
  }

  /** The topic or prefix, without the {@code *}. */
  public String stem() {
    return topic.endsWith("*") ? topic.substring(0, topic.length() - 1) : topic;
  }
}
