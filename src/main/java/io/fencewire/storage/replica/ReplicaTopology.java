package io.fencewire.storage.replica;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows what kind of node this is, and how each replica relates to it. No other class of replication tests for an edge
 * node, a hub or a gateway. They ask here by purpose, so a new kind of node changes only these answers.
 */
public final class ReplicaTopology {
  private static final int SITE_DEVICES_MAX = 16_384;

  /** A replica that gets its messages through a hub, or gives them, is polled so rarely. */
  private static final long MIRRORED_POLL_MILLIS = 6 * 3_600_000;

  /** What this node is. */
  enum Kind {
    /** It carries every topic, and has no directory. */
    FULL_NODE,
    /** It carries every topic, and has a directory. */
    HUB,
    /** It carries some topics. A gateway is an edge node too. */
    EDGE_NODE,
    /** An edge node that has dialled a gateway. */
    DEVICE
  }

  /** What a replica is to this node. */
  enum Relation {
    /** Another JVM of this node. */
    OWN_JVM,
    /** A peer that carries every topic. With a directory it is a hub. */
    FULL_PEER,
    /** A peer without extensions. It is sent items, and has no store. */
    PLAIN_PEER,
    /** A peer that carries some topics: an edge node, a hub's gateway, or a gateway's device. */
    EDGE_PEER,
    /** A gateway of this device. */
    GATEWAY,
    /** A hub of that gateway. It is reached through it, or over a link that is in reserve. */
    GATEWAY_HUB,
    /** An edge node that is no peer. A peer of its own stores every topic. */
    FAR_EDGE,
    /** Any other replica that is no peer. */
    FAR_REPLICA
  }

  private final TaskScheduler clock;
  private final LinkView links;
  private final List<ReplicaState> replicas;
  private final BooleanSupplier hasFolder;

  // Edge nodes that read this node's catalog without a link, as a device behind a gateway does.
  private final Set<PeerId> siteDevices =
      Collections.newSetFromMap(new BoundedMap<>(SITE_DEVICES_MAX, true));
  private Map<PeerId, List<PeerId>> hubsByGateway = Map.of();
  private List<PeerId> gatewayHubs = List.of();
  private long gatewaysChangedAt;

  /** It reads the list of replicas, which its owner keeps current. */
  ReplicaTopology(
      TaskScheduler clock, LinkView links, List<ReplicaState> replicas, BooleanSupplier hasFolder) {
    this.clock = clock;
    this.links = links;
    this.replicas = replicas;
    this.hasFolder = hasFolder;
  }

  // Events.

  /** A link has begun, or one of its ends has other read rights. */
  void linkChanged(ReplicaState replica) {
    replica.linkKindKnown(!replica.isOwnJvm()
        && links.hasExtensions(replica.peer())
        && (isEdge() || links.filterOf(replica.peer()) != null));
  }

  /** Sets this device's gateways, with their hubs. Returns the hubs that are new. */
  List<PeerId> gatewaysChanged(Map<PeerId, List<PeerId>> present) {
    List<PeerId> before = gatewayHubs;
    hubsByGateway = present;
    gatewayHubs = present.values().stream().flatMap(List::stream).distinct().toList();
    gatewaysChangedAt = present.isEmpty() ? gatewaysChangedAt : clock.now();
    return gatewayHubs.stream().filter(hub -> !before.contains(hub)).toList();
  }

  /** An edge node reads this node's catalog. */
  public void listedByEdge(PeerId reader, boolean isConnected) {
    if (isConnected) {
      siteDevices.remove(reader);
    } else if (!isEdge()) {
      siteDevices.add(reader);
    }
  }

  // Kinds and relations.

  Kind kind() {
    if (links.filter() == null) {
      return hasFolder.getAsBoolean() ? Kind.HUB : Kind.FULL_NODE;
    }
    return hubsByGateway.isEmpty() ? Kind.EDGE_NODE : Kind.DEVICE;
  }

  Relation relation(ReplicaState replica) {
    PeerId peer = replica.peer();
    if (replica.isOwnJvm()) {
      return Relation.OWN_JVM;
    } else if (hubsByGateway.containsKey(peer)) {
      return Relation.GATEWAY;
    } else if (links.filterOf(peer) != null) {
      return Relation.EDGE_PEER;
    } else if (links.isUnused(peer) && links.prefersGateway()) {
      return Relation.GATEWAY_HUB;
    } else if (replica.isConnected()) {
      return links.hasExtensions(peer) ? Relation.FULL_PEER : Relation.PLAIN_PEER;
    } else if (gatewayHubs.contains(peer)) {
      return Relation.GATEWAY_HUB;
    }
    return replica.isMirrored() ? Relation.FAR_EDGE : Relation.FAR_REPLICA;
  }

  private boolean isEdge() {
    return switch (kind()) {
      case EDGE_NODE, DEVICE -> true;
      case FULL_NODE, HUB -> false;
    };
  }

  private Stream<ReplicaState> with(Relation... some) {
    List<Relation> wanted = List.of(some);
    return replicas.stream().filter(one -> wanted.contains(relation(one)));
  }

  // The way to the rest of the network.

  /** The stores that get all own messages. */
  public Stream<ReplicaState> upstream() {
    return with(Relation.FULL_PEER, Relation.PLAIN_PEER, Relation.GATEWAY, Relation.GATEWAY_HUB);
  }

  /** Whether this is an edge node of which a store upstream has a directory. */
  public boolean isStoredUpstream() {
    return isEdge() && upstream().anyMatch(one -> one.isPersistent());
  }

  /** Whether this JVM has a way to a hub, or is the hub of a peer that is no gateway. */
  public boolean hasUplink() {
    return isEdge()
        ? !gatewayHubs.isEmpty()
            || with(Relation.FULL_PEER, Relation.PLAIN_PEER)
                .anyMatch(one -> !one.isUnresponsive() && !links.isDownlink(one.peer()))
        : replicas.stream()
            .anyMatch(one -> one.isConnected() && !one.isUnresponsive() && !isDialledGateway(one));
  }

  /** Since when this device has gateways of which none has a hub; else {@link TaskScheduler#NEVER}. */
  long uplinkLostAt() {
    return kind() == Kind.DEVICE && gatewayHubs.isEmpty() ? gatewaysChangedAt : TaskScheduler.NEVER;
  }

  /** When the hubs of this device's gateways last changed; 0 if it never had a gateway. */
  long gatewaysChangedAt() {
    return gatewaysChangedAt;
  }

  /** Whether a node without peers may be one of a fleet, which a busy hub admits one by one. */
  boolean mayAwaitAdmission() {
    return isEdge();
  }

  // Catalogs.

  /** The topics of which this node reads a replica's catalog; null for all. A gateway takes all that its devices have. */
  @Nullable
  TopicFilter topicsToList(ReplicaState replica) {
    return links.isDownlink(replica.peer())
            && links.filterOf(replica.peer()) != null
            && !usesOtherGateway(replica)
        ? null
        : links.filter();
  }

  /** Whether this is a standby gateway of a replica, and so fetches nothing from it. */
  boolean usesOtherGateway(ReplicaState replica) {
    TopicFilter theirs = links.isDownlink(replica.peer()) ? links.filterOf(replica.peer()) : null;
    return theirs != null && theirs.isStandby();
  }

  /** The topics of which a peer wants notices; null for all. */
  public @Nullable TopicFilter topicsToNotify(PeerId peer) {
    return links.filterOf(peer);
  }

  /** Whether there may be thousands of peers like this one, so that each must cost little. */
  boolean isOfFleet(ReplicaState replica) {
    return switch (relation(replica)) {
      case EDGE_PEER, GATEWAY -> true;
      case OWN_JVM, FULL_PEER, PLAIN_PEER, GATEWAY_HUB, FAR_EDGE, FAR_REPLICA -> false;
    };
  }

  /** Whether its messages normally come through another store, so that a round need not list it. */
  boolean isRedundant(ReplicaState replica) {
    return replica.isMirrored() && !replica.isConnected();
  }

  /** Whether this node lists such replicas in the background. Edge nodes don't, or a fleet would connect pair by pair. */
  boolean listsRedundant() {
    return !isEdge();
  }

  /** The stores that each round lists although they are no peers: a gateway may be far behind its hubs. */
  List<ReplicaState> farRoundMembers() {
    return gatewayHubs.isEmpty() ? List.of() : with(Relation.GATEWAY_HUB).toList();
  }

  /** Whether a replica without a connection is worth polling now. Each poll costs a handshake. */
  boolean needsPoll(ReplicaState replica) {
    return !replica.catalog().isListed()
        || (clock.now() - replica.catalog().readSince() >= MIRRORED_POLL_MILLIS
            && copyHubs().isEmpty()
            && gatewayHubs.isEmpty())
        || !(replica.isMirrored() || isStoredUpstream() || uplinkLostAt() != TaskScheduler.NEVER);
  }

  /** Whether it may be dialled. The ends of an edge link reconnect by themselves, and a relay would only add load. */
  boolean mayDial(ReplicaState replica) {
    return replica.isDurable()
        && !replica.isOwnJvm()
        && (replica.isFound() || !replica.isEdgeLink());
  }

  // Notices.

  /** Whether the pushes and acknowledgements on a replica's link take the place of change notices. */
  public boolean isListedByGossip(ReplicaState replica) {
    return replica.isEdgeLink();
  }

  /** Whether a peer reads this catalog when an announced batch does not arrive, so that notices may be held back. */
  public boolean checksAnnouncements(PeerId peer) {
    return links.hasExtensions(peer) && links.filterOf(peer) == null;
  }

  /** Whether notices of live batches may be held back. An edge node must learn what a peer without a directory evicts. */
  public boolean mayHoldNotices() {
    return kind() != Kind.FULL_NODE;
  }

  /** Whether a peer gets this node's messages through another one, so that a prompt notice would only make it pull them too. */
  boolean isInReserve(PeerId peer) {
    return links.isUnused(peer);
  }

  // Pulls.

  /** Whether the directory keeps old batches that were fetched for a cursor. */
  boolean keepsHistory() {
    return !isEdge();
  }

  /** Whether a gateway fetches what this replica lists, so that the batches need to cross the uplink only once. */
  boolean isFetchedByGateway(ReplicaState replica) {
    return relation(replica) == Relation.GATEWAY_HUB && hasStoringGateway();
  }

  /** Whether a pull from this replica would cross the uplink of a device with failover. It meets many during an outage. */
  boolean isBeyondGateway(ReplicaState replica) {
    return links.prefersGateway() && !replica.isConnected();
  }

  /** Whether a replica's new batches may be queued for an uplink without being announced here. A pull would cross it again. */
  boolean mayQueueForUplink(ReplicaState replica) {
    TopicFilter theirs = links.filterOf(replica.peer());
    return isRedundant(replica)
        || forwardsForSite(replica)
        || (theirs != null && theirs.isStandby())
        || isHubOfThisGateway(replica);
  }

  boolean isHubOfThisGateway(ReplicaState replica) {
    return links.isGateway()
        && relation(replica) == Relation.FULL_PEER
        && !links.isDownlink(replica.peer());
  }

  private boolean hasStoringGateway() {
    return !hubsByGateway.isEmpty() && with(Relation.GATEWAY).anyMatch(one -> one.isPersistent());
  }

  /** Whether a replica passes on the messages of devices that are no peers of this hub. */
  boolean forwardsForSite(ReplicaState replica) {
    TopicFilter theirs = links.filterOf(replica.peer());
    return !isEdge() && theirs != null && (theirs.isOfSite() || theirs.isOfGateway());
  }

  private boolean isDialledGateway(ReplicaState replica) {
    TopicFilter theirs = links.filterOf(replica.peer());
    return theirs != null && theirs.isOfGateway();
  }

  // Holders.

  /** Whether a replica may know who has the batches that it lacks. */
  boolean mayNameHolders(ReplicaState replica) {
    boolean carriesAll = switch (relation(replica)) {
      case FULL_PEER, GATEWAY_HUB, FAR_REPLICA -> true;
      case OWN_JVM, PLAIN_PEER, EDGE_PEER, GATEWAY, FAR_EDGE -> false;
    };
    return carriesAll && !replica.isMemoryOnly();
  }

  /** Whether this node learns only from a replica of the batches beyond its catalog. Other nodes find those in a search. */
  boolean reliesOn(ReplicaState replica) {
    return isEdge()
        && (replica.isConnected()
            || relation(replica) == Relation.GATEWAY_HUB
            || leavesUplinksToSiblings());
  }

  /** Whether only this node's other JVMs can have a connection to a hub. They alone get its notices. */
  private boolean leavesUplinksToSiblings() {
    return with(Relation.OWN_JVM).anyMatch(ReplicaState::isConnected)
        && upstream().findAny().isEmpty();
  }

  /** The hubs to ask for batches that no replica lists. */
  List<ReplicaState> lookupTargets() {
    return Stream.concat(upstream().filter(this::mayNameHolders), unnamedHubs().stream())
        .filter(one -> one.origin() == ReplicaState.Origin.NODE && one.isUsable())
        .toList();
  }

  /** The hubs that are no peers, and that no hub names to this node. Hubs name each other only to edge nodes. */
  List<ReplicaState> unnamedHubs() {
    return with(Relation.FAR_REPLICA)
        .filter(one ->
            !isEdge() && !one.isDown() && one.isUsable() && mayDial(one) && mayNameHolders(one))
        .limit(ReplicaSet.PARTNERS_MAX)
        .toList();
  }

  /** Whether a node that asks this one for holders finds the other hubs by itself. */
  boolean findsHubs(PeerId asker) {
    return links.filterOf(asker) == null && !siteDevices.contains(asker);
  }

  /** Whether other nodes learn what a replica has only if this node names it. */
  boolean answersFor(ReplicaState replica) {
    return replica.isMirrored() || isOfFleet(replica);
  }

  /** Whether an author has to be asked itself: its gateway lists only what it has not evicted. */
  boolean isAskedDirectly(PeerId author) {
    return siteDevices.contains(author);
  }

  /** Whether a peer may have batches of other authors that no further peer has. */
  boolean mayForward(ReplicaState peer) {
    return relation(peer) != Relation.EDGE_PEER || forwardsForSite(peer);
  }

  /** Whether this node fetches from authors what their gateways have lost. */
  boolean repairsSites() {
    return kind() == Kind.HUB;
  }

  /** Whether this node has to offer the batches that no store upstream has. Other nodes are found by any search. */
  public boolean offersBatches() {
    return isEdge();
  }

  /**
   * Whether a store upstream names this node to the readers that need it.
   *
   * @param isReliable whether a hub, or a gateway that may have been discovered, is no stranger
   */
  public boolean isNamedUpstream(Predicate<ReplicaState> isReliable) {
    return (hasStoringGateway()
            && (!links.prefersGateway() || with(Relation.GATEWAY).allMatch(isReliable)))
        || copyHubs().stream().anyMatch(isReliable);
  }

  // Copies.

  /** The hubs among which an edge node chooses one for its messages. Any other node has none. */
  public List<ReplicaState> copyHubs() {
    return isEdge()
        ? with(Relation.FULL_PEER)
            .filter(one -> one.origin() == ReplicaState.Origin.NODE && one.isPersistent())
            .toList()
        : List.of();
  }

  /** Whether a replica is a connected device. Work about other nodes need not visit it. */
  boolean isConnectedDevice(ReplicaState replica) {
    return replica.isConnected() && relation(replica) == Relation.EDGE_PEER;
  }

  /** Whether a peer is among the first to be asked for a copy. */
  public boolean isFirstForCopies(ReplicaState replica) {
    return relation(replica) != Relation.EDGE_PEER;
  }

  /** Whether a node gets the batches of a topic, and so can have a copy. */
  public boolean receives(PeerId peer, String topic) {
    TopicFilter filter = links.filterOf(peer);
    return filter == null || (filter.matches(topic) && !links.isUnused(peer));
  }

  /** Whether it is not known yet which topics a new peer gets. A gateway gets none until the device has chosen one. */
  public boolean awaitsTopicsOf(PeerId peer) {
    return links.awaitsFilter(peer) || (links.isUnused(peer) && isCache(peer));
  }

  /** Whether a peer only caches own messages on their way to the {@link #storesBehindCaches}. */
  public boolean isCache(PeerId peer) {
    return hubsByGateway.containsKey(peer);
  }

  /** Whether a node carries every topic, and gets this node's messages directly or from its gateway. */
  public boolean isUpstreamHub(PeerId peer) {
    return gatewayHubs.contains(peer)
        || with(Relation.FULL_PEER, Relation.PLAIN_PEER, Relation.GATEWAY_HUB)
            .anyMatch(one -> one.peer().equals(peer) && !links.isDownlink(peer));
  }

  /** Whether one of these caches forwards to a node. */
  public boolean isBehindCache(PeerId peer, Predicate<PeerId> caches) {
    return hubsByGateway.entrySet().stream()
        .anyMatch(one -> caches.test(one.getKey()) && one.getValue().contains(peer));
  }

  /** The nodes to which those caches forward. */
  public List<PeerId> storesBehindCaches() {
    return gatewayHubs;
  }

  // Read rights.

  /** What the peers may read through which this node's topics must come. Empty if nothing restricts it. */
  public Map<PeerId, ReadScope> restrictedUplinks(boolean hasSiblings) {
    Map<PeerId, ReadScope> all = new LinkedHashMap<>(links.uplinkScopes());
    all.keySet().removeIf(peer -> hasFixedUplinks() ? !isCache(peer) : hasSiblings);
    return all.containsValue(ReadScope.ALL) ? Map.of() : all;
  }

  /** Whether no other uplink is to be expected. Beside any other peer, a hub may be about to connect. */
  public boolean hasFixedUplinks() {
    return kind() == Kind.DEVICE;
  }

  /** Whether a topic that the uplinks may not read will stay out of reach. A device with failover dials a hub for it. */
  public boolean isDenialFinal() {
    return hasFixedUplinks() && !links.prefersGateway();
  }

  /** Whether these uplinks forward nothing, so that this node is as good as alone. */
  public boolean forwardNothing(Set<PeerId> uplinks) {
    return !hasFixedUplinks() && uplinks.stream().allMatch(links::isConfiguredEdge);
  }

  /** Whether a topic that the uplinks may not read is a fault of the roles, and worth a warning. */
  public boolean expectsUplinkRights() {
    return kind() != Kind.EDGE_NODE;
  }

  /** Whether this device's gateways, if it has any, all have this property. */
  public boolean allFixedUplinks(Predicate<PeerId> test) {
    return hubsByGateway.keySet().stream().allMatch(test);
  }

  /** The topics that this node needs from its uplinks. */
  public TopicFilter neededTopics() {
    return Objects.requireNonNullElse(links.filter(), TopicFilter.ALL);
  }

  /** An uplink, as a message names it. */
  public String describe(PeerId uplink) {
    return (hasFixedUplinks() ? "gateway " : "peer ") + uplink.brief();
  }
}
