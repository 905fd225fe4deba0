package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.CodeOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.EnrolledDevice;
import io.fencewire.api.EnrolmentDecision;
import io.fencewire.api.FencewireFailure;
import io.fencewire.api.NotEnrolledException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MemberStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.storage.file.StorageDirectory;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Devices that enrol from one image, with the office's enroller, between nodes with presets. */
@Tag("slow")
class EnrolmentTest {
  private static final String NAME = PresetOwner.PREFIX + "till";

  @AutoClose
  private final PresetScenario net = new PresetScenario(true, 40);

  private int addresses = 10;

  EnrolmentTest() {
    net.fleet.hasEnrollers = true;
  }

  private PresetOwner owner() {
    return Objects.requireNonNull(net.fleet.owner);
  }

  private Future<List<String>> codes(CodeOptions options, String... names) {
    return net.call(
        net.office,
        application -> application.peers.enroller().createCodes(List.of(names), options));
  }

  private SimApplicant withCode(String code, @Nullable SimLan lan) {
    SimApplicant applicant = new SimApplicant(net.fleet, addresses++, lan);
    applicant.configuration.set("network.enrolCode", code);
    return applicant;
  }

  private SimApplicant enrol(String name, CodeOptions options) {
    SimApplicant applicant = withCode(codes(options, name).result().get(0), null);
    applicant.start();
    net.expectWithin(10, name + " is connected", () -> applicant.hasConnected);
    net.run(3);
    return applicant;
  }

  private <T> Future<T> ended(Future<T> call) {
    net.expectWithin(180, "the call ends", call::isComplete);
    return call;
  }

  private boolean isConnected(SimApplicant applicant) {
    return !ended(applicant.call(PeerNetwork::peers)).result().isEmpty();
  }

  private Future<MemberStatus> enrolled(SimApplicant applicant) {
    net.run(1);
    return ended(applicant.call(network -> network.membership().enrolled()));
  }

  private String cause(PresetHost host) {
    return net.call(
            host,
            application ->
                DegradationProbe.causes(new NodeBus(application.vertx(), host.toString())))
        .result()
        .getOrDefault("enrolment", "");
  }

  @ParameterizedTest
  @ValueSource(longs = {-55, 0, 65})
  void aDeviceEnrolsWithACodeWhateverItsClockAndKeepsItsNameOverARestart(long years) {
    net.start();
    SimApplicant device = withCode(codes(new CodeOptions(), NAME).result().get(0), null);
    device.clockMillis = years * 365 * 86_400_000L;
    device.start();
    assertThat(enrolled(device).result())
        .isEqualTo(new MemberStatus(NAME, "applied", MemberState.ACTIVE));
    net.office.kill(false);
    device.kill();
    device.hasConnected = false;
    device.start();
    net.expectWithin(10, "it connects without its enroller", () -> device.hasConnected);
    assertThat(ended(device.call(network -> network.publish("readings/" + NAME, Buffer.buffer())))
            .cause())
        .isNull();
    assertThat(ended(device.call(network -> network.publish("readings/n/other", Buffer.buffer())))
            .cause())
        .isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void aDeviceEnrolsThroughAGatewayOnItsLan() {
    SimLan lan = new SimLan(net.fleet.net);
    net.add(PresetHost.Kind.GATEWAY, lan);
    net.start();
    SimApplicant device = withCode(codes(new CodeOptions(), NAME).result().get(0), lan);
    net.hubs.forEach(hub -> net.fleet.net.cut(addresses - 1, hub.address, true));
    device.start();
    net.expectWithin(30, "it is connected", () -> device.hasConnected);
    assertThat(enrolled(device).result().name()).isEqualTo(NAME);
  }

  @Test
  void untilItIsEnrolledAPublishFailsAndIsSafeToRetryAndNoHubRemembersIt() {
    net.start();
    List<EnrolmentDecision> decisions =
        new ArrayList<>(List.of(EnrolmentDecision.defer("a person looks at it")));
    net.call(
        net.office,
        application -> Future.succeededFuture(application
            .peers
            .enroller()
            .approveWith(request -> Future.succeededFuture(
                request.data().toString().equals("SN-7")
                    ? decisions.get(0)
                    : EnrolmentDecision.refuse("wrong data")))));
    SimApplicant device = new SimApplicant(net.fleet, addresses++, null);
    device
        .configuration
        .set("network.enrollers", PresetOwner.ENROLLER)
        .set("network.enrolData", "SN-7");
    device.start();
    net.run(60);

    Throwable failure = ended(
            device.call(network -> network.publish("readings/" + NAME, Buffer.buffer())))
        .cause();
    assertThat(failure).isInstanceOf(NotEnrolledException.class);
    assertThat(FencewireFailure.of(failure).isRetrySafe()).isTrue();
    assertThat(device.hasConnected).isFalse();
    assertThat(
            net.call(net.hubs.get(0), application -> application.peers.devices(new DeviceQuery()))
                .result()
                .devices())
        .extracting(DeviceStatus::name)
        .containsExactlyInAnyOrder("office", "instance");

    decisions.set(0, EnrolmentDecision.refuse("it is not ours"));
    assertThat(enrolled(device).cause())
        .isInstanceOf(NotEnrolledException.class)
        .hasMessageContaining("it is not ours");
    decisions.set(0, EnrolmentDecision.approve("other/till"));
    net.run(30);
    assertThat(enrolled(device).cause()).hasMessageContaining("can't grant the name 'other/till'");
    decisions.set(0, EnrolmentDecision.approve(NAME));
    net.expectWithin(30, "it is connected", () -> device.hasConnected);
  }

  @Test
  void ofTwoKeysThatRaceForOneCodeExactlyOneEnrolsWhereverAKillFalls() {
    net.start();
    for (int step = 0; step < 12; step++) {
      String code = codes(new CodeOptions(), NAME + step).result().get(0);
      addresses = 10;
      List<SimApplicant> racers = List.of(withCode(code, null), withCode(code, null));
      racers.forEach(SimApplicant::start);
      net.world.runUntil(net.world.now() + (100 + 45 * step) * MILLI);
      if (step % 2 == 0) {
        net.office.kill(true);
        net.office.start();
      }
      racers.forEach(SimApplicant::kill);
      racers.get(1).start();
      net.run(step % 3 * 20L);
      racers.get(0).start();
      List<Future<MemberStatus>> ends = racers.stream().map(this::enrolled).toList();
      net.expectWithin(90, "one connects", () -> racers.stream().anyMatch(one -> one.hasConnected));
      assertThat(racers)
          .as("step %d", step)
          .filteredOn(racer -> racer.grant() != null)
          .singleElement()
          .matches(racer -> racer.hasConnected);
      assertThat(ends.get(racers.get(0).grant() == null ? 0 : 1).cause())
          .hasMessageContaining("another key has used this code");
      racers.forEach(SimApplicant::kill);
    }
  }

  @Test
  void aGrantThatADeviceHasGotOutlastsAPowerLossOfItsEnroller() {
    net.start();
    String code = codes(new CodeOptions(), NAME).result().get(0);
    SimApplicant first = withCode(code, null);
    first.start();
    net.expectWithin(10, "it has its grant", () -> first.grant() != null);
    net.office.kill(true);
    net.office.start();

    SimApplicant second = withCode(code, null);
    second.start();

    assertThat(enrolled(second).cause()).hasMessageContaining("another key has used this code");
  }

  @Test
  void aCodeExpiresAndANameInUseNeedsAnOrderOfReplacement() {
    net.start();
    SimApplicant late = withCode(
        codes(new CodeOptions().setLifetime(Duration.ofSeconds(5)), NAME)
            .result()
            .get(0),
        null);
    net.run(6);
    late.start();
    assertThat(enrolled(late).cause()).hasMessageContaining("has expired");

    List<SimApplicant> generations = new ArrayList<>(List.of(enrol(NAME, new CodeOptions())));
    assertThat(codes(new CodeOptions(), NAME).cause()).hasMessageContaining("is in use");
    generations.add(enrol(NAME, new CodeOptions().setReplacement(true)));
    generations.forEach(one -> one.call(network -> network.handle(
        PresetOwner.DEVICE_TOPIC,
        request -> Future.succeededFuture(
            Buffer.buffer("generation " + Objects.requireNonNull(one.grant()).generation())))));
    net.run(5);
    assertThat(net.call(
                net.office,
                application -> application.peers.requestMember(
                    NAME, PresetOwner.DEVICE_TOPIC, Buffer.buffer()))
            .result())
        .hasToString("generation 2");
  }

  @Test
  void anEnrollerWhoseLedgerIsLostGrantsNoFurtherName() {
    net.start();
    enrol(NAME, new CodeOptions());
    net.office.wipe();
    net.office.start();
    net.run(20);
    assertThat(codes(new CodeOptions(), NAME + 2).cause())
        .hasMessageContaining("The ledger was lost or restored");
    assertThat(cause(net.office)).contains("Retire it");
  }

  @Test
  void aRestoredEnrollerStopsAlsoIfTheOwnerHasRemovedAllItsLaterDevices() {
    net.start();
    net.office.backUp();
    enrol(NAME, new CodeOptions());
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(List.of(NAME), MemberState.REMOVED)))
            .cause())
        .isNull();
    net.run(30);
    net.office.restore();
    net.office.start();
    net.run(20);

    assertThat(codes(new CodeOptions(), NAME + 2).cause())
        .hasMessageContainingAll("the policy has its serial 1", "The ledger was lost or restored");
  }

  @Test
  void anEnrollerWhoseSerialTwoDevicesHaveGrantsNoFurtherName() {
    net.start();
    SimApplicant honest = enrol(NAME, new CodeOptions());
    SimApplicant twin = new SimApplicant(net.fleet, addresses++, null);
    twin.forge(PresetOwner.ENROLLER_KEY, Objects.requireNonNull(honest.grant()));
    twin.start();
    net.run(90);

    assertThat(cause(net.office)).contains("two devices have its serial 1");
  }

  @Test
  void theOwnerSuspendsResumesAndRemovesDevicesByTheirNames() {
    net.start();
    List<SimApplicant> devices = Stream.of("a", "b", "c")
        .map(name -> enrol(PresetOwner.PREFIX + name, new CodeOptions()))
        .toList();
    List<String> two = List.of("n/a", "n/b");
    assertThat(ended(owner()
                .onFleet(
                    fleet -> fleet.setState(List.of("n/a", "n/nobody"), MemberState.SUSPENDED)))
            .cause())
        .hasMessageContaining("n/nobody");

    assertThat(ended(owner().onFleet(fleet -> fleet.setState(two, MemberState.SUSPENDED)))
            .cause())
        .isNull();
    net.run(60);
    assertThat(devices).extracting(this::isConnected).containsExactly(false, false, true);
    assertThat(
            net.call(net.hubs.get(0), application -> application.peers.devices(new DeviceQuery()))
                .result()
                .devices())
        .as("a suspended device raises no alert")
        .filteredOn(device -> two.contains(device.name()))
        .extracting(DeviceStatus::state)
        .containsExactly(DeviceState.LEFT, DeviceState.LEFT);
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(two, MemberState.ACTIVE)))
            .cause())
        .isNull();
    net.expectWithin(120, "they return", () -> devices.stream().allMatch(this::isConnected));

    assertThat(ended(owner().onFleet(fleet -> fleet.setState(two, MemberState.REMOVED)))
            .cause())
        .isNull();
    net.run(700);
    assertThat(devices).extracting(this::isConnected).containsExactly(false, false, true);
    assertThat(owner().policy().content().entries())
        .noneMatch(entry -> entry.member().name().startsWith(PresetOwner.PREFIX));
  }

  @Test
  void aResumedDeviceReturnsAlthoughTheOwnerHasRemovedItsImage() {
    net.start();
    SimApplicant device = enrol(NAME, new CodeOptions());
    assertThat(ended(owner().remove("image", false)).cause()).isNull();
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(List.of(NAME), MemberState.SUSPENDED)))
            .cause())
        .isNull();
    net.run(60);
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(List.of(NAME), MemberState.ACTIVE)))
            .cause())
        .isNull();

    net.expectWithin(120, "it returns", () -> isConnected(device));
  }

  @Test
  void aRemovedDeviceIsNotActiveAndIsNotSuspendedAgain() {
    net.start();
    SimApplicant device = enrol(NAME, new CodeOptions());
    enrol(NAME + 2, new CodeOptions());
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(List.of(NAME), MemberState.REMOVED)))
            .cause())
        .isNull();
    net.run(60);

    assertThat(ended(owner()
                .onFleet(fleet -> fleet.setState(List.of(NAME, NAME + 2), MemberState.SUSPENDED)))
            .cause())
        .hasMessageContaining("these devices are removed")
        .hasMessageEndingWith(NAME);
    assertThat(codes(new CodeOptions(), NAME).cause())
        .hasMessageContainingAll("a device that the owner has removed", "codes --replace");
    assertThat(enrolled(device).result().isActive()).isFalse();
  }

  @Test
  void aRestartedEnrollerWaitsForAHubThatIsDownButNotForEver() {
    net.start();
    enrol(NAME, new CodeOptions());
    net.hubs.get(1).kill(false);
    net.run(30);
    net.office.kill(false);
    net.office.start();

    net.run(12);
    assertThat(cause(net.office)).contains("yet to compare its ledger");
    net.expectWithin(30, "it works", () -> cause(net.office).isEmpty());
  }

  @Test
  void theOwnerLearnsWhyAnEnrollerHasNotListedItsGrants() {
    net.start();
    enrol(NAME, new CodeOptions());
    net.office.kill(false);
    net.run(30);

    assertThat(ended(owner().onFleet(fleet -> fleet.list(PresetOwner.ENROLLER))).cause())
        .isNull();
    assertThat(owner().warnings)
        .anyMatch(text -> text.matches(".*has not listed its grants.*: .+"));
  }

  @Test
  void aRemovalKeepsEarlierMessagesAndAnUnrelatedDeviceFetchesNoManifest() {
    PresetHost removed = net.add(PresetHost.Kind.DEVICE, null);
    PresetHost other = net.add(PresetHost.Kind.DEVICE, null);
    net.start();
    net.instance.kill(false);
    Publication order = net.send(removed, PresetTopic.ORDERS);
    net.run(5);
    removed.markRemoved();
    assertThat(ended(owner().remove(removed.member, false)).cause()).isNull();
    net.instance.start();
    net.expectWithin(60, "the group gets the order", () -> net.billing.isDoneWith(order));

    Authorizer unrelated = net.call(
            other,
            application -> Future.succeededFuture(
                Objects.requireNonNull(new NodeBus(application.vertx(), other.toString()).policy())
                    .current()))
        .result();
    assertThat(Objects.requireNonNull(unrelated.policy()).content().manifests()).hasSize(1);
    assertThat(unrelated.manifests()).isEmpty();
    assertThat(unrelated.isComplete()).isTrue();
  }

  @Test
  void aSealShutsOutAThiefWithAnOldSerialAndKeepsHonestDevicesAlsoThoseThatWereOff() {
    net.start();
    SimApplicant honest = enrol(NAME, new CodeOptions());
    SimApplicant off = enrol(NAME + 2, new CodeOptions());
    off.kill();
    SimApplicant thief = new SimApplicant(net.fleet, addresses++, null);
    thief.forge(PresetOwner.ENROLLER_KEY, Objects.requireNonNull(honest.grant()));
    thief.start();
    net.expectWithin(20, "a stolen key admits the thief", () -> thief.hasConnected);
    net.run(5);

    List<EnrolledDevice> all = new ArrayList<>();
    ended(owner().onFleet(fleet -> fleet.list(PresetOwner.ENROLLER).onSuccess(all::addAll)));
    assertThat(ended(owner().onFleet(fleet -> fleet.seal(PresetOwner.ENROLLER, all)))
            .cause())
        .hasMessageContaining("repeat the serial");
    all.removeIf(device -> device.identity().equals(thief.identity.peerId()));
    assertThat(ended(owner().onFleet(fleet -> fleet.seal(PresetOwner.ENROLLER, all)))
            .cause())
        .isNull();
    off.start();
    net.run(60);
    assertThat(List.of(honest, off, thief))
        .extracting(this::isConnected)
        .containsExactly(true, true, false);
    assertThat(ended(off.call(network -> network.publish("readings/" + NAME + 2, Buffer.buffer())))
            .cause())
        .isNull();
  }

  @Test
  void aSealNamesASuspendedDeviceThatItOmitsAndASecondOneAdmitsItOnlyWithForce() {
    net.start();
    enrol(NAME, new CodeOptions());
    enrol(NAME + 2, new CodeOptions());
    List<String> second = List.of(NAME + 2);
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(second, MemberState.SUSPENDED)))
            .cause())
        .isNull();
    List<EnrolledDevice> all = new ArrayList<>();
    ended(owner().onFleet(fleet -> fleet.list(PresetOwner.ENROLLER).onSuccess(all::addAll)));

    assertThat(ended(owner().onFleet(fleet -> fleet.seal(PresetOwner.ENROLLER, all.subList(0, 1))))
            .cause())
        .isNull();

    assertThat(owner().warnings)
        .anyMatch(text -> text.contains("shuts out") && text.contains(NAME + 2));
    assertThat(ended(owner().onFleet(fleet -> fleet.setState(second, MemberState.ACTIVE)))
            .cause())
        .hasMessageContaining("a seal omits");
    assertThat(ended(owner().onFleet(fleet -> fleet.seal(PresetOwner.ENROLLER, all)))
            .cause())
        .hasMessageContainingAll("admit these devices again", NAME + 2);
  }

  @Test
  void aDeviceThatASealOmitsAppliesToItsNextEnroller() {
    net.start();
    SimApplicant kept = enrol(NAME, new CodeOptions());
    SimApplicant omitted = enrol(NAME + 2, new CodeOptions());
    omitted.kill();
    omitted.configuration.set("network.enrollers", "next");
    EnrolledDevice valid =
        new EnrolledDevice(kept.identity.peerId(), NAME, 1, 1, MemberState.ACTIVE);
    assertThat(ended(owner().onFleet(fleet -> fleet.seal(PresetOwner.ENROLLER, List.of(valid))))
            .cause())
        .isNull();
    assertThat(ended(owner().addEnroller("next", net.hubs.get(0))).cause()).isNull();
    net.restart(net.hubs.get(0));
    net.call(
        net.hubs.get(0),
        application -> Future.succeededFuture(application
            .peers
            .enroller()
            .approveWith(request -> Future.succeededFuture(EnrolmentDecision.approve(NAME + 2)))));

    omitted.hasConnected = false;
    omitted.start();
    net.expectWithin(120, "it is connected", () -> omitted.hasConnected);
    assertThat(Objects.requireNonNull(omitted.grant()).key())
        .isNotEqualTo(PresetOwner.ENROLLER_KEY.peerId());
  }

  @Test
  void aDeviceEnrolsAtAHubToWhichItsEnrollerHasNoConnection() {
    net.cut(net.office, net.hubs.get(1), true);
    net.start();
    SimApplicant device = withCode(codes(new CodeOptions(), NAME).result().get(0), null);
    net.fleet.net.cut(addresses - 1, net.hubs.get(0).address, true);
    device.start();
    net.expectWithin(30, "it is connected", () -> device.hasConnected);
  }

  @Test
  void anEnrollerWhoseLedgerIsDamagedGrantsNoFurtherNameAlsoAfterAnotherStart() throws IOException {
    net.start();
    assertThat(codes(new CodeOptions(), NAME, NAME + 2, NAME + 3).cause()).isNull();
    net.office.kill(false);
    String file = PresetOwner.ENROLLER_KEY.peerId() + ".ledger";
    byte[] content = net.office.disk.folder.read(file);
    content[content.length / 2] ^= 1;
    try (StorageDirectory directory = net.office.disk.folder.mount()) {
      directory.replace(file, content);
    }
    net.office.start();
    net.run(20);
    net.restart(net.office);
    assertThat(codes(new CodeOptions(), NAME + 4).cause()).hasMessageContaining("is damaged");
  }
}
