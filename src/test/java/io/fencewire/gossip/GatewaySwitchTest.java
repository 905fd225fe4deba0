package io.fencewire.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.RoleAnswer.Published;
import io.fencewire.bus.message.SyncMessage.UplinkChoice;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import io.fencewire.protocol.wire.StopPushMessage;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What gossip offers and waits for when a device changes its gateway. */
class GatewaySwitchTest {
  private final GossipWorld world = new GossipWorld(3);
  private final Node hub = world.node();
  private final Node first = world.node().gateway();
  private final Node second = world.node().gateway();
  private final Node device = world.node().preferringGateway();

  @Test
  void theNextGatewayGetsWhatTheLastMayHaveLostAndNoOlderHistory() {
    world.listConnections();
    for (Node gateway : List.of(first, second)) {
      world.connect(gateway, hub);
      world.connect(device, gateway);
    }
    Reader orders = hub.subscribe("orders");
    use(first);
    for (int i = 0; i < 20; i++) {
      device.publish("orders", "old");
      world.run(1_000);
    }
    world.run(60_000);
    first.losesInput = true;
    device.publish("orders", "lost");
    world.run(5_000);
    int sent = device.batches;

    use(second);

    assertThat(orders.texts).hasSize(21).endsWith("lost");
    assertThat(device.batches - sent).isOne();
  }

  @ParameterizedTest(name = "after {0} older batches")
  @ValueSource(ints = {0, LogState.WINDOW})
  void aMessageOfTheMomentOfTheSwitchDoesNotWaitForTheBacklog(int older) {
    world.nanosPerByte = 10_000;
    world.connect(first, hub);
    world.connect(second, hub);
    world.connect(device, first);
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(older, 0);
    world.run(40_000);
    for (int i = 0; i < 50; i++) {
      device.publish("orders", " ".repeat(16_000));
      world.run(300);
    }
    world.connect(device, second);
    world.run(2_000);

    choose(second);
    device.publish("orders", "new");
    world.run(4_000);

    assertThat(orders.texts.size()).isEqualTo(older + 51);
  }

  @ParameterizedTest(name = "{1} batches of {2} bytes, to a gateway that is {0}")
  @CsvSource({
    "new, 1500, 0",
    "in reserve, 1500, 0",
    "used before, 1500, 0",
    "new, 480, 16000",
    "in reserve, 480, 16000"
  })
  void aPushDoesNotMakeTheNextGatewayGiveUpABacklog(String nextLink, int backlog, int bytes) {
    world.connect(first, hub);
    world.connect(second, hub);
    world.connect(device, first);
    if (!nextLink.equals("new")) {
      world.connect(device, second);
    }
    Reader orders = hub.subscribe("orders");
    use(nextLink.equals("used before") ? second : first);
    publishOrders(10, 0);
    use(first);
    world.run(40_000);
    first.losesInput = true;
    publishOrders(backlog, bytes);
    if (nextLink.equals("new")) {
      world.connect(device, second);
      world.run(200);
    }
    world.nanosPerByte = 2_000;

    choose(second);
    publishOrders(1_500, 0);
    world.run(20_000);

    assertThat(orders.texts.size()).isEqualTo(10 + backlog + 1_500);
  }

  @Test
  void aSwitchRightAfterANewFilterKeepsTheBacklogToo() {
    world.delayMaxNanos = 1_000;
    Wire uplink = Objects.requireNonNull(world.connect(first, hub));
    world.connect(second, hub);
    world.connect(device, first);
    world.connect(device, second);
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(10, 0);
    world.run(50_000);
    first.losesInput = true;
    publishOrders(1_500, 0);
    uplink.cut(); // the gateway's next filter names no hub
    world.run(3);

    choose(second);
    publishOrders(1_500, 0);
    world.run(1_000);

    assertThat(orders.texts.size()).isEqualTo(3_010);
  }

  @ParameterizedTest(name = "of {0} batches")
  @ValueSource(ints = {400, 1_500})
  void aGatewayThatHasTheBacklogAlreadyGetsNewMessagesSoon(int backlog) {
    for (Node gateway : List.of(first, second)) {
      world.connect(gateway, hub);
      world.connect(device, gateway);
    }
    second.subscribe("orders");
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(backlog, 0);
    world.run(500);

    choose(second);
    world.run(500);

    for (int sent = backlog; sent < backlog + 1_500; sent += 100) {
      publishOrders(100, 0);
      assertThat(orders.texts.size()).as("a second after it").isGreaterThan(sent);
    }
  }

  @Test
  void theFirstMessageLongAfterAQuietSwitchReachesTheGatewayAtOnce() {
    for (Node gateway : List.of(first, second)) {
      world.connect(gateway, hub);
      world.connect(device, gateway);
    }
    Reader orders = second.subscribe("orders");
    use(first);
    publishOrders(600, 0);
    world.run(500);
    choose(second);
    world.run(35_000);

    publishOrders(50, 0);

    assertThat(orders.texts.size()).isGreaterThan(600);
  }

  @Test
  void aGatewayThatHadAnotherSourceGetsTheFirstMessageAfterASwitchAtOnce() {
    world.connect(first, hub);
    world.connect(second, hub);
    world.connect(device, first);
    Wire spare = Objects.requireNonNull(world.connect(device, second));
    Reader orders = second.subscribe("orders");
    use(first);
    List<Published> published = device.publish("orders", "first");
    publishOrders(599, 0);
    world.run(500);
    choose(second);
    device.receives(spare, new StopPushMessage(List.of(published.get(0).log())));
    world.run(5_000);

    publishOrders(50, 0);

    assertThat(orders.texts.size()).isGreaterThan(600);
  }

  @ParameterizedTest(name = "at a {0}")
  @ValueSource(strings = {"gateway", "hub"})
  void aSecondBreakDuringTheCatchUpHidesNoBacklog(String uplink) {
    world.connect(first, hub);
    Wire lan = Objects.requireNonNull(world.connect(device, first));
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(10, 0);
    world.run(40_000);
    lan.cut();
    publishOrders(3_000, 0);
    world.run(35_000);
    world.nanosPerByte = 2_000;
    boolean isHub = uplink.equals("hub");
    if (isHub) {
      device.turn(() -> device.gossip.filters().choose(UplinkChoice.NONE));
    }
    Wire brief = Objects.requireNonNull(world.connect(device, isHub ? hub : first));
    world.run(150);

    brief.cut();
    world.run(1_000);
    world.connect(device, first);
    choose(first);
    publishOrders(300, 0);
    world.run(20_000);

    assertThat(orders.texts.size()).isEqualTo(3_310);
  }

  @Test
  void aGatewayThatKeepsRestartingIsSentNoLongerHistory() {
    world.connect(first, hub);
    world.connect(device, first);
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(10, 0);
    world.run(40_000);

    int sent = 0;
    for (int restarts = 0; restarts < 30; restarts++) {
      sent = device.batches;
      first.restart();
      world.connect(first, hub);
      world.connect(device, first);
      publishOrders(10, 0);
      world.run(9_900);
    }

    assertThat(orders.texts.size()).isEqualTo(310);
    assertThat(device.batches - sent).as("the new batches, and those of 30 s").isBetween(30, 50);
  }

  @Test
  void aPushFromAnotherJvmOfTheDeviceOvertakesNoBacklog() {
    Node sibling = world.sibling(device).preferringGateway();
    for (Node gateway : List.of(first, second)) {
      world.connect(gateway, hub);
      world.connect(device, gateway);
    }
    Reader orders = hub.subscribe("orders");
    use(first);
    publishOrders(sibling, 10, 0);
    world.run(40_000);
    first.losesInput = true;
    publishOrders(sibling, 1_500, 0);
    world.nanosPerByte = 2_000;

    choose(second);
    publishOrders(sibling, 1_500, 0);
    world.run(20_000);

    assertThat(orders.texts.size()).isEqualTo(3_010);
  }

  private void publishOrders(int count, int padding) {
    publishOrders(device, count, padding);
  }

  private void publishOrders(Node author, int count, int padding) {
    for (int i = 0; i < count; i++) {
      author.publish("orders", "order" + " ".repeat(padding));
      world.run(10);
    }
  }

  @Test
  void lookupsGoToAGatewayThatWasInReserve() {
    String topic = TopicMessage.OF_NODES + "cards";
    for (Node gateway : List.of(first, second)) {
      world.connect(gateway, hub);
      world.connect(device, gateway);
    }
    Reader lookups = hub.subscribe(topic);
    world.run(1_000);

    use(first);
    device.publish(topic, "through the first");
    world.run(1_000);
    assertThat(lookups.texts).containsExactly("through the first");

    use(second);
    device.publish(topic, "through the second");
    world.run(1_000);
    assertThat(lookups.texts).containsExactly("through the first", "through the second");
  }

  @Test
  void aDeviceWaitsForWhatOnlyItsNextGatewayCanFetch() {
    Wire uplink = Objects.requireNonNull(world.connect(first, hub));
    world.connect(second, hub);
    world.connect(device, first);
    world.connect(device, second);
    Reader prices = device.subscribe("prices");
    use(first);
    hub.publish("prices", "first");
    world.run(1_000);

    world.misers.add(hub);
    hub.publish("prices", "late");
    world.run(10);
    world.misers.clear();
    hub.publish("prices", "next");
    world.run(100);
    uplink.cut();
    world.run(15_000);
    assertThat(prices.texts).containsExactly("first");

    use(second);

    assertThat(prices.texts).containsExactly("first", "late", "next");
  }

  private void use(Node gateway) {
    choose(gateway);
    world.run(10_000);
  }

  private void choose(Node gateway) {
    device.turn(
        () -> device.gossip.filters().choose(UplinkChoice.NONE.withGateway(gateway.id, true)));
  }

  @Test
  void anEdgeNodeWaitsForWhatItsHubIsStillFetching() {
    Node author = world.node();
    Node backend = world.node().edge();
    world.connect(author, hub);
    world.connect(backend, hub);
    Reader orders = backend.subscribe("orders");
    world.run(1_000);
    author.publish("orders", "first");
    world.run(1_000);

    world.misers.add(author);
    author.publish("orders", "late");
    world.run(10);
    world.misers.clear();
    author.publish("orders", "next");
    world.run(10);
    world.misers.add(author);
    world.run(15_000);
    world.misers.clear();
    world.run(15_000);

    assertThat(orders.texts).containsExactly("first", "late", "next");
  }
}
