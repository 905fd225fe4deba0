package io.fencewire.options;

import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.GroupRule;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Derives the refusing rules of {@code storage.outbox} and {@code storage.retainAll}. They get equal shares of three quarters
 * of the space that the explicit rules leave. The rest is for all other messages.
 */
final class RulePlanner {
  private RulePlanner() {}

  /** Adds the derived rules to the explicit ones, which leave so many bytes. */
  static StorageRules extend(StorageRules explicit, long freeBytes, NodeSettings all) {
    boolean hasOutbox = all.get(StorageKeys.OUTBOX);
    boolean retainsAll = all.get(StorageKeys.RETAIN_ALL);
    List<List<GroupSpec>> sets = byOverlap(all.get(GroupKeys.GROUPS).stream()
        .filter(group ->
            retainsAll && explicit.retention().stream().noneMatch(rule -> covers(rule, group)))
        .toList());
    int count = sets.size() + (hasOutbox ? 1 : 0);
    long share =
        (freeBytes - Math.max(JournalOptions.KEEP_MIN, freeBytes / 4)) / Math.max(1, count);
    if (count > 0 && share < JournalOptions.KEEP_MIN) {
      String key = (hasOutbox ? StorageKeys.OUTBOX : StorageKeys.RETAIN_ALL).name();
      throw all.wrong(
          OptionKeys.STORAGE_MAX_BYTES,
          QuantityFormatter.text(all.get(OptionKeys.STORAGE_MAX_BYTES)),
          key + " needs "
              + QuantityFormatter.text((count + (count + 2L) / 3) * JournalOptions.KEEP_MIN)
              + " beside the rules of gossip.retention; raise this limit, or set " + key
              + " to false");
    }
    StorageRules rules = (hasOutbox ? explicit.withOutbox(share) : explicit)
        .withGroups(all.get(GroupKeys.GROUPS).stream()
            .collect(Collectors.toMap(GroupSpec::name, GroupSpec::selector)));
    return retainsAll
        ? rules.retainingAll(sets.stream().map(groups -> rule(groups, share)).toList())
        : rules;
  }

  private static boolean covers(RetentionRule rule, GroupSpec group) {
    TopicSelector topics = TopicSelector.of(group.selector());
    return rule.matches(topics.prefix())
        && (rule.topic().endsWith("*") || topics.filter().prefixes().isEmpty());
  }

  /** Only groups that can share a topic share a rule, so that a stopped group holds up no other topics. */
  private static List<List<GroupSpec>> byOverlap(List<GroupSpec> groups) {
    List<List<GroupSpec>> sets = new ArrayList<>();
    for (GroupSpec group : groups) {
      TopicSelector topics = TopicSelector.of(group.selector());
      List<List<GroupSpec>> overlapping = sets.stream()
          .filter(set ->
              set.stream().anyMatch(other -> topics.overlaps(TopicSelector.of(other.selector()))))
          .toList();
      sets.removeAll(overlapping);
      List<GroupSpec> joined = new ArrayList<>();
      overlapping.forEach(joined::addAll);
      joined.add(group);
      sets.add(joined);
    }
    return sets;
  }

  /** One author gets half of the space, and several leave a reserve. So authors whose messages keep failing stop no other. */
  private static GroupRule rule(List<GroupSpec> groups, long bytes) {
    List<String> names = groups.stream().map(GroupSpec::name).sorted().toList();
    Backpressure backpressure = new Backpressure(
        names.stream().map(name -> new Backpressure.AwaitedReader(name, "")).toList(),
        bytes / 2,
        false);
    return new GroupRule(
        new RetentionRule("groups/" + String.join("+", names), bytes, null, backpressure),
        groups.stream().map(GroupSpec::selector).distinct().toList());
  }
}
