package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CatalogEntry;
import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.ChangeNotice;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.HolderRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.ServeRequest;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An edge node learns from its hub what that lacks, and who may have it. */
class HubSourcesTest {
  private static final int MIB = 1 << 20;

  private final GossipWorld world = new GossipWorld(115);
  private final Node hub = world.node(MIB).storing(64 * MIB);
  private final Node otherHub = world.node(MIB).storing(64 * MIB);
  private final Node shop = world.node(MIB).edge().storing(64 * MIB);
  private final Node till = world.node(MIB).edge().storing(64 * MIB);

  private void connectThroughTwoHubs() {
    world.listConnections();
    world.connect(shop, hub);
    world.connect(hub, otherHub);
    world.connect(till, otherHub);
    world.run(10_000);
  }

  @Test
  void aHubNamesTheOtherHubForBatchesWithoutAKnownHolder() {
    connectThroughTwoHubs();
    assertThat(holders(0)).containsOnlyKeys(otherHub.id);
  }

  /** A reader lists a holder again only if its revision has changed. */
  @Test
  void twoLogsOfTwoBatchesHaveAnotherRevisionThanOneOfFour() {
    List<CatalogEntry> entries = List.of(entry(0, 2), entry(1, 2), entry(2, 4));
    otherHub.sync.answers = (request, reply) -> reply instanceof CatalogPage page
        ? new CatalogPage(page.store(), 99, 1, 0, page.kind(), entries)
        : null;
    connectThroughTwoHubs();
    assertThat(holders(0, 1).get(otherHub.id))
        .isNotNull()
        .isNotEqualTo(holders(2).get(otherHub.id));
  }

  @Test
  void aReplayBeginsALaterRunOnlyWhenTheSourceOfItsHubAwaitsNoEarlierOne() {
    till.restart();
    connectThroughTwoHubs();
    Reader orders = shop.subscribe("orders", true);
    world.run(10_000);
    otherHub.sync.answers = (request, reply) ->
        request instanceof HolderRequest asked && asked.isForEarlierRuns()
            ? new HolderReply(Map.of(), true)
            : reply;
    till.publish("orders", "later");
    world.run(3_000);
    assertThat(orders.texts).isEmpty();

    otherHub.sync.answers = (request, reply) -> reply;
    world.run(10_000);
    assertThat(orders.texts).containsExactly("later");
  }

  @Test
  void aHubWithoutADirectoryEndsAnOfferOnlyByItsCatalogAndTellsOfAnEviction() {
    Node cache = world.node(MIB);
    world.listConnections();
    Wire wire = Objects.requireNonNull(world.connect(till, cache));
    world.run(5_000);
    till.publish("orders", "first");
    world.run(1_000);
    AwaitCopies flush =
        new AwaitCopies(null, "orders", 1, List.of(cache.id), 20_000, true, "", 0, false, false);
    till.turn(() -> till.replication().handle(flush, reply -> {}));
    world.run(60_000);
    assertThat(till.sync.requests).anyMatch(one -> one.request() instanceof AckRequest);
    assertThat(till.sync.unmirrored.own()).as("after a receipt").containsExactly("orders");

    wire.cut();
    world.run(1_000);
    world.connect(till, cache);
    world.run(10_000);
    assertThat(till.sync.unmirrored.own()).as("after a listing").isEmpty();

    cache.sync.requests.clear();
    for (int i = 0; i < 20; i++) {
      cache.publish("other", " ".repeat(120_000));
      world.run(100);
    }
    world.run(30_000);
    assertThat(cache.sync.requests)
        .as("after an eviction")
        .anyMatch(one -> one.to().peer().equals(till.id) && one.request() instanceof ChangeNotice);
  }

  @Test
  void anEdgeNodeThatWantsAnotherTopicReadsTheCatalogFromItsStart() {
    hub.publish("prices", "old");
    hub.publish("orders", "later");
    Reader orders = shop.subscribe("orders", true);
    connectThroughTwoHubs();
    assertThat(orders.texts).containsExactly("later");

    shop.sync.requests.clear();
    Reader prices = shop.subscribe("prices", true);
    world.run(10_000);
    assertThat(shop.sync.requests)
        .anyMatch(one -> one.request() instanceof CatalogRequest asked && asked.sequence() == 0);
    assertThat(prices.texts).containsExactly("old");
  }

  /** It may be moving to its gateway, and the shop would take an answer without it for a loss. */
  @Test
  void aHubNamesAnAuthorThatHasLeftAMomentAgo() {
    world.listConnections();
    world.connect(shop, hub);
    List<Published> published = till.publish("orders", "tea");
    world.run(1_000);
    Wire wire = Objects.requireNonNull(world.connect(till, hub));
    world.run(10_000);
    List<LogRange> lacking = List.of(new LogRange(published.get(0).log(), 1, 1));

    wire.cut();
    world.run(1_000);
    assertThat(holders(lacking)).containsKey(till.id);
    world.run(10_000);
    assertThat(holders(lacking)).doesNotContainKey(till.id);
  }

  /** What the hub answers if the shop lacks the first batch of these runs of the till. */
  private Map<PeerId, Long> holders(int... runs) {
    return holders(
        IntStream.of(runs).mapToObj(run -> new LogRange(log(run), 1, 1)).toList());
  }

  private Map<PeerId, Long> holders(List<LogRange> lacking) {
    HolderRequest request = new HolderRequest("orders", null, true, lacking);
    List<SyncMessage> replies = new ArrayList<>();
    hub.turn(() -> hub.replication()
        .handle(new ServeRequest(new ReplicaAddress(shop.id, ""), request), replies::add));
    return ((HolderReply) replies.get(0)).holders();
  }

  private CatalogEntry entry(int run, long last) {
    return new CatalogEntry(
        "orders", log(run), 0, null, 0, List.of(new LogRange(log(run), 1, last)));
  }

  private LogId log(int run) {
    return new LogId(till.id, LogRunNumber.of(run, 0));
  }
}
