package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A whole network of nodes with presets, under a drawn mix of load, faults and an operator's actions. No case is scripted.
 * Its checks read the disks and what the applications saw. docs/internals/testing.md states the rules, PR1 to PR36.
 */
public final class PresetSchedule implements Schedule {
  /** A group may hold messages back before it goes on, and its backlog then needs time too. */
  private static final long SETTLE_NANOS = ProgressChecker.HOLD_NANOS + 180 * SECOND;

  @Override
  public String name() {
    return "presets";
  }

  @Override
  public @Nullable Violation run(Choices choices, Trace trace) {
    World world = new World(choices, trace);
    new Run(world).run();
    if (world.violation() == null && choices.oneIn(3)) {
      world = new World(choices, trace);
      new PresetCluster(world).run(PresetCluster.Fault.values()[choices.pick(4)]);
    }
    if (world.violation() == null) {
      world = new World(choices, trace);
      new PresetSensors(world).run();
    }
    if (world.violation() == null && choices.oneIn(3)) {
      world = new World(choices, trace);
      PresetEnrollers.Fault[] faults = PresetEnrollers.Fault.values();
      new PresetEnrollers(world).run(faults[choices.pick(faults.length)], choices.pick(600));
    }
    if (world.violation() == null) {
      world = new World(choices, trace);
      new PresetBridgeLease(world).run();
    }
    return world.violation();
  }

  /** The state of one schedule. */
  private static final class Run {
    private final World world;
    private final Choices choices;
    private final PresetFleet fleet;
    private final PresetLoad load;
    private final PresetFaults faults;
    private final PresetOperator operator;
    private final FleetMonitor monitor;
    private final DeliveryChecker deliveries;
    private final EvictionChecker evictions;
    private final ProgressChecker progress;
    private final RecoveryChecker recovery;
    private final DeviceListChecker devices;
    private final @Nullable EnrolmentChecker enrolments;
    private final List<Runnable> eachSecond;

    private Run(World world) {
      this.world = world;
      this.choices = world.choices();
      this.fleet = new PresetFleet(world, !choices.oneIn(5));
      fleet.heapBytes = choices.oneIn(3) ? 64 * 1024 : fleet.heapBytes;
      fleet.hasEnrollers = fleet.owner != null && choices.oneIn(2);
      boolean hasFiles = choices.oneIn(2);
      PresetLayout layout = new PresetLayout(fleet);
      layout.draw(hasFiles);
      this.load = new PresetLoad(fleet, hasFiles);
      this.faults = new PresetFaults(fleet, layout);
      this.operator = new PresetOperator(fleet, layout);
      this.monitor = new FleetMonitor(fleet);
      this.deliveries = new DeliveryChecker(fleet);
      this.evictions = new EvictionChecker(fleet);
      this.progress = new ProgressChecker(fleet, deliveries);
      this.recovery = new RecoveryChecker(fleet, monitor, progress);
      this.devices = new DeviceListChecker(fleet);
      this.enrolments = fleet.hasEnrollers ? new EnrolmentChecker(fleet) : null;
      this.eachSecond = List.of(
          monitor::tick,
          new FlushChecker(fleet)::tick,
          new OutboxChecker(fleet, monitor)::tick,
          new RedundancyChecker(fleet, monitor)::tick);
    }

    private void run() {
      tick(0);
      fleet.hosts.forEach(host -> world.after(choices.pick(2_000) * MILLI, host::start));
      pass(10);
      load.start();
      load.rush(20 * SECOND);
      pass(20);
      for (long rounds = choices.among(1, 2, 2, 3);
          rounds > 0 && world.violation() == null;
          rounds--) {
        round();
      }
      recover();
    }

    private void tick(long seconds) {
      eachSecond.forEach(Runnable::run);
      if (enrolments != null) {
        enrolments.tick(seconds);
      }
      if (seconds % 5 == 0) {
        deliveries.tick();
        evictions.tick();
        devices.tick();
        progress.tick();
      }
      world.after(SECOND, () -> tick(seconds + 1));
    }

    private void pass(long seconds) {
      world.runUntil(world.now() + seconds * SECOND);
    }

    /** Some faults and actions begin, one after the other. They last a short time, or long enough to show a stall. */
    private void round() {
      faults.backUp();
      if (!choices.oneIn(4)) {
        load.rush(choices.among(30, 50) * SECOND);
      }
      for (long steps = choices.among(1, 2, 3, 4); steps > 0; steps--) {
        world.runUntil(world.now() + choices.pick(10_000) * MILLI);
        faults.begin();
      }
      if (!choices.oneIn(3)) {
        pass(choices.among(1, 15));
        operator.act();
      }
      pass(choices.oneIn(2) ? ProgressChecker.STEADY_NANOS / SECOND + 40 : choices.among(10, 40));
      faults.repair(false);
      pass(choices.among(0, 10));
    }

    /** All that can return does. Then the load ends, each call must succeed again, and each consumer must account for everything. */
    private void recover() {
      world.note(755, () -> "the faults end");
      faults.repair(true);
      pass(15);
      long lastLoss =
          fleet.everyHub().mapToLong(hub -> hub.disk.replacedAt()).max().orElseThrow();
      world.runUntil(Math.max(world.now(), lastLoss + FlushChecker.NOTICE_NANOS + SECOND));
      operator.completeChanges();
      load.stop();
      long deadline = world.now() + SETTLE_NANOS;
      pass(5);
      while (world.violation() == null
          && world.now() < deadline
          && !(operator.isIdle() && recovery.isRecovered() && deliveries.debts().isEmpty())) {
        recovery.unfinishedCalls().stream()
            .filter(fleet.ledger.failing::containsKey)
            .forEach(load::repeat);
        pass(5);
      }
      deliveries.checkEnd();
      recovery.checkEnd();
      devices.checkEnd();
      if (enrolments != null) {
        enrolments.checkEnd();
      }
      if (deliveries.debts().isEmpty() && fleet.memberHubs().stream().allMatch(PresetHost::works)) {
        evictions.checkEmptyUploads();
        if (choices.oneIn(8)) {
          evictions.checkDeclinedFile();
        }
      }
      if (!operator.isIdle()) {
        world.fail("PR13", "the owner can't invite or remove a member; " + fleet.describeFaults());
      }
      world.note(
          755,
          () ->
              "the run ends with " + fleet.ledger.accepted.size() + " accepted messages and files");
    }
  }
}
