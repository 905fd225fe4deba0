package io.fencewire.storage.journal;

import io.fencewire.protocol.wire.TopicMessage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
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

  /** The retention rules must not overlap. */
  public StorageRules(List<RetentionRule> retention, List<ConfiguredTableSpec> tables) {
    this.retention = List.copyOf(retention);
    this.tables = List.copyOf(tables);
    this.retentionClasses = retention.stream().map(RetentionClass::new).toList();
    this.tableTopics = tables.stream().map(ConfiguredTableSpec::topic).collect(Collectors.toSet());
    retentionClasses.forEach(retentionClass ->
        byStem.put(Objects.requireNonNull(retentionClass.rule()).stem(), retentionClass));
  }

  public List<ConfiguredTableSpec> tables() {
    return tables;
  }

  /** One retention class for each retention rule. */
  public List<RetentionClass> retentionClasses() {
    return retentionClasses;
  }

  /** The retention class of the rule that matches a topic; null if none does. */
  public @Nullable RetentionClass retentionClass(String topic) {
    Map.Entry<String, RetentionClass> nearest = byStem.floorEntry(topic);
    return nearest != null
            && Objects.requireNonNull(nearest.getValue().rule()).matches(topic)
            && !topic.startsWith(TopicMessage.OF_NODES)
        ? nearest.getValue()
        : null;
  }

  public boolean hasTable(String topic) {
    return tableTopics.contains(topic);
  }

  /** The sum of the rules' sizes. */
  long reservedBytes() {
    return retention.stream().mapToLong(RetentionRule::keepBytes).sum();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof StorageRules that
        && retention.equals(that.retention)
        && tables.equals(that.tables);
  }

  @Override
  public int hashCode() {
    return Objects.hash(retention, tables);
  }

  @Override
  public String toString() {
    return retention + " " + tables;
  }
}
