package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.List;
import java.util.stream.Stream;

/**
 * PR13 and PR15: in the end the network is whole again. Each machine that can run does, each kind of call succeeds,
 * and the hubs stop reporting lost redundancy. Without the last, a permanent warning would satisfy PR3 and PR6.
 */
final class RecoveryChecker {
  private final PresetFleet fleet;
  private final FleetMonitor monitor;
  private final ProgressChecker progress;

  RecoveryChecker(PresetFleet fleet, FleetMonitor monitor, ProgressChecker progress) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.progress = progress;
  }

  /** The calls that have not returned, or whose last try has failed, although a hub could serve them. */
  List<PublicationLedger.Call> unfinishedCalls() {
    return fleet.authors().stream()
        .flatMap(author -> Stream.of(PublicationLedger.Action.values())
            .map(action -> new PublicationLedger.Call(author, action)))
        .filter(call -> (isOpen(call) || fleet.ledger.failing.containsKey(call))
            && !progress.hubsFor(call).isEmpty())
        .toList();
  }

  boolean isRecovered() {
    return stoppedHosts().isEmpty() && unfinishedCalls().isEmpty() && !lacksRedundancy();
  }

  /** Call it when the faults and the load have long ended. */
  void checkEnd() {
    World world = fleet.world;
    stoppedHosts().forEach(host -> world.fail("PR13", host + " does not start"));
    for (PublicationLedger.Call call : unfinishedCalls()) {
      PublicationLedger.Failures failures = fleet.ledger.failing.get(call);
      world.fail(
          "PR13",
          "in the end, a " + call
              + (failures == null ? " hangs; " : " fails with " + failures.cause() + "; ")
              + fleet.describeFaults());
    }
    if (lacksRedundancy()) {
      world.fail(
          "PR15", "all hubs work and have the same groups, but report " + monitor.lastWarning());
    }
  }

  private static boolean isOpen(PublicationLedger.Call call) {
    PresetApplication application = call.host().application();
    return application != null && application.isOpen(call.action());
  }

  private List<PresetHost> stoppedHosts() {
    return fleet.hosts.stream()
        .filter(host -> !host.isRetired() && !host.isRemoved() && host.application() == null)
        .toList();
  }

  private boolean lacksRedundancy() {
    List<PresetHost> hubs = fleet.memberHubs();
    return hubs.size() > 1
        && hubs.stream()
            .allMatch(hub ->
                !hub.isRetired() && hub.runningGroups().equals(hubs.get(0).runningGroups()))
        && monitor.hasWarned(fleet.world.now() - 2 * SECOND, fleet.world.now())
        && !isFullOfDeadLetters(hubs);
  }

  /** The files of dead letters stay until an operator discards them, also if another hub has handled their messages. They may leave no room, and a warning about content is then right. */
  private boolean isFullOfDeadLetters(List<PresetHost> hubs) {
    ConsumerHistory group = fleet.ledger.firstGroup(PresetTopic.SCANS);
    List<Publication> letters = fleet.ledger.accepted.stream()
        .filter(item -> group != null && group.isDeadLetter(item))
        .filter(item -> hubs.stream().anyMatch(hub -> hub.disk.has(item)))
        .toList();
    long bytes = letters.stream().mapToLong(item -> item.size).sum();
    return monitor.lastWarning().contains("fetch the content of")
        && hubs.stream().anyMatch(hub -> bytes > hub.fileBytes / 4);
  }
}
