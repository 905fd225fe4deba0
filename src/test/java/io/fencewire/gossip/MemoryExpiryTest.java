package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionRule;
import io.fencewire.storage.journal.StorageRules;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryExpiryTest {
  @Test
  void eachTopicLeavesMemoryAtItsOwnAge() {
    JournalOptions options = new JournalOptions(null, 8 << 20, Duration.ofSeconds(20), 1, 1, true)
        .with(new StorageRules(
            List.of(
                new RetentionRule("always", 1 << 20, Duration.ZERO),
                new RetentionRule("brief", 1 << 20, Duration.ofSeconds(10))),
            List.of()));
    GossipWorld world = new GossipWorld(1);
    GossipWorld.Node node = world.node(1 << 20);
    for (String topic : List.of("always", "other", "brief", "other", "brief", "brief")) {
      node.publish(topic, "text");
      world.run(100);
    }

    for (long left : List.of(6L, 3L, 1L, 1L)) {
      world.run(7_000);
      node.expire(options);
      assertThat(node.gauge("journal")).isEqualTo(left);
    }
  }
}
