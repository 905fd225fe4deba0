package io.fencewire.service.blob;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Asks other nodes to keep copies: for a publish or a flush that waits, and in the background until a hub has the content. */
final class BlobOfferer {
  /** The most nodes that are remembered to have one blob. */
  private static final int HOLDERS_MAX = 32;

  private static final long IN_FLIGHT = Long.MAX_VALUE;
  private static final int OFFERS_MAX = 2;
  private static final int FLUSH_PARALLEL = 8;
  private static final long TURN_MILLIS = 100;
  private static final long TICK_MILLIS = 1_000;
  private static final long BACKOFF_MAX_MILLIS = 60_000;

  /** A wait that has its minimum does not wait again for a replica that was down so lately. */
  private static final long DOWN_MILLIS = 5_000;

  /** A node that has refused a blob is not offered it for this long. */
  private static final long REFUSED_MILLIS = 3_600_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobClient client;
  private final SingleTimer timer;
  private final Map<BlobEntry, Offer> offers = new LinkedHashMap<>();
  private final Set<CopyWait> waits = new LinkedHashSet<>();
  private final ArrayDeque<Offer> due = new ArrayDeque<>();
  private final Map<PeerId, Contact> contacts = new BoundedMap<>(PolicyState.NODES_MAX, true);
  // When a wait last went on without a replica.
  private final Map<PeerId, Long> downAt = new BoundedMap<>(HOLDERS_MAX, true);
  private List<PeerId> upstream = List.of();
  // It grows while there is nothing to do, because each tick lists all connections.
  private long pauseMillis = TICK_MILLIS;
  private long tickAt = Long.MAX_VALUE;
  private int offering;
  private boolean isStopped;

  /** The background offer of one blob. */
  private static final class Offer {
    private final BlobEntry entry;
    private final Map<PeerId, Long> refusedAt = new BoundedMap<>(SourceRanker.TIER_MAX * 4, true);
    private long dueAt;
    private long backoffMillis = TICK_MILLIS;
    // Each failure moves it to the next node upstream.
    private int failures;
    private String problem = "";

    private Offer(BlobEntry entry) {
      this.entry = entry;
    }
  }

  /** When a node last connected or disconnected. It may have come back from a backup. */
  private record Contact(long at, boolean isConnected) {}

  BlobOfferer(BlobContext node, BlobStore store, BlobClient client) {
    this.node = node;
    this.store = store;
    this.client = client;
    this.timer = new SingleTimer(node.vertx());
  }

  private Future<BlobReply> offer(BlobEntry entry, PeerId peer, boolean isNamed) {
    List<MessageId> messages =
        entry.references.stream().map(BlobEntry.Reference::id).toList();
    MessageId newest = messages.stream()
        .filter(one -> one.log().author().equals(entry.id.author()))
        .reduce((older, newer) -> newer)
        .orElse(messages.get(messages.size() - 1));
    BlobRequest request =
        new BlobRequest.Keep(entry.id, newest, isNamed, entry.holders.containsKey(peer));
    return client.send(peer, request, BlobClient.TIMEOUT_MILLIS).andThen(end -> {
      if (end.result() instanceof BlobReply.Copy copy) {
        noteCopy(entry, peer, copy.state());
      }
    });
  }

  private void noteCopy(BlobEntry entry, PeerId peer, CopyState state) {
    boolean wasOwed = entry.isOwed;
    int holders = entry.holders.size();
    if (state == CopyState.PENDING) {
      entry.isOwed |= entry.holders.remove(peer) != null && entry.holders.isEmpty();
    } else if (holders < HOLDERS_MAX || entry.holders.containsKey(peer)) {
      entry.holders.put(peer, node.now());
    }
    entry.isOwed &= state != CopyState.STORED || !mayEndOffer(entry, peer);
    if (entry.isOwed != wasOwed || entry.holders.size() != holders) {
      store.saveInBackground(entry);
      check(entry);
    }
  }

  /** An outbox ignores the copy of a neighbour. A gateway reports a copy only when its own hub has one. */
  private boolean mayEndOffer(BlobEntry entry, PeerId peer) {
    return !node.settings().isInOutbox(entry.id)
        || upstream.contains(peer)
        || outboxHubs().contains(peer);
  }

  /** The nodes with the role of the hubs; empty without an outbox, or without such a role. */
  private List<PeerId> outboxHubs() {
    HubRole role = outboxRole();
    return role == null ? List.of() : otherHubs(role);
  }

  private @Nullable HubRole outboxRole() {
    JournalOptions storage = node.settings().storage();
    return storage.rules().hasOutbox() ? storage.copies().roleIn(node.policy()) : null;
  }

  private List<PeerId> otherHubs(HubRole role) {
    PolicyState state = node.bus().policy();
    return state == null
        ? List.of()
        : role.hubs(state).stream().filter(hub -> !hub.equals(node.self())).toList();
  }

  // In the background.

  /** Offers this entry upstream while it is owed. */
  void check(BlobEntry entry) {
    if (isOwed(entry) && !isStopped && !offers.containsKey(entry)) {
      offers.put(entry, new Offer(entry));
      tickWithin(offers.size() == 1 ? 1 : TICK_MILLIS);
    }
  }

  private boolean isOwed(BlobEntry entry) {
    return store.has(entry) && entry.isOwed && !entry.references.isEmpty();
  }

  private void tickWithin(long millis) {
    pauseMillis = TICK_MILLIS;
    if (!offers.isEmpty() && !isStopped && node.now() + millis < tickAt) {
      tickAt = node.now() + millis;
      timer.arm(millis, this::tick);
    }
  }

  void onEvent(PeerEvent event) {
    if (event instanceof PeerEvent.Connected up) {
      contacts.put(up.connection().peer(), new Contact(node.now(), true));
      tickWithin(TICK_MILLIS); // it may be a hub, and it takes a moment until that is known
    } else if (event instanceof PeerEvent.Disconnected down) {
      contacts.put(down.connection().peer(), new Contact(node.now(), false));
    }
  }

  /** The policy has changed, so a node that has refused may accept now. */
  void retryRefused() {
    offers.values().forEach(offer -> offer.refusedAt.clear());
    tickWithin(TICK_MILLIS);
  }

  /** Only this looks through all offers. A failed listing is repeated with the next tick. */
  private void tick() {
    tickAt = Long.MAX_VALUE;
    offers.keySet().removeIf(entry -> !isOwed(entry));
    if (offers.isEmpty() || isStopped) {
      return;
    }
    tickAt = node.now() + pauseMillis;
    timer.arm(pauseMillis, this::tick);
    pauseMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * pauseMillis);
    client.topology().onSuccess(listed -> {
      List<PeerId> present =
          outboxRole() == null ? listed.upstream() : listed.upstreamTo(outboxHubs());
      boolean hasNewPeer = !upstream.containsAll(present);
      upstream = present;
      due.clear();
      offers.values().stream()
          .filter(offer -> offer.dueAt != IN_FLIGHT && (hasNewPeer || node.now() >= offer.dueAt))
          .forEach(due::add);
      offerDue();
    });
  }

  private void offerDue() {
    while (offering < OFFERS_MAX && !due.isEmpty() && !isStopped) {
      Offer offer = due.remove();
      offer
          .refusedAt
          .entrySet()
          .removeIf(one -> node.now() - one.getValue() >= REFUSED_MILLIS
              || changedSince(one.getKey(), one.getValue()) != null);
      List<PeerId> willing =
          upstream.stream().filter(peer -> !offer.refusedAt.containsKey(peer)).toList();
      if (isOwed(offer.entry) && !willing.isEmpty()) {
        offerInBackground(offer, willing.get(offer.failures % willing.size()));
      }
    }
  }

  /** How a node's connection has changed after a time; null if it has not. */
  private @Nullable Contact changedSince(PeerId peer, long time) {
    Contact contact = contacts.get(peer);
    return contact != null && contact.at > time ? contact : null;
  }

  private void offerInBackground(Offer offer, PeerId peer) {
    offering++;
    offer.dueAt = IN_FLIGHT;
    offer(offer.entry, peer, node.settings().isInOutbox(offer.entry.id)).onComplete(end -> {
      offering--;
      offer.dueAt = node.now() + offer.backoffMillis;
      offer.backoffMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * offer.backoffMillis);
      String problem = end.failed()
          ? BlobContext.describe(end.cause())
          : end.result() instanceof BlobReply.Copy copy ? copy.problem() : "";
      if (end.result() instanceof BlobReply.Refusal refusal) {
        offer.refusedAt.put(peer, node.now());
        problem = refusal.cause();
      }
      offer.failures += problem.isEmpty() ? 0 : 1;
      offer.problem = problem.isEmpty() ? "" : peer.brief() + ": " + problem;
      tickWithin(offer.dueAt - node.now());
      offerDue();
    });
  }

  /** Why a hub does not have it yet; empty if there is no known cause. */
  String problem(BlobEntry entry) {
    Offer offer = offers.get(entry);
    if (offer == null || !isOwed(entry)) {
      return "";
    }
    return upstream.isEmpty() ? "no gateway or hub is connected" : offer.problem;
  }

  // For a caller.

  private AwaitCopies withDefaults(AwaitCopies given) {
    return node.settings()
        .storage()
        .copies()
        .complete(given, node.policy(), role -> otherHubs(role).size());
  }

  /** Starts to wait for the copies of one blob. */
  CopyWait await(BlobEntry entry, AwaitCopies wanted, LongConsumer progress) {
    CopyWait wait = new CopyWait(entry, withDefaults(wanted), progress);
    waits.add(wait);
    store.acquire(entry);
    wait.turn();
    return wait;
  }

  /** Waits for the copies of all own blobs, and reports those that were deleted without one. */
  Future<CopyResult> flush(AwaitCopies given) {
    AwaitCopies wanted = withDefaults(given);
    List<BlobEntry> own = store.all().stream()
        .filter(entry -> entry.id.author().equals(node.self())
            && (wanted.topic() == null || entry.id.topic().equals(wanted.topic()))
            && isFlushed(entry)
            && !entry.references.isEmpty())
        .toList();
    List<CopyResult> results = new ArrayList<>();
    return FutureLoops.forEach(
            own,
            FLUSH_PARALLEL,
            entry -> results.stream().anyMatch(one -> !one.problem().isEmpty()) || !isFlushed(entry)
                ? Future.succeededFuture()
                : await(entry, wanted, bytes -> {})
                    .result()
                    .map(result -> flushed(entry, result, wanted, results)))
        .map(waited -> summary(wanted, own, results));
  }

  private boolean flushed(
      BlobEntry entry, CopyResult result, AwaitCopies wanted, List<CopyResult> lacking) {
    if (!result.problem().isEmpty() && isLost(entry)) {
      // A later flush must be able to accept that.
      store.countLoss(entry, "evicted");
      entry.isOwed = false;
      store.saveInBackground(entry);
      return false;
    }
    return result.copies() < wanted.copies() && lacking.add(result);
  }

  /** Whether this node can't send it again, and is back in the network without the gateway that held it. */
  private boolean isLost(BlobEntry entry) {
    return entry.content == BlobEntry.Content.NONE
        && entry.isOwed
        && (entry.holders.isEmpty()
            || (!upstream.isEmpty() && upstream.stream().noneMatch(entry.holders::containsKey)));
  }

  /** Evicted content still counts while a gateway has yet to pass it on. */
  private boolean isFlushed(BlobEntry entry) {
    return store.has(entry)
        && (entry.isOwed || (entry.isWanted && entry.content != BlobEntry.Content.NONE));
  }

  private CopyResult summary(AwaitCopies wanted, List<BlobEntry> own, List<CopyResult> lacking) {
    long lost = store.losses(wanted.topic());
    if (wanted.acceptsLoss()) {
      store.clearLosses(wanted.topic());
    }
    List<String> problems = new ArrayList<>();
    lacking.stream()
        .map(CopyResult::problem)
        .filter(text -> !text.isEmpty())
        .limit(1)
        .forEach(problems::add);
    long missing = problems.isEmpty()
        ? 0
        : own.stream()
            .filter(entry -> holders(entry, wanted).count() < wanted.minimum())
            .count();
    if (lost > 0) {
      problems.add(
          "the content of " + lost + " files was deleted before a hub had confirmed a copy");
    }
    int copies =
        lost > 0 ? 0 : lacking.stream().mapToInt(CopyResult::copies).min().orElse(wanted.copies());
    return new CopyResult(String.join("; ", problems), copies, missing + lost, lost, List.of());
  }

  /** A confirmation from before a node's last connection is checked again. While the node is offline, it counts if losses are accepted. */
  private boolean isCurrent(PeerId holder, long confirmedAt, AwaitCopies wanted) {
    Contact later = changedSince(holder, confirmedAt);
    return later == null
        ? confirmedAt >= 0 || wanted.acceptsLoss()
        : !later.isConnected && wanted.acceptsLoss();
  }

  /** The nodes that have confirmed a copy, and count for this wait. */
  private Stream<PeerId> holders(BlobEntry entry, AwaitCopies wanted) {
    PolicyState state = node.bus().policy();
    return entry.holders.entrySet().stream()
        .filter(one -> !(entry.isOwed && needsAnyHub(entry, wanted)))
        .filter(one -> isCurrent(one.getKey(), one.getValue(), wanted))
        .map(Map.Entry::getKey)
        .filter(peer -> {
          if (state == null) {
            return wanted.replicas().isEmpty() || wanted.replicas().contains(peer);
          }
          return wanted.role().isEmpty()
              ? (wanted.replicas().isEmpty() || wanted.replicas().contains(peer))
                  && state.current().member(peer, state.issuerOf(peer)).state()
                      != MemberState.REMOVED
              : new HubRole(wanted.role()).includes(state, peer);
        });
  }

  /** Whether a wait names no replicas, so that the outbox decides: only hubs count. */
  private boolean needsAnyHub(BlobEntry entry, AwaitCopies wanted) {
    return !wanted.namesReplicas() && node.settings().isInOutbox(entry.id);
  }

  /** Fails the waits for some blobs. */
  void endWaits(Predicate<BlobId> matches, Throwable cause) {
    List.copyOf(waits).stream()
        .filter(wait -> matches.test(wait.entry.id))
        .forEach(wait -> wait.cancel(cause));
  }

  void stop() {
    isStopped = true;
    timer.disarm();
    endWaits(id -> true, node.stopped());
  }

  /** One caller's wait for the copies of one blob. It does the I/O for a {@link CopyCollector}. */
  final class CopyWait {
    private final BlobEntry entry;
    private final AwaitCopies wanted;
    private final LongConsumer progress;
    private final CopyCollector collector;
    private final SingleTimer next = new SingleTimer(node.vertx());
    private final Promise<CopyResult> result = Promise.promise();
    private final Set<PeerId> found = new LinkedHashSet<>();
    private Future<?> search = Future.succeededFuture();
    private boolean hasAsked;

    private CopyWait(BlobEntry entry, AwaitCopies wanted, LongConsumer progress) {
      this.entry = entry;
      this.wanted = wanted;
      this.progress = progress;
      this.collector =
          new CopyCollector(wanted.copies(), wanted.minimum(), wanted.timeoutMillis(), node.now());
      holders(entry, wanted).forEach(collector::confirmed);
    }

    Future<CopyResult> result() {
      return result.future();
    }

    private void turn() {
      if (!waits.contains(this)) {
        return;
      }
      long now = node.now();
      progress.accept(collector.storedBytes(entry.id.size()));
      if (collector.count() >= wanted.copies() || (hasAsked && collector.hasSucceeded(now))) {
        if (collector.count() < wanted.copies()) {
          collector.lagging().forEach(peer -> downAt.put(peer, now));
        }
        end(
            new CopyResult("", Math.min(wanted.copies(), collector.count()), 0, 0, List.of()),
            null);
      } else if (collector.hasTimedOut(now)) {
        String problem = "the content of " + entry.id + " has " + collector.count() + " of "
            + wanted.copies() + " copies, and none has advanced for " + wanted.timeoutMillis()
            + " ms: " + collector.explain();
        end(new CopyResult(problem, collector.count(), 1, 0, List.of()), null);
      } else {
        next.arm(TURN_MILLIS, this::turn);
        client.topology().onSuccess(this::ask); // a failed listing is repeated until the timeout
      }
    }

    private void ask(SourceRanker topology) {
      if (!waits.contains(this)) {
        return;
      }
      List<PeerId> candidates = new ArrayList<>(candidates(topology));
      if (collector.count() >= wanted.minimum()) {
        downAt.values().removeIf(at -> node.now() - at >= DOWN_MILLIS);
        candidates.removeAll(downAt.keySet());
        downAt.keySet().forEach(collector::forget);
      }
      for (PeerId peer : collector.due(candidates, node.now())) {
        offer(entry, peer, wanted.namesReplicas() || node.settings().isInOutbox(entry.id))
            .onComplete(end -> {
              if (end.succeeded()) {
                collector.replied(peer, end.result(), node.now());
              } else {
                collector.failed(peer, BlobContext.describe(end.cause()), node.now());
              }
              turn();
            });
      }
      hasAsked = true;
      if (collector.hasSucceeded(node.now())) {
        turn();
        return;
      }
      if (!wanted.namesReplicas() && collector.lacksCandidate(node.now()) && search.isComplete()) {
        search = client.searchReplicas().map(found::addAll); // a failed search is repeated too
      }
    }

    /** The nodes that count. Connected ones come first. */
    private List<PeerId> candidates(SourceRanker topology) {
      PolicyState state = node.bus().policy();
      if (needsAnyHub(entry, wanted)) {
        return topology.hubs();
      }
      List<PeerId> near = topology.replicas(entry.id.topic());
      List<PeerId> all = !wanted.namesReplicas()
          ? Stream.of(entry.holders.keySet(), near, found)
              .flatMap(Collection::stream)
              .distinct()
              .toList()
          : wanted.role().isEmpty() || state == null
              ? wanted.replicas()
              : new HubRole(wanted.role()).hubs(state);
      return all.stream()
          .filter(peer -> !peer.equals(node.self()))
          .sorted(Comparator.comparing(peer -> !near.contains(peer)))
          .toList();
    }

    void cancel(Throwable cause) {
      end(null, cause);
    }

    private void end(@Nullable CopyResult outcome, @Nullable Throwable cause) {
      if (waits.remove(this)) {
        next.disarm();
        store.release(entry);
        result.complete(outcome, cause);
      }
    }
  }
}
