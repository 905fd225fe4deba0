package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.RetentionClass.Origin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The configured storage rules, and the retention class of each retention rule. */
public final class StorageRules {
  /** No rule and no table. */
  public static final StorageRules NONE = new StorageRules(List.of(), List.of());

  private final List<RetentionRule> retention;
  private final List<ConfiguredTableSpec> tables;
  private final List<RetentionClass> retentionClasses;
  private final TreeMap<String, RetentionClass> byStem = new TreeMap<>();
  private final Set<String> tableTopics;
  private final boolean retainsAll;
  private final List<GroupRule> groups;
  private final long outboxBytes;
  private final Map<String, String> groupSelectors;
  private final Map<TopicSelector, RetentionClass> byGroupSelector = new LinkedHashMap<>();
  private final @Nullable RetentionClass outbox;

  /** The retention rules must not overlap. */
  public StorageRules(List<RetentionRule> retention, List<ConfiguredTableSpec> tables) {
    this(retention, tables, false, List.of(), 0, Map.of());
  }

  private StorageRules(
      List<RetentionRule> retention,
      List<ConfiguredTableSpec> tables,
      boolean retainsAll,
      List<GroupRule> groups,
      long outboxBytes,
      Map<String, String> groupSelectors) {
    this.groupSelectors = Map.copyOf(groupSelectors);
    this.retention = List.copyOf(retention);
    this.tables = List.copyOf(tables);
    this.retainsAll = retainsAll;
    this.groups = List.copyOf(groups);
    this.outboxBytes = outboxBytes;
    this.tableTopics = tables.stream().map(ConfiguredTableSpec::topic).collect(Collectors.toSet());
    List<RetentionClass> classes = new ArrayList<>();
    for (RetentionRule rule : retention) {
      RetentionClass explicit = new RetentionClass(rule, Origin.CONFIGURED);
      classes.add(explicit);
      byStem.put(rule.stem(), explicit);
    }
    for (GroupRule group : groups) {
      RetentionClass derived = new RetentionClass(group.rule(), Origin.GROUPS);
      classes.add(derived);
      group.selectors().forEach(name -> byGroupSelector.put(TopicSelector.of(name), derived));
    }
    this.outbox = outboxBytes == 0 ? null : outboxClass(outboxBytes);
    this.retentionClasses =
        Stream.concat(classes.stream(), Stream.ofNullable(outbox)).toList();
  }

  private static RetentionClass outboxClass(long bytes) {
    Backpressure untilCopied = new Backpressure(List.of(), Backpressure.NO_SHARE);
    return new RetentionClass(
        new RetentionRule("storage.outbox", bytes, null, untilCopied), Origin.OUTBOX);
  }

  /** A copy with an outbox of this size. It keeps the own messages of all topics without a rule until a hub has them. */
  public StorageRules withOutbox(long bytes) {
    return new StorageRules(retention, tables, retainsAll, groups, bytes, groupSelectors);
  }

  /** A copy that retains every topic, and has these rules for its groups. They must not overlap each other. */
  public StorageRules retainingAll(List<GroupRule> derived) {
    return new StorageRules(retention, tables, true, derived, outboxBytes, groupSelectors);
  }

  /** A copy for a node that has these groups. */
  public StorageRules withGroups(Map<String, String> selectors) {
    return new StorageRules(retention, tables, retainsAll, groups, outboxBytes, selectors);
  }

  /** The selector of each consumer group by its name, whichever rule has its topics. */
  public Map<String, String> groupSelectors() {
    return groupSelectors;
  }

  /** The rules of {@code gossip.retention}. */
  public List<RetentionRule> retention() {
    return retention;
  }

  /** Whether the node is a replica of every topic, also of those that it does not use. */
  public boolean retainsAll() {
    return retainsAll;
  }

  public boolean hasOutbox() {
    return outbox != null;
  }

  public List<ConfiguredTableSpec> tables() {
    return tables;
  }

  /** One retention class for each retention rule, also for the derived ones. */
  public List<RetentionClass> retentionClasses() {
    return retentionClasses;
  }

  /** The retention class of the rule that matches a topic; null if none does. An explicit rule wins over that of a group. */
  public @Nullable RetentionClass retentionClass(String topic) {
    if (topic.startsWith(TopicMessage.OF_NODES)) {
      return null;
    }
    Map.Entry<String, RetentionClass> nearest = byStem.floorEntry(topic);
    if (nearest != null && Objects.requireNonNull(nearest.getValue().rule()).matches(topic)) {
      return nearest.getValue();
    }
    for (Map.Entry<TopicSelector, RetentionClass> group : byGroupSelector.entrySet()) {
      if (group.getKey().matches(topic)) {
        return group.getValue();
      }
    }
    return null;
  }

  /** The retention class of one author's messages: that of their topic's rule, or else the outbox if they are this node's own. */
  public @Nullable RetentionClass retentionClass(String topic, boolean isOwn) {
    RetentionClass ofTopic = retentionClass(topic);
    return ofTopic == null && isOwn && !topic.startsWith(TopicMessage.OF_NODES) ? outbox : ofTopic;
  }

  public boolean hasTable(String topic) {
    return tableTopics.contains(topic);
  }

  /** The sum of the rules' sizes. */
  long reservedBytes() {
    return retentionClasses.stream()
        .mapToLong(one -> Objects.requireNonNull(one.rule()).keepBytes())
        .sum();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StorageRules that
        && retention.equals(that.retention)
        && tables.equals(that.tables)
        && retainsAll == that.retainsAll
        && groups.equals(that.groups)
        && groupSelectors.equals(that.groupSelectors)
        && outboxBytes == that.outboxBytes;
  }

  @Override
  public int hashCode() {
    return Objects.hash(retention, tables, retainsAll, groups, outboxBytes, groupSelectors);
  }

  @Override
  public String toString() {
    return retention + " " + tables;
  }
}
