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

  /** When a fetch has last failed because the device had no room for the file, or reached no hub; -1 if never. */
  long excusedFetchAt = -1;

  private final Set<MessageId> handled = new HashSet<>();
  private final Set<MessageId> attempted = new HashSet<>();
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
    attempted.add(id);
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

  /** Whether it needs none of its data any more. A dead letter has a message's body, but not a file's content. */
  boolean needsNoData(Publication item) {
    return item.topic.hasFiles
        ? handled.contains(item.id()) || skipped.contains(item)
        : isDoneWith(item);
  }

  /** Whether a handler has been called with it, so that it may have become a dead letter. */
  boolean hasAttempted(Publication item) {
    return attempted.contains(item.id());
  }

  boolean isDeadLetter(Publication item) {
    return deadLetters.contains(item.id());
  }

  /** Whether it has handled a later message of the same log, which proves that this one has existed. */
  boolean hasPassed(Publication item) {
    MessageId id = item.id();
    return handled.stream()
        .anyMatch(other -> other.log().equals(id.log()) && other.number() > id.number());
  }

  /** Whether it {@linkplain #isDoneWith is done with} the message, or that is inside a reported gap. */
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

  @Override
  public String toString() {
    return device == null ? "the group " + name : "the " + name + " of " + device;
  }
}
