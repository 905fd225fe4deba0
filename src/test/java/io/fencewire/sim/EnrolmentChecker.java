package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.CodeOptions;
import io.fencewire.protocol.identity.SigningIdentity;
import io.fencewire.protocol.wire.Issuer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Three more machines of the schedule {@code presets}, which apply to the office's enroller and are killed at any step. Two race for one code.
 * The third asks the callback for a name, with any prefix, or has a grant that the policy forbids. It checks PR30 to PR32.
 */
final class EnrolmentChecker {
  private static final String RACED = "a";

  private final PresetFleet fleet;
  private final World world;
  private final List<SimApplicant> racers;
  private final SimApplicant third;
  private final String thirdName;
  private @Nullable PresetApplication approver;
  private boolean hasCode;
  private boolean asksBeyondPrefix;

  EnrolmentChecker(PresetFleet fleet) {
    this.fleet = fleet;
    this.world = fleet.world;
    int first = PresetFleet.ADDRESSES - 4;
    this.racers =
        List.of(new SimApplicant(fleet, first, null), new SimApplicant(fleet, first + 1, null));
    this.third = new SimApplicant(fleet, first + 2, null);
    this.thirdName = world.choices().oneIn(2) ? RACED : "c";
    third
        .configuration
        .set("network.enrollers", PresetOwner.ENROLLER)
        .set("network.enrolData", PresetOwner.PREFIX + thirdName);
    SigningIdentity key = PresetOwner.ENROLLER_KEY;
    switch (world.choices().pick(6)) {
      case 0 -> third.forge(key, new Issuer(key.peerId(), 9, 1, "too/deep"));
      case 1 -> third.forge(key, new Issuer(key.peerId(), PresetOwner.SERIAL_MAX + 1, 1, "late"));
      case 2 -> {
        asksBeyondPrefix = true;
        third.configuration.set("network.enrolData", "x/" + thirdName);
      }
      default -> {}
    }
  }

  private Stream<SimApplicant> all() {
    return Stream.concat(racers.stream(), Stream.of(third));
  }

  private boolean hasLostLedger() {
    return fleet.office().disk.replacedAt() >= 0;
  }

  /** Call it every second. */
  void tick(long seconds) {
    PresetApplication office = fleet.office().application();
    if (office != null && !office.equals(approver)) {
      approver = office;
      PresetEnrollers.approveAll(fleet.office());
    }
    if (office != null && !hasCode && seconds % 10 == 5) {
      office.run(() -> office
          .peers
          .enroller()
          .createCodes(
              List.of(PresetOwner.PREFIX + RACED),
              new CodeOptions().setLifetime(Duration.ofDays(36_500)))
          .onSuccess(codes -> world.after(
              world.choices().among(0, 0, 30, 60) * SECOND, () -> begin(codes.get(0)))));
    }
    check();
  }

  private void begin(String code) {
    if (!hasCode) {
      hasCode = true;
      racers.forEach(racer -> racer.configuration.set("network.enrolCode", code));
      all().forEach(applicant -> startAndKill(applicant, world.choices().pick(4)));
    }
  }

  private void startAndKill(SimApplicant applicant, int kills) {
    applicant.start();
    if (kills > 0) {
      world.after(world.choices().pick(1_500) * MILLI, () -> {
        applicant.kill();
        world.after(SECOND, () -> startAndKill(applicant, kills - 1));
      });
    }
  }

  private void check() {
    if (third.forgedGrant != null && third.hasConnected) {
      world.fail("PR31", "a member has admitted " + third + ", which its enroller may not grant");
    }
    if (asksBeyondPrefix && third.grant() != null) {
      world.fail("PR31", third + " has a grant, although its name has another prefix");
    }
    Set<Object> seen = new HashSet<>();
    for (SimApplicant applicant : all().filter(one -> one.forgedGrant == null).toList()) {
      Issuer grant = applicant.grant();
      if (grant == null
          ? applicant.hasConnected
          : !grant.name().equals(applicant.equals(third) ? thirdName : RACED)) {
        world.fail(
            "PR31",
            applicant + " has a connection without a grant, or another name than it was given");
      }
      if (grant != null
          && (!seen.add(grant.serial()) || !seen.add(grant.name()))
          && !hasLostLedger()) {
        world.fail(
            "PR30", "an enroller has granted a serial or a name twice: " + all().toList());
      }
    }
  }

  private boolean isDone() {
    return all().anyMatch(one -> isEnrolledAs(one, RACED))
        && (third.forgedGrant != null
            || asksBeyondPrefix
            || all().anyMatch(one -> isEnrolledAs(one, thirdName)));
  }

  private static boolean isEnrolledAs(SimApplicant applicant, String name) {
    Issuer grant = applicant.grant();
    return grant != null && grant.name().equals(name) && applicant.hasConnected;
  }

  /** Call it when all faults have long been over. An enroller without any grant waits for every hub. */
  void checkEnd() {
    if (!hasCode
        || hasLostLedger()
        || !fleet.office().works()
        || !fleet.memberHubs().stream().allMatch(PresetHost::works)) {
      return;
    }
    for (int round = 0; round < 30 && !isDone(); round++) {
      world.runUntil(world.now() + 5 * SECOND);
    }
    if (!isDone() && world.violation() == null) {
      world.fail(
          "PR32",
          "a device is not enrolled, although its enroller works: " + all().toList() + "; "
              + fleet.describeFaults());
    }
  }
}
