package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.OutboxFleet.withGroup;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PublishOptions;
import io.fencewire.api.RetentionFullException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An outbox that wants two copies, while the second hub is slow or down. */
@Tag("slow")
class TwoCopyOutboxTest {
  private static final int MANY = 1_000;

  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost device = net.directDevice;
  private final ReplicaHost first = fleet.startHub(0, withGroup(64 << 20));
  private final ReplicaHost second = fleet.startHub(1, withGroup(64 << 20));

  private void start() {
    net.startDevices();
    net.run(30);
  }

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  private String redundancy() {
    return net.call(
            device,
            peers -> DegradationProbe.causes(new NodeBus(app(device).vertx(), device.node.name())))
        .result()
        .getOrDefault("redundancy", "");
  }

  private long backlogBytes() {
    return net.rules(device).stream().mapToLong(RuleStatus::bytes).sum();
  }

  private void runUntil(long start, long seconds) {
    net.world.runUntil(start + seconds * ReplicaNetwork.SECOND);
  }

  @Test
  void itKeepsMessagesWhileTheSecondHubIsSlow() {
    device.configure(device.journal.with(StorageRules.NONE.withOutbox(4 << 20)));
    net.replicas.hosts.forEach(host -> host.hasFiles = true); // the ledger has no such bodies
    start();
    net.replicas.net.shape(second.address, new SimNet.Uplink(16_000, 0));
    for (int left = 60; left > 0; left--) {
      Buffer body = Buffer.buffer(new byte[16_000]);
      assertThat(net.call(
                  device, peers -> peers.publish(ORDERS, body, new PublishOptions().setCopies(0)))
              .cause())
          .isNull();
    }

    net.run(30);
    assertThat(first.storedIds(ORDERS)).hasSize(60);
    assertThat(second.storedIds(ORDERS)).hasSizeBetween(1, 40);
    assertThat(backlogBytes()).isGreaterThan(20 * 16_000);
    assertThat(redundancy()).isEmpty();

    net.await("crash", 120, () -> backlogBytes() == 0, () -> "the outbox is not emptied");
    assertThat(second.storedIds(ORDERS)).hasSize(60);
  }

  @Test
  void itReleasesMessagesWhenTheSecondHubHasBeenDownFor20Seconds() {
    start();
    second.crash(false);
    long downAt = net.world.now();
    List<MessageId> orders = fleet.order(device, MANY);

    runUntil(downAt, 18);
    assertThat(fleet.order(device, 30))
        .as("what a later measurement finds space for")
        .hasSizeLessThan(5);
    runUntil(downAt, 19);
    assertThat(first.storedIds(ORDERS)).isNotEmpty().containsAll(orders);
    // Orders differ in size, so a small one may fit where the last one was refused.
    Buffer largerThanAnyOrder = Buffer.buffer(new byte[2_000]);
    assertThat(net.call(
                device,
                peers ->
                    peers.publish(ORDERS, largerThanAnyOrder, new PublishOptions().setCopies(0)))
            .cause())
        .isInstanceOf(RetentionFullException.class);
    assertThat(redundancy()).isEmpty();

    runUntil(downAt, 25);
    assertThat(backlogBytes()).isZero();
    assertThat(fleet.order(device, 30)).hasSize(30);
    assertThat(redundancy())
        .isEqualTo("hub " + id(second).brief() + " has been down, full or stalled for 20 s,"
            + " so the outbox releases messages without its copy");

    second.start();
    net.run(60);
    assertThat(second.storedIds(ORDERS)).containsAll(orders);
    assertThat(redundancy()).isEmpty();
  }

  @Test
  void aFullNodeWithoutTheRoleEmptiesNoOutbox() {
    net.startFullNode(3);
    start();
    net.hubs.forEach(hub -> hub.crash(false));
    assertThat(net.call(device, peers -> peers.connect(SimNet.address(3).toString()))
            .cause())
        .isNull();
    List<MessageId> orders = fleet.order(device, MANY);

    net.run(120);

    assertThat(net.replicas.hosts.get(5).storedIds(ORDERS)).containsAll(orders);
    assertThat(fleet.order(device, 100).size()).isLessThan(5);
  }
}
