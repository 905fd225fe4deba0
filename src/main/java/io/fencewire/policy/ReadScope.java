package io.fencewire.policy;

import io.fencewire.common.Sha256;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.ByteWriter;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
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

  static ReadScope of(List<String> patterns, PeerId node, String name, boolean knowsLevels) {
    if (patterns.contains("*")) {
      return ALL;
    }
    List<String> topics = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    for (String pattern : patterns) {
      String text = RightPattern.expand(pattern, node, name, knowsLevels);
      if (text != null && text.getBytes(StandardCharsets.UTF_8).length <= TopicMessage.TOPIC_MAX) {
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
    return isAll() || (!TopicSelector.isPattern(topic) && topics.matches(topic));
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

  /** Whether it may read any topic with this prefix. */
  boolean reaches(String prefix) {
    return topics.matches(prefix)
        || Stream.concat(topics.topics().stream(), topics.prefixes().stream())
            .anyMatch(one -> one.startsWith(prefix));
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

  /** What a node with this scope is sent if it asks for these topics. Null stands for all. */
  public @Nullable TopicFilter limit(@Nullable TopicFilter wanted) {
    return isAll() ? wanted : wanted == null ? topics : cut(wanted);
  }

  /**
   * Our filter, as a node with this scope may see it. If it has other names, it becomes "everything". A cut
   * would leave out what that node publishes and may not read.
   */
  public TopicFilter disclose(TopicFilter own) {
    return isAll() || topics.covers(own)
        ? own
        : new TopicFilter(
            own.topics().stream().filter(NONE::allows).toList(), TopicFilter.ALL.prefixes());
  }

  /** Asks a catalog for all topics of this scope. It has their hash in place of their names. */
  public TopicFilter toWildcard() {
    if (isAll()) {
      return TopicFilter.ALL;
    }
    ByteWriter out = new ByteWriter(64);
    topics.encode(out);
    String hash = HexFormat.of().formatHex(Sha256.of(out.toArray()));
    return new TopicFilter(
        List.of(TopicMessage.OF_NODES + "scope." + hash), TopicFilter.ALL.prefixes());
  }

  /** The first topic or prefix of a filter that none of the scopes allows; null if there is none. */
  public static @Nullable String firstDenied(Collection<ReadScope> scopes, TopicFilter wanted) {
    return Stream.concat(
            wanted.topics().stream()
                .filter(topic -> scopes.stream().noneMatch(one -> one.allows(topic))),
            wanted.prefixes().stream()
                .filter(prefix -> scopes.stream()
                    .flatMap(one -> one.topics.prefixes().stream())
                    .noneMatch(prefix::startsWith))
                .map(prefix -> prefix + "*"))
        .findFirst()
        .orElse(null);
  }

  private static Stream<String> within(TopicFilter inner, TopicFilter outer) {
    return inner.prefixes().stream()
        .filter(prefix -> outer.prefixes().stream().anyMatch(prefix::startsWith));
  }
}
