package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.CodeOptions;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.MemberState;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyVersion;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A hundred devices enrol from one image and are removed together, beside a device that has nothing to do with them. */
@Tag("slow")
class EnrolledFleetTest {
  private static final int DEVICES = 100;
  private static final int FIRST_ADDRESS = 10;

  @AutoClose
  private final PresetScenario net = new PresetScenario(true, FIRST_ADDRESS + DEVICES + 1);

  private Authorizer policyAt(PresetHost host) {
    return net.call(
            host,
            application -> Future.succeededFuture(
                Objects.requireNonNull(new NodeBus(application.vertx(), host.toString()).policy())
                    .current()))
        .result();
  }

  @Test
  void aBystanderGetsNoPolicyForTheirEnrolmentAndNoManifestForTheirRemoval() {
    net.fleet.hasEnrollers = true;
    SimLan lan = new SimLan(net.fleet.net);
    net.add(PresetHost.Kind.GATEWAY, lan);
    PresetHost bystander = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    PolicyVersion before = policyAt(bystander).version();
    List<String> names =
        IntStream.range(0, DEVICES).mapToObj(i -> PresetOwner.PREFIX + i).toList();
    List<String> codes = net.call(
            net.office,
            application -> application.peers.enroller().createCodes(names, new CodeOptions()))
        .result();

    List<SimApplicant> devices = new ArrayList<>();
    for (int i = 0; i < DEVICES; i++) {
      int address = FIRST_ADDRESS + i;
      boolean isBehindGateway = i % 10 == 0;
      SimApplicant device = new SimApplicant(net.fleet, address, isBehindGateway ? lan : null);
      net.hubs.forEach(hub -> net.fleet.net.cut(address, hub.address, isBehindGateway));
      device.configuration.set("network.enrolCode", codes.get(i));
      device.start();
      devices.add(device);
    }
    net.expectWithin(
        90, "all are connected", () -> devices.stream().allMatch(one -> one.hasConnected));
    assertThat(devices)
        .extracting(
            one -> PresetOwner.PREFIX + Objects.requireNonNull(one.grant()).name())
        .containsExactlyElementsOf(names);
    assertThat(policyAt(bystander).version()).isEqualTo(before);

    Future<?> published = Future.all(IntStream.range(0, DEVICES)
        .mapToObj(i -> devices
            .get(i)
            .call(network -> network.publish("readings/" + names.get(i), Buffer.buffer("1"))))
        .toList());
    net.run(10);
    assertThat(published.succeeded()).as("%s", published).isTrue();
    Future<?> removal = Objects.requireNonNull(net.fleet.owner)
        .onFleet(fleet -> fleet.setState(names, MemberState.REMOVED));
    net.expectWithin(180, "the removal ends", removal::isComplete);
    net.run(10);

    assertThat(removal.cause()).isNull();
    Authorizer after = policyAt(bystander);
    assertThat(Objects.requireNonNull(after.policy()).content().manifests())
        .singleElement()
        .matches(manifest -> manifest.count() >= DEVICES);
    assertThat(after.manifests()).isEmpty();
    assertThat(after.isComplete()).isTrue();
  }
}
