package io.fencewire.gossip;

import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.RoleMessage.Refused;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Frame;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.storage.engine.ReplicationEngine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The links to peers and to the other instances of this node. It opens and closes them, tells each
 * stage, and finds the link that an event is for.
 */
final class LinkRegistry {
  /** Peers without extensions are sent all batches younger than this: they can't request any. */
  private static final long RECENT_NANOS = 10_000_000_000L;

  private final Map<ConnectionToken, GossipLink> peers = new LinkedHashMap<>();
  private final Map<PeerId, List<GossipLink>> byPeer = new HashMap<>();
  private final Map<RoleInstance, GossipLink> instances = new LinkedHashMap<>();
  private final LinkScheduler links;
  private final GossipPort port;
  private final BatchWriter writer;
  private final LogRegistry logs;
  private final BatchCache cache;
  private final JoinBacklogDetector joinTracker;
  private final PublishPipeline publishing;
  private final GossipReceiver receiver;
  private final SourceSelector sources;
  private final RepairScheduler repair;
  private final SingleCopyScheduler singleCopies;
  private final TopicFilterExchange filters;
  private final PolicyEnforcer policy;
  private final ReplicationEngine replication;
  private final GossipCounters counters;
  private boolean parting;

  /** Keeps the live links in {@code links}, which the stages read. */
  LinkRegistry(
      LinkScheduler links,
      GossipPort port,
      BatchWriter writer,
      LogRegistry logs,
      BatchCache cache,
      JoinBacklogDetector joinTracker,
      PublishPipeline publishing,
      GossipReceiver receiver,
      SourceSelector sources,
      RepairScheduler repair,
      SingleCopyScheduler singleCopies,
      TopicFilterExchange filters,
      PolicyEnforcer policy,
      ReplicationEngine replication,
      GossipCounters counters) {
    this.links = links;
    this.port = port;
    this.writer = writer;
    this.logs = logs;
    this.cache = cache;
    this.joinTracker = joinTracker;
    this.publishing = publishing;
    this.receiver = receiver;
    this.sources = sources;
    this.repair = repair;
    this.singleCopies = singleCopies;
    this.filters = filters;
    this.policy = policy;
    this.replication = replication;
    this.counters = counters;
  }

  /** A connection is being prepared, or another lease is given on one that is known. */
  void prepared(PeerConnection connection, @Nullable Issuer issuer, Lease lease) {
    parting = false;
    GossipLink link = wake(connection.token());
    if (link == null) {
      link = new GossipLink(connection, port, cache, counters);
      link.setIssuer(issuer);
      link.setScope(policy.scopeOf(link));
      peers.put(connection.token(), link);
      byPeer.computeIfAbsent(connection.peer(), none -> new ArrayList<>(1)).add(link);
    }
    link.renew(lease);
  }

  /** The link that an event is for. It takes part in this turn. */
  private @Nullable GossipLink wake(ConnectionToken token) {
    GossipLink link = peers.get(token);
    if (link != null) {
      link.wake();
    }
    return link;
  }

  /** The peer of a connection that is being prepared is an edge node. */
  void preparedEdge(ConnectionToken token) {
    GossipLink link = wake(token);
    if (link != null && link.requested() == null) {
      link.setFilter(TopicFilter.NONE);
      link.setAwaitsFilter(true);
    }
  }

  /** A connection is LIVE. */
  void promoted(ConnectionToken token, long now) {
    GossipLink link = wake(token);
    if (link != null && !link.isLive()) {
      begin(link, now);
    }
  }

  private void begin(GossipLink link, long now) {
    if (link.isOurs()) {
      writer.sawSibling();
    }
    link.withholdLookups(isHub());
    link.setUnused(filters.isUnused(link));
    if (!link.scope().isAll()) {
      filters.updateDevice(link); // it may never send a filter
    }
    publishing.met(link, now);
    joinTracker.met(now);
    link.begin(links, link.isPlain() ? cache.since(now - RECENT_NANOS) : cache.end(), now);
    filters.sendFirst(link, now);
    if (link.isPlain()) {
      link.sender().wantsUnheard(); // it can't ask
    } else {
      link.announce(logs.heldFor(link).filter(log -> !isFinished(log)), now);
    }
    replication.connected(link.replica(writer.self()), writer.signs() && !link.isPlain());
    filters.linkChanged(link);
    checkUplinks(link);
  }

  private boolean isHub() {
    return NodeKind.of(filters.isEdge(), replication.store().hasFolder()) == NodeKind.HUB;
  }

  /** The policy has changed. Updates the links of which either end has other read rights now. */
  void applyReadRights(boolean hasOwnChanged, long now) {
    for (GossipLink link : peers.values()) {
      ReadScope scope = policy.scopeOf(link);
      if (hasOwnChanged || !scope.equals(link.scope())) {
        singleCopies.left(link, now);
        link.sender().setRank(BatchSender.Rank.NONE);
        link.withholdLookups(isHub());
        filters.rightsChanged(link, scope);
        replication.rightsChanged(link.replica(writer.self()));
      }
    }
  }

  private void checkUplinks(GossipLink changed) {
    if (!changed.isInbound() || isFullSource(changed)) {
      replication.uplinksChanged();
    }
  }

  /** Whether this link brings every topic, or shows that this node is a hub itself. */
  private boolean isFullSource(GossipLink link) {
    return link.forwardsAll() || (link.isInbound() && !filters.isEdge());
  }

  /** What each dialled peer may read. Empty if this node does not depend on that. */
  Map<PeerId, ReadScope> uplinkScopes() {
    Map<PeerId, ReadScope> scopes = new LinkedHashMap<>();
    for (GossipLink link : links.all()) {
      if (isFullSource(link)) {
        return Map.of();
      }
      if (!link.isInbound() && !link.isOurs()) {
        scopes.put(Objects.requireNonNull(link.peer()), link.scope());
      }
    }
    return Collections.unmodifiableMap(scopes);
  }

  /** A peer has become unresponsive, or responds again. */
  void setResponsive(ConnectionToken token, boolean isResponsive) {
    GossipLink link = wake(token);
    if (link != null && link.isLive() && link.isResponsive() != isResponsive) {
      link.setResponsive(isResponsive);
      replication.setResponsive(link.replica(writer.self()), isResponsive);
      filters.linkChanged(link);
    }
  }

  /** A connection has closed. */
  void ended(ConnectionToken token, long now) {
    setResponsive(token, true); // replication counts the unresponsive links
    GossipLink link = peers.remove(token);
    if (link != null) {
      byPeer.computeIfPresent(
          link.peer(), (peer, all) -> all.remove(link) && all.isEmpty() ? null : all);
      end(link, now);
    }
  }

  private void end(GossipLink link, long now) {
    List<LogState> named = link.namedOf(logs);
    link.end();
    if (links.remove(link)) {
      replication.disconnected(link.replica(writer.self()));
      if (links.all().stream().allMatch(GossipLink::isOurs) && !link.isOurs()) {
        joinTracker.lostAllPeers();
      }
    }
    repair.left(link, now);
    singleCopies.left(link, now);
    filters.left(link, now);
    policy.left(link);
    checkUplinks(link);
    sources.left(link, named, now);
  }

  /** Reconciles the links with a server's snapshot of the connections leased to us. */
  void reconciled(ServerId server, List<Holding> holdings, long now) {
    Set<ConnectionToken> listed = new LinkedHashSet<>();

    for (Holding holding : holdings) {
      if (!holding.lease().equals(Lease.NONE)) {
        listed.add(holding.connection().token());
        prepared(holding.connection(), holding.issuer(), holding.lease());
        GossipLink link = Objects.requireNonNull(wake(holding.connection().token()));
        if (link.align(holding.traffic(), now)) {
          replication.framesLost(link.replica(writer.self()));
        }
        filters.reconcile(link, holding);

        if (holding.isLive()) {
          promoted(holding.connection().token(), now);
          setResponsive(holding.connection().token(), holding.isResponsive());
        }
      }
    }
    List.copyOf(peers.keySet()).stream()
        .filter(token -> token.serverId().equals(server) && !listed.contains(token))
        .forEach(token -> ended(token, now));
    announceAgain(now);
  }

  private void announceAgain(long now) {
    for (LogState log : logs.takeDueForRepeat(now)) {
      links
          .wanting(log.topic())
          .filter(link -> !isFinished(log))
          .forEach(link -> link.announceAgain(log, now));
    }
  }

  /** Whether the groups have handled this own log of an earlier run. A peer that still wants it finds it in the catalog. */
  private boolean isFinished(LogState log) {
    return log.introducer() != null && replication.copies().isFinished(log.id());
  }

  /** Another gossip instance of this node has joined, or is still there. The bus may have lost what it was sent. */
  void met(RoleInstance instance, long now) {
    GossipLink known = instances.get(instance);
    if (known == null) {
      GossipLink link = new GossipLink(instance, port, cache, counters);
      instances.put(instance, link);
      begin(link, now);
    } else {
      announceAgain(now);
    }
  }

  /** The bus may have lost the topic filter that another instance was sent. */
  void repeatFilter(RoleInstance instance) {
    GossipLink link = instances.get(instance);
    if (link != null) {
      filters.send(link);
    }
  }

  /** Another gossip instance of this node is gone. */
  void lost(RoleInstance instance, long now) {
    GossipLink link = instances.remove(instance);
    if (link != null) {
      end(link, now);
    }
  }

  /** Updates the total bytes written to this peer. */
  void arrived(ConnectionToken token, long bytes) {
    GossipLink link = wake(token);
    if (link != null) {
      link.arrived(bytes);
    }
  }

  /** Takes what the server has measured of this connection. */
  void measured(ConnectionToken token, LinkStatus status, long now) {
    GossipLink link = wake(token);
    if (link != null) {
      link.measured(status, now);
    }
  }

  /** Updates the total bytes that another instance has consumed. */
  void arrived(RoleInstance instance, long bytes) {
    GossipLink link = instances.get(instance);
    if (link != null) {
      link.arrived(bytes);
    }
  }

  /** The server could not write something to a peer. */
  void refused(Refused what, long now) {
    GossipLink link = wake(what.token());
    if (link != null) {
      counters.add(GossipCounter.REFUSED);
      replication.framesLost(link.replica(writer.self()));
      long position = what.position();
      if (position < 0) {
        link.refusedControl(position, what.isForGood(), now);
      } else {
        link.sender().refused(what.size(), cache.at(position), what.isForGood(), now);
      }
    }
  }

  // Incoming messages.

  /**
   * Handles a peer's message.
   *
   * @param total the total bytes received from the peer
   */
  void received(ConnectionToken token, WireMessage message, long total, long now) {
    GossipLink link = wake(token);
    if (link == null) {
      counters.add(
          GossipCounter.STRANGERS); // the next snapshot names it, and Have tells what was missed
    } else {
      link.brought(total);
      receiver.received(link, message, now);
      if (link.isFencewirePeer()) {
        reportNamed(link, message);
      }
    }
  }

  private void reportNamed(GossipLink link, WireMessage message) {
    if (message instanceof Batch batch && !TopicMessage.isInternal(batch.topic())) {
      replication.named(link.replica(writer.self()), batch.log(), batch.number());
    } else if (message instanceof HaveBatchesMessage have) {
      for (LogRange range : have.ranges()) {
        LogState log = logs.get(range.log());
        if (log == null || !TopicMessage.isInternal(log.topic())) {
          replication.named(link.replica(writer.self()), range.log(), range.to());
        }
      }
    }
  }

  /** Handles a message from another instance of this node. */
  void received(RoleInstance instance, WireMessage message, long now) {
    met(instance, now);
    GossipLink link = instances.get(instance);
    if (link != null) {
      link.broughtMore(message instanceof Batch ? Frame.length(message) : 0);
      receiver.received(link, message, now);
    }
  }

  // State.

  /** Refuses further publishes: all connections are about to close. */
  void part() {
    parting = true;
  }

  /** Whether any peer is LIVE. */
  boolean hasPeer() {
    return peers.values().stream().anyMatch(GossipLink::isLive);
  }

  /** Whether no link will take a new batch: the connections close, and there is no other instance. */
  boolean isParting() {
    return parting && instances.isEmpty();
  }

  /** The link to a peer, or null. */
  @Nullable
  GossipLink of(PeerId peer) {
    List<GossipLink> all = byPeer.get(peer);
    return all == null ? null : all.get(0);
  }

  int peerCount() {
    return peers.size();
  }

  int instanceCount() {
    return instances.size();
  }
}
