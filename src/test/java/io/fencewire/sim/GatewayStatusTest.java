package io.fencewire.sim;

import static io.fencewire.peer.SyncStatus.State.ALONE;
import static io.fencewire.peer.SyncStatus.State.IN_SYNC;
import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.peer.SyncStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The sync status when a node that carries all topics dials a gateway. */
@Tag("slow")
class GatewayStatusTest {
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());

  @Test
  void neitherTakesTheOtherForAWayToAHub() {
    ReplicaHost hub = add(false);
    ReplicaHost gateway = add(true, hub);
    gateway.isGateway = true;
    ReplicaHost full = add(false, gateway);
    network.net.cut(full.address, hub.address, true);
    network.hosts.forEach(ReplicaHost::start);
    assertThat(laterStates(hub, gateway)).containsExactly(IN_SYNC, IN_SYNC);

    network.net.cut(gateway.address, hub.address, true);
    assertThat(laterStates(full, gateway)).containsExactly(ALONE, ALONE);
  }

  @Test
  void aHubWithAnEdgeNodeOfItsOwnStaysInSync() {
    network.isPrivate = true;
    ReplicaHost gateway = add(true);
    gateway.isGateway = true;
    ReplicaHost hub = add(false, gateway);
    add(true, hub);
    network.hosts.forEach(ReplicaHost::start);
    assertThat(laterStates(hub)).containsExactly(IN_SYNC);
  }

  private ReplicaHost add(boolean isEdge, ReplicaHost... dialled) {
    ReplicaHost host =
        FleetSchedule.add(network, isEdge, network.journalOptions(true), List.of(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    return host;
  }

  private List<SyncStatus.State> laterStates(ReplicaHost... hosts) {
    world.runUntil(world.now() + 200 * SECOND);
    List<SyncStatus.State> states = new ArrayList<>();
    for (ReplicaHost host : hosts) {
      app(host)
          .after(
              0,
              () -> app(host).peers().syncStatus().onSuccess(status -> states.add(status.state())));
      world.runUntil(world.now() + SECOND);
    }
    assertThat(world.violation()).isNull();
    return states;
  }
}
