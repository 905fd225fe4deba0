package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.CatalogPage;
import io.fencewire.bus.message.SyncMessage.HolderReply;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The known stores: peers, the node's other JVMs, and replicas that are reached on demand. */
public final class ReplicaSet {
  /** Replicas without a connection that are remembered. */
  private static final int FAR_MAX = 64;

  /** Edge nodes that are remembered beside those, because cursors need their own logs. */
  static final int AUTHORS_MAX = HolderReply.HOLDERS_MAX - 1;

  static final String TOO_MANY_AUTHORS = "more than " + AUTHORS_MAX
      + " edge nodes have messages that their peers lack; some of them are not read";

  /** The limit of replicas in one round. The others wait for the rotation. */
  public static final int PARTNERS_MAX = 16;

  /** Redundant edge nodes that are listed at a time, or asked about another author's hole. */
  static final int REDUNDANT_MAX = 3;

  // Listed ranges in the index: of one replica at least and at most, and of all.
  private static final int RANGES_MIN = 8_192;
  private static final int RANGES_MAX = 524_288;
  private static final int TOTAL_RANGES_MAX = 4 * RANGES_MAX;

  /** Any replica may list so many ranges. */
  static final int RANGES_OF_ANY = RANGES_MIN * FAR_MAX / AUTHORS_MAX;

  private static final int VISITS_PER_MILLI = 8;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final GossipView gossip;
  private final ReplicaTopology topology;
  private final ReplicaReputation total = new ReplicaReputation();
  private final Map<ReplicaAddress, ReplicaState> byAddress = new HashMap<>();
  private final List<ReplicaState> all = new ArrayList<>();
  // All but the connected edge nodes, of which there may be thousands. Those leave it when it is
  // next read.
  private final Set<ReplicaState> beyondEdge = new LinkedHashSet<>();
  private final Set<ReplicaState> siblings = new LinkedHashSet<>(); // those that are connected
  private final List<TaskScheduler.Task> listeners = new ArrayList<>();
  private final Set<PeerId> authors =
      Collections.newSetFromMap(new BoundedMap<>(AUTHORS_MAX, true));
  private final Set<PeerId> configured = Collections.newSetFromMap(new BoundedMap<>(FAR_MAX, true));
  private BiConsumer<ReplicaState, LogIndex> onListed = (replica, log) -> {};
  private List<PeerId> atConfiguredAddresses = List.of();
  private boolean hasIgnoredOffer;
  private int links;
  private long aloneSince;
  private long peerLeftAt;
  private long busyPeerAt = TaskScheduler.NEVER;
  private boolean hasDialFailed;
  private long cutOffEmptyTick;
  private long firstLinkAt;
  private long lastLinkAt;
  private boolean isActive;

  public ReplicaSet(TaskScheduler clock, LocalStore store, GossipView gossip) {
    this.clock = clock;
    this.gossip = gossip;
    this.topology = new ReplicaTopology(clock, gossip.links(), all, store::hasFolder);
    this.store = store;
  }

  public ReplicaTopology topology() {
    return topology;
  }

  /** Runs a task after each change of a replica's state. */
  public TaskScheduler.Task onChange(Runnable action) {
    TaskScheduler.Task task = clock.task(action);
    listeners.add(task);
    return task;
  }

  /** The listeners visit all replicas. With many, the changes of a moment share one visit. */
  public void changed() {
    long delay = all.size() / VISITS_PER_MILLI;
    listeners.forEach(
        all.size() < 2 * FAR_MAX ? TaskScheduler.Task::soon : task -> task.after(delay));
  }

  /** Whether the node stores or reads history. If not, it only answers. */
  public boolean isActive() {
    return isActive;
  }

  public void setActive(boolean active) {
    if (isActive != active) {
      isActive = active;
      changed();
    }
  }

  public List<ReplicaState> all() {
    return all;
  }

  /** All but the connected edge nodes. It costs nothing for a hub's fleet. */
  List<ReplicaState> beyondEdge() {
    beyondEdge.removeIf(topology::isConnectedDevice);
    return List.copyOf(beyondEdge);
  }

  /** A link has begun, or one of its ends has other read rights. */
  public void linkChanged(ReplicaState replica) {
    topology.linkChanged(replica);
    mayHaveLeftEdge(replica);
  }

  private void mayHaveLeftEdge(ReplicaState replica) {
    beyondEdge.add(replica);
    beyondEdge.addAll(replica.secondaries());
  }

  public boolean hasLinks() {
    return links > 0;
  }

  public boolean hasResponsiveLinks() {
    return all.stream().anyMatch(one -> one.isConnected() && !one.isUnresponsive());
  }

  public void setResponsive(ReplicaAddress address, boolean isResponsive) {
    obtain(address).responsivenessChanged(isResponsive);
    changed();
  }

  public boolean hasSiblings() {
    return !siblings.isEmpty();
  }

  public boolean isConnected(ReplicaAddress address) {
    ReplicaState known = byAddress.get(address);
    return known != null && known.isConnected();
  }

  /** The store of a connected peer, or null. */
  public @Nullable ReplicaState peer(ReplicaAddress address) {
    return isConnected(address) ? byAddress.get(address) : null;
  }

  /** A known store, or null. */
  @Nullable
  ReplicaState find(ReplicaAddress address) {
    return byAddress.get(address);
  }

  /** When this node last got its first link, or this device a way to its hubs. */
  long onlineSince() {
    return Math.max(firstLinkAt, topology.gatewaysChangedAt());
  }

  /** These peers are in the configuration. */
  public void configured(List<PeerId> peers) {
    atConfiguredAddresses = peers;
    if (configured.addAll(peers)) {
      changed();
    }
  }

  /** The nodes that were last met at the configured addresses, if they store every topic in a directory. */
  public List<PeerId> configuredHubs() {
    return atConfiguredAddresses.stream()
        .filter(peer -> {
          ReplicaState replica = find(new ReplicaAddress(peer, ""));
          return replica != null && replica.isPersistent();
        })
        .toList();
  }

  public boolean isConfigured(PeerId peer) {
    return configured.contains(peer);
  }

  /** Whether a node is no stranger: it is a member, or in the configuration. */
  public boolean isKnown(PeerId peer) {
    return isConfigured(peer)
        || (!Authorizer.OPEN.equals(gossip.authorizer()) && !gossip.isExpelled(peer));
  }

  public void dialFailed(boolean mayBeBusy) {
    hasDialFailed = true;
    if (mayBeBusy && isEmptyInFleet()) {
      busyPeerAt = clock.now();
    }
  }

  /** Whether a hub was too busy for this node, or its first dial has no result yet. */
  boolean awaitsAdmission(boolean isDialing) {
    return busyPeerAt >= aloneSince
        || (isDialing && !hasDialFailed && aloneSince == 0 && isEmptyInFleet());
  }

  /** A load balancer without a hub looks busy too. So only a device with nothing to show waits longer. */
  private boolean isEmptyInFleet() {
    return topology.mayAwaitAdmission()
        && store.logs().stream()
            .allMatch(log -> log.sequence() == 0 // only others list it
                || store.isOwn(log)
                || TopicMessage.isInternal(log.topic().name));
  }

  /** Whether this edge node has lost its last link after this tick, before any message had come. */
  public boolean wasCutOffEmptyAfter(long tick) {
    return cutOffEmptyTick > tick;
  }

  public CompletenessPolicy.Links links() {
    return new CompletenessPolicy.Links(
        links, firstLinkAt, lastLinkAt, aloneSince, clock.resumedAt(), topology.uplinkLostAt());
  }

  /** The same without the links to this node's other JVMs, which don't show that another node can be reached. */
  public CompletenessPolicy.Links peerLinks() {
    return new CompletenessPolicy.Links(
        links - siblings.size(),
        firstLinkAt,
        lastLinkAt,
        Math.max(aloneSince, peerLeftAt),
        clock.resumedAt(),
        topology.uplinkLostAt());
  }

  /** Whether a request may be sent to it, once its backoff is over. */
  boolean mayAsk(ReplicaState replica) {
    return isActive
        && replica.isUsable()
        && (replica.isConnected() || (links > 0 && topology.mayDial(replica)));
  }

  /** Whether the first catalog of a reachable replica is still to come. */
  public boolean hasUnlisted() {
    return all.stream()
        .anyMatch(one -> !one.catalog().isListed()
            && !one.isDown()
            && one.isTrusted()
            && !topology.isRedundant(one));
  }

  /** Whether a replica has offered itself, has never answered, and is out of reach. Nobody knows what it has. */
  public boolean hasUnreachedOffer() {
    return all.stream()
        .anyMatch(one -> one.isFound()
            && one.isDown()
            && one.isActive()
            && !one.isExpelled()
            && !one.catalog().wasEverListed()
            && !topology.isRedundant(one));
  }

  /** Whether a peer is connected whose memory only gossip can tell. */
  boolean hasGossipOnlyPeer() {
    return all.stream().anyMatch(one -> one.isConnected() && !one.isTrusted());
  }

  public void connected(ReplicaAddress address, boolean canSync) {
    ReplicaState replica = obtain(address);
    firstLinkAt = links == 0 ? clock.now() : firstLinkAt;
    lastLinkAt = clock.now();
    links++;
    replica.connected(canSync);
    linkChanged(replica);
    if (address.isOwnJvm()) { // a JVM that restarts has a new address
      siblings.add(replica);
      all.stream()
          .filter(one -> one.isOwnJvm() && !one.isConnected())
          .forEach(ReplicaState::retired);
    }
    changed();
  }

  public void disconnected(ReplicaAddress address) {
    links--;
    obtain(address).disconnected();
    mayHaveLeftEdge(obtain(address));
    siblings.removeIf(one -> !one.isConnected());
    peerLeftAt = address.isOwnJvm() ? peerLeftAt : clock.now();
    if (links == 0) {
      aloneSince = Math.max(1, clock.now());
      cutOffEmptyTick = isEmptyInFleet() ? clock.tick() : cutOffEmptyTick;
      all.forEach(ReplicaState::lost);
    } else if (!isConnected(address) && topology.storesBehindCaches().contains(address.peer())) {
      found(
          address, true,
          false); // the device has returned to its gateway, and rounds still need this hub
    }
    trim();
    changed();
  }

  /** The policy has changed. Returns whether it has removed a replica's node, or admitted it again. */
  public boolean updateExpelled() {
    boolean hasChanged = false;
    for (ReplicaState replica : all) {
      boolean isExpelled = !replica.isOwnJvm() && gossip.isExpelled(replica.peer());
      hasChanged |= isExpelled != replica.isExpelled();
      replica.membershipChanged(isExpelled);
    }
    if (hasChanged) {
      changed();
    }
    return hasChanged;
  }

  /** A replica has offered itself outside a search of this node's cursors. */
  public void offered(ReplicaFound offer) {
    ReplicaAddress address = new ReplicaAddress(offer.peer(), "");
    switch (offer.kind()) {
      case REPLICA -> found(address, false, false);
      case AUTHOR -> foundAuthor(offer.peer(), offer.revision());
      case REDUNDANT -> foundRedundant(address, false);
    }
  }

  /**
   * Remembers an edge author, and lists it again if its offer has a new revision. No other replica
   * has its logs, so none displaces it.
   */
  ReplicaState foundAuthor(PeerId peer, String revision) {
    authors.add(peer);
    ReplicaState replica = obtain(new ReplicaAddress(peer, ""));
    return found(replica.address(), replica.offered(revision), false);
  }

  /** Whether an edge node has offered itself that only a search adds to a round. */
  boolean hasEdgeOffers() {
    return hasIgnoredOffer
        || all.stream().anyMatch(one -> one.isFound() && topology.isRedundant(one));
  }

  /**
   * A search has named a replica, or it has announced itself.
   *
   * @param isDue whether to list it now, however recent its last listing is
   */
  public ReplicaState found(ReplicaAddress address, boolean isDue, boolean isRedundant) {
    ReplicaState replica = obtain(address);
    replica.found(isRedundant);
    boolean hasSlot = isDue
        || beyondEdge().stream()
                .filter(one -> !one.isConnected() && !one.isDown())
                .count()
            < PARTNERS_MAX;
    if (links > 0 && !replica.isConnected() && hasSlot && (isDue || topology.needsPoll(replica))) {
      if (replica.isDown()) {
        replica.met();
      }
      replica.catalog().requested();
    }
    trim();
    changed();
    return replica;
  }

  /** Reads the catalogs of all stores of a node that has just answered. Returns the state of its first store. */
  public ReplicaState relist(PeerId peer) {
    ReplicaState replica = found(new ReplicaAddress(peer, ""), true, false);
    replica.catalog().requested();
    replica.secondaries().forEach(one -> one.catalog().requested());
    return replica;
  }

  /** Sets what is told of each log for which a replica's catalog has a new entry. */
  public void onListed(BiConsumer<ReplicaState, LogIndex> listener) {
    onListed = listener;
  }

  void listed(ReplicaState replica, LogIndex log) {
    onListed.accept(replica, log);
  }

  /**
   * An edge node has offered what no cursor needs. A few are listed at a time, and the others in the rotation.
   */
  void foundRedundant(ReplicaAddress address, boolean isSearched) {
    if (!topology.listsRedundant()) {
      hasIgnoredOffer = true;
      return;
    }
    obtain(address).found(true);
    long busy = all.stream()
        .filter(one -> topology.isRedundant(one)
            && (one.catalog().isReading() || (one.catalog().isRequested() && !one.isDown())))
        .count();
    if (busy < REDUNDANT_MAX) {
      found(address, isSearched, true);
    } else {
      trim();
      changed();
    }
  }

  /** The sender of a change notice. Another JVM of this node may hold its connection. */
  public ReplicaState noticed(ReplicaAddress address) {
    ReplicaState replica = obtain(address);
    if (!replica.isConnected() && hasSiblings()) {
      replica.foundThroughSibling();
    }
    trim();
    return replica;
  }

  private ReplicaState obtain(ReplicaAddress address) {
    ReplicaState known = byAddress.get(address);
    return known != null
        ? known
        : add(new ReplicaState(address, new ReplicaReputation(total), clock));
  }

  private ReplicaState add(ReplicaState replica) {
    byAddress.put(replica.address(), replica);
    all.add(replica);
    beyondEdge.add(replica);
    return replica;
  }

  /**
   * Another store answers at a replica's address. What the old one listed keeps its grace period.
   */
  void retireListings(ReplicaState replica) {
    ReplicaState old = replica.storeChanged();
    all.add(old);
    beyondEdge.add(old);
    old.catalog().logs().forEach(log -> log.moveListings(replica, old));
    trim();
  }

  /** The stores of this node's other JVMs. */
  public List<Long> siblingStores() {
    return siblings.stream()
        .filter(one -> one.store() != 0)
        .map(ReplicaState::store)
        .limit(CatalogPage.SIBLINGS_MAX)
        .toList();
  }

  /** A replica's catalog names the stores of its node's other JVMs. Each is a replica, too. */
  void setSecondaries(ReplicaState primary, List<Long> stores) {
    for (ReplicaState old : primary.secondaries()) {
      if (!stores.contains(old.store())) {
        old.retired();
        beyondEdge.add(old);
        trim();
      }
    }
    for (long number : stores) {
      if (number != 0 && number != primary.store() && !primary.isRemoved()) {
        ReplicaState secondary = primary.secondary(number);
        if (secondary == null) {
          secondary = primary.secondaryAdded(number);
          all.add(secondary);
          beyondEdge.add(secondary);
        }
        if (secondary.isDown()) {
          secondary.met();
          changed();
        }
        trim();
      }
    }
  }

  private boolean isKeptAuthor(ReplicaState replica) {
    return replica.origin() == ReplicaState.Origin.NODE
        && replica.isActive()
        && authors.contains(replica.peer());
  }

  /** Forgets the least useful replica beyond the limit. */
  private void trim() {
    List<ReplicaState> far = beyondEdge().stream()
        .filter(one -> !one.isConnected() && !isKeptAuthor(one))
        .toList();
    if (far.size() > FAR_MAX) {
      ReplicaState worst = Collections.min(
          far,
          Comparator.comparing(
                  (ReplicaState one) -> one.wasUpWithin(CompletenessPolicy.GRACE_MILLIS))
              .thenComparing(ReplicaState::isDurable)
              .thenComparing(one -> one.catalog().ranges() > 0));
      worst.removed();
      all.remove(worst);
      beyondEdge.remove(worst);
      byAddress.remove(worst.address(), worst);
      dropListings(worst, 0);
      trim(); // a disconnect adds all stores of a node
    }
  }

  /** Drops what a replica listed in any other epoch than this. */
  void dropListings(ReplicaState replica, long epoch) {
    for (LogIndex log : replica.catalog().logs()) {
      for (LogIndex.Listing listing : List.copyOf(log.listings())) {
        if (listing.replica() == replica && listing.epoch() != epoch) {
          log.list(listing.with(new RangeSet()));
          log.holesChanged(clock.tick());
          store.touch(log);
        }
      }
    }
  }

  /** How many ranges a replica may list. Many large catalogs don't crowd out a small one. */
  long rangesMax(ReplicaState replica) {
    long free =
        TOTAL_RANGES_MAX - all.stream().mapToLong(one -> one.catalog().ranges()).sum();
    int min = isKeptAuthor(replica) ? RANGES_MIN * FAR_MAX / AUTHORS_MAX : RANGES_MIN;
    return Math.max(min, Math.min(RANGES_MAX, replica.catalog().ranges() + free));
  }

  /** This device's gateways have other hubs now. Returns the new ones. */
  public List<ReplicaState> gatewaysChanged(Map<PeerId, List<PeerId>> hubs) {
    changed();
    return topology.gatewaysChanged(hubs).stream()
        .map(hub -> found(new ReplicaAddress(hub, ""), true, false))
        .toList();
  }
}
