package io.fencewire.policy;

import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.List;

/**
 * The patterns of one right, as a role has them, for a holder that is no member. No pattern matches an internal topic,
 * or the topic of presence queries, because presence is a right of its own.
 */
public record TopicPatterns(List<String> patterns) {
  /**
   * Checks the patterns.
   *
   * @throws IllegalArgumentException if one is malformed, or has a template
   */
  public TopicPatterns {
    patterns = List.copyOf(patterns);
    for (String pattern : patterns) {
      RightPattern.check(pattern);
      if (RightPattern.hasTemplate(pattern)) {
        throw new IllegalArgumentException("the pattern '" + pattern
            + "' is wrong: only a role has templates; write out the name or the identity");
      }
      RightPattern.checkTemplates(pattern);
    }
  }

  /** Whether a pattern matches this topic. */
  public boolean matches(String topic) {
    return !TopicMessage.isInternal(topic)
        && !topic.equals(PresenceQuery.TOPIC)
        && patterns.stream().anyMatch(pattern -> RightPattern.matches(pattern, topic));
  }

  /** Whether the patterns match every topic of the {@link TopicSelector} with this name. */
  public boolean covers(String selector) {
    if (!TopicSelector.isPattern(selector)) {
      return matches(selector);
    }
    String prefix = TopicSelector.of(selector).prefix();
    return selector.equals(TopicSelector.MARK + prefix)
        ? matches(prefix)
        : patterns.stream()
            .filter(RightPattern::isPrefix)
            .anyMatch(pattern -> RightPattern.matches(pattern, prefix));
  }
}
