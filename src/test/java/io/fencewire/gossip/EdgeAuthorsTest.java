package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.OfferKind;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.peer.PeerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Edge nodes that have more of their own logs than their peers, and their readers. */
class EdgeAuthorsTest {
  private static final int MIB = 1 << 20;

  private final GossipWorld world = new GossipWorld(47);
  private final Node hub = world.node(MIB).storing(64 * MIB);
  private final Node shop = world.node(MIB).storing(64 * MIB);

  private Reader readFrom(int authors) {
    shop.sync.authors = IntStream.range(1_000, 1_000 + authors)
        .mapToObj(i -> PeerId.of(ByteBuffer.allocate(PeerId.SIZE).putInt(i).array()))
        .toList();
    world.connect(hub, shop);
    Reader reader = shop.subscribe("orders", true);
    world.run(30_000);
    return reader;
  }

  @Test
  void eachIsAskedUpToTheLimit() {
    Reader reader = readFrom(256);
    assertThat(shop.sync.requests.stream().map(one -> one.to().peer()))
        .containsAll(shop.sync.authors);
    assertThat(reader.errors).noneMatch(error -> error.contains("edge nodes"));
  }

  @Test
  void beyondTheLimitTheReaderIsTold() {
    assertThat(readFrom(257).errors).anyMatch(error -> error.contains("more than 256 edge nodes"));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false"})
  void aSilentAuthorHoldsANewReplayOnlyAfterANewRevision(String revision, boolean isCaughtUp) {
    Node till = world.node(MIB).edge().storing(64 * MIB);
    till.publish("orders", "first");
    shop.dialable.add(till);
    shop.sync.authors = List.of(till.id);
    world.connect(hub, shop);
    Reader orders = shop.subscribe("orders", true);
    world.run(30_000);
    assertThat(orders.texts).containsExactly("first");

    till.sync.answers = (request, reply) -> null;
    shop.sync.revision = revision;
    // After any edge node's offer, a new replay searches again.
    ReplicaFound offer = new ReplicaFound(world.node(MIB).id, OfferKind.REDUNDANT, "");
    shop.turn(() -> shop.replication().handle(offer, reply -> {}));
    int searches = shop.sync.searches;
    Reader prices = shop.subscribe("prices", true);
    world.run(5_000);
    assertThat(shop.sync.searches).isGreaterThan(searches);
    assertThat(prices.caughtUpAt == 0).isEqualTo(isCaughtUp);
  }

  @Test
  void theWaitForTheEndOfALogAddsUpOverShortConnections() {
    Node relay = world.node(MIB);
    Node till = world.node(MIB).edge().storing(64 * MIB);
    Wire wire = Objects.requireNonNull(world.connect(till, relay));
    till.publish("orders", "first");
    world.run(20_000);
    wire.cut();
    till.publish("orders", "second");
    for (int i = 0; i < 20; i++) {
      till.publish("other", " ".repeat(120_000));
      world.run(100);
    }

    wire = Objects.requireNonNull(world.connect(till, relay));
    world.run(10_000);
    assertThat(till.sync.unmirrored.own()).doesNotContain("orders");
    wire.cut();
    world.run(60_000);
    world.connect(till, relay);
    world.run(3_000);
    assertThat(till.sync.unmirrored.own()).doesNotContain("orders");
    world.run(5_000);
    assertThat(till.sync.unmirrored.own()).contains("orders");
  }
}
