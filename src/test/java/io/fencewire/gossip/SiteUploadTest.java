package io.fencewire.gossip;

import static io.fencewire.gossip.GossipWorld.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.OfferKind;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncRequest;
import io.fencewire.gossip.GossipWorld.Node;
import io.fencewire.gossip.GossipWorld.Reader;
import io.fencewire.gossip.GossipWorld.Wire;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A hub lists a device while its burst is on the way through the gateway. */
class SiteUploadTest {
  private static final int MIB = 1 << 20;
  private static final int COUNT = 20;

  private final GossipWorld world = new GossipWorld(1);
  private final Node hub = world.node().storing(256 * MIB);
  private final Node gateway = world.node().gateway().storing(256 * MIB);
  private final Node device = world.node().edge().storing(256 * MIB);

  @Test
  void theHubDoesNotPullWhatArrivesSlowly() {
    Reader reader = hub.subscribe(TOPIC);
    listDuringBurst();

    world.run(120_000);

    assertThat(reader.texts).hasSize(COUNT);
    assertThat(requestsToDevice()).noneMatch(PullRequest.class::isInstance);
  }

  @Test
  void theHubPullsTheRestWhenNothingArrivesAnyMore() {
    world.connect(world.node(), hub); // a node without peers pulls nothing
    listDuringBurst().cut();

    world.run(10_000);

    assertThat(requestsToDevice()).anyMatch(PullRequest.class::isInstance);
    Reader reader = hub.replay(options -> {});
    world.run(10_000);
    assertThat(reader.texts).hasSize(COUNT);
  }

  /** A batch takes two seconds on a link. Returns the uplink. */
  private Wire listDuringBurst() {
    Wire uplink = world.connect(gateway, hub);
    world.connect(device, gateway);
    hub.dialable.add(device);
    world.run(5_000);
    world.nanosPerByte = 50_000;
    // Pulls take no time in this world, so only gossip may cross the links.
    gateway.sync.answers = (request, reply) ->
        request instanceof PullRequest ? new SyncFailure(FailureKind.TEMPORARY, "busy") : reply;
    gateway.sync.replyMillis = () -> 60_000;
    for (int number = 0; number < COUNT; number++) {
      device.publish(TOPIC, number + " ".repeat(40_000));
      world.run(10);
    }
    world.run(7_500);
    hub.turn(() ->
        hub.replication().handle(new ReplicaFound(device.id, OfferKind.REPLICA, ""), reply -> {}));
    world.run(100);
    assertThat(requestsToDevice()).isNotEmpty();
    return uplink;
  }

  private List<SyncRequest> requestsToDevice() {
    return hub.sync.requests.stream()
        .filter(one -> one.to().peer().equals(device.id))
        .map(SendRequest::request)
        .toList();
  }
}
