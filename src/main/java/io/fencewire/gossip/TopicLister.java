package io.fencewire.gossip;

import io.fencewire.bus.message.StoreMessage.ListTopics;
import io.fencewire.bus.message.StoreMessage.TopicPage;
import io.fencewire.bus.message.StoreMessage.TopicRetention;
import io.fencewire.bus.message.StoreMessage.TopicSummary;
import io.fencewire.storage.engine.ReplicationEngine;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.RetentionRule;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the stored and the delivered topics. Their sizes cover only what is not on disk. */
final class TopicLister {
  private final GossipEngine gossip;
  private final long memoryBytes;
  private final @Nullable JournalOptions disk;

  TopicLister(GossipEngine gossip, long memoryBytes, @Nullable JournalOptions disk) {
    this.gossip = gossip;
    this.memoryBytes = memoryBytes;
    this.disk = disk;
  }

  TopicPage list(ListTopics query) {
    ReplicationEngine engine = gossip.replication();
    engine.store().applyRemovals();
    Map<String, Long> delivered = gossip.topics().delivered();
    TreeSet<String> names = new TreeSet<>();
    Stream.concat(engine.store().storedTopics().stream(), delivered.keySet().stream())
        .filter(name -> name.compareTo(query.after()) > 0)
        .forEach(names::add);
    List<String> page = names.stream().limit(query.most()).toList();
    var status = engine.cursors().status(page);
    return new TopicPage(
        page.stream()
            .map(name -> new TopicSummary(
                name,
                delivered.getOrDefault(name, 0L),
                engine.store().sizeInMemory(name),
                retention(name),
                Objects.requireNonNull(status.get(name))))
            .toList(),
        gossip.topics().others(),
        engine.cursors().status(),
        engine.cursors().waits(),
        page.size() == names.size());
  }

  private TopicRetention retention(String topic) {
    if (disk == null) {
      return new TopicRetention(null, memoryBytes, Long.MAX_VALUE);
    }
    RetentionClass limits =
        Objects.requireNonNullElse(disk.rules().retentionClass(topic), RetentionClass.WANTED);
    RetentionRule rule = limits.rule();
    return new TopicRetention(
        rule == null ? null : rule.topic(), disk.keepBytes(limits), disk.keepMillis(limits));
  }
}
