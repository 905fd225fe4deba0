package io.fencewire.sim;

import static io.fencewire.sim.HubRoleNetwork.ORDERS;
import static io.fencewire.sim.OutboxFleet.NO_GROUP;
import static io.fencewire.sim.OutboxFleet.withGroup;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.MessageId;
import io.fencewire.storage.journal.StorageRules;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new hub that knows another hub of its role, but not that hub's groups. */
@Tag("slow")
class UnheardHubTest {
  private static final int MANY = 300;

  private final OutboxFleet fleet = new OutboxFleet();
  private final HubRoleNetwork net = fleet.net;

  @AfterEach
  void noRuleIsBroken() {
    fleet.close();
  }

  /** The old hub is off, and a hub without the group is the new one's only source of its name. */
  private ReplicaHost startBesideSilentHub(StorageRules rules) {
    ReplicaHost old = fleet.startHub(1, withGroup(64 << 20));
    ReplicaHost witness = fleet.startHub(0, NO_GROUP);
    net.startDevices();
    net.run(30);
    old.crash(false);
    ReplicaHost hub = fleet.startHub(2, rules);
    net.run(30);
    witness.crash(false);
    net.remove(witness);
    net.run(120);
    return hub;
  }

  private void expectSpace() {
    for (int round = 0; round < 10; round++) {
      net.run(40);
      assertThat(fleet.order(net.directDevice, MANY / 10)).hasSize(MANY / 10);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void itEmptiesNoOutboxUntilThatHubReturnsOrIsRemoved(boolean returns) {
    ReplicaHost hub = startBesideSilentHub(NO_GROUP);
    List<MessageId> orders = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      orders.addAll(fleet.order(net.directDevice, MANY));
      net.run(60);
    }

    assertThat(hub.storedIds(ORDERS)).containsAll(orders);
    assertThat(net.directDevice.storedIds(ORDERS)).containsAll(orders);

    if (returns) {
      net.hubs.get(0).start();
    } else {
      net.remove(net.hubs.get(0));
    }
    expectSpace();
  }

  @Test
  void itEmptiesOutboxesOfTheTopicsOfItsOwnGroups() {
    startBesideSilentHub(withGroup(64 << 20));
    fleet.order(net.directDevice, MANY);
    expectSpace();
  }

  @Test
  void theAnswerOfAHubWithoutGroupsOutlastsARestart() {
    ReplicaHost old = fleet.startHub(1, NO_GROUP);
    ReplicaHost hub = fleet.startHub(0, NO_GROUP);
    net.startDevices();
    net.run(30);
    old.crash(false);
    net.restart(hub);
    net.run(60);
    fleet.order(net.directDevice, MANY);
    expectSpace();
  }
}
