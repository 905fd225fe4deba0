package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.ConfiguredPeers;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Between a hub and its edge node, gossip and acknowledgements replace the catalog. */
class EdgeLinkTest {
  private static final int MIB = 1 << 20;

  private final GossipWorld world = new GossipWorld(82);
  private final Node hub = world.node(MIB).storing(64 * MIB);
  private final Node till = world.node(MIB).edge().storing(64 * MIB);
  private final Reader orders = hub.subscribe("orders", true);

  private void connect() {
    world.listConnections();
    world.connect(till, hub);
    world.run(5_000);
    till.publish("orders", "first");
    world.run(10_000);
    hub.sync.requests.clear();
    till.sync.requests.clear();
  }

  @Test
  void aMessageCausesOneAcknowledgementAndNoOtherRequest() {
    connect();
    for (int i = 0; i < 5; i++) {
      till.publish("orders", "next");
      world.run(10_000);
    }
    assertThat(orders.texts).hasSize(6);
    assertThat(hub.sync.requests).isEmpty();
    assertThat(till.sync.requests).hasSize(5).allMatch(one -> one.request() instanceof AckRequest);
    assertThat(till.sync.unmirrored.own()).isEmpty();
  }

  @Test
  void aHubThatIsBehindWithSignaturesAsksForNothing() {
    connect();
    hub.judgingNanos = 8_000_000_000L;
    till.publish("orders", "second");
    world.run(100);
    AwaitCopies flush =
        new AwaitCopies(null, "orders", 1, List.of(hub.id), 20_000, true, "", 0, false, false);
    till.turn(() -> till.replication().handle(flush, reply -> {}));
    world.run(7_000);

    assertThat(orders.texts).containsExactly("first");
    assertThat(hub.sync.requests).isEmpty();
  }

  @Test
  void anAnnouncedBatchThatGossipDoesNotBringIsPulled() {
    connect();
    world.misers.add(till);
    till.publish("orders", "second");
    world.run(60_000);
    assertThat(orders.texts).containsExactly("first", "second");
  }

  @Test
  void aBatchThatLeavesTheCacheUnsentIsPulled() {
    Reader commands = till.subscribe("commands", true);
    connect();
    world.queueBytes = 0; // the server refuses all
    hub.publish("commands", "stop");
    for (int i = 0; i < 20; i++) {
      hub.publish("other", " ".repeat(120_000));
      world.run(100);
    }
    world.run(10_000);
    world.queueBytes = MIB;
    world.run(60_000);
    assertThat(commands.texts).containsExactly("stop");
  }

  @Test
  void aReaderWhoseFilterIsLateGetsANoticeAlsoAfterItsNodeHasPublished() {
    Reader commands = till.subscribe("commands", true);
    GossipWorld.Wire wire = Objects.requireNonNull(world.connect(till, hub));
    world.run(5_000);
    hub.receives(wire, TopicFilter.NONE);
    till.publish("orders", "first");
    world.run(10_000);

    hub.publish("commands", "stop");
    world.run(10_000);

    assertThat(commands.texts).containsExactly("stop");
  }

  @ParameterizedTest(name = "the hub is configured: {0}")
  @ValueSource(booleans = {true, false})
  void onlyAKnownHubEndsAnOfferForGood(boolean isConfigured) {
    ConfiguredPeers configured =
        new ConfiguredPeers(isConfigured ? List.of(hub.id) : List.of(), isConfigured);
    till.turn(() -> till.replication().handle(configured, reply -> {}));
    connect();
    hub.sync.answers = (request, reply) -> reply instanceof CatalogPage page
        ? new CatalogPage(page.store(), 99, 1, 0, page.kind(), List.of()) // it has evicted all
        : reply;
    world.run(800_000);
    assertThat(till.sync.unmirrored.own()).isEqualTo(isConfigured ? List.of() : List.of("orders"));
  }
}
