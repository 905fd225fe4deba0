package io.fencewire.storage.copy;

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
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.copy.CopyWaitQueue.Demand;
import io.fencewire.storage.copy.OwnLogCopies.PeerCopy;
import io.fencewire.storage.copy.OwnLogCopies.Quorum;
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
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Requests acknowledgements from other nodes: immediately for a waiting caller and for a closing
 * node, and in the background for own messages without a copy.
 */
public final class AckClient implements StoreWatcher {
  /** Replicas fsync once a second, so a background request that waits this long finds it done. */
  private static final long BACKGROUND_MILLIS = 1_200;

  private static final long BACKGROUND_MAX_MILLIS = 60_000;

  /** A request that brought nothing is repeated no sooner. */
  private static final long REPEAT_MILLIS = 1_000;

  /** Replicas without a connection are asked if the peers have not helped by then. */
  private static final long FAR_MILLIS = 250;

  /** Further peers are asked if the primary ones have not helped by then. */
  private static final long SPARE_MILLIS = 1_500;

  /** How often a closing node checks whether a new peer's filter has arrived. */
  private static final long FILTER_MILLIS = 20;

  private static final long BACKOFF_MIN = 50;
  private static final long BACKOFF_MAX = 5_000;
  private static final int IN_FLIGHT_MAX = 4;
  private static final int PEERS_MAX = 4_096;

  /** A scan of all demands is followed by a pause, so that scans read this many on average. */
  private static final int SCANNED_PER_MILLI = 64;

  private final ReplicaContext node;
  private final HubSelector hubs;
  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicaSet replicas;
  private final ReplicaTopology topology;
  private final GossipView gossip;
  private final ReplicationPort port;
  private final CopyLedger ledger;
  private final CopyWaitQueue waiters;
  private final Map<PeerId, PeerState> peers = new BoundedMap<>(PEERS_MAX, true);
  private final Set<PeerState> inBackground = new LinkedHashSet<>();
  private final Set<OwnLogCopies> written = new LinkedHashSet<>();

  // What callers wait for, and has not fitted into a request yet. A scan replaces it.
  private final Map<PeerState, Map<OwnLogCopies, RangeSet>> forNamed = new LinkedHashMap<>();
  private final Map<PeerState, Map<OwnLogCopies, RangeSet>> forOthers = new LinkedHashMap<>();

  private final TaskScheduler.Task task;
  private final TaskScheduler.Task announce;

  /** While the node closes: for each log, the last message that it waits for. */
  private @Nullable Map<OwnLogCopies, Long> closing;

  private boolean isAwaitingReceipts;
  private boolean hasSeenStore;
  private long scanAt;

  private static final class PeerState {
    private final PeerId id;
    private @Nullable StoreKind kind;
    private boolean isUnsupported;

    /** Whether it has shown interest in history. Others are not asked in the background. */
    private boolean mayStore;

    private String failure = "";
    private int failures;
    private long retryAt;
    private int requests;

    /** Counts the checks of its store. Only the latest one confirms. */
    private long check;

    private final Map<OwnLogCopies, RangeSet> asked = new HashMap<>();

    // The background: logs to ask about now, and when to ask about all without a copy.
    private final Set<OwnLogCopies> due = new LinkedHashSet<>();
    private long sweepAt = Long.MAX_VALUE;
    private long sweepDelay = BACKGROUND_MILLIS;

    private PeerState(PeerId id) {
      this.id = id;
    }

    private boolean mayHaveFolder() {
      return !isUnsupported && kind != StoreKind.MEMORY;
    }
  }

  AckClient(ReplicaContext node, HubSelector hubs, CopyLedger ledger, CopyWaitQueue waiters) {
    this.node = node;
    this.hubs = hubs;
    this.clock = node.clock();
    this.store = node.store();
    this.replicas = node.replicas();
    this.topology = node.topology();
    this.gossip = node.gossip();
    this.port = node.port();
    this.ledger = ledger;
    this.waiters = waiters;
    this.task = replicas.onChange(this::run);
    this.announce = clock.task(this::queueWritten);
  }

  private PeerState peer(PeerId id) {
    return peers.computeIfAbsent(id, PeerState::new);
  }

  /** A gateway may evict a message before a hub has it. So its copy frees no backlog. */
  private boolean isOnlyCache(PeerId peer, OwnLogCopies log) {
    return topology.isCache(peer) && store.backlogs().refuses(log.topic);
  }

  // Events.

  /** A caller has begun to wait. */
  void wake() {
    task.soon();
  }

  /** An own log has a new batch. */
  void written(OwnLogCopies log) {
    if (hasSeenStore && written.add(log)) {
      announce.after(BACKGROUND_MILLIS);
    }
    if (closing != null
        && !replicas.hasSiblings()) { // other JVMs go on publishing, and replicating
      closing.put(log, log.tracked.last());
      task.soon();
    }
  }

  /** A peer has connected. It may have restarted, with another directory or release. */
  public void connected(PeerId id) {
    PeerState old = peers.remove(id);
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
    peers.values().forEach(peer -> peer.sweepDelay = BACKGROUND_MILLIS);
    if (closing != null) {
      setClosing(true);
    }
    replicas.changed();
    return true;
  }

  /** No reconnect shows the restart of a replica that is no peer. So a flush asks it first. */
  void checkFarStores(List<PeerId> named) {
    for (PeerId id :
        named.isEmpty() ? folders().stream().map(ReplicaState::peer).toList() : named) {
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
      PeerState peer = peer(id);
      confirm(peer, ++peer.check);
    }
  }

  @Override
  public void checkStore(PeerId id) {
    PeerState known = peers.get(id);
    if (known != null) {
      known.kind = null;
      known.isUnsupported = false;
    }
    if (ledger.knows(id)) {
      ledger.suspend(id);
      waiters.suspended();
      PeerState peer = peer(id);
      confirm(peer, ++peer.check);
    }
  }

  private void confirm(PeerState peer, long check) {
    List<AckQuery> queries = ledger.toConfirm(peer.id);
    AckRequest request = new AckRequest(AckMode.NOW, queries);
    port.send(
        new SendRequest(new ReplicaAddress(peer.id, ""), 0, request, List.of(), List.of()),
        answer -> {
          if (peer.check != check) {
            return;
          }
          if (answer instanceof AckReply reply && !gossip.isExpelled(peer.id)) {
            answered(peer, reply);
            ledger.confirm(peer.id, queries, reply).forEach(waiters::acknowledged);
            sweep(peer);
            continueCheck(peer, check);
          } else {
            failed(peer, answer instanceof SyncFailure failure ? failure : null);
            retryCheck(peer, check);
          }
          task.soon();
        });
  }

  private void continueCheck(PeerState peer, long check) {
    if (peer.check == check && ledger.isSuspended(peer.id)) {
      confirm(peer, check);
    }
  }

  /** The check goes on while the peer is connected. Otherwise its last answers count again. */
  private void retryCheck(PeerState peer, long check) {
    if (replicas.isConnected(new ReplicaAddress(peer.id, "")) && !peer.isUnsupported) {
      clock.task(() -> continueCheck(peer, check)).at(peer.retryAt);
    } else {
      ledger.resume(peer.id).forEach(waiters::acknowledged);
    }
  }

  @Override
  public void sawStore(PeerId id) {
    PeerState peer = peer(id);
    peer.mayStore = true;
    hasSeenStore = true;
    sweep(peer);
  }

  private void sweep(PeerState peer) {
    if (peer.mayStore && peer.mayHaveFolder() && !ledger.uncopiedLogs().isEmpty()) {
      peer.sweepAt = Math.min(peer.sweepAt, clock.now() + peer.sweepDelay);
      inBackground.add(peer);
      task.at(peer.sweepAt);
    }
  }

  /** Other peers than the primary ones are asked later, if a message still has no copy. */
  private void queueWritten() {
    written.retainAll(ledger.uncopiedLogs());
    List<ReplicaState> stores = (written.isEmpty() ? List.<ReplicaState>of() : otherNodes())
        .stream()
            .filter(one -> {
              PeerState peer = peers.get(one.peer());
              return peer != null && peer.mayStore && peer.mayHaveFolder() && one.isConnected();
            })
            .toList();
    boolean hasPrimary = stores.stream().anyMatch(this::isPrimary);
    for (OwnLogCopies log : written) {
      if (store.backlogs().refuses(log.topic)) {
        topology.storesBehindCaches().forEach(hub -> queue(peer(hub), log));
      }
      int spares = 0;
      for (ReplicaState replica : stores) {
        if (!topology.receives(replica.peer(), log.topic)
            || (!isPrimary(replica) && spares++ >= ReplicaSet.PARTNERS_MAX)) {
          continue;
        }
        PeerState peer = peer(replica.peer());
        if (hasPrimary && !isPrimary(replica)) {
          sweep(peer);
        } else {
          queue(peer, log);
        }
      }
    }
    written.clear();
  }

  private void queue(PeerState peer, OwnLogCopies log) {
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

  private List<ReplicaState> otherNodes() {
    return replicas.all().stream()
        .filter(one -> one.origin() == ReplicaState.Origin.NODE && one.isActive())
        .filter(one -> one.isUsable() && one.source().acknowledgesCopies())
        .toList();
  }

  private List<PeerState> connectedPeers() {
    return otherNodes().stream()
        .filter(ReplicaState::isConnected)
        .map(one -> peer(one.peer()))
        .filter(one -> !one.isUnsupported)
        .toList();
  }

  private void run() {
    askForWaiters();
    askForReceipts();
    for (PeerState peer : List.copyOf(inBackground)) {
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
    List<ReplicaState> folders = demands.isEmpty() ? List.of() : folders();
    Set<PeerState> unconfirmed = new LinkedHashSet<>();
    for (Demand demand : demands) {
      boolean isNamed = !demand.quorum.replicas().isEmpty();
      RangeSet lacking = demand.lacking();
      for (PeerId id : isNamed ? demand.quorum.replicas() : candidates(demand, folders)) {
        PeerState peer = peer(id);
        PeerCopy copy = demand.log.copies.get(id);
        boolean counts = copy != null && demand.quorum.counts(id, copy);
        if (copy != null && demand.quorum.awaitsConfirmation(copy)) {
          unconfirmed.add(peer);
        }
        if (copy != null && !counts && clock.now() < copy.answeredAt + REPEAT_MILLIS) {
          task.at(copy.answeredAt + REPEAT_MILLIS);
        } else if ((peer.mayHaveFolder() && topology.receives(id, demand.log.topic)) || isNamed) {
          (isNamed ? forNamed : forOthers)
              .computeIfAbsent(peer, none -> new LinkedHashMap<>())
              .computeIfAbsent(demand.log, none -> new RangeSet())
              .addAll(counts ? Objects.requireNonNull(copy).toAskFor(lacking) : lacking);
        }
      }
    }
    for (PeerState peer : unconfirmed) {
      if (replicas.hasLinks() && !ledger.isSuspended(peer.id) && mayAsk(peer)) {
        checkStore(peer.id);
      }
    }
    forNamed.forEach((peer, wanted) -> ask(peer, AckMode.FSYNCED_NAMED, wanted));
    forOthers.forEach((peer, wanted) -> ask(peer, AckMode.FSYNCED, wanted));
  }

  /** The reachable nodes that may have a directory. */
  private List<ReplicaState> folders() {
    return otherNodes().stream()
        .filter(one -> !one.source().isMemoryOnly() && !one.isDown())
        .toList();
  }

  /** Asks no more nodes than needed: first the primary peers, then the others, then far replicas. */
  private Set<PeerId> candidates(Demand demand, List<ReplicaState> folders) {
    List<ReplicaState> connected = folders.stream()
        .filter(one -> one.isConnected() && topology.receives(one.peer(), demand.log.topic))
        .toList();
    List<ReplicaState> chosen =
        new ArrayList<>(connected.stream().filter(this::isPrimary).toList());
    if (chosen.size() < connected.size()
        && (!suffice(chosen, demand) || hasWaited(demand, SPARE_MILLIS))) {
      connected.stream()
          .filter(one -> !isPrimary(one) && !one.isUnresponsive())
          .limit(Math.max(ReplicaSet.PARTNERS_MAX, demand.quorum.copies()))
          .forEach(chosen::add);
    }
    boolean hasHubs = !topology.copyHubs().isEmpty();
    if (!hasHubs || !suffice(chosen, demand)) { // a slow hub is no reason for more connections
      if (hasHubs) {
        task.at(node.rounds().findCopies(demand.log.topic));
      }
      int far = 0;
      for (ReplicaState replica : folders) {
        PeerCopy copy = demand.log.copies.get(replica.peer());
        if (!replica.isConnected()
            && ((copy != null && copy.isRetained)
                || (hasWaited(demand, FAR_MILLIS) && far++ < ReplicaSet.PARTNERS_MAX))) {
          chosen.add(replica);
        }
      }
    }
    return chosen.stream()
        .map(ReplicaState::peer)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  private boolean isPrimary(ReplicaState replica) {
    return topology.isFirstForCopies(replica) && !hubs.isStandby(replica.peer());
  }

  private boolean hasWaited(Demand demand, long millis) {
    if (clock.now() < demand.since() + millis) {
      task.at(demand.since() + millis);
    }
    return clock.now() >= demand.since() + millis;
  }

  /** Whether these can give the copies, as far as their answers show. */
  private boolean suffice(List<ReplicaState> some, Demand demand) {
    return some.stream()
            .map(one -> demand.log.copies.get(one.peer()))
            .filter(copy -> copy == null
                || (copy.isRetained
                    && demand
                        .lacking()
                        .minus(copy.fsynced)
                        .intersect(copy.declined)
                        .isEmpty()
                    && (copy.answeredAt < demand.since() + SPARE_MILLIS
                        || demand.lacking().intersect(copy.unsynced).isEmpty())))
            .count()
        >= demand.quorum.copies();
  }

  private void askForReceipts() {
    Map<OwnLogCopies, Long> logs = closing;
    isAwaitingReceipts = false;
    if (logs == null) {
      return;
    }
    // A hub that can't be asked is like a lost uplink: then its gateway keeps the messages.
    Set<PeerState> asked = topology.storesBehindCaches().stream()
        .filter(this::isAwaitedHub)
        .map(this::peer)
        .filter(hub -> hub.failures == 0 || clock.now() > hub.retryAt + BACKOFF_MAX)
        .collect(Collectors.toCollection(LinkedHashSet::new));
    boolean countsGateways = asked.isEmpty();
    logs.entrySet()
        .removeIf(log -> log.getKey().unreceived(countsGateways).next(0) > log.getValue());
    asked.addAll(connectedPeers());
    for (PeerState peer : asked) {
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
        PeerCopy copy = log.copies.get(peer.id);
        RangeSet some = log.unreceived(countsGateways);
        if (copy != null) {
          some = some.minus(copy.declined).minus(copy.confirmed());
          toFsync.put(log, some.intersect(copy.received));
        }
        toReceive.put(log, copy == null ? some : some.minus(copy.received));
        isAwaitingReceipts |= some.next(0) <= logs.getOrDefault(log, 0L);
      }
      ask(peer, AckMode.RECEIVED, toReceive);
      ask(peer, AckMode.FSYNCED, toFsync);
    }
  }

  /** A gateway may evict what its hub defers, and a node without a directory can't send it again. */
  private boolean isAwaitedHub(PeerId peer) {
    return !store.hasFolder() && topology.storesBehindCaches().contains(peer);
  }

  private void askInBackground(PeerState peer) {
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
        PeerCopy copy = log.copies.get(peer.id);
        RangeSet some = copy == null ? log.uncopied() : log.uncopied().minus(copy.declined);
        if (!some.isEmpty() && topology.receives(peer.id, log.topic)) {
          wanted.put(log, some);
        }
      }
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

  private boolean mayAsk(PeerState peer) {
    return mayAsk(peer, Map.of());
  }

  /** A replica holds the requests about a deferred log. So as many are reserved for logs without an open one. */
  private boolean mayAsk(PeerState peer, Map<OwnLogCopies, RangeSet> wanted) {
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
  private void ask(PeerState peer, AckMode mode, Map<OwnLogCopies, RangeSet> wanted) {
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

  private void send(PeerState peer, AckMode mode, Map<OwnLogCopies, RangeSet> wanted) {
    List<OwnLogCopies> logs = List.copyOf(wanted.keySet());
    List<AckQuery> queries = new ArrayList<>();
    wanted.forEach((log, numbers) -> {
      List<LogRange> ranges = MessageRanges.toList(log.id, numbers, 1);
      queries.add(new AckQuery(log.topic, log.id, log.lastBatch, ranges));
      if (mode != AckMode.NOW) {
        if (hubs.isStandby(peer.id)) {
          gossip.sendDirectly(peer.id, log.id);
        }
        peer.asked.computeIfAbsent(log, none -> new RangeSet()).addAll(MessageRanges.toSet(ranges));
      }
    });
    AckRequest request = new AckRequest(mode, queries);
    long sentAt = clock.now();
    peer.requests++;
    port.send(
        new SendRequest(new ReplicaAddress(peer.id, ""), 0, request, List.of(), List.of()),
        answer -> {
          peer.requests--;
          boolean hasProgress = false;
          if (answer instanceof AckReply reply && !gossip.isExpelled(peer.id)) {
            hasProgress = take(peer, request, logs, reply);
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

  private void release(PeerState peer, List<OwnLogCopies> logs, List<AckQuery> queries) {
    for (int i = 0; i < logs.size(); i++) {
      RangeSet numbers = MessageRanges.toSet(queries.get(i).messages());
      peer.asked.computeIfPresent(logs.get(i), (log, asked) -> {
        asked.removeAll(numbers);
        return asked.isEmpty() ? null : asked;
      });
    }
    task.soon();
  }

  /** Returns whether the reply acknowledges something that was asked for. */
  private boolean take(
      PeerState peer, AckRequest request, List<OwnLogCopies> logs, AckReply reply) {
    answered(peer, reply);
    boolean hasProgress = false;
    for (int i = 0; i < logs.size(); i++) {
      OwnLogCopies log = logs.get(i);
      LogAck ack = reply.logs().get(i);
      RangeSet asked = MessageRanges.toSet(request.logs().get(i).messages());
      PeerCopy copy = log.acknowledge(peer.id, reply.store(), ack);
      copy.isRetained &= !isOnlyCache(peer.id, log);
      copy.isGateway = topology.isCache(peer.id);
      copy.isAwaitedHub |= isAwaitedHub(peer.id);
      if (request.mode() == AckMode.FSYNCED_NAMED) {
        ledger.markNamed(log, copy);
      }
      copy.answeredAt = clock.now();
      boolean counts = copy.isRetained || copy.wasNamed;
      boolean isReceipt = request.mode() == AckMode.RECEIVED;
      RangeSet rest = asked.minus(isReceipt ? copy.received : copy.fsynced);
      copy.unsynced.removeAll(copy.fsynced);
      if (!isReceipt && request.mode() != AckMode.NOW && rest.count() == asked.count()) {
        copy.unsynced.addAll(rest.intersect(copy.received));
      }
      boolean isNews = rest.count() < asked.count() && (isReceipt || counts);
      RangeSet absent = rest.copy();
      absent.remove(
          Math.min(
                  MessageRanges.lastCovered(ack.received()),
                  MessageRanges.lastCovered(ack.fsynced()))
              + 1,
          LogRange.NUMBER_MAX + 1);
      boolean hasDeclined = ack.isFinal() && !absent.minus(copy.declined).isEmpty();
      if (ack.isFinal()) {
        copy.declined.addAll(absent);
      } else if (isReceipt) { // only a node with a directory fetches what gossip no longer has
        copy.declined.addAll(absent.minus(
            reply.kind() == StoreKind.FOLDER
                ? store.messages(log.id)
                : store.messagesInMemory(log.id)));
      }
      hasProgress |= isNews;
      ReplicaState replica = replicas.peer(new ReplicaAddress(peer.id, ""));
      if (replica != null && topology.isListedByGossip(replica)) {
        if (ack.isFinal()) {
          listAcknowledged(replica, request.logs().get(i), copy);
        }
        if (topology.offersBatches()) {
          replicas.changed(); // it may end an offer, or cause one
        }
        if (request.mode() == AckMode.NOW && !rest.minus(copy.declined).isEmpty()) {
          sweep(peer); // a pushed batch causes no notice
        }
      }
      ledger.changed(log);
      waiters.acknowledged(log);
      if (request.mode() == AckMode.NOW && counts) {
        if ((isNews || hasDeclined)
            && Math.max(asked.rangeCount(), ack.fsynced().size()) >= AckRequest.RANGES_MAX) {
          peer.due.add(log); // the lists were full, so there is another page
          inBackground.add(peer);
        }
        peer.sweepDelay = isNews ? BACKGROUND_MILLIS : peer.sweepDelay;
        if (isNews || !rest.intersect(copy.received).minus(copy.declined).isEmpty()) {
          sweep(peer); // an fsync causes no change notice
        }
      }
    }
    return hasProgress;
  }

  /** On an edge link, the acknowledgement replaces a read of the catalog. */
  private void listAcknowledged(ReplicaState replica, AckQuery query, PeerCopy copy) {
    gossip.acknowledged(replica.peer(), query.log(), query.lastBatch());
    LogIndex log = store.signedLog(query.log());
    if (log != null && copy.received.has(MessageRanges.toSet(query.messages()).last())) {
      RangeSet added = PushMonitor.extend(node, replica, log, query.lastBatch());
      BatchStore disk = store.disk();
      if (disk != null && replica.source().isPersistent() && copy.declined.isEmpty()) {
        disk.markReplicated(log.id(), added);
      }
      if (copy.declined.isEmpty()) {
        hubs.acknowledged(replica.peer(), log.id(), query.lastBatch());
      }
    }
  }

  private void answered(PeerState peer, AckReply reply) {
    peer.kind = reply.kind();
    peer.isUnsupported = false;
    peer.failures = 0;
    peer.failure = "";
    ledger.setStore(peer.id, reply.store());
  }

  private void failed(PeerState peer, @Nullable SyncFailure failure) {
    peer.isUnsupported = failure != null && failure.kind() == FailureKind.UNSUPPORTED;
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
    Collection<PeerId> ids = quorum.replicas().isEmpty()
        ? folders().stream().map(one -> one.peer()).toList()
        : quorum.replicas();
    if (ids.isEmpty()) {
      return "no reachable node has a storage.directory and acknowledges messages";
    }
    return ids.stream()
        .limit(8)
        .map(id -> id.brief() + ": " + diagnose(peer(id), quorum, logs))
        .collect(Collectors.joining("; "));
  }

  private String diagnose(PeerState peer, Quorum quorum, Collection<OwnLogCopies> logs) {
    if (gossip.isExpelled(peer.id)) {
      return "it is a removed member";
    }
    if (!peer.failure.isEmpty()) {
      return peer.failure;
    }
    if (peer.kind == StoreKind.MEMORY) {
      return "it has no storage.directory";
    }
    for (OwnLogCopies log : logs) {
      PeerCopy copy = log.copies.get(peer.id);
      if (gossip.isDenied(peer.id, log.topic)) {
        return "its role may not read '" + log.topic + "'";
      }
      if (!topology.receives(peer.id, log.topic)) {
        return "it is an edge node that does not want '" + log.topic + "'";
      }
      if (copy == null || quorum.awaitsConfirmation(copy)) {
        return "it has not answered";
      }
      if (!quorum.counts(peer.id, copy)) {
        return isOnlyCache(peer.id, log)
            ? "a gateway is no copy under a refusing rule"
            : "it neither uses '" + log.topic
                + "' nor has retention for it (name it as a replica, or give it a rule in gossip.retention)";
      }
      RangeSet rest = log.tracked.minus(copy.fsynced);
      if (!rest.isEmpty()) {
        return copy.declined.has(rest.last())
            ? "its validator or its retention has declined messages"
            : copy.received.has(rest.last())
                ? "it has not fsynced all messages"
                : "it has not received all messages";
      }
    }
    return "it has all messages";
  }
}
