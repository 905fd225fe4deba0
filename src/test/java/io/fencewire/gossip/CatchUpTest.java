package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WantBatchesMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A hub and its subscriber catch up after an outage, while the author keeps publishing. */
@Tag("slow")
class CatchUpTest {

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4})
  void aSubscriberMissesNothingThatItsPeerHas(long seed) {
    Chain chain = new Chain(seed);

    chain.runOutage();

    assertThat(chain.reader.gaps).isEmpty();
    assertThat(chain.reader.texts.size()).isEqualTo(chain.published);
  }

  /** The hub fetches what its own subscriber needs before its backlog. */
  @ParameterizedTest(name = "seed {0}, folder {1}")
  @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
  void aSubscriberMissesNothingThatARestartedHubHas(long seed, boolean hasFolder) {
    Chain chain = new Chain(seed);
    if (hasFolder) {
      chain.hub.storing(256 << 20);
    }
    chain.world.measuresLinks = true;
    chain.world.delayMinNanos = 50_000_000;
    chain.world.delayMaxNanos = 50_000_000;
    Reader atHub = chain.hub.subscribe(TOPIC);
    chain.connect();
    chain.publish(2_148);
    chain.world.run(1_000);

    chain.hub.restart();
    chain.publish(4_000);
    atHub.attach();
    chain.connect();
    chain.publish(4_000);
    chain.world.run(60_000);

    assertThat(chain.reader.gaps).isEmpty();
    assertThat(chain.reader.texts.size()).isEqualTo(chain.published);
  }

  @ParameterizedTest(name = "after {0} ms")
  @ValueSource(ints = {100, 150, 200, 250, 300})
  void alsoWhenTheHubsSubscribersMoveOnWhileItsRequestIsOpen(int millis) {
    Chain chain = new Chain(1);
    chain.world.measuresLinks = true;
    chain.world.delayMinNanos = 50_000_000;
    chain.world.delayMaxNanos = 50_000_000;
    Reader behind = chain.hub.subscribe(TOPIC);
    Reader ahead = chain.hub.subscribe(TOPIC);
    chain.world.connect(chain.author, chain.hub);
    chain.publish(2_148);
    chain.world.run(1_000);
    behind.attach(chain.world.node(1 << 20));
    chain.publish(100);
    chain.world.run(1_000);
    chain.hub.restart();
    chain.publish(4_000);
    behind.attach(chain.hub);
    ahead.attach();
    chain.connect();

    chain.world.run(millis);
    behind.attach(chain.world.node(1 << 20));
    chain.publish(4_000);
    chain.world.run(60_000);

    assertThat(chain.reader.gaps).isEmpty();
    assertThat(chain.reader.texts.size()).isEqualTo(chain.published);
  }

  @Test
  void aSubscriberDoesNotWaitForEvictedBatches() {
    Chain chain = new Chain(1, 1 << 20);
    chain.world.delayMaxNanos = 20_000_000;

    chain.runLoss();

    assertThat(chain.reader.gaps).isNotEmpty();
    assertThat(chain.reader.texts)
        .containsSequence(IntStream.range(chain.published - 3_000, chain.published)
            .mapToObj(i -> "order " + i)
            .toList());
  }

  @Test
  void aRequestForEvictedBatchesHoldsNoPushBack() {
    Chain chain = new Chain(1, 256 << 10);
    Reader atHub = chain.hub.subscribe(TOPIC);
    chain.world.connect(chain.author, chain.hub);
    chain.publish(3_000);
    chain.world.run(1_000);
    Wire wire = chain.world.connect(chain.hub, chain.subscriber);
    chain.subscriber.losesOutput = true;
    LogRange evicted = new LogRange(atHub.numbers.keySet().iterator().next(), 1, 1);
    chain.hub.receives(wire, new WantBatchesMessage(List.of(evicted), true));

    chain.publish(1);
    chain.world.run(1_000);

    assertThat(chain.hub.batches).isEqualTo(1);
  }

  @Test
  void scatteredLossesHoldNoPushBack() {
    Chain chain = new Chain(1);
    chain.world.delayMinNanos = 50_000_000;
    chain.world.delayMaxNanos = 1;
    chain.connect();
    chain.publish(100);

    chain.world.lossy = 0.02;
    chain.publish(10_000);
    chain.world.run(30_000);

    assertThat(chain.reader.texts.size()).as("two hops lose 4 percent").isGreaterThan(9_500);
  }

  private static final class Chain {
    private final GossipWorld world;
    private final Node author;
    private final Node hub;
    private final Node subscriber;
    private final Reader reader;
    private int published;
    private int intervalMillis = 2;

    Chain(long seed) {
      this(seed, 64 << 20);
    }

    Chain(long seed, int cacheBytes) {
      world = new GossipWorld(seed);
      world.delayMaxNanos = 200_000_000;
      world.listConnections();
      author = world.node(cacheBytes);
      hub = world.node(cacheBytes);
      subscriber = world.node();
      reader = subscriber.subscribe(TOPIC);
    }

    void runOutage() {
      connect();
      publish(100);
      world.run(1_000);
      hub.wires().toList().forEach(Wire::cut);
      publish(world.random.nextInt(2_000, 4_000));
      connect();
      publish(8_000);
      world.run(1_000); // too short for an announcement: both links push again
    }

    void runLoss() {
      connect();
      publish(100);
      world.run(1_000);
      world.lossy = 1;
      publish(6_000);
      world.lossy = 0;
      publish(3_000);
      world.run(1_000);
    }

    private void connect() {
      world.connect(author, hub);
      world.connect(hub, subscriber);
    }

    private void publish(int count) {
      for (int i = 0; i < count; i++) {
        author.publish(TOPIC, "order " + published++);
        world.run(intervalMillis);
      }
    }
  }
}
