package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * PR9 to PR12: work goes on whenever a working route and a working hub exist. It judges only after no machine
 * and no link has failed or returned for {@link #STEADY_NANOS}.
 */
final class ProgressChecker {
  /** Work that has not moved for so long is stalled. That is three times the longest documented failover. */
  static final long STEADY_NANOS = 60 * SECOND;

  /** The ten minutes for which a group holds messages back, and the time to go on. */
  static final long HOLD_NANOS = 600 * SECOND + STEADY_NANOS;

  /** On a slow route, a rare request may time out each time while it makes its connection. So it is repeated for this long. */
  private static final long REPEAT_NANOS = 20 * SECOND;

  /** One author may fill half of a share of 1 MiB, less a message that does not fit. */
  private static final long FULL_SHARE_BYTES = 300_000;

  /** The rate of the slowest link that a fault leaves. */
  private static final long CRAWL_BYTES = 20_000;

  private final PresetFleet fleet;
  private final DeliveryChecker deliveries;
  private final World world;
  private final Set<List<Object>> failed = new HashSet<>();
  private final Map<List<Object>, Long> repeatedSince = new HashMap<>();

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
    // A flush may time out while a backlog moves, so it is judged only in the end.
    fleet.ledger.failing.forEach((call, failures) -> {
      if (call.action() != PublicationLedger.Action.FLUSH
          && failures.lastAt() - Math.max(failures.firstAt(), fleet.changedAt()) > STEADY_NANOS) {
        checkCalls(call, failures);
      }
    });
  }

  private void checkDelivery(ConsumerHistory consumer, PresetHost author, long since) {
    List<PresetHost> hubs = fleet.all(PresetHost.Kind.HUB).stream()
        .filter(hub -> serves(hub, consumer))
        .toList();
    List<Publication> open = hubs.isEmpty() ? List.of() : open(consumer, author);
    if (open.isEmpty() || open.get(0).acceptedAt() > since) {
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
        && sides(consumer, hubs).stream()
            .allMatch(side -> isAvailable(waiting, side)
                && !isRefused(waiting, side)
                && !isCatchingUpSlowly(waiting, side)
                && !isHeldBack(consumer, author, side))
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

  /** While the hubs of a group can't reach each other, its instances may all work for any one of them. */
  private List<List<PresetHost>> sides(ConsumerHistory consumer, List<PresetHost> hubs) {
    boolean isSplit = consumer.device == null
        && hubs.stream()
            .anyMatch(one ->
                hubs.stream().anyMatch(other -> fleet.net.isCut(one.address, other.address)));
    return isSplit ? hubs.stream().map(List::of).toList() : List.of(hubs);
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

  /** A consumer waits ten minutes for a message that only an absent machine has, in case that returns. While a hub or the author is absent, a group also waits for one that is handled, if its own hub can't know that. */
  private boolean isHeldBack(ConsumerHistory consumer, PresetHost author, List<PresetHost> hubs) {
    return world.now() < fleet.changedAt() + HOLD_NANOS
        && fleet.ledger.accepted.stream()
            .filter(item -> item.author.equals(author) && item.topic == consumer.topic)
            .anyMatch(item -> deliveries.isOpen(consumer, item)
                ? !isAvailable(item, hubs)
                : consumer.device == null
                    && isOutOfReach(item, hubs)
                    && (!hubs.containsAll(fleet.memberHubs())
                        || hubs.stream().noneMatch(hub -> fleet.reaches(author, hub))));
  }

  /** Whether its author can't supply it, and these hubs have not had it since their directories were last replaced. A full disk may also have kept a hub from saving what it has freed. */
  private boolean isOutOfReach(Publication item, List<PresetHost> hubs) {
    return !(item.author.disk.has(item)
            && hubs.stream().anyMatch(hub -> fleet.reaches(item.author, hub)))
        && hubs.stream()
            .allMatch(hub -> hub.disk.copies(item).stream()
                .allMatch(copy -> copy.until() <= hub.disk.replacedAt()
                    || (hub.hasHadFullDisk && !copy.isPresent())));
  }

  private boolean lacksOnlyConfirmation(PublicationLedger.Call flush) {
    PublicationLedger.Failures failures = fleet.ledger.failing.get(flush);
    return failures != null
        && String.valueOf(failures.cause()).contains("each message was acknowledged earlier");
  }

  private boolean isAvailable(Publication item, List<PresetHost> hubs) {
    // A file's reference may reach the hubs just before its author stops, and its content not.
    boolean isOnlyAtAbsentAuthor = item.author.disk.has(item)
        && hubs.stream().noneMatch(hub -> hub.disk.has(item) || fleet.reaches(item.author, hub));
    return !isOnlyAtAbsentAuthor
        && hubs.stream()
            .anyMatch(hub -> hub.disk.hasReference(item)
                || (item.author.disk.hasReference(item) && fleet.reaches(item.author, hub)));
  }

  /**
   * A new hub may get the group while it still fetches the author's earlier messages over a very slow link. If they were
   * lost with its disk, their gap waits for the repair of their log, for up to two minutes.
   */
  private boolean isCatchingUpSlowly(Publication waiting, List<PresetHost> hubs) {
    return hubs.stream()
        .filter(hub -> fleet.net.bytesPerSecond(hub.address) <= CRAWL_BYTES
            && hub.startedAt > world.now() - 3 * STEADY_NANOS)
        .anyMatch(hub -> fleet.ledger.accepted.stream()
            .anyMatch(item -> item.serial < waiting.serial
                && item.author.equals(waiting.author)
                && item.topic == waiting.topic
                && hub.disk.copies(item).stream().allMatch(DiskHistory.Copy::isLost)
                && (isAvailable(item, hubs) || !hub.disk.copies(item).isEmpty())));
  }

  /** Backpressure: a hub takes no more of a topic while its share is full. */
  private boolean isRefused(Publication item, List<PresetHost> hubs) {
    return hubs.stream().noneMatch(hub -> hub.disk.hasReference(item))
        && mayBeFull(hubs, item.topic);
  }

  /** A share may stay full of messages that are held back, or of the files of dead letters. */
  private boolean mayBeFull(List<PresetHost> hubs, PresetTopic topic) {
    long bytes = 0;
    for (ConsumerHistory group : fleet.ledger.consumers) {
      if (group.device == null && group.topic == topic) {
        List<PresetHost> held = fleet.hosts.stream()
            .filter(author -> isHeldBack(group, author, hubs))
            .toList();
        bytes += fleet.ledger.accepted.stream()
            .filter(item -> item.topic == topic
                && !group.needsNoData(item)
                && (held.contains(item.author) || group.isDoneWith(item)))
            .filter(item -> hubs.stream().anyMatch(hub -> hub.disk.has(item)))
            .mapToLong(item -> item.size)
            .sum();
      }
    }
    return bytes >= (topic.hasFiles ? 1 : FULL_SHARE_BYTES);
  }

  /** The hubs through which a call can succeed; none while backpressure may refuse it, or while a flush needs the word of an absent hub. */
  List<PresetHost> hubsFor(PublicationLedger.Call call) {
    boolean isRequest = call.action() == PublicationLedger.Action.REQUEST;
    List<PresetHost> hubs = fleet.all(PresetHost.Kind.HUB).stream()
        .filter(hub -> fleet.reaches(call.host(), hub)
            && (isRequest ? fleet.reaches(fleet.office(), hub) : emptiesOutboxes(hub)))
        .toList();
    boolean mayBeRefused = switch (call.action()) {
      case REQUEST -> false;
      case PUBLISH_MESSAGE -> mayBeFull(hubs, PresetTopic.ORDERS);
      case PUBLISH_FILE -> mayBeFull(hubs, PresetTopic.SCANS);
      case FLUSH ->
        mayBeFull(hubs, PresetTopic.ORDERS)
            || mayBeFull(hubs, PresetTopic.SCANS)
            || (!hubs.containsAll(fleet.memberHubs()) && lacksOnlyConfirmation(call));
    };
    return mayBeRefused ? List.of() : hubs;
  }

  private void checkCalls(PublicationLedger.Call call, PublicationLedger.Failures failures) {
    List<PresetHost> hubs = hubsFor(call);
    if (!hubs.isEmpty()
        && call.action() == PublicationLedger.Action.REQUEST
        && world.now()
            < repeatedSince.computeIfAbsent(List.of(call, failures.firstAt()), none -> world.now())
                + REPEAT_NANOS) {
      call.host().onApplication(PresetApplication::request);
    } else if (!hubs.isEmpty() && failed.add(List.of(call, fleet.changedAt()))) {
      world.fail(
          call.action() == PublicationLedger.Action.REQUEST ? "PR11" : "PR12",
          "each %s has failed for %d s, although %s work and can be reached; %s: %s"
              .formatted(
                  call, STEADY_NANOS / SECOND, hubs, fleet.describeFaults(), failures.cause()));
    }
  }

  /** Backpressure: only a hub that has every hub's groups, and an instance for them, empties an outbox for long. A hub with a new directory does not know the groups of an absent one. */
  private boolean emptiesOutboxes(PresetHost hub) {
    boolean isNew = hub.addedAt > 0 || hub.disk.replacedAt() >= 0;
    return (!isNew
            || fleet.memberHubs().stream()
                .allMatch(other -> other.equals(hub) || fleet.reaches(hub, other)))
        && fleet.memberHubs().stream()
            .allMatch(other -> hub.runningGroups().containsAll(other.runningGroups()))
        && fleet.all(PresetHost.Kind.INSTANCE).stream()
            .anyMatch(instance -> fleet.reaches(instance, hub))
        && fleet.hangingInstances.isEmpty();
  }
}
