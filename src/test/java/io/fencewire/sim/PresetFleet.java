package io.fencewire.sim;

import io.fencewire.policy.HubRole;
import io.fencewire.protocol.identity.SigningIdentity;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The machines and links of the schedule {@code presets}, and which of them work now. */
final class PresetFleet {
  static final int ADDRESSES = 17;

  /** Only the first addresses can be dialled from everywhere. */
  static final int HUBS_MAX = 3;

  final World world;
  final SimNet net;
  final PublicationLedger ledger = new PublicationLedger();

  /** All that have ever existed. */
  final List<PresetHost> hosts = new ArrayList<>();

  /** Null in an open network. */
  final @Nullable PresetOwner owner;

  /** The instances whose handlers don't return. */
  final Set<PresetHost> hangingInstances = new HashSet<>();

  /** Whether the operator has begun a seek, or a change of the groups. */
  boolean hasMovedGroups;

  /** Whether the office publishes firmware, and the devices fetch it. */
  boolean hasFirmware;

  /** Whether the policy has format 3. The devices then have grants of an enroller, and the office runs another. */
  boolean hasEnrollers;

  /** Whether the only instance then runs a second enroller with the office's prefix. */
  boolean hasSpareEnroller;

  /** The limit of the grants of each of those two. */
  int grantsMax = PresetOwner.SERIAL_MAX;

  /** The heap of each node. With a tiny one, a few batches fill the budget for unverified ones. */
  long heapBytes = SimJvm.HEAP_BYTES;

  private long changedAt;
  private int keys;

  PresetFleet(World world, boolean isPrivate) {
    this(world, isPrivate, ADDRESSES);
  }

  PresetFleet(World world, boolean isPrivate, int addresses) {
    this.world = world;
    this.net = new SimNet(world, new Weather(world), addresses, 64 * 1024);
    net.hideFrom(HUBS_MAX);
    IntStream.range(0, addresses)
        .forEach(address -> net.shape(address, ReplicaNetwork.NORMAL_LINK));
    this.owner = isPrivate ? new PresetOwner(this, addresses - 1) : null;
  }

  SigningIdentity newIdentity() {
    return new ToyIdentity(keys++);
  }

  /** The hosts of this kind that may work again. */
  List<PresetHost> all(PresetHost.Kind kind) {
    return hosts.stream().filter(host -> host.kind == kind && !host.isRetired()).toList();
  }

  /** All hubs that have ever existed. */
  Stream<PresetHost> everyHub() {
    return hosts.stream().filter(host -> host.kind == PresetHost.Kind.HUB);
  }

  /** The hubs that the others wait for: also lost ones, until the owner removes them. */
  List<PresetHost> memberHubs() {
    return everyHub().filter(hub -> !hub.isRemoved()).toList();
  }

  /** The devices and the office, unless they are retired. */
  List<PresetHost> authors() {
    return Stream.concat(all(PresetHost.Kind.OFFICE).stream(), all(PresetHost.Kind.DEVICE).stream())
        .toList();
  }

  PresetHost office() {
    return all(PresetHost.Kind.OFFICE).get(0);
  }

  /** Whether another machine can do the work of this one for good. */
  boolean canDoWithout(PresetHost host) {
    return switch (host.kind) {
      case GATEWAY, STRANGER -> true;
      case OFFICE -> false;
      case HUB, DEVICE, INSTANCE ->
        all(host.kind).stream()
            .anyMatch(other -> !other.equals(host)
                && !other.isRemoved()
                && counts(other.groups, PresetTopic.ORDERS) == (host.kind == PresetHost.Kind.HUB));
    };
  }

  /** The value of the key {@code groups}. */
  JsonArray groupKeys(Collection<String> names, boolean isWide) {
    JsonArray groups = new JsonArray();
    for (String name : names) {
      JsonObject group = JsonObject.of(
          "name",
          name,
          "topic",
          PresetTopic.ofGroup(name).pattern().replace("/*", isWide ? "*" : "/*"),
          "maxAttempts",
          3,
          "backoff",
          "1s",
          "maxBackoff",
          "4s",
          "timeout",
          "20s");
      groups.add(
          owner == null
              ? group
                  .put("hubs", identities(PresetHost.Kind.HUB))
                  .put("instances", identities(PresetHost.Kind.INSTANCE))
              : group.put("hubRole", HubRole.USUAL_NAME));
    }
    return groups;
  }

  private JsonArray identities(PresetHost.Kind kind) {
    return new JsonArray(hosts.stream()
        .filter(host -> host.kind == kind)
        .map(host -> host.id().toString())
        .toList());
  }

  /** After a seek or a change of the groups, a loss on their topic breaks PR17 in place of its usual rule. */
  String ruleFor(PresetTopic topic, String usual) {
    return hasMovedGroups && topic == PresetTopic.ORDERS ? "PR17" : usual;
  }

  /** A machine or a link has failed or come back. */
  void changed() {
    changedAt = world.now();
  }

  /** When that last happened. */
  long changedAt() {
    return changedAt;
  }

  /** Whether both work, and a node can reach this hub: by itself, through its site's gateway, or through another hub. */
  boolean reaches(PresetHost node, PresetHost hub) {
    return dials(node, hub)
        || everyHub()
            .anyMatch(other -> !other.equals(hub) && dials(node, other) && isLinked(other, hub));
  }

  private boolean dials(PresetHost node, PresetHost hub) {
    return isLinked(node, hub)
        || all(PresetHost.Kind.GATEWAY).stream()
            .anyMatch(gateway -> Objects.equals(gateway.lan, node.lan)
                && isLinked(node, gateway)
                && isLinked(gateway, hub));
  }

  private boolean isLinked(PresetHost one, PresetHost other) {
    return one.works() && other.works() && !net.isCut(one.address, other.address);
  }

  /** Each stay of an accepted message or file on a hub's disk. */
  List<DiskHistory.Copy> hubCopies(Publication item) {
    return everyHub().flatMap(hub -> hub.disk.copies(item).stream()).toList();
  }

  /** Whether a hub with these groups counts for a topic: it has the group that the topic has had from the start. */
  boolean counts(Set<String> groups, PresetTopic topic) {
    ConsumerHistory group = ledger.firstGroup(topic);
    return group == null || groups.contains(group.name);
  }

  /**
   * Whether a hub must keep a message or a file. It keeps what its groups have yet to handle. Of the rest it
   * evicts what has arrived first, and declines what is older than all that it keeps.
   */
  boolean mustKeep(PresetHost hub, Publication item) {
    if (isNeededAt(hub, item)) {
      return true;
    }
    // A hub dates the files that it catches up on by its clock, so a step of that changes which are
    // the oldest.
    if (hub.disk.hasEvicted(item)
        || (item.topic.hasFiles
            && hub.hasHadWrongClock()
            && hub.disk.isFilled(PresetLayout.HUB_BYTES_MIN / 2))) {
      return false;
    }
    long olderBytes = 0;
    long newerBytes = 0;
    for (Publication other : ledger.accepted) {
      if (other.topic.hasFiles == item.topic.hasFiles && !isNeededAt(hub, other)) {
        // The share of a group frees its handled messages in no particular order.
        boolean isOfShare = item.topic == PresetTopic.ORDERS
            && other.topic == item.topic
            && counts(hub.runningGroups(), item.topic);
        if ((other.serial > item.serial || isOfShare) && hub.disk.hasEvicted(other)) {
          return false;
        }
        // A group has its own share of the space for messages, and each topic has one for files.
        boolean makesRoom = other.serial < item.serial
            && (other.topic == PresetTopic.ORDERS) == (item.topic == PresetTopic.ORDERS)
            && hub.disk.has(other)
            && hub.disk.copies(other).stream()
                .anyMatch(copy -> copy.isPresent() && copy.since() < item.acceptedAt())
            && (!item.topic.hasFiles
                || (other.topic == item.topic
                    && other.author.equals(item.author)
                    && (ledger.firstGroup(other.topic) == null || ledger.isDone(other))));
        olderBytes += makesRoom ? other.size : 0;
        newerBytes += other.serial > item.serial
                && other.topic == item.topic
                && other.author.equals(item.author)
                && hub.disk.has(other)
            ? other.size
            : 0;
      }
    }
    // A hub that catches up gives up a file if newer ones of its topic fill an equal share.
    if (item.topic.hasFiles
        && newerBytes > 0
        && newerBytes + item.size > hub.fileBytes / fileTopics()) {
      return false;
    }
    return olderBytes >= (item.topic.hasFiles ? item.size : 1)
        || !hub.disk.isFilled(PresetLayout.HUB_BYTES_MIN / 2);
  }

  private long fileTopics() {
    return ledger.accepted.stream()
        .filter(one -> one.topic.hasFiles)
        .map(one -> List.of(one.topic, one.author))
        .distinct()
        .count();
  }

  /** Whether a group of this hub has yet to handle it. */
  boolean isNeededAt(PresetHost hub, Publication item) {
    ConsumerHistory group = ledger.firstGroup(item.topic);
    return group != null && hub.runningGroups().contains(group.name) && !group.accountsFor(item);
  }

  /** Says which machines and links to hubs are broken now, for the text of a violation. */
  String describeFaults() {
    List<PresetHost> members = hosts.stream().filter(host -> !host.isRemoved()).toList();
    List<String> faults = new ArrayList<>(
        members.stream().map(PresetHost::fault).filter(text -> !text.isEmpty()).toList());
    for (PresetHost hub : memberHubs()) {
      List<PresetHost> cut =
          members.stream().filter(host -> net.isCut(hub.address, host.address)).toList();
      if (!cut.isEmpty()) {
        faults.add(hub + " can't reach " + cut);
      }
    }
    return "faults: " + faults;
  }

  /** Says which disks have had it, for the text of a violation. */
  String describeCopies(Publication item) {
    String messages = describe(item, disk -> disk.references(item));
    return item.topic.hasFiles
        ? "its content: " + describe(item, disk -> disk.contents(item)) + ". Its reference: "
            + messages
        : "copies: " + messages;
  }

  private String describe(Publication item, Function<DiskHistory, List<DiskHistory.Copy>> copies) {
    return hosts.stream()
        .flatMap(host -> copies.apply(host.disk).stream())
        .map(copy -> copy.host().kind == PresetHost.Kind.HUB && !counts(copy.groups(), item.topic)
            ? copy + " (without the group)"
            : copy.toString())
        .collect(Collectors.joining("; "));
  }
}
