package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.CatalogRequest;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A gateway lists its hub while a burst is queued for the site's uplink. */
class SiteDownloadTest {
  private static final int MIB = 1 << 20;
  private static final int COUNT = 20;

  private final GossipWorld world = new GossipWorld(1);
  private final Node hub = world.node().storing(256 * MIB);
  private final Node gateway = world.node().gateway().storing(256 * MIB);
  private final Node device = world.node().edge();

  @Test
  void theGatewayDoesNotPullWhatArrivesSlowly() {
    Reader reader = listDuringBurst();

    world.run(120_000);

    assertThat(reader.texts).hasSize(COUNT);
    assertThat(requestsToHub()).noneMatch(PullRequest.class::isInstance);
  }

  @Test
  void theGatewayPullsTheRestWhenNothingArrivesAnyMore() {
    listDuringBurst();
    world.misers.add(hub);

    world.run(120_000);

    assertThat(requestsToHub()).anyMatch(PullRequest.class::isInstance);
    Reader reader = gateway.replay(options -> {});
    world.run(1_000);
    assertThat(reader.texts).hasSize(COUNT);
  }

  @Test
  void theGatewayDoesNotPullANewTopicThatIsAnnouncedJustAfterTheCatalog() {
    world.connect(gateway, hub);
    world.connect(device, gateway);
    for (int number = 0; number < COUNT; number++) {
      hub.publish(TOPIC, number + " ".repeat(40_000));
      world.run(250);
    }
    world.run(10_000);
    gateway.subscribe("other"); // so the next filter has to wait, and the catalog request does not

    Reader reader = gateway.replay(options -> {});
    world.run(2_000);

    assertThat(reader.texts).hasSize(COUNT);
    assertThat(requestsToHub()).noneMatch(PullRequest.class::isInstance);
  }

  @Test
  void aNewTopicPassesABacklogWhileFurtherTopicsAreAdded() {
    for (int number = 0; number < 1_000; number++) {
      hub.publish("bulk", " ".repeat(40_000));
      world.run(20);
    }
    hub.publish(TOPIC, "old");
    world.run(120_000);
    world.connect(gateway, hub);
    world.run(2_000);
    gateway.sync.replyMillis = () -> 3_000;
    gateway.subscribe("bulk");
    world.run(15_000);

    Reader reader = gateway.replay(options -> {});
    for (int added = 0; added < 3; added++) {
      gateway.subscribe("topic" + added);
      world.run(5_000);
    }

    assertThat(reader.texts).containsExactly("old");
  }

  /** A batch takes 1.2 seconds on a link. Returns the device's subscriber. */
  private Reader listDuringBurst() {
    world.connect(gateway, hub);
    world.connect(device, gateway);
    Reader reader = device.subscribe(TOPIC);
    world.run(10_000);
    gateway.sync.requests.clear();
    world.nanosPerByte = 30_000;
    for (int number = 0; number < COUNT; number++) {
      hub.publish(TOPIC, number + " ".repeat(40_000));
      world.run(250);
    }
    assertThat(requestsToHub()).anyMatch(CatalogRequest.class::isInstance);
    return reader;
  }

  private List<SyncRequest> requestsToHub() {
    return gateway.sync.requests.stream()
        .filter(one -> one.to().peer().equals(hub.id))
        .map(SendRequest::request)
        .toList();
  }
}
