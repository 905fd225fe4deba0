package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.OutboxFleet.GROUP;
import static io.fencewire.sim.OutboxFleet.NO_GROUP;
import static io.fencewire.sim.OutboxFleet.withGroup;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.message.ReaderCommand;
import io.fencewire.bus.message.ReaderMessage.GapList;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.options.GroupSpec;
import io.fencewire.peer.MessageId;
import io.fencewire.policy.GroupHubList;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A hub gets a group after it has evicted messages, and the group passes them as a gap. */
@Tag("slow")
class GroupGapTest {
  private static final long HUB_BYTES = 256 << 10;

  private final Set<MessageId> handled = new HashSet<>();
  private final List<MessageId> orders = new ArrayList<>();
  private int count = 12;
  private long groupBytes = HUB_BYTES / 2;
  private GroupHubList groupHubs = new GroupHubList(List.of(), HubRoleNetwork.ROLE);
  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  /** Returns the hub, which is full of news. The author and each other hub are off. */
  private ReplicaHost passAsGap(ReplicaHost author, boolean hasOtherHub) {
    net.permitInstancesOnHubs();
    ReplicaHost lost = fleet.startHub(1, withGroup(HUB_BYTES / 2));
    net.hubBytes = HUB_BYTES;
    ReplicaHost hub = fleet.startHub(0, NO_GROUP);
    net.hubBytes = 64 << 20;
    List<ReplicaHost> others = hasOtherHub ? List.of(fleet.startHub(2, NO_GROUP)) : List.of();
    net.startDevices();
    net.run(10);
    lost.crash(false);
    orders.addAll(fleet.order(author, count));
    net.run(30);
    assertThat(hub.storedIds(ORDERS)).containsAll(orders);
    net.devices.forEach(device -> device.crash(false));
    others.forEach(other -> other.crash(false));
    net.gateway.crash(true);
    net.gateway.loseFolder();
    fleet.publishNews(hub, 2 * HUB_BYTES);
    assertThat(hub.storedIds(ORDERS)).isEmpty();

    hub.configure(hub.journal.with(withGroup(groupBytes)));
    hub.groups = this::groups;
    net.restart(hub);
    net.remove(lost);
    consume(hub);
    net.run(200);
    assertThat(gaps(hub).gaps()).isNotEmpty();
    assertThat(handled).isEmpty();
    return hub;
  }

  private List<GroupSpec> groups() {
    ReaderOptions options = new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(5));
    return List.of(GroupSpecs.of(GROUP, ORDERS, List.of(), options, groupHubs));
  }

  private GapList gaps(ReplicaHost hub) {
    Vertx vertx = FleetSchedule.app(hub).vertx();
    return (GapList) net.call(
            hub,
            peers -> ReaderOffsets.of(vertx, new NodeBus(vertx, hub.node.name()))
                .call(new ReaderCall(ORDERS, GROUP, new ReaderCommand.ListGaps())))
        .result();
  }

  private void consume(ReplicaHost hub) {
    assertThat(net.call(
                hub,
                peers -> peers
                    .topic(ORDERS)
                    .consume(GROUP, new ConsumerOptions().setHubs(id(hub)), order -> {
                      handled.add(order.id());
                      return Future.succeededFuture();
                    }))
            .cause())
        .isNull();
  }

  private void restartWithoutReader(ReplicaHost hub) {
    hub.groups = List::of;
    net.restart(hub);
  }

  private void expectLateDelivery(ReplicaHost hub) {
    fleet.publishNews(hub, 2 * HUB_BYTES);
    assertThat(hub.storedIds(ORDERS)).containsAll(orders);
    hub.groups = this::groups;
    net.restart(hub);
    consume(hub);
    net.run(60);
    if (groupHubs.role() == null) { // a group without standbys keeps late messages as dead letters
      assertThat(net.call(hub, peers -> peers.reader(ORDERS, GROUP).retryAll()).result())
          .isEqualTo(orders.size());
      net.run(60);
    }
    assertThat(handled).containsAll(orders);
    assertThat(net.rules(hub)).allMatch(rule -> rule.bytes() == 0);
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void theHubTakesThemFromTheirAuthor(boolean isBehindGateway, boolean hasInstance) {
    ReplicaHost author = isBehindGateway ? net.siteDevice : net.directDevice;
    ReplicaHost hub = passAsGap(author, false);
    if (!hasInstance) {
      restartWithoutReader(hub);
    }

    net.gateway.start();
    author.start();
    net.run(90);

    assertThat(net.call(author, PeerNetwork::flush).cause()).isNull();
    author.crash(false);
    if (hasInstance) {
      assertThat(handled).containsAll(orders);
    } else {
      expectLateDelivery(hub);
    }
  }

  @Test
  void anotherHubIsNotDrainedWhileTheyFindNoSpace() {
    groupHubs = GroupHubList.NONE;
    groupBytes = 32 << 10;
    count = 100;
    ReplicaHost hub = passAsGap(net.directDevice, true);
    restartWithoutReader(hub);
    ReplicaHost other = net.hubs.get(2);
    other.start();
    net.run(30);

    assertThat(net.call(other, peers -> peers.drainHub(Duration.ofSeconds(20))).cause())
        .hasMessageContaining("has yet to fetch");

    hub.groups = this::groups;
    net.restart(hub);
    consume(hub);
    assertThat(net.call(other, peers -> peers.drainHub(Duration.ofSeconds(100))).cause())
        .isNull();
    net.run(30);
    assertThat(net.call(hub, peers -> peers.reader(ORDERS, GROUP).deadLetters()).result())
        .hasSameSizeAs(orders);
  }

  @Test
  void theHubTakesThemFromAnotherHub() {
    groupHubs = GroupHubList.NONE;
    ReplicaHost hub = passAsGap(net.directDevice, true);
    restartWithoutReader(hub);
    ReplicaHost other = net.hubs.get(2);

    other.start();
    net.run(5);
    assertThat(net.call(other, peers -> peers.drainHub(Duration.ofSeconds(100))).cause())
        .isNull();
    other.crash(false);

    expectLateDelivery(hub);
  }
}
