package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gossip on links that carry less than is published. */
class SlowLinkTest {
  private static final String TOPIC = "orders";
  private static final String TEXT = " ".repeat(2_000);

  private final GossipWorld world = new GossipWorld(1);
  private final Node author = world.node();

  SlowLinkTest() {
    world.measuresLinks = true;
    world.listConnections();
  }

  @Test
  void aSubscriberKeepsReceivingWhenItsLinkSlowsDown() {
    Reader reader = subscriber(TOPIC);
    for (int second = 0; second < 40; second++) {
      world.nanosPerByte = second < 3 ? 10_000 : 60_000;
      int before = reader.texts.size();

      publishForASecond(100);

      assertThat(reader.texts.size() - before).as("second %d", second).isGreaterThan(3);
    }
    assertThat(reader.gaps).isEmpty();
  }

  @Test
  void aQuietTopicPassesABusyOne() {
    world.nanosPerByte = 60_000;
    Reader reader = subscriber("prices");
    for (int second = 0; second < 20; second++) {
      publishForASecond(25);
    }

    author.publish("prices", "tea");
    publishForASecond(25);

    assertThat(reader.texts).containsExactly("tea");
  }

  @Test
  void aClosingAuthorWaitsForPeersThatNoCarrierReaches() {
    world.nanosPerByte = 60_000;
    List<Reader> readers = Stream.generate(() -> subscriber(TOPIC)).limit(3).toList();
    publishForASecond(20);

    for (int i = 0; i < 1_000 && author.gossip.hasUndelivered(); i++) {
      world.run(10);
    }
    assertThat(author.gossip.hasUndelivered()).isFalse();
    author.losesOutput = true;
    world.run(1_000);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(20));
  }

  @Test
  void aBacklogIsSentOnceAlthoughItIsForwardedLate() {
    world.nanosPerByte = 20_000;
    List<Node> peers = Stream.generate(world::node).limit(3).toList();
    peers.forEach(peer -> world.connect(author, peer));
    world.delayMinNanos = 700_000_000;
    for (int i = 0; i < peers.size(); i++) {
      world.connect(peers.get(i), peers.get((i + 1) % peers.size()));
    }
    List<Reader> readers = peers.stream().map(peer -> peer.subscribe(TOPIC)).toList();
    author.publish("greeting", "the link is measured by this");
    world.run(5_000);
    long before = author.count(GossipCounter.PUSHED);

    for (int i = 0; i < 30; i++) {
      author.publish(TOPIC, " ".repeat(8_000));
      world.run(25);
    }
    world.run(15_000);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(30));
    assertThat(author.count(GossipCounter.PUSHED) - before).as("batches sent").isLessThan(45);
  }

  @Test
  void aBacklogIsSentOnceToPeersThatWereFedByTheAuthor() {
    world.nanosPerByte = 8_000;
    world.delayMaxNanos = 1;
    world.delayMinNanos = 10_000_000;
    List<Node> peers = Stream.generate(world::node).limit(3).toList();
    for (int i = 0; i < peers.size(); i++) {
      world.connect(author, peers.get(i));
      world.connect(peers.get(i), peers.get((i + 1) % peers.size()));
    }
    List<Reader> readers = peers.stream().map(peer -> peer.subscribe(TOPIC)).toList();
    for (int i = 0; i < 3; i++) {
      author.publish(TOPIC, "each peer gets this from the author, and stops the others");
      world.run(2_000);
    }
    long before = author.count(GossipCounter.PUSHED);

    for (int i = 0; i < 10; i++) {
      author.publish(TOPIC, " ".repeat(20_000));
      world.run(25);
    }
    world.run(3_000);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(13));
    assertThat(author.count(GossipCounter.PUSHED) - before).as("batches sent").isEqualTo(10);
  }

  @Test
  void fastLocalLinksWaitForNoCarrier() {
    world.nanosPerByte = 10;
    world.delayMaxNanos = 1_000_000;
    List<Reader> readers = Stream.generate(() -> subscriber(TOPIC)).limit(8).toList();

    author.publish(TOPIC, " ".repeat(12_000));
    world.run(50);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(1));
  }

  @Test
  void aSmallMessageToManyPeersWaitsForNoCarrier() {
    world.nanosPerByte = 10;
    world.delayMaxNanos = 1_000_000;
    List<Reader> readers = Stream.generate(() -> subscriber(TOPIC)).limit(22).toList();

    author.publish(TOPIC, TEXT);
    world.run(50);

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(1));
  }

  @Test
  void aLateSubscriberOfAnEdgeNodeDoesNotWaitForOldMessages() {
    Node edge = world.node().edge();
    world.connect(author, edge);
    for (int second = 0; second < 20; second++) {
      publishForASecond(100);
    }
    world.run(120_000);
    world.nanosPerByte = 60_000; // four minutes for them

    Reader reader = edge.subscribe(TOPIC);
    for (int second = 0; second < 10; second++) {
      publishForASecond(1);
    }

    assertThat(reader.texts).hasSize(10);
    assertThat(reader.gaps).isEmpty();
    assertThat(edge.count(GossipCounter.RECEIVED)).isLessThan(20);
  }

  private Reader subscriber(String topic) {
    Node peer = world.node();
    world.connect(author, peer);
    Reader reader = peer.subscribe(topic);
    author.publish("greeting", "the link is measured by this");
    world.run(3_000);
    return reader;
  }

  private void publishForASecond(int messages) {
    for (int i = 0; i < messages; i++) {
      author.publish(TOPIC, TEXT);
      world.run(1_000 / messages);
    }
  }
}
