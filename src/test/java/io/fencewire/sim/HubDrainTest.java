package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.NEWS;
import static io.fencewire.sim.OutboxFleet.NO_GROUP;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.MemoryStreams;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileStatus;
import io.fencewire.api.HubDrainStatus;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The drain of one of two hubs without consumer groups. */
@Tag("slow")
class HubDrainTest {
  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost device = net.directDevice;
  private final ReplicaHost hub = fleet.startHub(0, NO_GROUP);
  private final ReplicaHost other = fleet.startHub(1, NO_GROUP);

  @BeforeEach
  void start() {
    net.startDevices();
    net.run(30);
  }

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  private Future<HubDrainStatus> drain() {
    return net.call(hub, peers -> peers.drainHub(Duration.ofSeconds(15)));
  }

  private void expectDrained() {
    Future<HubDrainStatus> drain = drain();
    assertThat(drain.cause()).isNull();
    assertThat(drain.result().isDrained()).isTrue();
    assertThat(drain.result().missing()).containsOnlyKeys(id(other)).containsValue(List.of());
  }

  private Future<PublishResult> publishTo(ReplicaHost replica) {
    return net.publish(
        device,
        new PublishOptions()
            .setReplicas(id(replica))
            .setCopies(1)
            .setTimeout(Duration.ofSeconds(10)));
  }

  private List<FileStatus.State> fileStates(ReplicaHost host) {
    return net.call(host, peers -> peers.files(NEWS).list()).result().stream()
        .map(FileStatus::state)
        .toList();
  }

  @Test
  void aDrainingHubAcknowledgesNothingUntilTheDrainIsCancelled() {
    assertThat(publishTo(hub).cause()).isNull();
    assertThat(net.call(hub, PeerNetwork::startHubDrain).result().isDraining()).isTrue();

    assertThat(publishTo(hub).cause())
        .isInstanceOf(NotReplicatedException.class)
        .hasMessageContaining("the hub is being drained");
    assertThat(publishTo(other).cause()).isNull();

    assertThat(net.call(hub, PeerNetwork::cancelHubDrain).cause()).isNull();
    assertThat(net.call(hub, PeerNetwork::hubDrainStatus).result().isDraining()).isFalse();
    assertThat(publishTo(hub).cause()).isNull();
  }

  @Test
  void aDrainWaitsForTheMessagesThatTheOtherHubLacks() {
    other.crash(false);
    fleet.publishNews(hub, 400_000);
    net.replicas.net.shape(other.address, new SimNet.Uplink(10_000, 0));
    other.start();
    net.run(10);

    assertThat(drain().cause())
        .hasMessageFindingMatch(
            "hub " + id(other).brief() + ": it has yet to fetch [1-9]\\d+ batches of messages")
        .hasMessageEndingWith("(first on 'news')");
    assertThat(other.storedIds(NEWS)).hasSizeLessThan(hub.storedIds(NEWS).size());

    net.replicas.net.shape(other.address, ReplicaNetwork.NORMAL_LINK);
    expectDrained();
    assertThat(other.storedIds(NEWS)).isNotEmpty().isEqualTo(hub.storedIds(NEWS));
  }

  @Test
  void aDrainWaitsForTheContentThatTheOtherHubLacks() {
    net.replicas.hosts.forEach(host -> host.hasFiles = true);
    net.replicas.net.shape(other.address, new SimNet.Uplink(30_000, 0));
    MemoryStreams.Source content = new MemoryStreams.Source(MemoryStreams.content(1, 1_500_000));
    assertThat(net.call(
                hub,
                peers ->
                    peers.files(NEWS).publish(content, new FilePublishOptions()).future())
            .cause())
        .isNull();

    assertThat(drain().cause())
        .hasMessageEndingWith("hub " + id(other).brief()
            + ": it has yet to fetch the content of 1 file (first on 'news')");
    assertThat(fileStates(other)).containsExactly(FileStatus.State.FETCHING);

    net.replicas.net.shape(other.address, ReplicaNetwork.NORMAL_LINK);
    expectDrained();
    assertThat(fileStates(other)).containsExactly(FileStatus.State.STORED);
  }

  @Test
  void aHubThatIsDownCompletesNoDrainAlthoughItHadEverything() {
    other.crash(false);

    assertThat(drain().cause())
        .hasMessageContaining("hub " + id(other).brief() + ": it is unknown what it has");

    other.start();
    net.run(20);
    expectDrained();
  }

  @Test
  void aHubThatIsDrainingTooCompletesNoDrainUntilItsOwnIsCancelled() {
    assertThat(net.call(other, PeerNetwork::startHubDrain).cause()).isNull();

    assertThat(drain().cause())
        .hasMessageEndingWith("hub " + id(other).brief() + ": it is being drained too");

    assertThat(net.call(other, PeerNetwork::cancelHubDrain).cause()).isNull();
    expectDrained();
  }

  @Test
  void aDrainNamesTheFullDiskOfTheOtherHub() {
    try (OutboxFleet fleet = new OutboxFleet()) {
      ReplicaHost hub = fleet.startHub(0, OutboxFleet.NO_GROUP);
      ReplicaHost other = fleet.startHub(1, OutboxFleet.NO_GROUP);
      fleet.net.startDevices();
      fleet.net.run(30);
      other.folder.resize(0);
      fleet.order(fleet.net.directDevice, 5);
      fleet.net.run(5);

      assertThat(fleet
              .net
              .call(hub, peers -> peers.drainHub(Duration.ofSeconds(15)))
              .cause())
          .hasMessageContaining("its failing disk");
    }
  }
}
