package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.SECOND;

import io.fencewire.peer.MessageId;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** PR18 to PR21: which content a full store may evict, and when a fetch may report content as gone. */
final class EvictionChecker {
  /** Content that ends with its message leaves within this time of it. */
  private static final long SWEEP_NANOS = 10 * SECOND;

  /** Content that has come later may be in a cache, or the hub may have been catching up. */
  private static final long DELIVERY_NANOS = 10 * SECOND;

  /** No hub has room for such a file. */
  private static final int OVERSIZED_BYTES = 2_200_000;

  private final PresetFleet fleet;
  private final World world;
  private final Set<DiskHistory.Copy> judged = new HashSet<>();

  EvictionChecker(PresetFleet fleet) {
    this.fleet = fleet;
    this.world = fleet.world;
  }

  /** PR18: no hub has had the content from the start of a fetch until that reports it as gone. */
  void checkGone(PresetHost fetcher, ConsumerHistory consumer, MessageId id, long begunAt) {
    for (Publication item : fleet.ledger.accepted) {
      if (item.id().equals(id)
          && !item.author.isRemoved()
          && fleet.hubCopies(item).stream()
              .anyMatch(copy -> copy.isPresent()
                  && copy.since() < begunAt
                  && !copy.host().isRemoved()
                  && !isUnknown(copy.host(), fetcher))) {
        world.fail(
            "PR18", consumer + " is told that " + item + " is gone; " + fleet.describeCopies(item));
      }
    }
  }

  /** Without a role, a node knows of an absent hub only if it has met that since its start. */
  private boolean isUnknown(PresetHost hub, PresetHost fetcher) {
    return fleet.owner == null
        && !fleet.reaches(fetcher, hub)
        && !fleet.net.hasReached(fetcher.address, hub.address, fetcher.startedAt);
  }

  /** PR19: a hub evicts a file for another topic only while the file's topic is above its share. Call it every few seconds. */
  void tick() {
    List<Publication> files =
        fleet.ledger.accepted.stream().filter(item -> item.topic.hasFiles).toList();
    for (Publication item : files) {
      for (DiskHistory.Copy copy : fleet.hubCopies(item)) {
        if (copy.fate() == DiskHistory.Fate.DELETED
            && copy.until() < world.now() - SWEEP_NANOS
            && judged.add(copy)
            && isEviction(item, copy)
            && isWithinShare(item, copy)) {
          world.fail(
              "PR19",
              copy.host() + " has evicted " + item
                  + " for another topic, although its own was within its share; "
                  + fleet.describeCopies(item));
        }
      }
    }
  }

  private boolean isEviction(Publication item, DiskHistory.Copy copy) {
    PresetHost hub = copy.host();
    return copy.since() < item.acceptedAt() + DELIVERY_NANOS
        && hub.disk.contents(item).stream()
            .anyMatch(stay -> stay.fate() == DiskHistory.Fate.DELETED)
        && hub.disk.hasReference(item)
        && hub.disk.replacedAt() < 0
        && !hub.hasHadFullDisk
        && !item.author.isRemoved();
  }

  /** One file may take half of the store, and the topics share the rest. A topic also makes room for its own next file. */
  private boolean isWithinShare(Publication item, DiskHistory.Copy copy) {
    PresetHost hub = copy.host();
    List<Publication> begun = fleet.ledger.all().stream()
        .filter(one -> one.topic.hasFiles && one.begunAt <= copy.until())
        .toList();
    long bytes = 0;
    for (Publication one : begun) {
      if (topicOf(one).equals(topicOf(item))) {
        List<DiskHistory.Copy> stays = hub.disk.contents(one);
        if (stays.isEmpty() || stays.stream().anyMatch(stay -> stay.since() >= copy.until())) {
          return false;
        }
        bytes += stays.stream().anyMatch(stay -> stay.until() >= copy.until()) ? one.size : 0;
      }
    }
    return bytes
        <= hub.fileBytes
            / 2
            / begun.stream().map(EvictionChecker::topicOf).distinct().count();
  }

  private static String topicOf(Publication item) {
    return item.topic.of(item.author.member);
  }

  /** PR20: an upload that sends no byte deletes no file. Call it when nothing else is published or fetched. */
  void checkEmptyUploads() {
    List<Publication> stored = fleet.ledger.accepted.stream()
        .filter(item -> item.topic.hasFiles && item.author.disk.has(item) && !mayFetch(item.author))
        .toList();
    List<PresetHost> authors =
        stored.stream().map(item -> item.author).distinct().toList();
    for (PresetHost author : authors) {
      PresetTopic topic =
          author.kind == PresetHost.Kind.OFFICE ? PresetTopic.FIRMWARE : PresetTopic.VIDEOS;
      author.onApplication(application -> application.announceFile(topic, author.fileBytes / 2));
    }
    world.runUntil(world.now() + (authors.isEmpty() ? 0 : 2 * SECOND));
    stored.stream()
        .filter(item -> item.author.disk.hasReference(item)
            && !item.author.disk.has(item)
            && !item.author.isRemoved())
        .findFirst()
        .ifPresent(item -> world.fail(
            "PR20",
            "an upload without a byte has deleted " + item + "; " + fleet.describeCopies(item)));
  }

  /** PR21: a file that all hubs decline does not keep the outbox full. Call it last, because it gives a device a larger store than any hub has. */
  void checkDeclinedFile() {
    PresetHost device = fleet.all(PresetHost.Kind.DEVICE).get(0);
    if (!device.works()) {
      return;
    }
    device.fileBytes = 2L * OVERSIZED_BYTES - 1;
    device.configuration.set("files.maxBytes", device.fileBytes);
    device.stop(device::start);
    for (int number = 1; number <= 2; number++) {
      world.runUntil(world.now() + (number == 1 ? 15 * SECOND : ProgressChecker.STEADY_NANOS));
      byte[] content = new byte[OVERSIZED_BYTES];
      Arrays.fill(content, (byte) -number);
      device.onApplication(application -> application
          .publishUnlisted(PresetTopic.VIDEOS, content)
          .onFailure(problem -> world.fail(
              "PR21",
              device + " has only files that the hubs have taken or declined, but can't publish: "
                  + problem)));
    }
    world.runUntil(world.now() + 5 * SECOND);
  }

  /** A fetch of firmware may evict files too. */
  private boolean mayFetch(PresetHost host) {
    return fleet.ledger.consumers.stream()
        .filter(reader -> host.equals(reader.device) && reader.topic == PresetTopic.FIRMWARE)
        .anyMatch(reader -> fleet.ledger.accepted.stream()
            .anyMatch(item -> item.topic == reader.topic && !reader.accountsFor(item)));
  }
}
