package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.api.TopicPattern;
import io.fencewire.api.Topics;
import io.fencewire.bus.NodeBus;
import io.fencewire.monitor.DegradationProbe;
import io.vertx.core.buffer.Buffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/** What an operator's monitoring sees of the schedule {@code presets}: health, and the dead letters and gaps of the groups. */
final class FleetMonitor {
  /** A health check that takes longer counts as down, as in {@code Node.health}. */
  private static final long ANSWER_NANOS = 4 * SECOND;

  private static final int TICKS_PER_LISTING = 5;

  private final PresetFleet fleet;
  private final World world;
  private final Map<PresetHost, Health> health = new HashMap<>();
  private long ticks;
  private String lastWarning = "nothing";

  /** The health checks of one host. */
  private static final class Health {
    /** The ticks at which it has reported lost redundancy or no membership, or has not answered. */
    private final TreeSet<Long> warnedAt = new TreeSet<>();

    private long wellAt = -ANSWER_NANOS - 1;
    private boolean isWell;
  }

  FleetMonitor(PresetFleet fleet) {
    this.fleet = fleet;
    this.world = fleet.world;
  }

  /** Call it each second. */
  void tick() {
    ticks++;
    for (PresetHost hub : fleet.memberHubs()) {
      Health known = health.computeIfAbsent(hub, none -> new Health());
      PresetApplication application = hub.application();
      if (application == null || !known.isWell || world.now() - known.wellAt > ANSWER_NANOS) {
        known.warnedAt.add(world.now());
      }
      if (application != null) {
        application.run(() -> check(hub, application, known));
        if (ticks % TICKS_PER_LISTING == 0) {
          application.run(() -> list(hub, application));
        }
      }
    }
  }

  /** Whether a hub has reported lost redundancy in this time, or was down. */
  boolean hasWarned(long from, long until) {
    return health.values().stream()
        .anyMatch(known -> !known.warnedAt.subSet(from, true, until, true).isEmpty());
  }

  /** Runs the action unless an author reports lost redundancy now. One that is down runs it too. */
  void unlessAuthorWarns(PresetHost author, Runnable action) {
    PresetApplication application = author.application();
    if (application == null) {
      action.run();
      return;
    }
    application.run(() -> DegradationProbe.causes(
            new NodeBus(application.vertx(), author.toString()))
        .onComplete(end -> {
          if (end.failed() || !end.result().containsKey("redundancy")) {
            action.run();
          }
        }));
  }

  /** What a hub has last reported when it was not well. */
  String lastWarning() {
    return lastWarning;
  }

  private void check(PresetHost hub, PresetApplication application, Health known) {
    DegradationProbe.causes(new NodeBus(application.vertx(), hub.toString())).onSuccess(causes -> {
      boolean isWell = !causes.containsKey("redundancy") && !causes.containsKey("membership");
      if (isWell != known.isWell) {
        hub.note(() -> "its health has the causes " + causes);
      }
      lastWarning = isWell ? lastWarning : causes + " at " + hub;
      known.isWell = isWell;
      known.wellAt = world.now();
    });
  }

  /** A listing that fails is repeated with the next one. */
  private void list(PresetHost hub, PresetApplication application) {
    for (ConsumerHistory group : fleet.ledger.consumers) {
      if (group.device == null && hub.runningGroups().contains(group.name)) {
        Topics<Buffer> topics = application.peers.topics(TopicPattern.of(group.topic.pattern()));
        topics
            .reader(group.name)
            .deadLetters()
            .onSuccess(
                letters -> letters.forEach(letter -> group.deadLetter(letter.id(), world.now())));
        topics
            .skipped(group.name)
            .onSuccess(gaps -> gaps.forEach(gap -> group.gap(gap, world.now())));
      }
    }
  }
}
