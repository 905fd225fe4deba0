package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.storage.journal.StorageRules;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In an open network, a gateway discovers a full node. Its device has an outbox. */
@Tag("slow")
class GatewayHubNamesTest {
  private static final String ORDERS = "busy";

  private final Silence silence = new Silence();
  private final World world = new World(new SeededChoices(1), Trace.silent());
  private final ReplicaNetwork network = new ReplicaNetwork(world, 4, Set.of());
  private final ReplicaHost hub = add(false);
  private final ReplicaHost stranger = add(false, hub);

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(world.violation()).isNull();
  }

  private ReplicaHost add(boolean isEdge, ReplicaHost... dialled) {
    ReplicaHost host =
        FleetSchedule.add(network, isEdge, network.journalOptions(true), List.of(dialled));
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    host.configure(host.journal.with(
        isEdge
            ? StorageRules.NONE.withOutbox(48 << 10)
            : StorageRules.NONE.retainingAll(List.of())));
    return host;
  }

  /** Returns the device. */
  private ReplicaHost startSite(ReplicaHost... configured) {
    ReplicaHost gateway = add(true, configured);
    gateway.isGateway = true;
    gateway.outbound = 2;
    if (configured.length == 0) {
      gateway.lan = new SimLan(network.net);
      stranger.lan = gateway.lan;
    }
    ReplicaHost device = add(true, gateway);
    network.net.cut(device.address, stranger.address, true);
    network.net.cut(device.address, hub.address, true);

    List.of(stranger, gateway, device).forEach(ReplicaHost::start);
    run(60);
    return device;
  }

  private void run(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }

  private Future<?> call(ReplicaHost host, Function<PeerNetwork, Future<?>> action) {
    Future<?> result = Future.future(
        done -> onApp(host, () -> action.apply(app(host).peers()).mapEmpty().onComplete(done)));
    run(40);
    assertThat(result.isComplete()).isTrue();
    return result;
  }

  private void order(ReplicaHost device) {
    call(
        device,
        peers -> peers.publish(ORDERS, network.ledger.newBody(SiteNetwork.id(device), ORDERS)));
    assertThat(stranger.storedIds(ORDERS)).hasSize(1);
  }

  @Test
  void onlyTheCopyOfAConfiguredHubCounts() {
    hub.start();
    ReplicaHost device = startSite(hub);
    hub.crash(false);
    run(60);
    order(device);
    assertThat(call(device, PeerNetwork::flush).failed()).isTrue();

    hub.start();
    run(120);
    assertThat(call(device, PeerNetwork::flush).cause()).isNull();
  }

  @Test
  void aGatewayWithoutAConfiguredHubNamesTheOneThatItFinds() {
    ReplicaHost device = startSite();
    order(device);
    assertThat(call(device, PeerNetwork::flush).cause()).isNull();
  }
}
