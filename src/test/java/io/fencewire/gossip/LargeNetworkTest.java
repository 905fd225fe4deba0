package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Reader;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a message costs where many nodes are. */
@Tag("storm")
class LargeNetworkTest {
  private static final int NODES = 1_000;
  private static final int AUTHORS = 20;
  private static final int SECONDS = 120;

  @Test
  void aThousandNodesGetEveryMessageAndAboutOneCopyOfIt() {
    GossipWorld world = new GossipWorld(7);
    world.crowd(NODES, 8, 256 << 10); // all caches share one heap
    List<Reader> readers =
        world.nodes.stream().map(node -> node.subscribe(TOPIC)).toList();
    world.run(1_000);
    for (int second = 0; second < SECONDS; second++) {
      for (int author = 0; author < AUTHORS; author++) {
        world.nodes.get(author * 37 % NODES).publish(TOPIC, "text");
        world.run(1_000 / AUTHORS);
      }
      for (Reader reader : readers) { // 2.4 million deliveries must fit into the heap
        reader.parts.clear();
        reader.delays.clear();
        reader.texts.replaceAll(text -> text.equals("text") ? "text" : text);
      }
    }
    world.run(10_000);

    assertThat(readers).allSatisfy(reader -> {
      assertThat(reader.texts).hasSize(AUTHORS * SECONDS);
      assertThat(reader.isInOrder()).isTrue();
      assertThat(reader.gaps).isEmpty();
    });
    double copies = world.nodes.stream().mapToLong(node -> node.batches).sum()
        / (double) (AUTHORS * SECONDS * (NODES - 1));
    System.out.printf("%.3f copies for each delivery%n", copies);
    assertThat(copies).isLessThan(1.3);
  }

  /** Each node exchanges one of the peers that it has dialled every half hour, as a node does. */
  @Test
  void theWaysOfMessagesStayShortForHours() {
    GossipWorld world = new GossipWorld(11);
    world.crowd(200, 0);
    for (int dial = 0; dial < 8; dial++) {
      world.nodes.forEach(world::connectToAny);
    }
    List<Reader> readers =
        world.nodes.stream().map(node -> node.subscribe(TOPIC)).toList();
    world.run(1_000);
    double first = 0;
    double last = 0;
    for (int tenth = 0; tenth < 24; tenth++) { // of 10 minutes each
      for (int message = 0; message < 60; message++) {
        world.nodes.get(0).publish(TOPIC, "text");
        world.run(10_000);
        world.shake(1.0 / (8 * 180));
      }
      last = median(readers);
      first = tenth == 0 ? last : first;
      System.out.printf(
          "%3d min: median %.0f ms, %.0f at best%n",
          10 * (tenth + 1), last, world.shortest(world.nodes.get(0)));
    }

    assertThat(readers).allSatisfy(reader -> assertThat(reader.texts).hasSize(24 * 60));
    assertThat(last / first).isLessThan(1.2);
  }

  private static double median(List<Reader> readers) {
    long[] delays = readers.stream()
        .flatMap(reader -> reader.delays.stream())
        .mapToLong(Long::longValue)
        .sorted()
        .toArray();
    readers.forEach(reader -> reader.delays.clear());
    return delays[delays.length / 2];
  }
}
