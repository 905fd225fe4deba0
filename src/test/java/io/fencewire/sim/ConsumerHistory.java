package io.fencewire.sim;

import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What the application has seen of one group, durable reader or table. It outlasts restarts. */
final class ConsumerHistory {
  final String name;
  final PresetTopic topic;

  /** The device that has this reader or table; null for a group. */
  final @Nullable PresetHost device;

  private final Set<MessageId> handled = new HashSet<>();
  private final Set<MessageId> deadLetters = new HashSet<>();
  private final Set<Gap> gaps = new LinkedHashSet<>();
  private final Set<Publication> skipped = new HashSet<>();
  private final Map<PeerId, Long> progressAt = new HashMap<>();

  ConsumerHistory(String name, PresetTopic topic, @Nullable PresetHost device) {
    this.name = name;
    this.topic = topic;
    this.device = device;
  }

  /** A handler was called, whatever its result will be. */
  void called(MessageId id, long now) {
    progressAt.put(id.log().author(), now);
  }

  void handled(MessageId id) {
    handled.add(id);
  }

  void deadLetter(MessageId id, long now) {
    if (deadLetters.add(id)) {
      called(id, now);
    }
  }

  void gap(Gap gap, long now) {
    if (gaps.add(gap)) {
      progressAt.put(gap.log().author(), now);
    }
  }

  /** An operator has moved past it on purpose, or a table has a later value of its key. */
  void skip(Publication item) {
    skipped.add(item);
  }

  /** When it last got anything of this author; 0 if never. */
  long progressAt(PresetHost author) {
    return progressAt.getOrDefault(author.id(), 0L);
  }

  /** Whether it needs the message no more: that is handled, a dead letter, or skipped on purpose. */
  boolean isDoneWith(Publication item) {
    return handled.contains(item.id()) || deadLetters.contains(item.id()) || skipped.contains(item);
  }

  /** The same, or the message is inside a reported gap. */
  boolean accountsFor(Publication item) {
    MessageId id = item.id();
    return isDoneWith(item)
        || gaps.stream()
            .anyMatch(gap ->
                gap.log().equals(id.log()) && gap.from() <= id.number() && id.number() <= gap.to());
  }

  /** When the newest message of this author that it has handled was accepted; -1 if there is none. */
  long newestAcceptance(PresetHost author, List<Publication> accepted) {
    return accepted.stream()
        .filter(item -> item.author.equals(author) && handled.contains(item.id()))
        .mapToLong(Publication::acceptedAt)
        .max()
        .orElse(-1);
  }

  boolean hasDeadLetters() {
    return !deadLetters.isEmpty();
  }

  @Override
  public String toString() {
    return device == null ? "the group " + name : "the " + name + " of " + device;
  }
}
