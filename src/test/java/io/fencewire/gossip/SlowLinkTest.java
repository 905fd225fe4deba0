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
