package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.OwnerOptions;
import io.fencewire.api.OwnerReport;
import io.fencewire.api.SilentReplicaException;
import io.fencewire.peer.MemberState;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyEditor;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The time of a removal does not depend on the fleet's size, nor on the devices that are off. */
@Tag("slow")
class FleetRemovalTest {
  private static final int DEVICES = Integer.getInteger("fleet.devices", 300);
  private final OwnedFleet fleet =
      new OwnedFleet(new World(new SeededChoices(1), Trace.silent()), 2, DEVICES);
  private final List<OwnedFleet.Device> devices = new ArrayList<>();

  /** The last third is off. The hub has restarted since it saw them, or has not noticed their power cut. */
  private Future<OwnerReport> removeOne(String role, boolean restartsHub) {
    int invitation = fleet.invite("tills", role);
    for (int i = 0; i < DEVICES; i++) {
      devices.add(fleet.add(invitation));
      fleet.world.after(i * 20L * SimNet.MILLI, devices.get(i).host::start);
    }
    fleet.run(12);
    devices.forEach(device -> device.order(0));
    fleet.run(2);
    off().forEach(device -> device.host.crash(true));
    if (restartsHub) {
      fleet.hub.host.stop(fleet.hub.host::start);
      fleet.run(30);
    }
    Future<OwnerReport> result = fleet.command(
        new OwnerOptions(), session -> session.remove(devices.get(0).identity().toString()));
    System.out.println("removal among " + DEVICES + " devices of role " + role + ": "
        + fleet.commandNanos / SimNet.MILLI + " ms");
    assertThat(fleet.world.violation()).isNull();
    assertThat(fleet.commandNanos).isLessThan(10 * ReplicaNetwork.SECOND);
    Authorizer policy = fleet.hub.state.current();
    assertThat(policy.member(devices.get(0).identity(), null).state())
        .isEqualTo(MemberState.REMOVED);
    assertThat(fleet.hub.orders()).hasSize(DEVICES).noneMatch(policy::isVoid);
    assertThat(fleet.warnings).anyMatch(text -> text.contains("pin 'tills'"));
    return result;
  }

  private List<OwnedFleet.Device> off() {
    return devices.subList(DEVICES * 2 / 3, DEVICES);
  }

  @Test
  void devicesThatCarryOtherTopicsAreNotAsked() {
    Future<OwnerReport> result = removeOne(OwnedFleet.TILL, true);
    assertThat(result.cause()).isNull();
    assertThat(result.result().answered()).containsExactly(fleet.hub.identity());
  }

  @Test
  void devicesThatMayCarryItsTopicsAreReadOrNamed() {
    Throwable failure = removeOne(PolicyEditor.MEMBER_ROLE, false).cause();
    OwnerReport report = ((SilentReplicaException) failure).report();
    assertThat(failure.getMessage()).hasSizeLessThan(1_000).contains("more edge nodes");
    assertThat(report.silent())
        .containsAll(off().stream().map(OwnedFleet.Device::identity).toList());
    assertThat(report.silent().size() + report.answered().size()).isEqualTo(DEVICES);
  }

  @Test
  void aGatewayThatIsOffMayCarryWhatItsDevicesPublish() {
    OwnedFleet.Device gateway = fleet.add(fleet.invite("site", PolicyEditor.RELAY_ROLE));
    gateway.host.isGateway = true;
    gateway.host.start();
    fleet.invite("anna", OwnedFleet.TILL);
    fleet.run(5);
    gateway.host.crash(false);
    assertThat(
            fleet.command(new OwnerOptions(), session -> session.remove("anna")).cause())
        .hasMessageContaining("replica 'site'");
  }
}
