package io.fencewire.storage.copy;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which topics an awaited reader reads, on which nodes, as those have last said. A node that is off or has lost a right keeps its topics. */
final class ReaderCoverage {
  private static final List<String> EVERYTHING = List.of(TopicSelector.MARK + "*");
  private static final Pattern IDENTITY = Pattern.compile("[0-9a-f]{64}");

  /** The saved time of a node's last answer is exact to this. */
  private static final long SEEN_MILLIS = 600_000;

  private static final String SAVED_TOPIC = "=";
  private static final String SAVED_PREFIX = "*";

  /** A node's last answer, and its wall time. It has no selectors if the reader has not started there. */
  record NodeAnswer(PeerId node, List<String> selectors, long seenMillis) {}

  private record NodeSelector(PeerId node, TopicSelector selector) {}

  private final boolean isMember;
  private final Map<PeerId, NodeAnswer> answers = new BoundedMap<>(PolicyState.NODES_MAX);

  // An index of the answers, because a member may have thousands of nodes.
  private final Map<String, List<NodeSelector>> byPrefix = new HashMap<>();
  private final Set<Integer> prefixLengths = new TreeSet<>();
  private final Map<String, TopicSelector> perDevice = new HashMap<>();
  private boolean isIndexed = true;
  private long changes;

  // The nodes on which the reader may still start, and the same by the topics and prefixes that
  // they may read.
  private final Map<PeerId, Set<TopicFilter>> unstarted = new BoundedMap<>(PolicyState.NODES_MAX);
  private final Map<String, PeerId> unstartedByTopic = new HashMap<>();
  private final Map<String, PeerId> unstartedByPrefix = new HashMap<>();

  /** With {@code isMember}, the reader may start on further nodes. */
  ReaderCoverage(boolean isMember) {
    this.isMember = isMember;
  }

  /** Takes a node's selectors, or null if it does not say. Returns whether that is worth saving. */
  boolean answered(PeerId node, @Nullable List<String> selectors, long wallMillis) {
    NodeAnswer next = new NodeAnswer(node, selectors == null ? EVERYTHING : selectors, wallMillis);
    NodeAnswer before = answers.put(node, next);
    if (before == null || !before.selectors.equals(next.selectors)) {
      isIndexed = false;
      changes++;
      return true;
    }
    return before.seenMillis / SEEN_MILLIS != wallMillis / SEEN_MILLIS;
  }

  /** Counts the changes that may make a rule wait for this reader in more topics. */
  long changes() {
    return changes;
  }

  List<NodeAnswer> answers() {
    return List.copyOf(answers.values());
  }

  private void index() {
    if (isIndexed) {
      return;
    }
    isIndexed = true;
    byPrefix.clear();
    prefixLengths.clear();
    perDevice.clear();
    for (NodeAnswer answer : answers.values()) {
      for (String name : answer.selectors) {
        TopicSelector selector = TopicSelector.of(name);
        byPrefix
            .computeIfAbsent(selector.prefix(), none -> new ArrayList<>(1))
            .add(new NodeSelector(answer.node, selector));
        prefixLengths.add(selector.prefix().length());
        if (isMember && name.contains(answer.node.toString())) {
          perDevice.computeIfAbsent(withoutIdentities(name), TopicSelector::of);
        }
      }
    }
  }

  private static String withoutIdentities(String topic) {
    return IDENTITY.matcher(topic).replaceAll("{id}");
  }

  private Stream<NodeSelector> matching(String topic) {
    index();
    return prefixLengths.stream()
        .filter(length -> length <= topic.length())
        .flatMap(length -> byPrefix.getOrDefault(topic.substring(0, length), List.of()).stream())
        .filter(one -> one.selector.matches(topic));
  }

  /** Whether some node reads a topic. */
  boolean isRead(String topic) {
    return matching(topic).findAny().isPresent();
  }

  /** The selectors with which a node reads a topic. */
  List<String> selectors(PeerId node, String topic) {
    NodeAnswer answer = answers.get(node);
    return answer == null
        ? List.of()
        : answer.selectors.stream()
            .filter(name -> TopicSelector.of(name).matches(topic))
            .toList();
  }

  /** Of the nodes that read a topic and pass a filter, the one that has answered last; null if there is none. */
  @Nullable
  NodeAnswer lastReading(String topic, Predicate<PeerId> filter) {
    return matching(topic)
        .map(NodeSelector::node)
        .filter(filter)
        .map(node -> Objects.requireNonNull(answers.get(node)))
        .max(Comparator.comparingLong(NodeAnswer::seenMillis))
        .orElse(null);
  }

  boolean hasStartedOn(PeerId node) {
    NodeAnswer answer = answers.get(node);
    return answer != null && !answer.selectors.isEmpty();
  }

  /** The reader may still start on this node. What it could once read stays, so a lost right frees nothing. Returns whether that is new. */
  boolean addUnstarted(PeerId node, TopicFilter readable) {
    boolean isNew =
        unstarted.computeIfAbsent(node, none -> new LinkedHashSet<>(2)).add(readable);
    if (isNew) {
      changes++;
      indexUnstarted(node, readable);
    }
    return isNew;
  }

  /** Those nodes as {@link BacklogFile} saves them: one answer for each filter. */
  List<NodeAnswer> unstartedAsAnswers() {
    List<NodeAnswer> all = new ArrayList<>();
    unstarted.forEach((node, filters) -> filters.forEach(readable -> all.add(new NodeAnswer(
        node,
        Stream.concat(
                readable.topics().stream().map(topic -> SAVED_TOPIC + topic),
                readable.prefixes().stream().map(prefix -> SAVED_PREFIX + prefix))
            .toList(),
        0))));
    return all;
  }

  void restoreUnstarted(NodeAnswer saved) {
    addUnstarted(
        saved.node, new TopicFilter(marked(saved, SAVED_TOPIC), marked(saved, SAVED_PREFIX)));
  }

  private static List<String> marked(NodeAnswer saved, String mark) {
    return saved.selectors.stream()
        .filter(text -> text.startsWith(mark))
        .map(text -> text.substring(mark.length()))
        .toList();
  }

  /** Returns whether it had such a node. */
  boolean removeUnstarted(Predicate<PeerId> hasStarted) {
    if (!unstarted.keySet().removeIf(hasStarted)) {
      return false;
    }
    unstartedByTopic.clear();
    unstartedByPrefix.clear();
    unstarted.forEach((node, all) -> all.forEach(readable -> indexUnstarted(node, readable)));
    return true;
  }

  private void indexUnstarted(PeerId node, TopicFilter readable) {
    readable.topics().forEach(topic -> unstartedByTopic.put(topic, node));
    readable.prefixes().forEach(prefix -> unstartedByPrefix.put(prefix, node));
  }

  /** Such a node that may read a topic; null if there is none. */
  @Nullable
  PeerId unstartedFor(String topic) {
    PeerId node = unstartedByTopic.get(topic);
    for (int length = 0;
        node == null && !unstartedByPrefix.isEmpty() && length <= topic.length();
        length++) {
      node = unstartedByPrefix.get(topic.substring(0, length));
    }
    return node;
  }

  boolean hasAnswer() {
    return !answers.isEmpty();
  }

  /**
   * Whether the reader has started wherever it could read this topic, and does not read it.
   * If a member's device reads a topic with its own identity,
   * the same topic with another identity belongs to a device that has yet to start.
   */
  boolean isOutside(String topic) {
    return !isRead(topic)
        && !byPrefix.isEmpty()
        && unstartedFor(topic) == null
        && perDevice.values().stream().noneMatch(one -> one.matches(withoutIdentities(topic)));
  }
}
