package io.fencewire.service.history;

import static io.fencewire.bus.message.DirectMessage.FindProviders.REPLICA;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.OfferKind;
import io.fencewire.bus.message.SyncMessage.ReplicaFound;
import io.fencewire.bus.message.SyncMessage.SearchResult;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.UnmirroredTopics;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Service;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to search the network for replicas. A search first probes the peers, and queries the
 * network only if there are nodes behind them. Queries and offers reach every node, so each node
 * also uses the searches of others. Times are in milliseconds.
 */
public final class ReplicaDiscovery {
  /** A node that has heard of this many replicas lately does not ask for more. */
  static final int ENOUGH = 2 * FindProviders.REPLICA_OFFERS;

  /** So many edge nodes are asked for what other authors have written on a topic. Most have the same. */
  private static final int COPIES_MAX = 3;

  private static final long RECENT_MILLIS = 30_000;

  /** A search may join a query that was published up to this much earlier. */
  private static final long JOIN_MILLIS = 1_000;

  /** Before a gap, offers from behind slow links are awaited this much longer. */
  private static final long GRACE_MILLIS = 2_000;

  private static final long SPACING_MILLIS = 8_000;
  private static final long JITTER_MILLIS = 4_000;
  private static final long PERIOD_MIN_MILLIS = 30_000;
  private static final long PERIOD_MAX_MILLIS = 600_000;
  private static final int ATTEMPTS_MAX = 8;
  private static final int ROUNDS_MAX = 3;
  static final long NEVER = Long.MAX_VALUE;
  static final long LONG_AGO = Long.MIN_VALUE / 2;

  /** The result of probing the peers. */
  public enum Topology {
    /** There is no peer, and no address to dial. */
    ALONE,
    /** There is no peer yet. */
    DIALING,
    /** No peer has a peer that this node lacks. */
    CLOSED,
    /** The same, and neither this node nor a peer is about to get another. */
    SETTLED,
    /** There may be nodes behind the peers. */
    OPEN,
    /** The peers could not be listed yet. */
    UNKNOWN
  }

  /** The effects of discovery. None calls back synchronously. */
  public interface Port {
    /** Probes the peers. The result names those that are replicas. */
    void probe(long timeoutMillis, BiConsumer<Topology, List<PeerId>> result);

    /** Asks the network. The result is false after a refusal or timeout. */
    void search(Service service, int odds, Consumer<Boolean> result);

    /** Announces to the network that this node is a replica. */
    void announce(Service service);

    /** Reports a replica. */
    void found(ReplicaFound replica);

    /** Replaces the timer for {@link #wake}. {@link Long#MAX_VALUE} cancels it. */
    void wakeAt(long millis);
  }

  private final Port port;
  private final LongSupplier clock;
  private final RandomGenerator random;
  private final SearchRateLimiter limiter = new SearchRateLimiter();
  private final Map<PeerId, Offer> offers = new BoundedMap<>(1_024);
  private final Map<String, Integer> usedHashes = new HashMap<>();
  private @Nullable Search search;
  private Topology topology = Topology.UNKNOWN;
  private boolean isActive;
  private boolean isReplica;
  private @Nullable EdgeOffer edge;
  private Audience announcedTo = Audience.NOBODY;
  private long changedAt = LONG_AGO;
  private long overheardAt = LONG_AGO;
  private long startedAt = LONG_AGO;
  private long backgroundAt = NEVER;
  private long period = PERIOD_MIN_MILLIS;

  private record Offer(long at, @Nullable EdgeOffer edge) {
    String revision() {
      return edge == null ? "" : edge.revision();
    }
  }

  private enum Audience {
    NOBODY,
    PEERS,
    NETWORK
  }

  private enum Step {
    PROBE,
    ASK,
    /** All queries have ended. It waits for late offers. */
    GRACE
  }

  /** One search. It runs in the background if no caller waits for it. */
  private static final class Search {
    private final List<Consumer<SyncMessage>> waiters = new ArrayList<>();
    private final Set<PeerId> peers = new LinkedHashSet<>();
    private Step step = Step.PROBE;
    private long dueAt;
    private long since;
    private int failures;
    private int rounds;
    private int odds = FindProviders.FEW;
    private boolean isCutOff;
    private boolean isBeforeGap;
  }

  /** It sends nothing before the first {@link #find}. */
  public ReplicaDiscovery(Port port, LongSupplier clock, RandomGenerator random) {
    this.port = port;
    this.clock = clock;
    this.random = random;
  }

  /** Starts a search. The result is a {@link SearchResult} or a {@link SyncFailure}. */
  public void find(boolean isBeforeGap, Consumer<SyncMessage> result) {
    isActive = true;
    List<Consumer<SyncMessage>> earlier = search == null ? List.of() : search.waiters;
    boolean wasBeforeGap = search != null && search.isBeforeGap;
    Search next = start();
    next.isBeforeGap = isBeforeGap || wasBeforeGap;
    next.waiters.addAll(earlier);
    next.waiters.add(result);
    wake();
  }

  /** Whether an edge node may leave the running search to its hubs. */
  boolean mayRelyOnHubs() {
    return search == null || !search.isBeforeGap;
  }

  /** This node has become a replica, or is one no longer. */
  public void setReplica(boolean value) {
    if (isReplica != value) {
      isReplica = value;
      announcedTo = Audience.NOBODY;
      if (value) {
        changed();
      }
    }
  }

  /** This node has become an edge node, or is one no longer. */
  void setEdge(boolean isEdge) {
    edge = isEdge ? new EdgeOffer(Set.of(), Set.of(), "") : null;
    announcedTo = Audience.NOBODY;
    changed();
  }

  /** This is an edge node, and has more of these topics than its peers. */
  public void setUnmirrored(UnmirroredTopics topics) {
    EdgeOffer before = edge;
    edge = EdgeOffer.of(topics);
    if (before != null && before.own().equals(edge.own())) {
      edge = new EdgeOffer(edge.own(), edge.others(), before.revision());
    } else {
      revise();
    }
    if (service() != null && !Objects.equals(edge, before)) {
      announcedTo = Audience.NOBODY;
      schedule(clock.getAsLong() + SPACING_MILLIS); // a new log reaches the peers by then
      wake();
    }
  }

  /** Gives the offer a new revision, so that readers list this edge node again. */
  private void revise() {
    if (edge != null && !edge.own().isEmpty()) {
      edge = edge.withRevision(random.nextInt());
    }
  }

  /** What this node offers in reply to a search; null if no node needs it. */
  public @Nullable Service service() {
    if (edge == null) {
      return isReplica ? REPLICA : null;
    }
    return isReplica && !edge.isEmpty() ? edge.service() : null;
  }

  /** This node or one of its peers has a new connection. */
  public void changed() {
    changedAt = clock.getAsLong();
    period = PERIOD_MIN_MILLIS;
    schedule(Math.max(changedAt, Math.max(startedAt, overheardAt) + SPACING_MILLIS));
    wake();
  }

  /** Offers may be lost, and a former peer may now be behind another peer. */
  public void disconnected(boolean wasLast) {
    if (wasLast) {
      announcedTo = Audience.NOBODY;
      revise();
    }
    if (search != null) { // only once for other peers, or churn would let no search finish
      search.isCutOff |= wasLast || search.failures == 0;
    }
    schedule(clock.getAsLong() + period);
    wake();
  }

  /** Some node has asked the network. The offers reach this node, too. */
  public void overheard(Service service) {
    if (service.equals(REPLICA)) {
      overheardAt = clock.getAsLong();
    }
  }

  /** Another node provides a service. */
  public void offered(PeerId peer, Service service) {
    Offer offer = new Offer(clock.getAsLong(), EdgeOffer.parse(service));
    if (service.equals(REPLICA) || offer.edge != null) {
      Offer previous = offers.remove(peer);
      offers.put(peer, offer);
      boolean isLeftToHubs = edge != null && offer.edge == null && isClosed();
      if (isActive
          && !isLeftToHubs
          && (previous == null
              || !Objects.equals(previous.edge, offer.edge)
              || offer.at - previous.at > JOIN_MILLIS)) {
        port.found(new ReplicaFound(peer, kindOf(peer, offer), offer.revision()));
      }
    }
    wake();
  }

  private OfferKind kindOf(PeerId peer, Offer offer) {
    if (isAuthor(offer)) {
      return OfferKind.AUTHOR;
    }
    return offer.edge != null && redundant(offer.at - RECENT_MILLIS).contains(peer)
        ? OfferKind.REDUNDANT
        : OfferKind.REPLICA;
  }

  /** Whether an edge node offers its own log of a topic in use. */
  private boolean isAuthor(Offer offer) {
    return offer.edge != null && EdgeOffer.matches(offer.edge.own(), usedHashes.keySet());
  }

  private List<PeerId> authorsSince(long since) {
    return offerers(offer -> offer.at >= since && isAuthor(offer));
  }

  /** The authors among these nodes, and the revisions of their last offers. */
  private Map<PeerId, String> revisions(Set<PeerId> peers) {
    Map<PeerId, String> revisions = new LinkedHashMap<>();
    offers.forEach((peer, offer) -> {
      if (peers.contains(peer) && isAuthor(offer)) {
        revisions.put(peer, offer.revision());
      }
    });
    return revisions;
  }

  /** The edge nodes that the cursors don't need: not the authors, nor the first few with copies. */
  private List<PeerId> redundant(long since) {
    List<PeerId> unneeded = new ArrayList<>();
    Map<String, Integer> copies = new HashMap<>();
    for (Map.Entry<PeerId, Offer> one : offers.entrySet()) {
      EdgeOffer offer = one.getValue().edge;
      boolean isNeeded = offer == null
          || (one.getValue().at >= since
              && (isAuthor(one.getValue()) || countCopies(offer, copies)));
      if (!isNeeded) {
        unneeded.add(one.getKey());
      }
    }
    return unneeded;
  }

  /** Returns whether the offer is among the first few for one of the topics in use. */
  private boolean countCopies(EdgeOffer offer, Map<String, Integer> copies) {
    boolean isNeeded = false;
    for (String hash : offer.others()) {
      isNeeded |= EdgeOffer.matches(Set.of(hash), usedHashes.keySet())
          && copies.merge(hash, 1, Integer::sum) <= COPIES_MAX;
    }
    return isNeeded;
  }

  /** A topic has got its first cursor, or lost its last. */
  public void useTopic(String topic, boolean isUsed) {
    usedHashes.merge(EdgeOffer.hash(topic), isUsed ? 1 : -1, (a, b) -> a + b == 0 ? null : a + b);
  }

  /** Does what is due. */
  public void wake() {
    if (!isActive) {
      return;
    }
    long now = clock.getAsLong();
    Search current = search == null && now >= backgroundAt ? start() : search;
    if (current != null && now >= current.dueAt) {
      current.dueAt = NEVER;
      if (current.step == Step.PROBE) {
        port.probe(
            Math.min(32_000, 2_000L << current.failures),
            (result, peers) -> probed(current, result, peers));
      } else if (current.step == Step.ASK) {
        ask(current, now);
      } else {
        succeed(current);
      }
    }
    port.wakeAt(search == null ? backgroundAt : search.dueAt);
  }

  private Search start() {
    Search next = new Search();
    startedAt = clock.getAsLong();
    next.dueAt = startedAt;
    next.since = startedAt - JOIN_MILLIS;
    backgroundAt = NEVER;
    search = next;
    return next;
  }

  private void probed(Search current, Topology result, List<PeerId> peers) {
    if (current != search) {
      return;
    }
    topology = result;
    current.peers.addAll(peers);
    if (result == Topology.UNKNOWN) {
      retry(current);
    } else if (result == Topology.OPEN) {
      announce(Audience.NETWORK);
      current.step = Step.ASK;
      current.dueAt = clock.getAsLong();
    } else {
      if (edge != null && isClosed()) {
        announce(Audience.PEERS); // a reader that is connected on demand gets no change notices
      }
      current.since = NEVER; // a node that is not a peer is gone
      succeed(current);
    }
    wake();
  }

  private boolean isClosed() {
    return topology == Topology.CLOSED || topology == Topology.SETTLED;
  }

  private void announce(Audience audience) {
    Service service = service();
    if (service != null && announcedTo.compareTo(audience) < 0) {
      announcedTo = audience;
      port.announce(service);
    }
  }

  private void ask(Search current, long now) {
    boolean isBackground = current.waiters.isEmpty();
    boolean isShared =
        isBackground && current.rounds == 0 && overheardAt > Math.max(changedAt, now - period);
    if (isShared
        || countSince(now - (isBackground ? PERIOD_MAX_MILLIS : RECENT_MILLIS)) >= ENOUGH) {
      current.since = Math.min(current.since, now - RECENT_MILLIS);
      succeed(current);
    } else if (limiter.freeAt() > now) {
      current.dueAt = limiter.freeAt();
    } else {
      limiter.take(now);
      current.isCutOff = false;
      port.search(REPLICA, current.odds, isSure -> searched(current, now, isSure));
    }
  }

  /** A replica is silent only after this many others have answered. With fewer offers, all have. */
  private void searched(Search current, long askedAt, boolean isSure) {
    if (current != search) {
      return;
    }
    long since = current.rounds == 0 ? askedAt - JOIN_MILLIS : askedAt;
    int self = service() != null ? 1 : 0;
    if (!isSure || current.isCutOff) {
      retry(current);
    } else if (current.odds != FindProviders.ALL
        && neededSince(since) + self >= FindProviders.REPLICA_OFFERS
        && ++current.rounds < ROUNDS_MAX) {
      // Copies can stand in for each other, but authors can't.
      boolean needsAll = !current.waiters.isEmpty()
          && authorsSince(since).size() + self >= FindProviders.REPLICA_OFFERS;
      current.odds = needsAll ? FindProviders.ALL : FindProviders.OTHERS;
      current.dueAt = clock.getAsLong();
      current.since = Math.min(current.since, current.dueAt - RECENT_MILLIS); // these stay silent
    } else {
      current.step = Step.GRACE;
      current.dueAt = clock.getAsLong() + (current.isBeforeGap ? GRACE_MILLIS : 0);
    }
    wake();
  }

  /** More rounds are worth it only if the silenced replicas may be needed. */
  private int neededSince(long since) {
    return offerers(offer -> offer.at >= since && (offer.edge == null || isAuthor(offer)))
        .size();
  }

  /** Edge nodes don't count: they silence only each other. */
  private int countSince(long since) {
    return offerers(offer -> offer.at >= since && offer.edge == null).size();
  }

  private List<PeerId> offerers(Predicate<Offer> isMeant) {
    return offers.entrySet().stream()
        .filter(one -> isMeant.test(one.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void retry(Search current) {
    current.step = Step.PROBE;
    current.dueAt = clock.getAsLong() + (20L << current.failures);
    if (++current.failures >= ATTEMPTS_MAX) {
      fail(current);
    }
  }

  private void fail(Search current) {
    finish(
        current,
        new SyncFailure(FailureKind.TEMPORARY, "the search for replicas was refused or timed out"));
  }

  private void succeed(Search current) {
    current.peers.addAll(offerers(offer -> offer.at >= current.since));
    if (current.waiters.isEmpty() && isClosed()) {
      // One may be connected on demand, and so be no gossip link.
      current.peers.forEach(peer -> port.found(new ReplicaFound(peer, OfferKind.REPLICA, "")));
    }
    boolean hasPeers = topology == Topology.OPEN || isClosed();
    finish(
        current,
        new SearchResult(
            List.copyOf(current.peers),
            revisions(current.peers),
            redundant(current.since),
            hasPeers,
            topology == Topology.DIALING,
            topology == Topology.SETTLED));
  }

  private void finish(Search current, SyncMessage result) {
    search = null;
    if (topology == Topology.OPEN || topology == Topology.UNKNOWN) {
      period = current.waiters.isEmpty() ? Math.min(PERIOD_MAX_MILLIS, 2 * period) : period;
      schedule(clock.getAsLong() + period);
    }
    current.waiters.forEach(waiter -> waiter.accept(result));
  }

  private void schedule(long earliest) {
    if (backgroundAt > earliest + JITTER_MILLIS) {
      backgroundAt = earliest + jitter();
    }
  }

  /** Few nodes draw a short delay, so that the others overhear them in time. */
  private long jitter() {
    return (long)
        (JITTER_MILLIS * StrictMath.log1p(1_000 * random.nextDouble()) / StrictMath.log1p(1_000));
  }
}
