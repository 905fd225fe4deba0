package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.HubRoleNetwork.ROLE;
import static io.fencewire.sim.OutboxFleet.NO_GROUP;
import static io.fencewire.sim.OutboxFleet.withGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.CopyDefaults;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An outbox whose hub is full, and runs no instance of its group. */
@Tag("slow")
class FullHubOutboxTest {
  private static final int MANY = 1_000;
  private static final long HUB_BYTES = 256 << 10;

  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;
  private final ReplicaHost device = net.directDevice;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  @Test
  void aHubThatTheDeviceDoesNotDialEmptiesTheOutbox() {
    device.configure(device.journal.with(new CopyDefaults(1, ROLE, false)));
    fleet.startHub(0, withGroup(64 << 10));
    device.start();
    net.run(30);
    List<MessageId> orders = new ArrayList<>(fleet.order(device, MANY));
    net.run(30);
    orders.addAll(fleet.order(device, MANY));
    net.run(30);
    orders.addAll(fleet.order(device, MANY));
    assertThat(net.rules(device)).anyMatch(rule -> rule.bytes() > OutboxFleet.OUTBOX_BYTES / 2);

    ReplicaHost roomy = fleet.startHub(1, withGroup(64 << 20));
    net.run(120);

    assertThat(roomy.storedIds(ORDERS)).containsAll(orders);
    assertThat(net.rules(device)).allMatch(rule -> rule.bytes() == 0);
  }

  /** The gateway has acknowledged them, so gossip does not send them again, and nobody calls {@code flush}. */
  @Test
  void aSecondHubFetchesWhatTheGatewayHasLost() {
    fleet.startHub(0, withGroup(64 << 10));
    net.startDevices();
    net.run(30);
    List<MessageId> orders = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      orders.addAll(fleet.order(net.siteDevice, MANY));
      net.run(30);
    }
    net.gateway.crash(true);
    net.gateway.loseFolder();
    net.gateway.start();
    net.run(30);

    ReplicaHost roomy = fleet.startHub(1, withGroup(64 << 20));
    net.run(120);

    assertThat(roomy.storedIds(ORDERS)).containsAll(orders);
  }

  /** If its validator fails, the hub can't take them back. */
  @ParameterizedTest(name = "the hub's validator fails: {0}")
  @ValueSource(booleans = {false, true})
  void theOutboxKeepsWhatTheHubHasEvictedBeforeItGotTheGroup(boolean fails) {
    net.permitInstancesOnHubs();
    ReplicaHost lost = fleet.startHub(1, withGroup(HUB_BYTES / 2));
    net.hubBytes = HUB_BYTES;
    ReplicaHost hub = fleet.startHub(0, NO_GROUP);
    device.start();
    net.run(10);
    lost.crash(false);
    List<MessageId> orders = fleet.order(device, 12);
    net.run(30);
    assertThat(hub.storedIds(ORDERS)).containsAll(orders);
    device.crash(false);
    fleet.publishNews(hub, 2 * HUB_BYTES);
    assertThat(hub.storedIds(ORDERS)).isEmpty();

    hub.configure(hub.journal.with(withGroup(HUB_BYTES / 2)));
    net.restart(hub);
    net.remove(lost);
    Future<Judgement> judgement =
        fails ? Future.failedFuture(SimContext.INJECTED) : Future.succeededFuture(Judgement.ACCEPT);
    assertThat(
            net.call(hub, peers -> peers.validate(ORDERS, order -> judgement)).cause())
        .isNull();
    device.start();
    net.run(120);
    fleet.order(device, 100);
    net.run(30);

    Set<MessageId> stored = new HashSet<>(hub.storedIds(ORDERS));
    stored.addAll(device.storedIds(ORDERS));
    assertThat(stored).containsAll(orders);
  }

  @Test
  void theOutboxKeepsWhatAFailingValidatorHasNotJudged() {
    net.permitInstancesOnHubs();
    ReplicaHost hub = fleet.startHub(0, withGroup(64 << 20));
    AtomicBoolean isDown = new AtomicBoolean(true);
    assertThat(net.call(
                hub,
                peers -> peers.validate(
                    ORDERS,
                    order -> isDown.get()
                        ? Future.failedFuture(SimContext.INJECTED)
                        : Future.succeededFuture(Judgement.ACCEPT)))
            .cause())
        .isNull();
    device.start();
    net.run(10);
    List<MessageId> orders = new ArrayList<>(fleet.order(device, 12));
    net.run(120);
    orders.addAll(fleet.order(device, 100));
    net.run(30);
    orders.addAll(fleet.order(device, 100));

    isDown.set(false);
    net.run(900);

    assertThat(hub.storedIds(ORDERS)).containsAll(orders);
  }
}
