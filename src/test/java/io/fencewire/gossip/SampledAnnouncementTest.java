package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Samples of logs that still reach a peer do not hide a log that has lost its route. */
class SampledAnnouncementTest {
  private static final List<String> ORDERS =
      IntStream.range(0, 8).mapToObj(number -> "orders." + number).toList();

  private final GossipWorld world = new GossipWorld(1);
  private final Node near = world.node();
  private final Node far = world.node();
  private final Node till = world.node().edge();
  private final Node screen = world.node().edge();

  @Test
  void aBatchFromItsAuthorIsAnnouncedBesideTheSamples() {
    Node door = world.node();
    assertThat(alarmsAfterACut(door, door)).containsExactly("first", "second");
  }

  @Test
  void aBatchFromAnEdgeNodeIsAnnouncedBesideTheSamples() {
    Node door = world.node().edge();
    Node gateway = world.node().gateway();
    gateway.subscribe("alarms");
    world.connect(door, gateway);
    assertThat(alarmsAfterACut(door, gateway)).containsExactly("first", "second");
  }

  /**
   * The far node gets all logs through the screen, and sends Stop to the near one. Then the screen
   * loses its source of alarms, which only the near node still gets.
   */
  private List<String> alarmsAfterACut(Node author, Node source) {
    Reader alarms = screen.subscribe("alarms");
    ORDERS.forEach(screen::subscribe);
    world.listConnections();
    world.delayMaxNanos = 1;
    world.connect(till, screen);
    world.connect(screen, far);
    Wire shortcut = Objects.requireNonNull(world.connect(source, screen));
    world.delayMinNanos = 20_000_000;
    world.connect(till, near);
    world.connect(source, near);
    world.connect(near, far);
    world.run(1_000);
    publish(author, "first");
    world.run(10_000);

    shortcut.cut();
    world.run(10_000);
    publish(author, "second");
    world.run(3_000);
    return alarms.texts;
  }

  private void publish(Node author, String text) {
    ORDERS.forEach(topic -> till.publish(topic, text));
    world.run(200);
    author.publish("alarms", text);
  }
}
