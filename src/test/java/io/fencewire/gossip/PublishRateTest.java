package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How fast small messages may go, and in which order batches leave a worker thread. */
class PublishRateTest {
  private static final int MESSAGES = 256 * 800;

  private final GossipWorld world = new GossipWorld(53);
  private final Node author = world.node();

  PublishRateTest() {
    world.delayMaxNanos = 1_000;
    world.nanosPerByte = 1;
  }

  private void flood() {
    author.publish(TOPIC, Collections.nCopies(MESSAGES, Bytes.wrap(new byte[10])));
  }

  private Reader subscriberBehind(Node peer, Node node) {
    world.connect(peer, node);
    Reader reader = node.subscribe(TOPIC);
    world.run(100);
    return reader;
  }

  @Test
  void smallMessagesAreChargedByTheirSize() {
    Reader reader = subscriberBehind(author, world.node());

    flood();
    flood();
    world.run(1_000);

    assertThat(reader.texts).hasSize(2 * MESSAGES);
  }

  @Test
  void batchesKeepTheirOrderWhereverTheyAreSigned() {
    Reader reader = subscriberBehind(author, world.node());
    Reader own = author.subscribe(TOPIC);
    author.signsInTurn = world.random::nextBoolean;
    author.judgingNanos = 3_000_000;
    author.keepsSent = true;
    List<String> texts = IntStream.range(0, 2_000).mapToObj(String::valueOf).toList();
    List<List<Published>> answers = new ArrayList<>();

    for (String text : texts) {
      answers.add(author.publish(TOPIC, text));
      world.run(world.random.nextInt(3));
      if (world.random.nextInt(50) == 0) {
        author.turn(author.gossip::flushSigning);
      }
    }
    world.run(1_000);

    assertThat(answers).allMatch(one -> one.size() == 1);
    assertThat(author.sent.stream()
            .filter(Batch.class::isInstance)
            .map(one -> ((Batch) one).number())
            .toList())
        .hasSize(texts.size())
        .isSorted();
    assertThat(reader.texts).isEqualTo(texts);
    assertThat(own.texts).isEqualTo(texts);
  }

  @Test
  void aClosingNodeWaitsForWhatAWorkerSigns() {
    author.signsInTurn = () -> false;
    author.judgingNanos = 10_000_000;
    List<Published> answer = author.publish(TOPIC, "last");

    world.run(15);

    assertThat(answer).isEmpty();
    assertThat(author.unheard()).isOne();
  }

  @Test
  void aFloodOnOneTopicLeavesRoomForAnother() {
    Node peer = world.node();
    Reader prices = peer.subscribe("prices");
    Reader flooded = subscriberBehind(author, peer);
    int messages = 3 * Batch.AUTHOR_KIB_PER_SECOND / 2;
    for (int i = 0; i < messages / 32; i++) {
      author.publish(TOPIC, Collections.nCopies(32, Bytes.wrap(new byte[1024])));
      world.run(i % 64 == 0 ? 5 : 0);
    }

    author.publish("prices", "milk");

    world.run(100);
    assertThat(prices.texts).containsExactly("milk");
    assertThat(flooded.texts.size()).isLessThan(messages);
  }
}
