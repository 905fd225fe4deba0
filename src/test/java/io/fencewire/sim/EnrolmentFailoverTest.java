package io.fencewire.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.CodeOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.DeviceStatus;
import io.fencewire.api.EnrolmentDecision;
import io.fencewire.peer.DeviceState;
import io.fencewire.peer.MemberState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Devices whose image names two enrollers with one prefix: the office's, and then the instance's. */
@Tag("slow")
class EnrolmentFailoverTest {
  private static final String NAME = PresetOwner.PREFIX + "till";

  @AutoClose
  private final PresetScenario net = new PresetScenario(true);

  private int addresses = 10;

  private void startNetwork() {
    net.fleet.hasEnrollers = true;
    net.fleet.hasSpareEnroller = true;
    net.start();
  }

  private void decide(PresetHost host, EnrolmentDecision decision) {
    host.onApplication(application ->
        application.peers.enroller().approveWith(request -> Future.succeededFuture(decision)));
  }

  private SimApplicant apply() {
    SimApplicant device = PresetEnrollers.applicant(net.fleet, addresses++, NAME);
    device.start();
    return device;
  }

  private SimApplicant applyAt(String enroller) {
    SimApplicant device = PresetEnrollers.applicant(net.fleet, addresses++, NAME);
    device.configuration.set("network.enrollers", enroller);
    device.start();
    return device;
  }

  private SimApplicant enrol() {
    return connected(apply());
  }

  private SimApplicant connected(SimApplicant device) {
    net.expectWithin(60, "it is connected", () -> device.hasConnected);
    net.run(5);
    return device;
  }

  private <T> Future<T> ended(Future<T> call) {
    net.expectWithin(180, "the call ends", call::isComplete);
    return call;
  }

  private Throwable refusalOf(SimApplicant device) {
    net.run(1);
    return ended(device.call(network -> network.membership().enrolled())).cause();
  }

  private void setState(MemberState state) {
    setState(NAME, state);
  }

  private void setState(String member, MemberState state) {
    assertThat(ended(Objects.requireNonNull(net.fleet.owner)
                .onFleet(fleet -> fleet.setState(List.of(member), state)))
            .cause())
        .isNull();
  }

  private List<DeviceStatus> devices(PresetHost hub, DeviceQuery query) {
    return net.call(hub, application -> application.peers.devices(query.setMembers(NAME)))
        .result()
        .devices();
  }

  @ParameterizedTest
  @EnumSource(PresetEnrollers.Fault.class)
  void aDeviceEnrolsAtTheSecondIfTheFirstFailsAndNeitherGrantsANameOfTheOther(
      PresetEnrollers.Fault fault) {
    new PresetEnrollers(net.world).run(fault, 0);

    assertThat(net.world.violation()).isNull();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeviceThatTheFirstRefusesOrDefersDoesNotAskTheSecond(boolean refuses) {
    startNetwork();
    decide(net.office, refuses ? EnrolmentDecision.refuse("no") : EnrolmentDecision.defer("wait"));
    PresetEnrollers.approveAll(net.instance);

    SimApplicant device = apply();
    net.run(120);

    assertThat(device.grant()).isNull();
  }

  @Test
  void aDeviceThatTheSecondDefersReturnsToTheFirst() {
    startNetwork();
    decide(net.instance, EnrolmentDecision.defer("wait"));
    net.office.kill(false);
    SimApplicant device = apply();
    net.run(90);
    assertThat(ended(device.causes()).result().get("enrolment"))
        .contains("enroller 'office' was not reached", "enroller 'spare' has deferred it: wait");

    net.office.start();
    net.run(5);
    PresetEnrollers.approveAll(net.office);

    net.expectWithin(90, "it is connected", () -> device.hasConnected);
  }

  @Test
  void aDeviceWithACodeWaitsForTheEnrollerOfThatCodeAndNamesIt() {
    startNetwork();
    PresetEnrollers.approveAll(net.instance);
    String code = net.call(
            net.office,
            application ->
                application.peers.enroller().createCodes(List.of(NAME), new CodeOptions()))
        .result()
        .get(0);
    net.office.kill(false);
    SimApplicant device = PresetEnrollers.applicant(net.fleet, addresses++, NAME);
    device.configuration.set("network.enrolCode", code);
    device.start();
    net.run(90);

    assertThat(device.grant()).isNull();
    assertThat(ended(device.causes()).result().get("enrolment"))
        .contains("Its code works only at enroller 'office'");
  }

  @Test
  void theSecondDoesNotGrantTheNameOfADeviceThatTheOwnerHasRemoved() {
    startNetwork();
    List.of(net.office, net.instance).forEach(PresetEnrollers::approveAll);
    enrol().kill();
    setState(MemberState.REMOVED);
    net.office.kill(false);
    net.run(700);

    assertThat(refusalOf(apply())).hasMessageContaining("a device that the owner has removed");
  }

  @Test
  void theSecondReplacesADeviceOfTheFirstOnlyWhenThatIsSuspended() {
    startNetwork();
    PresetEnrollers.approveAll(net.office);
    decide(net.instance, EnrolmentDecision.replace(NAME));
    enrol().kill();
    net.office.kill(false);

    SimApplicant replacement = apply();
    assertThat(refusalOf(replacement))
        .hasMessageContainingAll("a device of enroller 'office'", "suspend or remove");
    setState(MemberState.SUSPENDED);
    net.expectWithin(90, "it is connected", () -> replacement.hasConnected);
  }

  @Test
  void aRemovedKeyCanNotUseAGrantOfTheFirstWhoseAnswerWasLost() {
    startNetwork();
    List.of(net.office, net.instance).forEach(PresetEnrollers::approveAll);
    net.office.hangDisk(true);
    SimApplicant device = enrol();
    net.office.hangDisk(false);
    net.run(5);
    net.office.kill(false);
    setState(MemberState.REMOVED);
    net.office.start();
    net.run(30);

    device.forgetGrant();
    device.start();

    assertThat(refusalOf(device)).hasMessageContaining("the owner has removed this device");
  }

  @Test
  void aRemovalThatIsRepeatedWhenTheFirstIsBackEndsItsUnusedGrantToo() {
    startNetwork();
    List.of(net.office, net.instance).forEach(PresetEnrollers::approveAll);
    net.office.hangDisk(true);
    enrol();
    net.office.hangDisk(false);
    net.run(5);
    net.office.kill(false);
    setState(MemberState.REMOVED);
    net.office.start();
    net.run(30);

    setState(MemberState.REMOVED);

    assertThat(Objects.requireNonNull(net.fleet.owner).policy().enrollersOf(NAME))
        .hasSize(2)
        .allMatch(enroller -> enroller.removed().has(1));
  }

  @Test
  void twoKeysThatGetOneNameAtOnceAreProblemsUntilTheOwnerRemovesOne() {
    startNetwork();
    Map<PresetHost, Promise<EnrolmentDecision>> asked = new LinkedHashMap<>();
    for (PresetHost host : List.of(net.office, net.instance)) {
      host.onApplication(application -> application
          .peers
          .enroller()
          .approveWith(
              request -> asked.computeIfAbsent(host, same -> Promise.promise()).future()));
    }
    net.run(1);
    SimApplicant kept = applyAt(PresetOwner.ENROLLER);
    SimApplicant removed = applyAt(PresetOwner.SPARE_ENROLLER);
    net.expectWithin(10, "both callbacks are asked", () -> asked.size() == 2);
    asked.forEach((host, decision) ->
        host.onApplication(application -> decision.complete(EnrolmentDecision.approve(NAME))));
    List.of(kept, removed).forEach(this::connected);
    String other = removed.identity.peerId().toString();

    for (PresetHost hub : net.hubs) {
      assertThat(devices(hub, new DeviceQuery().setProblemsOnly(true)))
          .hasSize(2)
          .allMatch(DeviceStatus::hasNameConflict)
          .anyMatch(device ->
              device.toJson().getString("advice").contains("fencewire member remove " + other));
    }
    setState(other, MemberState.REMOVED);
    net.run(15);

    for (PresetHost hub : net.hubs) {
      assertThat(devices(hub, new DeviceQuery().setProblemsOnly(true))).isEmpty();
      assertThat(devices(hub, new DeviceQuery()))
          .singleElement()
          .matches(device -> device.identity().orElseThrow().equals(kept.identity.peerId()))
          .matches(device -> device.state() == DeviceState.ONLINE);
    }
  }

  @Test
  void anOrderedReplacementIsNoNameConflict() {
    startNetwork();
    decide(net.office, EnrolmentDecision.replace(NAME));
    enrol();
    enrol();

    assertThat(devices(net.hubs.get(0), new DeviceQuery()))
        .hasSize(2)
        .noneMatch(DeviceStatus::hasNameConflict);
  }

  @Test
  void aDeviceAsksTheSecondIfTheFirstIsFullAndSaysSoIfBothAre() {
    net.fleet.grantsMax = 1;
    startNetwork();
    List.of(net.office, net.instance).forEach(PresetEnrollers::approveAll);
    SimApplicant first = enrol();
    SimApplicant second = PresetEnrollers.applicant(net.fleet, addresses++, NAME + 2);
    second.start();
    net.run(1);
    assertThat(ended(second.call(network -> network.membership().enrolled())).cause())
        .isNull();

    SimApplicant third = PresetEnrollers.applicant(net.fleet, addresses++, NAME + 3);
    third.start();
    assertThat(refusalOf(third))
        .hasMessageContainingAll(
            "all its enrollers are full", "'office' is full", "'spare' is full", "limit of 1");
    assertThat(ended(third.causes()).result().get("enrolment"))
        .contains("all its enrollers are full");

    first.forgetGrant();
    first.start();
    net.expectWithin(60, "the full enroller repeats a grant", () -> first.grant() != null);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHubThatHasNotHeardFromTheOtherYetDoesNotSayThatANameIsFree(boolean restarts) {
    PresetHost near = net.hubs.get(0);
    PresetHost far = net.hubs.get(1);
    startNetwork();
    List.of(net.office, net.instance).forEach(PresetEnrollers::approveAll);
    net.cut(net.instance, far, true);
    net.run(120);
    net.fleet.net.cut(addresses, near.address, true);
    SimApplicant holder = apply();
    while (holder.grant() == null && net.world.now() < 300 * ReplicaNetwork.SECOND) {
      net.world.runUntil(net.world.now() + ReplicaNetwork.MILLI);
    }
    net.cut(near, far, true);
    net.expectWithin(5, "it is connected", () -> holder.hasConnected);
    holder.kill();
    if (restarts) {
      near.kill(false);
      near.start();
    }

    net.fleet.net.cut(addresses, far.address, true);
    SimApplicant copy = applyAt(PresetOwner.SPARE_ENROLLER);
    net.run(8);
    assertThat(copy.grant()).isNull();
    net.cut(near, far, false);

    assertThat(refusalOf(copy)).hasMessageContaining("is in use by a device of enroller 'office'");
  }

  @Test
  void aDeviceEnrolsIfTheHubsNeedOverASecondToAskEachOther() {
    startNetwork();
    PresetEnrollers.approveAll(net.office);
    net.cut(net.office, net.hubs.get(1), true);
    net.run(120);
    net.fleet.net.shape(
        net.hubs.get(1).address, new SimNet.Uplink(Long.MAX_VALUE, 700 * ReplicaNetwork.MILLI));

    enrol();
  }

  @Test
  void aDeviceEnrolsWhileOneHubIsFrozen() {
    startNetwork();
    PresetEnrollers.approveAll(net.office);
    net.hubs.get(1).freeze(600 * ReplicaNetwork.SECOND);

    SimApplicant device = apply();

    // It takes 35 to 82 s, depending on the seed.
    net.expectWithin(90, "it is connected", () -> device.hasConnected);
  }

  @Test
  void theSecondMakesNoCodeThatADeviceOfTheFirstWouldMakeUseless() {
    startNetwork();
    PresetEnrollers.approveAll(net.office);
    enrol().kill();
    List<String> names = Stream.concat(
            IntStream.range(0, 1_200).mapToObj(number -> NAME + number), Stream.of(NAME))
        .toList();

    assertThat(codesOfSecond(names, false).cause())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'" + NAME + "' is in use by a device of enroller 'office'");
    assertThat(codesOfSecond(names, true).cause()).hasMessageContaining("suspend or remove");
    setState(MemberState.SUSPENDED);
    assertThat(codesOfSecond(names, false).cause()).hasMessageContaining("is reserved");

    SimApplicant replacement = PresetEnrollers.applicant(net.fleet, addresses++, NAME);
    replacement.configuration.set(
        "network.enrolCode", codesOfSecond(names, true).result().get(1_200));
    replacement.start();
    connected(replacement);
  }

  @Test
  void theSecondMakesNoCodeWhileNoHubSaysWhetherItsNameIsFree() {
    startNetwork();
    net.hubs.forEach(hub -> hub.kill(false));

    assertThat(codesOfSecond(List.of(NAME), false).cause())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("no hub has said");
  }

  private Future<List<String>> codesOfSecond(List<String> names, boolean replaces) {
    return net.call(
        net.instance,
        application -> application
            .peers
            .enroller()
            .createCodes(names, new CodeOptions().setReplacement(replaces)));
  }
}
