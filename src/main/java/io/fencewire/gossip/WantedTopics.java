package io.fencewire.gossip;

import io.fencewire.peer.RoleInstance;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics that this node wants to receive. An edge node wants those of its subscribers, readers,
 * tables and storage rules, in all its JVMs. A gateway also wants those of its devices. Any other node
 * wants all. None wants more than it may read.
 */
final class WantedTopics {
  /** An unused topic stays wanted for this long, so that a redeploy interrupts nothing. */
  static final long LINGER_NANOS = 30_000_000_000L;

  private static final int LINGERING_MAX = 64;

  private final boolean isEdge;
  private final boolean isGateway;
  private final Map<GossipLink, TopicFilter> devices = new LinkedHashMap<>();
  private final Map<GossipLink, Long> leftAt = new HashMap<>();
  private final Map<String, Long> usedAt = new HashMap<>();
  private final Map<RoleInstance, TopicFilter> siblings = new LinkedHashMap<>();
  // The patterns among the used and stored names.
  private final Map<String, TopicFilter> patterns = new HashMap<>();
  private TopicFilter configured = TopicFilter.NONE;
  private Set<String> stored = Set.of();

  // Built on demand: an application may subscribe to thousands of topics at once.
  private @Nullable TopicFilter own;
  private @Nullable TopicFilter ofNode;
  private ReadScope scope = ReadScope.ALL;
  private boolean hasChanged;
  private boolean hasGrown;

  WantedTopics(GossipOptions.Carry carry) {
    this.isEdge = carry != GossipOptions.Carry.ALL;
    this.isGateway = carry == GossipOptions.Carry.SITE;
  }

  boolean isGateway() {
    return isGateway;
  }

  /** Whether this is a gateway, and the link is that of an edge node that has dialled it. */
  boolean isDevice(GossipLink link) {
    return isDownlink(link) && link.filter() != null;
  }

  /** Whether this is a gateway, and the peer has dialled it. Such a peer is not its hub. */
  boolean isDownlink(GossipLink link) {
    return isGateway && link.isInbound();
  }

  /** Whether its options or its read rights make this an edge node. */
  boolean isEdge() {
    return isEdge || !scope.isAll();
  }

  /** Whether its options do. Otherwise it sends no filter: the peers have that from the policy. */
  boolean sendsFilter() {
    return isEdge;
  }

  /** What this node may read. */
  ReadScope scope() {
    return scope;
  }

  /** Returns whether that is a change. */
  boolean setScope(ReadScope next) {
    if (next.equals(scope)) {
      return false;
    }
    scope = next;
    changed(true);
    return true;
  }

  void configure(StorageRules rules) {
    List<String> topics = new ArrayList<>();
    List<String> prefixes = new ArrayList<>();
    rules.tables().forEach(table -> topics.add(table.topic()));
    for (RetentionRule rule : rules.retention()) {
      (rule.topic().equals(rule.stem()) ? topics : prefixes).add(rule.stem());
    }
    configured = new TopicFilter(topics, prefixes);
    changed(false);
  }

  /** Whether batches of this topic are taken. */
  boolean has(String topic) {
    return (scope.allows(topic) || TopicSelector.isPattern(topic)) && isUsed(topic);
  }

  private boolean isUsed(String topic) {
    return !isEdge
        || usedAt.containsKey(topic)
        || stored.contains(topic)
        || configured.matches(topic)
        || patterns.values().stream().anyMatch(filter -> filter.matches(topic))
        || (isGateway && own().matches(topic))
        || siblings.values().stream().anyMatch(filter -> filter.matches(topic));
  }

  /** A subscriber or a cursor reads this topic or pattern. */
  void use(String topic, long now) {
    if (isEdge && (TopicSelector.isPattern(topic) || !TopicMessage.isInternal(topic))) {
      boolean isNew = !isUsed(topic);
      addIfPattern(topic);
      if (usedAt.put(topic, now) == null) {
        changed(isNew);
      }
    }
  }

  /**
   * Drops the topics that have been unused for long.
   *
   * @param withState the topics of the stored readers and tables
   */
  void refresh(Set<String> withState, Predicate<String> isInUse, long now) {
    if (leftAt
        .entrySet()
        .removeIf(left ->
            now - left.getValue() >= LINGER_NANOS && devices.remove(left.getKey()) != null)) {
      changed(false);
    }
    boolean isNew = !withState.stream().allMatch(this::isUsed);
    usedAt.replaceAll((topic, at) -> isInUse.test(topic) ? now : at);
    if (usedAt.values().removeIf(at -> now - at >= LINGER_NANOS) || !withState.equals(stored)) {
      stored = Set.copyOf(withState);
      patterns.keySet().removeIf(name -> !usedAt.containsKey(name) && !stored.contains(name));
      stored.forEach(this::addIfPattern);
      changed(isNew);
    }
  }

  private void addIfPattern(String name) {
    if (isEdge
        && TopicSelector.isPattern(name)
        && patterns.put(name, TopicSelector.of(name).filter()) == null) {
      changed(true);
    }
  }

  /** Another JVM of this node wants these; null if it is gone. */
  void setSibling(RoleInstance instance, @Nullable TopicFilter filter) {
    TopicFilter before = filter == null ? siblings.remove(instance) : siblings.get(instance);
    if (filter != null && !filter.equals(before)) {
      boolean isNew = !ofNode().covers(filter);
      siblings.put(instance, filter);
      changed(isNew);
    } else if (filter == null && before != null) {
      changed(false);
    }
  }

  /** A device wants these. */
  void setDevice(GossipLink link, TopicFilter filter) {
    if (!filter.equals(devices.get(link))) {
      boolean isNew = !ofNode().covers(filter);
      devices.put(link, filter);
      changed(isNew);
    }
  }

  /** A link has ended. A device's topics linger, unless too many have left. */
  void left(GossipLink link, long now) {
    if (devices.containsKey(link) && leftAt.size() < LINGERING_MAX) {
      leftAt.put(link, now);
    } else if (devices.remove(link) != null) {
      changed(false);
    }
  }

  private void changed(boolean isNew) {
    own = null;
    ofNode = null;
    hasChanged = isEdge;
    hasGrown |= isNew;
  }

  /** Whether the filters have to be sent again. */
  boolean hasChanged() {
    return hasChanged;
  }

  void markSent() {
    hasChanged = false;
  }

  /** Whether a topic was added since the last call. */
  boolean takeGrown() {
    boolean taken = hasGrown;
    hasGrown = false;
    return taken;
  }

  /** The topics of this JVM. */
  TopicFilter own() {
    if (own == null) {
      own = scope.cut(union(List.of()));
    }
    return own;
  }

  /** The topics of all JVMs. */
  TopicFilter ofNode() {
    if (ofNode == null) {
      ofNode = siblings.isEmpty() ? own() : scope.cut(union(siblings.values()));
    }
    return ofNode;
  }

  /** Too many topics for a filter are asked for as all topics. */
  private TopicFilter union(Collection<TopicFilter> others) {
    Set<String> topics = new HashSet<>(usedAt.keySet());
    topics.addAll(stored);
    Set<String> prefixes = new HashSet<>();
    Stream.of(List.of(configured), patterns.values(), others, devices.values())
        .flatMap(Collection::stream)
        .forEach(filter -> {
          topics.addAll(filter.topics());
          prefixes.addAll(filter.prefixes());
        });
    topics.removeIf(topic -> topic.startsWith(TopicMessage.OF_NODES));
    return isEdge && TopicFilter.fits(topics, prefixes)
        ? new TopicFilter(List.copyOf(topics), List.copyOf(prefixes))
        : TopicFilter.ALL;
  }
}
