package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.EnrolmentDecision;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import java.util.List;

/**
 * The part of the schedule {@code presets} with two enrollers for one prefix. The first fails at any step of an enrolment, and a second key
 * later asks for the same name. It checks PR30 and PR32.
 */
final class PresetEnrollers {
  private static final long FAILOVER_SECONDS = 60;

  /** What happens to the node of the first enroller. */
  enum Fault {
    KILL,
    FREEZE,
    CUT_LINKS,
    HUNG_DISK,
    FULL_DISK,
    /** It restarts, and its application sets no callback. */
    NO_CALLBACK
  }

  private final World world;
  private final PresetFleet fleet;
  private final PresetLayout layout;
  private final PresetHost first;
  private final PresetHost spare;
  private int addresses = 10;

  PresetEnrollers(World world) {
    this.world = world;
    this.fleet = new PresetFleet(world, true);
    fleet.hasEnrollers = true;
    fleet.hasSpareEnroller = true;
    this.layout = new PresetLayout(fleet);
    for (int address = 0; address < 2; address++) {
      layout
          .add(PresetHost.Kind.HUB, "hub" + address, address, null)
          .groups
          .add(PresetTopic.BILLING);
    }
    fleet.ledger.consumers.add(new ConsumerHistory(PresetTopic.BILLING, PresetTopic.ORDERS, null));
    this.first = layout.addHidden(PresetHost.Kind.OFFICE, "office", null);
    this.spare = layout.addHidden(PresetHost.Kind.INSTANCE, "instance", null);
  }

  /** Has the callback of a host's enroller give each device the name in its data. */
  static void approveAll(PresetHost host) {
    host.onApplication(application -> application
        .peers
        .enroller()
        .approveWith(request ->
            Future.succeededFuture(EnrolmentDecision.approve(request.data().toString()))));
  }

  /** A machine whose image names both enrollers, and which asks for this name. */
  static SimApplicant applicant(PresetFleet fleet, int address, String name) {
    SimApplicant applicant = new SimApplicant(fleet, address, null);
    applicant
        .configuration
        .set(
            "network.enrollers",
            new JsonArray(List.of(PresetOwner.ENROLLER, PresetOwner.SPARE_ENROLLER)))
        .set("network.enrolData", name);
    return applicant;
  }

  /** The fault begins so long after the start of the device. */
  void run(Fault fault, long delayMillis) {
    layout.configureAll();
    fleet.hosts.forEach(PresetHost::start);
    pass(30);
    List.of(first, spare).forEach(PresetEnrollers::approveAll);
    SimApplicant earlier = start("earlier");
    expectEnrolled(earlier, fault);
    SimApplicant device = start("device");
    world.runUntil(world.now() + delayMillis * MILLI);
    begin(fault);
    expectEnrolled(device, fault);
    pass(3);
    SimApplicant copyOfEarlier = start("earlier");
    pass(FAILOVER_SECONDS);
    expectNoGrant(copyOfEarlier);
    copyOfEarlier.kill();

    first.kill(false);
    first.hangDisk(false);
    first.fillDisk(false);
    cutLinks(false);
    first.start();
    pass(20);
    approveAll(first);
    SimApplicant copy = start("device");
    pass(20);
    expectNoGrant(copy);
  }

  private SimApplicant start(String name) {
    SimApplicant applicant = applicant(fleet, addresses++, PresetOwner.PREFIX + name);
    applicant.start();
    return applicant;
  }

  private void begin(Fault fault) {
    switch (fault) {
      case KILL -> first.kill(true);
      case FREEZE -> first.freeze(600 * SECOND);
      case CUT_LINKS -> cutLinks(true);
      case HUNG_DISK -> first.hangDisk(true);
      case FULL_DISK -> first.fillDisk(true);
      case NO_CALLBACK -> {
        first.kill(false);
        first.start();
      }
    }
  }

  private void cutLinks(boolean isCut) {
    fleet.everyHub().forEach(hub -> fleet.net.cut(first.address, hub.address, isCut));
  }

  private void expectEnrolled(SimApplicant device, Fault fault) {
    for (long left = FAILOVER_SECONDS; left > 0 && !device.hasConnected; left--) {
      pass(1);
    }
    if (!device.hasConnected && world.violation() == null) {
      world.fail(
          "PR32",
          device + " is not enrolled, although its second enroller works; the fault is " + fault);
    }
  }

  private void expectNoGrant(SimApplicant copy) {
    if (copy.grant() != null && world.violation() == null) {
      world.fail("PR30", "an enroller has granted a name that a device of another has: " + copy);
    }
  }

  private void pass(long seconds) {
    world.runUntil(world.now() + seconds * SECOND);
  }
}
