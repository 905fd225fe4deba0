package io.fencewire.policy;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one node may read under one policy. A sender checks it on every path. Immutable.
 *
 * @param author the node, if it may read its own logs beyond these topics
 * @param topics they include the internal ones
 */
public record ReadScope(@Nullable PeerId author, TopicFilter topics) {
  /** Every topic. */
  public static final ReadScope ALL = new ReadScope(null, TopicFilter.ALL);

  /** That of a node which is not known to be an active member. */
  public static final ReadScope NONE = new ReadScope(null, TopicFilter.NONE);

  static ReadScope of(List<String> patterns, PeerId node, String name) {
    if (patterns.contains("*")) {
      return ALL;
    }
    List<String> topics = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    for (String pattern : patterns) {
      String text = RightPattern.expand(pattern, node, name);
      if (text.getBytes(StandardCharsets.UTF_8).length <= TopicMessage.TOPIC_MAX) {
        (RightPattern.isPrefix(pattern) ? prefixes : topics).add(text);
      }
    }
    return new ReadScope(node, new TopicFilter(topics, prefixes));
  }

  public boolean isAll() {
    return equals(ALL);
  }

  /** Whether it may read every log of a topic. The name of a pattern is no topic. */
  public boolean allows(String topic) {
    return TopicSelector.isPattern(topic) ? isAll() : topics.matches(topic);
  }

  /** Whether it may read one log. An author may read its own. */
  public boolean allows(LogId log, String topic) {
    return allows(topic) || log.author().equals(author);
  }

  /** Whether it may read any topic of a selector. */
  public boolean overlaps(TopicSelector selector) {
    TopicFilter both = cut(selector.filter());
    return !both.prefixes().isEmpty() || both.topics().stream().anyMatch(selector::matches);
  }

  /** Whether it allows all that the other does. */
  public boolean covers(ReadScope other) {
    return isAll()
        || (topics.covers(other.topics) && (other.author == null || other.author.equals(author)));
  }

  /** The readable part of a filter. If no filter can hold that, all readable topics. */
  public TopicFilter cut(TopicFilter wanted) {
    if (isAll()) {
      return wanted;
    }
    List<String> names = Stream.concat(
            wanted.topics().stream().filter(this::allows),
            topics.topics().stream().filter(wanted::matches))
        .distinct()
        .toList();
    List<String> prefixes =
        Stream.concat(within(wanted, topics), within(topics, wanted)).distinct().toList();
    return TopicFilter.fits(names, prefixes) ? new TopicFilter(names, prefixes) : topics;
  }

  private static Stream<String> within(TopicFilter inner, TopicFilter outer) {
    return inner.prefixes().stream()
        .filter(prefix -> outer.prefixes().stream().anyMatch(prefix::startsWith));
  }
}
