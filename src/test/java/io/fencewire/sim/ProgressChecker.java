package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.common.EnumNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * PR9 to PR13: work goes on whenever a working route and a working hub exist. It judges only after no machine
 * and no link has failed or returned for {@link #STEADY_NANOS}.
 */
final class ProgressChecker {
  /** Work that has not moved for so long is stalled. That is more than any documented failover takes. */
  static final long STEADY_NANOS = 100 * SECOND;

  private final PresetFleet fleet;
  private final DeliveryChecker deliveries;
  private final World world;
  private final Set<List<Object>> failed = new HashSet<>();

  ProgressChecker(PresetFleet fleet, DeliveryChecker deliveries) {
    this.fleet = fleet;
    this.deliveries = deliveries;
    this.world = fleet.world;
  }

  /** Call it every few seconds. */
  void tick() {
    long since = world.now() - STEADY_NANOS;
    if (fleet.changedAt() > since) {
      return;
    }
    for (ConsumerHistory consumer : fleet.ledger.consumers) {
      for (PresetHost author : fleet.hosts) {
        if (consumer.progressAt(author) < since) {
          checkDelivery(consumer, author, since);
        }
      }
    }
    fleet.ledger.failing.forEach((call, failures) -> {
      if (call.action() != PublicationLedger.Action.FLUSH
          && failures.lastAt() - Math.max(failures.firstAt(), fleet.changedAt()) > STEADY_NANOS) {
        checkCalls(call, failures);
      }
    });
  }

  /** The authors whose flush runs or has failed, although a hub could take all that they have. */
  List<PresetHost> unflushedAuthors() {
    return fleet.authors().stream()
        .filter(author -> {
          PresetApplication application = author.application();
          List<PresetHost> hubs = fleet.all(PresetHost.Kind.HUB).stream()
              .filter(hub -> fleet.reaches(author, hub) && emptiesOutboxes(hub))
              .toList();
          return application != null
              && (application.isFlushing() || fleet.ledger.failing.containsKey(flushOf(author)))
              && !hubs.isEmpty()
              && !mayBeFull(hubs, Set.of(PresetTopic.values()));
        })
        .toList();
  }

  private static PublicationLedger.Call flushOf(PresetHost author) {
    return new PublicationLedger.Call(author, PublicationLedger.Action.FLUSH);
  }

  /** Call it when the faults and the load have long ended. A flush may time out while a backlog moves, so it is judged only now. */
  void checkEnd() {
    for (PresetHost author : unflushedAuthors()) {
      PublicationLedger.Failures failures = fleet.ledger.failing.get(flushOf(author));
      world.fail(
          "PR13",
          author + " can't flush; " + fleet.describeFaults() + ": "
              + (failures == null ? "the call hangs" : failures.cause()));
    }
  }

  private void checkDelivery(ConsumerHistory consumer, PresetHost author, long since) {
    List<PresetHost> hubs = fleet.all(PresetHost.Kind.HUB).stream()
        .filter(hub -> fleet.reaches(author, hub) && serves(hub, consumer))
        .toList();
    List<Publication> open = hubs.isEmpty() ? List.of() : open(consumer, author);
    if (open.isEmpty() || open.get(0).acceptedAt() > since || isHeldBack(open, hubs)) {
      return;
    }
    // A consumer that has gone on to later messages has lost this one, which is another rule's
    // matter.
    Publication waiting = open.stream()
        .filter(item -> item.acceptedAt() <= since
            && item.acceptedAt() > consumer.newestAcceptance(author, fleet.ledger.accepted))
        .findFirst()
        .orElse(null);
    if (waiting != null
        && !isRefused(waiting, hubs)
        && failed.add(List.of(consumer, author, fleet.changedAt()))) {
      world.fail(
          consumer.device == null ? "PR9" : "PR10",
          "%s has got nothing of %s for %d s, although %s work and can be reached. It lacks %s; %s; %s"
              .formatted(
                  consumer,
                  author,
                  STEADY_NANOS / SECOND,
                  hubs,
                  waiting,
                  fleet.describeFaults(),
                  fleet.describeCopies(waiting)));
    }
  }

  private List<Publication> open(ConsumerHistory consumer, PresetHost author) {
    return fleet.ledger.accepted.stream()
        .filter(item -> item.author.equals(author) && deliveries.isOpen(consumer, item))
        .toList();
  }

  private boolean serves(PresetHost hub, ConsumerHistory consumer) {
    return consumer.device != null
        ? fleet.reaches(consumer.device, hub)
        : hub.runningGroups().contains(consumer.name)
            && fleet.all(PresetHost.Kind.INSTANCE).stream()
                .anyMatch(instance -> fleet.reaches(instance, hub));
  }

  /** A consumer waits for a message that only an absent hub has, in case that returns. */
  private static boolean isHeldBack(List<Publication> open, List<PresetHost> hubs) {
    return open.stream()
        .anyMatch(item -> !item.author.disk.hasReference(item)
            && hubs.stream().noneMatch(hub -> hub.disk.hasReference(item)));
  }

  /** Backpressure: a hub takes no more of a topic while one of its groups there is held back. */
  private boolean isRefused(Publication item, List<PresetHost> hubs) {
    return hubs.stream().noneMatch(hub -> hub.disk.hasReference(item))
        && mayBeFull(hubs, Set.of(item.topic));
  }

  private boolean mayBeFull(List<PresetHost> hubs, Set<PresetTopic> topics) {
    for (ConsumerHistory group : fleet.ledger.consumers) {
      if (group.device == null && topics.contains(group.topic)) {
        boolean isHeld =
            fleet.hosts.stream().anyMatch(author -> isHeldBack(open(group, author), hubs));
        // A hub keeps the content of dead letters.
        if (isHeld || (group.topic.hasFiles && group.hasDeadLetters())) {
          return true;
        }
      }
    }
    return false;
  }

  private void checkCalls(PublicationLedger.Call call, PublicationLedger.Failures failures) {
    boolean isRequest = call.action() == PublicationLedger.Action.REQUEST;
    List<PresetHost> hubs = fleet.all(PresetHost.Kind.HUB).stream()
        .filter(hub -> fleet.reaches(call.host(), hub)
            && (isRequest ? fleet.reaches(fleet.office(), hub) : emptiesOutboxes(hub)))
        .toList();
    PresetTopic topic = call.action() == PublicationLedger.Action.PUBLISH_FILE
        ? PresetTopic.SCANS
        : PresetTopic.ORDERS;
    if (!hubs.isEmpty()
        && (isRequest || !mayBeFull(hubs, Set.of(topic)))
        && failed.add(List.of(call, fleet.changedAt()))) {
      world.fail(
          isRequest ? "PR11" : "PR12",
          "each %s of %s has failed for %d s, although %s work and can be reached; %s: %s"
              .formatted(
                  EnumNames.of(call.action()),
                  call.host(),
                  STEADY_NANOS / SECOND,
                  hubs,
                  fleet.describeFaults(),
                  failures.cause()));
    }
  }

  /** Backpressure: only a hub that has every hub's groups, and an instance for them, empties an outbox for long. */
  private boolean emptiesOutboxes(PresetHost hub) {
    return fleet.memberHubs().stream()
            .allMatch(other -> hub.runningGroups().containsAll(other.runningGroups()))
        && fleet.all(PresetHost.Kind.INSTANCE).stream()
            .anyMatch(instance -> fleet.reaches(instance, hub))
        && fleet.hangingInstances.isEmpty();
  }
}
