package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckMode;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.StoreKind;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.copy.CopyWaitQueue.Demand;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.PushMonitor;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.ReplicaState;
import io.fencewire.storage.replica.ReplicaTopology;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.StoreWatcher;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Requests acknowledgements from other nodes: immediately for a waiting caller and for a closing
 * node, and in the background for own messages without a copy.
 */
public final class AckClient implements StoreWatcher {

  private static final long BACKGROUND_MAX_MILLIS = 60_000;

  /** A request that brought nothing is repeated no sooner. */
  private static final long REPEAT_MILLIS = 1_000;

  /** An outbox asks one hub to fetch no more often, because that costs a read of the catalog. */
  private static final long FETCH_MILLIS = 15_000;

  /** After a vouch that has not helped, the other hub is asked itself for so long. */
  private static final long DIRECT_MILLIS = 15_000;

  /** How often a closing node checks whether a new peer's filter has arrived. */
  private static final long FILTER_MILLIS = 20;

  private static final long BACKOFF_MIN = 50;
  private static final long BACKOFF_MAX = 5_000;
  private static final int IN_FLIGHT_MAX = 4;
  private static final int PEERS_MAX = 4_096;

  /** A scan of all demands is followed by a pause, so that scans read this many on average. */
  private static final int SCANNED_PER_MILLI = 64;

  private final ReplicaContext node;
  private final StandbyHubTracker hubs;
  private final CopyPolicy policy;
  private final CopyReplicaSelector selector;
  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final ReplicaTopology topology;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final CopyLedger ledger;
  private final CopyWaitQueue waiters;
  private final OutboxMonitor outbox;
  private final Map<PeerId, AckPeerState> peers = new BoundedMap<>(PEERS_MAX, true);
  private final Set<AckPeerState> inBackground = new LinkedHashSet<>();
  private final Set<OwnLogCopies> written = new LinkedHashSet<>();

  // What callers wait for, and has not fitted into a request yet. A scan replaces it.
  private final Map<AckPeerState, Map<OwnLogCopies, RangeSet>> forNamed = new LinkedHashMap<>();
  private final Map<AckPeerState, Map<OwnLogCopies, RangeSet>> forOthers = new LinkedHashMap<>();

  private final TaskScheduler.Task task;
  private final TaskScheduler.Task announce;

  /** While the node closes: for each log, the last message that it waits for. */
  private @Nullable Map<OwnLogCopies, Long> closing;

  private boolean isAwaitingReceipts;
  private boolean hasSeenStore;
  private long scanAt;

  AckClient(
      ReplicaContext node,
      StandbyHubTracker hubs,
      CopyPolicy policy,
      CopyLedger ledger,
      CopyWaitQueue waiters) {
    this.node = node;
    this.hubs = hubs;
    this.policy = policy;
    this.clock = node.clock();
    this.store = node.store();
    this.replicas = node.replicas();
    this.topology = node.topology();
    this.gossip = node.gossip();
    this.port = node.port();
    this.ledger = ledger;
    this.waiters = waiters;
    this.task = replicas.onChange(this::run);
    this.selector = new CopyReplicaSelector(node, hubs, policy, task);
    this.outbox = new OutboxMonitor(node, policy, ledger, this::probeProgress);
    this.announce = clock.task(this::queueWritten);
  }

  private AckPeerState peer(PeerId id) {
    return peers.computeIfAbsent(id, AckPeerState::new);
  }

  OutboxMonitor outbox() {
    return outbox;
  }

  // Events.

  /** A caller has begun to wait. */
  void wake() {
    task.soon();
  }

  /** An own log has a new batch. */
  void written(OwnLogCopies log) {
    if ((hasSeenStore || log.isInOutbox() || !log.named.isNone()) && written.add(log)) {
      announce.after(AckPeerState.BACKGROUND_MILLIS);
    }
    if (closing != null
        && !replicas.hasSiblings()) { // other JVMs go on publishing, and replicating
      closing.put(log, log.tracked.last());
      task.soon();
    }
  }

  /** These logs have other named replicas now, which are asked at once. */
  void renamed(Collection<OwnLogCopies> logs) {
    written.addAll(logs);
    announce.soon();
    task.soon();
  }

  /** Other nodes have the role of the hubs now. The outbox may wait for them, or no longer for others. */
  void hubsChanged() {
    outbox.hubsChanged();
    for (OwnLogCopies log : List.copyOf(ledger.uncopiedLogs())) {
      if (log.isInOutbox()) {
        outbox.settle(log);
        ledger.changed(log);
        waiters.acknowledged(log);
        written(log);
      }
    }
  }

  /** A peer has connected. It may have restarted, with another directory. */
  public void connected(PeerId id) {
    waiters.heardFrom(id);
    AckPeerState old = peers.remove(id);
    if (old != null) {
      inBackground.remove(old);
      old.check++;
    }
    checkStore(id);
  }

  /** Drops the copies at removed members, and asks the other nodes. Returns whether there was such a member. */
  boolean dropExpelled() {
    List<PeerId> expelled = ledger.peers().stream().filter(gossip::isExpelled).toList();
    if (expelled.isEmpty()) {
      return false;
    }
    expelled.forEach(ledger::suspend);
    waiters.suspended();
    expelled.forEach(ledger::drop);
    written.addAll(ledger.uncopiedLogs());
    announce.soon();
    peers.values().forEach(peer -> peer.sweepDelay = AckPeerState.BACKGROUND_MILLIS);
    if (closing != null) {
      setClosing(true);
    }
    replicas.changed();
    return true;
  }

  /** No reconnect shows the restart of a replica that is no peer. So a flush asks it first. */
  void checkFarStores(NamedReplicas named) {
    for (PeerId id : named.isNone()
        ? selector.folders().stream().map(ReplicaState::peer).toList()
        : named.nodes()) {
      if (replicas.isConnected(new ReplicaAddress(id, "")) || ledger.isSuspended(id)) {
        continue;
      }
      if (replicas.hasLinks()) {
        checkStore(id);
      } else { // the check fails without a request
        ledger.suspend(id);
        ledger.resume(id);
      }
    }
  }

  /** A connection outlasts its peer's power cut for a while. One confirmed log shows that it works. */
  void probe(PeerId id, @Nullable String topic) {
    boolean isChecking = ledger.isSuspended(id);
    if (replicas.hasLinks() && ledger.suspendOne(id, topic) && !isChecking) {
      AckPeerState peer = peer(id);
      confirm(peer, ++peer.check);
    }
  }

  @Override
  public void checkStore(PeerId id) {
    AckPeerState known = peers.get(id);
    if (known != null) {
      known.kind = null;
      known.isUnsupported = false;
    }
    if (ledger.knows(id)) {
      ledger.suspend(id);
      waiters.suspended();
      AckPeerState peer = peer(id);
      confirm(peer, ++peer.check);
    }
  }

  private void confirm(AckPeerState peer, long check) {
    List<AckQuery> queries = ledger.toConfirm(peer.id);
    dispatch(peer, voucherFor(peer, List.of()), AckMode.NOW, queries, (answer, isVouched) -> {
      if (peer.check != check) {
        return;
      }
      if (answer instanceof AckReply reply && !gossip.isExpelled(peer.id)) {
        answered(peer, reply);
        for (OwnLogCopies log : ledger.confirm(peer.id, queries, reply)) {
          waiters.acknowledged(log);
        }
        sweep(peer);
        continueCheck(peer, check);
      } else if (isVouched && !gossip.isExpelled(peer.id)) {
        peer.directUntil = clock.now() + DIRECT_MILLIS;
        continueCheck(peer, check);
      } else {
        failed(peer, answer instanceof SyncFailure failure ? failure : null);
        ledger.suspend(peer.id); // a probe has suspended only one log
        waiters.suspended();
        retryCheck(peer, check);
      }
      task.soon();
    });
  }

  private void continueCheck(AckPeerState peer, long check) {
    if (peer.check == check && ledger.isSuspended(peer.id)) {
      confirm(peer, check);
    }
  }

  /** The check goes on while the peer is connected. Otherwise its last answers count again. */
  private void retryCheck(AckPeerState peer, long check) {
    if (replicas.isConnected(new ReplicaAddress(peer.id, "")) && !peer.isUnsupported) {
      clock.task(() -> continueCheck(peer, check)).at(peer.retryAt);
    } else {
      ledger.resume(peer.id).forEach(waiters::acknowledged);
    }
  }

  @Override
  public void sawStore(PeerId id) {
    AckPeerState peer = peer(id);
    peer.mayStore = true;
    hasSeenStore = true;
    sweep(peer);
  }

  private void sweep(AckPeerState peer) {
    if (peer.mayStore && peer.mayHaveFolder() && !ledger.uncopiedLogs().isEmpty()) {
      peer.sweepAt = Math.min(peer.sweepAt, clock.now() + peer.sweepDelay);
      inBackground.add(peer);
      task.at(peer.sweepAt);
    }
  }

  /** Other peers than the primary ones are asked later, if a message still has no copy. */
  private void queueWritten() {
    written.retainAll(ledger.uncopiedLogs());
    List<ReplicaState> stores = (written.isEmpty()
            ? List.<ReplicaState>of()
            : selector.otherNodes())
        .stream()
            .filter(one -> {
              AckPeerState peer = peers.get(one.peer());
              return peer != null && peer.mayStore && peer.mayHaveFolder() && one.isConnected();
            })
            .toList();
    boolean hasPrimary = stores.stream().anyMatch(selector::isPrimary);
    for (OwnLogCopies log : written) {
      if (log.isInOutbox() || store.backlogs().refuses(log.topic)) {
        policy.gatewayHubs().forEach(hub -> queue(peer(hub), log));
        if (replicas.hasLinks()) { // the rule waits for one of them, and it may be no peer
          selector
              .rank(log.isInOutbox() ? policy.hubs(log) : log.named.nodes(), this::peer)
              .stream()
              .limit(hubsToAsk(log))
              .forEach(id -> queue(peer(id), log));
        }
      }
      int spares = 0;
      for (ReplicaState replica : stores) {
        if (!topology.receives(replica.peer(), log.topic)
            || (!selector.isPrimary(replica) && spares++ >= ReplicaSet.PARTNERS_MAX)) {
          continue;
        }
        AckPeerState peer = peer(replica.peer());
        if (hasPrimary && !selector.isPrimary(replica)) {
          sweep(peer);
        } else {
          queue(peer, log);
        }
      }
    }
    written.clear();
  }

  /** As many hubs are asked as copies are wanted. The others follow if one of those can't help. */
  private int hubsToAsk(OwnLogCopies log) {
    if (log.asksAllHubs
        || CopyPolicy.awaitsGroupHub(log)
        || CopyPolicy.awaitsOtherHub(log)
        || outbox.isWaiting(log)) {
      return ReplicaSet.PARTNERS_MAX;
    }
    return log.isInOutbox() ? policy.wantedCopies() : 1;
  }

  /** A question about no message shows what a hub has, and makes it fetch nothing. */
  private void probeProgress(PeerId hub, OwnLogCopies log) {
    AckPeerState peer = peer(hub);
    if (peer.requests == 0 && mayAsk(peer)) {
      send(peer, AckMode.NOW, Map.of(log, new RangeSet()));
    }
  }

  /** A hub that has all messages gets no other question. A flush that lacks a second copy may still end when the groups have handled them. */
  private void askForHandled(
      AckPeerState peer, OwnLogCopies log, StoreCopy copy, RangeSet lacking) {
    if (CopyPolicy.knowsGroups(log, peer.id, copy)
        && toAskFor(log, copy, lacking).isEmpty()) {
      if (clock.now() >= copy.answeredAt + REPEAT_MILLIS) {
        probeProgress(peer.id, log);
      }
      task.after(REPEAT_MILLIS);
    }
  }

  private void queue(AckPeerState peer, OwnLogCopies log) {
    peer.due.add(log);
    inBackground.add(peer);
    task.soon();
  }

  /** Starts or ends the wait of a closing node. */
  void setClosing(boolean isClosing) {
    Map<OwnLogCopies, Long> ends = new LinkedHashMap<>();
    ledger.logs().forEach(log -> ends.put(log, log.tracked.last()));
    closing = isClosing ? ends : null;
    run();
  }

  /** Whether a connected peer may yet confirm a message that none has confirmed. */
  boolean isAwaitingReceipts() {
    return isAwaitingReceipts;
  }

  /** Whether a peer is connected that acknowledges messages, as far as is known. */
  boolean hasAcknowledgingPeer() {
    return !connectedPeers().isEmpty();
  }

  // Requests.

  private List<AckPeerState> connectedPeers() {
    return selector.otherNodes().stream()
        .filter(ReplicaState::isConnected)
        .map(one -> peer(one.peer()))
        .filter(one -> !one.isUnsupported)
        .toList();
  }

  private void run() {
    askForWaiters();
    askForReceipts();
    for (AckPeerState peer : List.copyOf(inBackground)) {
      askInBackground(peer);
    }
  }

  private void askForWaiters() {
    boolean isScan = clock.now() >= scanAt;
    List<Demand> demands = waiters.takeDemands(isScan);
    if (isScan) {
      scanAt = clock.now() + demands.size() / SCANNED_PER_MILLI;
      forNamed.clear();
      forOthers.clear();
    } else {
      task.at(scanAt);
    }
    List<ReplicaState> folders = demands.isEmpty() ? List.of() : selector.folders();
    Set<AckPeerState> unconfirmed = new LinkedHashSet<>();
    for (Demand demand : demands) {
      NamedReplicas named = demand.quorum.replicas();
      boolean isNamed = !named.isNone();
      RangeSet lacking = demand.lacking();
      for (PeerId id : !isNamed
          ? selector.candidates(demand, folders)
          : named.role() == null
              ? named.nodes()
              : selector.ofRole(demand, waiters.hasOutage(demand.quorum), this::peer)) {
        AckPeerState peer = peer(id);
        StoreCopy copy = demand.log.copies.get(id);
        boolean counts = copy != null && CopyPolicy.counts(demand.log, demand.quorum, id, copy);
        if (copy != null && demand.quorum.awaitsConfirmation(copy)) {
          unconfirmed.add(peer);
        }
        if (copy != null && counts && demand.quorum.purpose() == CopyPolicy.Purpose.FLUSH) {
          askForHandled(peer, demand.log, copy, lacking);
        }
        if (copy != null && !counts && clock.now() < copy.answeredAt + REPEAT_MILLIS) {
          task.at(copy.answeredAt + REPEAT_MILLIS);
        } else if ((peer.mayHaveFolder() && topology.receives(id, demand.log.topic)) || isNamed) {
          // A hub that does not retain a topic fsyncs it for a caller only if it is named.
          (isNamed || policy.reliesOn(id, demand.log) ? forNamed : forOthers)
              .computeIfAbsent(peer, none -> new LinkedHashMap<>())
              .computeIfAbsent(demand.log, none -> new RangeSet())
              .addAll(
                  counts ? toAskFor(demand.log, Objects.requireNonNull(copy), lacking) : lacking);
        }
      }
    }
    for (AckPeerState peer : unconfirmed) {
      if (replicas.hasLinks() && !ledger.isSuspended(peer.id) && mayAsk(peer)) {
        checkStore(peer.id);
      }
    }
    forNamed.forEach((peer, wanted) -> ask(peer, AckMode.FSYNCED_NAMED, wanted));
    forOthers.forEach((peer, wanted) -> ask(peer, AckMode.FSYNCED, wanted));
  }

  /** What a store lacks or has yet to confirm. A request has few ranges, so declined messages wait for all others. */
  private static RangeSet toAskFor(OwnLogCopies log, StoreCopy copy, RangeSet wanted) {
    RangeSet lacking =
        wanted.minus(CopyPolicy.acknowledged(log, copy).minus(copy.unconfirmedContent));
    RangeSet open = lacking.minus(copy.declined);
    return open.isEmpty() ? lacking : open;
  }

  private void askForReceipts() {
    Map<OwnLogCopies, Long> logs = closing;
    isAwaitingReceipts = false;
    if (logs == null) {
      return;
    }
    // A hub that can't be asked is like a lost uplink: then its gateway keeps the messages.
    Set<AckPeerState> asked = policy.gatewayHubs().stream()
        .filter(policy::isAwaitedAtClose)
        .map(this::peer)
        .filter(hub -> hub.failures == 0 || clock.now() > hub.retryAt + BACKOFF_MAX)
        .collect(Collectors.toCollection(LinkedHashSet::new));
    boolean countsGateways = asked.isEmpty();
    logs.entrySet()
        .removeIf(
            log -> CopyPolicy.unreceived(log.getKey(), countsGateways).next(0) > log.getValue());
    asked.addAll(connectedPeers());
    for (AckPeerState peer : asked) {
      if (!logs.isEmpty() && topology.awaitsTopicsOf(peer.id)) {
        isAwaitingReceipts = true;
        task.after(FILTER_MILLIS);
      }
      Map<OwnLogCopies, RangeSet> toReceive = new LinkedHashMap<>();
      Map<OwnLogCopies, RangeSet> toFsync = new LinkedHashMap<>();
      for (OwnLogCopies log : logs.keySet()) {
        if (!topology.receives(peer.id, log.topic)) {
          continue;
        }
        StoreCopy copy = log.copies.get(peer.id);
        RangeSet some = CopyPolicy.unreceived(log, countsGateways);
        if (copy != null) {
          some = some.minus(copy.declined).minus(CopyPolicy.confirmed(log, copy));
          toFsync.put(log, some.intersect(copy.received));
        }
        toReceive.put(log, copy == null ? some : some.minus(copy.received));
        isAwaitingReceipts |= some.next(0) <= logs.getOrDefault(log, 0L);
      }
      ask(peer, AckMode.RECEIVED, toReceive);
      ask(peer, AckMode.FSYNCED, toFsync);
    }
  }

  private void askInBackground(AckPeerState peer) {
    if (clock.now() >= peer.sweepAt) {
      peer.sweepAt = Long.MAX_VALUE;
      peer.sweepDelay = Math.min(BACKGROUND_MAX_MILLIS, 2 * peer.sweepDelay);
      peer.due.addAll(ledger.uncopiedLogs());
    }
    if (!peer.mayHaveFolder()) {
      peer.due.clear();
    }
    if (peer.requests == 0 && !peer.due.isEmpty() && mayAsk(peer)) {
      Map<OwnLogCopies, RangeSet> wanted = new LinkedHashMap<>();
      for (Iterator<OwnLogCopies> all = peer.due.iterator();
          all.hasNext() && wanted.size() < AckRequest.LOGS_MAX; ) {
        OwnLogCopies log = all.next();
        all.remove();
        StoreCopy copy = log.copies.get(peer.id);
        RangeSet some =
            policy.reliesOn(peer.id, log) || (copy != null && CopyPolicy.counts(log, copy))
                ? CopyPolicy.unsettled(log)
                : CopyPolicy.uncopied(log);
        if (copy != null) {
          some.removeAll(copy.declined);
        }
        if (!some.isEmpty() && topology.receives(peer.id, log.topic)) {
          // Even an empty question shows whether the peer's copies have begun to count. A full hub
          // would evict other messages to fetch again what it has acknowledged and evicted. A
          // gateway does not, and its answers about such messages replace a read of its catalog.
          wanted.put(
              log,
              copy == null || CopyPolicy.isGateway(copy)
                  ? some
                  : some.minus(CopyPolicy.acknowledged(log, copy)));
        }
      }
      askToFetch(peer, wanted);
      if (!wanted.isEmpty()) {
        send(peer, AckMode.NOW, wanted);
      }
    }
    if (peer.sweepAt != Long.MAX_VALUE) {
      task.at(peer.sweepAt);
    } else if (peer.due.isEmpty()) {
      inBackground.remove(peer);
    }
  }

  /**
   * A hub fetches from an author only while it holds a request of that author. So an outbox sends one for the logs whose last
   * answer brought nothing: a gateway or another hub may have lost them. Those logs are removed from {@code wanted}.
   */
  private void askToFetch(AckPeerState peer, Map<OwnLogCopies, RangeSet> wanted) {
    Map<OwnLogCopies, RangeSet> stalled = new LinkedHashMap<>();
    wanted.forEach((log, messages) -> {
      StoreCopy copy = log.copies.get(peer.id);
      if (log.isInOutbox()
          && copy != null
          && CopyPolicy.counts(log, copy)
          && copy.answeredAt > copy.grewAt
          && !messages.minus(log.lost).isEmpty()) {
        stalled.put(log, messages);
      }
    });
    if (!stalled.isEmpty() && clock.now() >= peer.fetchAskedAt + FETCH_MILLIS) {
      peer.fetchAskedAt = clock.now();
      wanted.keySet().removeAll(stalled.keySet());
      ask(peer, AckMode.FSYNCED_NAMED, stalled);
    }
  }

  private boolean mayAsk(AckPeerState peer) {
    return mayAsk(peer, Map.of());
  }

  /** A replica holds the requests about a deferred log. So as many are reserved for logs without an open one. */
  private boolean mayAsk(AckPeerState peer, Map<OwnLogCopies, RangeSet> wanted) {
    if (clock.now() < peer.retryAt) {
      task.at(peer.retryAt);
    }
    return clock.now() >= peer.retryAt
        && (peer.requests < IN_FLIGHT_MAX
            || (peer.requests < 2 * IN_FLIGHT_MAX
                && wanted.entrySet().stream()
                    .anyMatch(log ->
                        !log.getValue().isEmpty() && !peer.asked.containsKey(log.getKey()))));
  }

  /** Asks for what no open request to this peer covers, and removes that from {@code wanted}. */
  private void ask(AckPeerState peer, AckMode mode, Map<OwnLogCopies, RangeSet> wanted) {
    Iterator<Map.Entry<OwnLogCopies, RangeSet>> all = wanted.entrySet().iterator();
    while (all.hasNext() && mayAsk(peer, wanted)) {
      Map<OwnLogCopies, RangeSet> some = new LinkedHashMap<>();
      while (all.hasNext() && some.size() < AckRequest.LOGS_MAX) {
        Map.Entry<OwnLogCopies, RangeSet> next = all.next();
        RangeSet rest =
            next.getValue().minus(peer.asked.getOrDefault(next.getKey(), new RangeSet()));
        if (!rest.isEmpty()) {
          some.put(next.getKey(), rest);
        }
        all.remove();
      }
      if (!some.isEmpty()) {
        send(peer, mode, some);
      }
    }
  }

  /**
   * The hub that is to vouch for another one; null to ask that itself. A hub that has no answering
   * connection is asked through this node's own hub, which spares a relayed connection.
   */
  private @Nullable PeerId voucherFor(AckPeerState peer, List<OwnLogCopies> logs) {
    if ((selector.isResponsivePeer(peer.id) && peer.failures == 0)
        || clock.now() < peer.directUntil
        || !policy.roleHubs().contains(peer.id)
        || logs.stream().anyMatch(CopyPolicy::awaitsGroupHub)) {
      return null;
    }
    AckPeerState own = peer(selector.rank(policy.roleHubs(), this::peer).get(0));
    return own.equals(peer) || own.failures > 0 ? null : own.id;
  }

  /** Sends a request. The consumer also learns whether another hub has vouched. */
  private void dispatch(
      AckPeerState peer,
      @Nullable PeerId voucher,
      AckMode mode,
      List<AckQuery> queries,
      BiConsumer<SyncReply, Boolean> answer) {
    AckRequest request = new AckRequest(mode, queries, true, voucher == null ? null : peer.id);
    port.send(
        new SendRequest(new ReplicaAddress(voucher == null ? peer.id : voucher, ""), 0, request),
        reply -> answer.accept(reply, voucher != null));
  }

  /** The question for some messages. A file is asked for in both lists, until the store has its message. */
  private AckQuery query(AckPeerState peer, AckMode mode, OwnLogCopies log, RangeSet numbers) {
    StoreCopy copy = log.copies.get(peer.id);
    boolean isNamed = mode == AckMode.FSYNCED_NAMED
        || policy.reliesOn(peer.id, log)
        || log.named.includes(peer.id);
    RangeSet files = log.files.isEmpty()
            || mode == AckMode.RECEIVED
            || !(isNamed || policy.mayUseContentAt(peer.id, log))
            || !(isNamed || mode != AckMode.NOW || isUpstream(peer))
        ? new RangeSet()
        : numbers.intersect(log.files);
    RangeSet messages = numbers.copy();
    if (copy != null && !files.isEmpty()) {
      files.removeAll(copy.content.minus(copy.unconfirmedContent));
      messages.removeAll(files.intersect(copy.fsynced).minus(CopyPolicy.outdated(log, copy)));
    }
    // Deliveries come first. The next question has the other files.
    RangeSet delivered =
        files.isEmpty() ? files : files.intersect(CopyPolicy.unsettled(log)).minus(log.handled);
    return new AckQuery(
        log.topic,
        log.id,
        lastBatchFor(log, numbers),
        MessageRanges.toList(log.id, messages, 1),
        MessageRanges.toList(log.id, delivered.isEmpty() ? files : delivered, 1),
        isNamed,
        !delivered.isEmpty());
  }

  /** A store's answer is final when it has all batches up to this one. It must not wait for later ones that this node has lost. */
  private long lastBatchFor(OwnLogCopies log, RangeSet numbers) {
    LogIndex index = store.signedLog(log.id);
    return index != null
            && !index.stored().isEmpty()
            && index.stored().last() < log.lastBatch
            && numbers.minus(store.messages(log.id)).isEmpty()
        ? index.stored().last()
        : log.lastBatch;
  }

  /** A question about content starts a transfer. In the background, none goes to a neighbour. */
  private boolean isUpstream(AckPeerState peer) {
    ReplicaState replica = replicas.peer(new ReplicaAddress(peer.id, ""));
    return replica == null || topology.isFirstForCopies(replica);
  }

  private static RangeSet numbersOf(AckQuery query) {
    RangeSet numbers = MessageRanges.toSet(query.messages());
    numbers.addAll(MessageRanges.toSet(query.files()));
    return numbers;
  }

  private void send(AckPeerState peer, AckMode mode, Map<OwnLogCopies, RangeSet> wanted) {
    List<OwnLogCopies> logs = List.copyOf(wanted.keySet());
    List<AckQuery> queries = new ArrayList<>();
    PeerId voucher = mode == AckMode.RECEIVED ? null : voucherFor(peer, logs);
    wanted.forEach((log, numbers) -> {
      AckQuery query = query(peer, mode, log, numbers);
      queries.add(query);
      if (mode != AckMode.NOW) {
        if (hubs.isStandby(peer.id)) {
          gossip.sendDirectly(peer.id, log.id);
        }
        peer.asked.computeIfAbsent(log, none -> new RangeSet()).addAll(numbersOf(query));
      }
    });
    long sentAt = clock.now();
    peer.requests++;
    dispatch(peer, voucher, mode, queries, (answer, isVouched) -> {
      peer.requests--;
      boolean hasProgress = false;
      if (answer instanceof AckReply reply && !gossip.isExpelled(peer.id)) {
        answered(peer, reply);
        for (int i = 0; i < logs.size(); i++) {
          hasProgress |= take(
              peer,
              mode,
              new LogAnswer(logs.get(i), queries.get(i), reply.logs().get(i), isVouched),
              reply);
        }
        if (isVouched
            && mode != AckMode.NOW
            && logs.stream().noneMatch(log -> hasGrownSince(log, peer, sentAt))) {
          peer.directUntil = clock.now() + DIRECT_MILLIS; // only this node may have the messages
        }
      } else if (isVouched) {
        peer.directUntil = clock.now() + DIRECT_MILLIS;
        logs.forEach(log -> queue(peer, log));
      } else {
        failed(peer, answer instanceof SyncFailure failure ? failure : null);
      }
      if (mode != AckMode.NOW) {
        TaskScheduler.Task release = clock.task(() -> release(peer, logs, queries));
        if (hasProgress || !(answer instanceof AckReply)) {
          release.soon();
        } else {
          release.at(sentAt + REPEAT_MILLIS);
        }
      }
      task.soon();
    });
  }

  private static boolean hasGrownSince(OwnLogCopies log, AckPeerState peer, long time) {
    StoreCopy copy = log.copies.get(peer.id);
    return copy != null && copy.grewAt >= time - REPEAT_MILLIS;
  }

  private void release(AckPeerState peer, List<OwnLogCopies> logs, List<AckQuery> queries) {
    for (int i = 0; i < logs.size(); i++) {
      RangeSet numbers = numbersOf(queries.get(i));
      peer.asked.computeIfPresent(logs.get(i), (log, asked) -> {
        asked.removeAll(numbers);
        return asked.isEmpty() ? null : asked;
      });
    }
    task.soon();
  }

  /** A store's answer about one log, with its question. */
  private record LogAnswer(OwnLogCopies log, AckQuery query, LogAck ack, boolean isVouched) {}

  /** Records an answer, and tells those who wait. Returns whether it acknowledges something that was asked for. */
  private boolean take(AckPeerState peer, AckMode mode, LogAnswer answer, AckReply reply) {
    OwnLogCopies log = answer.log;
    StoreCopy copy = log.copyAt(peer.id, reply.store());
    copy.keepsTopic = answer.ack.keepsTopic();
    policy.noteRoute(log, peer.id, copy);
    ledger.acknowledge(log, peer.id, copy, answer.ack);
    if (log.named.lists(peer.id) || (mode == AckMode.FSYNCED_NAMED && log.named.role() == null)) {
      ledger.markNamed(log, copy);
    }
    copy.confirmEvicted(answer.query, answer.ack);
    long declinedBefore = copy.declined.count();
    noteDeclined(peer, mode, answer, copy, reply.kind());
    if (copy.declined.count() > declinedBefore && CopyPolicy.awaitsOtherHub(log)) {
      written(log);
    }

    RangeSet asked = numbersOf(answer.query);
    RangeSet rest = MessageRanges.toSet(answer.query.messages())
        .minus(mode == AckMode.RECEIVED ? copy.received : copy.fsynced);
    RangeSet files = MessageRanges.toSet(answer.query.files())
        .minus(copy.content.minus(copy.unconfirmedContent));
    boolean hasNews = rest.count() + files.count()
        < MessageRanges.count(answer.query.messages()) + MessageRanges.count(answer.query.files());
    copy.unsynced.removeAll(copy.fsynced);
    if (mode != AckMode.RECEIVED && mode != AckMode.NOW && !hasNews) {
      copy.unsynced.addAll(rest.intersect(copy.received));
    }
    boolean counts = CopyPolicy.counts(log, copy) || log.isNamed(peer.id, copy);
    if (hasNews && counts && mode != AckMode.RECEIVED) {
      copy.grewAt = clock.now();
      peer.copiedAt = answer.isVouched ? peer.copiedAt : clock.now();
    }
    if (counts && copy.grewAt == clock.now()) {
      waiters.heardFrom(peer.id);
    }
    followOnEdgeLink(peer, mode, answer, copy, rest);
    outbox.answered(peer.id, log, copy, answer.ack.isFinal() && rest.isEmpty() && files.isEmpty());
    ledger.changed(log);
    waiters.acknowledged(log);

    if (mode == AckMode.NOW && counts) {
      boolean hasNextPage =
          Math.max(asked.rangeCount(), answer.ack.fsynced().size()) >= AckRequest.RANGES_MAX;
      if (hasNextPage && (hasNews || copy.declined.count() > declinedBefore)) {
        queue(peer, log);
      }
      if (hasNews || copy.contentGrewAt == clock.now()) {
        peer.sweepDelay = AckPeerState.BACKGROUND_MILLIS;
      }
      rest.removeAll(rest.minus(copy.received));
      rest.addAll(files);
      if (hasNews || !rest.minus(copy.declined).isEmpty()) {
        sweep(peer); // neither an fsync nor content causes a change notice
      }
    }
    return hasNews && (counts || mode == AckMode.RECEIVED);
  }

  /** What a final answer leaves out is declined. A vouching hub can't speak for messages that it lacks itself. */
  private void noteDeclined(
      AckPeerState peer, AckMode mode, LogAnswer answer, StoreCopy copy, StoreKind kind) {
    OwnLogCopies log = answer.log;
    LogAck ack = answer.ack;
    RangeSet absent = MessageRanges.toSet(answer.query.messages())
        .minus(mode == AckMode.RECEIVED ? copy.received : copy.fsynced);
    absent.addAll(
        MessageRanges.toSet(answer.query.messages()).intersect(CopyPolicy.outdated(log, copy)));
    absent.remove(
        Math.min(
                MessageRanges.lastCovered(ack.received()), MessageRanges.lastCovered(ack.fsynced()))
            + 1,
        LogRange.NUMBER_MAX + 1);
    if (!ack.isFinal()) {
      // Only a node with a directory fetches what gossip no longer has.
      absent = mode != AckMode.RECEIVED
          ? new RangeSet()
          : absent.minus(
              kind == StoreKind.FOLDER ? store.messages(log.id) : store.messagesInMemory(log.id));
    } else if (log.isInOutbox()
        && mode != AckMode.NOW
        && CopyPolicy.counts(log, copy)
        && !absent.minus(copy.declined).intersect(CopyPolicy.unsettled(log)).isEmpty()) {
      // A full hub may still take them, once the background has told it that they need a copy.
      absent.removeAll(CopyPolicy.unsettled(log));
      queue(peer, log);
    }
    AckDetails details = ack.details();
    if (details != null && !answer.query.files().isEmpty()) {
      copy.declined.removeAll(MessageRanges.toSet(answer.query.files()).intersect(copy.fsynced));
      absent.addAll(MessageRanges.toSet(details.declinedContent()).intersect(log.files));
      copy.noteProgress(details.progress(), clock.now());
    }
    copy.declined.addAll(
        answer.isVouched && !absent.isEmpty() ? absent.minus(CopyPolicy.uncopied(log)) : absent);
  }

  /** On an edge link, acknowledgements take the place of change notices. {@code rest} has the messages that the store lacks. */
  private void followOnEdgeLink(
      AckPeerState peer, AckMode mode, LogAnswer answer, StoreCopy copy, RangeSet rest) {
    ReplicaState replica = replicas.peer(new ReplicaAddress(peer.id, ""));
    if (replica != null && topology.isListedByGossip(replica)) {
      if (answer.ack.isFinal()) {
        listAcknowledged(replica, answer.query, copy);
      }
      if (topology.offersBatches()) {
        replicas.changed(); // it may end an offer, or cause one
      }
      if (mode == AckMode.NOW && !rest.minus(copy.declined).isEmpty()) {
        sweep(peer); // a pushed batch causes no notice
      }
    }
  }

  /**
   * On an edge link, the acknowledgement replaces a read of the catalog. That of a hub without a directory does not,
   * because it also names what the cache has evicted.
   */
  private void listAcknowledged(ReplicaState replica, AckQuery query, StoreCopy copy) {
    gossip.acknowledged(replica.peer(), query.log(), query.lastBatch());
    LogIndex log = store.signedLog(query.log());
    if (log != null && copy.received.has(MessageRanges.toSet(query.messages()).last())) {
      RangeSet added = replica.isPersistent() || CopyPolicy.isGateway(copy)
          ? PushMonitor.extend(node, replica, log, query.lastBatch())
          : new RangeSet();
      BatchStore disk = store.disk();
      if (disk != null && replica.isPersistent() && copy.declined.isEmpty()) {
        disk.markReplicated(log.id(), added);
      }
      if (copy.declined.isEmpty()) {
        hubs.acknowledged(replica.peer(), log.id(), query.lastBatch());
      }
    }
  }

  private void answered(AckPeerState peer, AckReply reply) {
    peer.kind = reply.kind();
    peer.isUnsupported = false;
    peer.failures = 0;
    peer.failure = "";
    ledger.setStore(peer.id, reply.store());
  }

  private void failed(AckPeerState peer, @Nullable SyncFailure failure) {
    peer.isUnsupported = failure != null && failure.kind() == FailureKind.UNSUPPORTED;
    peer.directUntil = TaskScheduler.NEVER;
    peer.failure = failure == null ? "its reply does not match the request" : failure.cause();
    peer.retryAt = clock.now() + Math.min(BACKOFF_MAX, BACKOFF_MIN << Math.min(peer.failures++, 8));
    if (replicas.isConnected(new ReplicaAddress(peer.id, ""))) {
      sweep(peer);
    } else {
      peer.due.clear();
    }
  }

  /** Why the peers that could count have not given enough copies. */
  String diagnose(Quorum quorum, Collection<OwnLogCopies> logs) {
    Collection<PeerId> ids = quorum.replicas().isNone()
        ? selector.folders().stream().map(one -> one.peer()).toList()
        : quorum.replicas().nodes();
    HubRole role = quorum.replicas().role();
    if (role != null && ids.size() < quorum.minimum()) {
      return "this node knows " + ids.size() + (ids.size() == 1 ? " other node" : " other nodes")
          + " with the role '" + role.name() + "'";
    }
    if (ids.isEmpty()) {
      return "no reachable node has a storage.directory and acknowledges messages";
    }
    return ids.stream()
        .limit(8)
        .map(id -> id.brief() + ": " + CopyFailureExplainer.explain(node, peer(id), quorum, logs))
        .collect(Collectors.joining("; "));
  }
}
