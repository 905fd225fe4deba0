package io.fencewire.service.blob;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.BlobId;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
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

  private static final int OFFERS_MAX = 2;
  private static final int FLUSH_PARALLEL = 4;
  private static final long TURN_MILLIS = 100;
  private static final long TICK_MILLIS = 1_000;
  private static final long BACKOFF_MAX_MILLIS = 60_000;

  /** A node that has refused a blob is not offered it for this long. */
  private static final long REFUSED_MILLIS = 3_600_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobClient client;
  private final SingleTimer timer;
  private final Map<BlobEntry, Offer> offers = new LinkedHashMap<>();
  private final Set<CopyWait> waits = new LinkedHashSet<>();
  private List<PeerId> upstream = List.of();
  // It grows while there is nothing to do, because each tick lists all connections.
  private long pauseMillis = TICK_MILLIS;
  private int offering;
  private boolean isStopped;

  /** The background offer of one blob. */
  private static final class Offer {
    private final Map<PeerId, Long> refusedAt = new BoundedMap<>(SourceRanker.TIER_MAX * 4, true);
    private long dueAt;
    private long backoffMillis = TICK_MILLIS;
    private String problem = "";
  }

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
    return client
        .send(peer, new BlobRequest.Keep(entry.id, newest, isNamed), BlobClient.TIMEOUT_MILLIS)
        .andThen(end -> {
          if (end.result() instanceof BlobReply.Copy copy && copy.state() != CopyState.PENDING) {
            boolean isNew = entry.holders.size() < HOLDERS_MAX && entry.holders.add(peer);
            boolean isDelivered = entry.isOwed && copy.state() == CopyState.STORED;
            entry.isOwed &= !isDelivered;
            if (isNew || isDelivered) {
              store.saveInBackground(entry);
            }
          }
        });
  }

  // In the background.

  /** Offers this entry upstream while it is owed. */
  void check(BlobEntry entry) {
    if (isOwed(entry) && !isStopped && offers.putIfAbsent(entry, new Offer()) == null) {
      tickSoon();
    }
  }

  private void tickSoon() {
    pauseMillis = TICK_MILLIS;
    timer.arm(1, this::tick);
  }

  private boolean isOwed(BlobEntry entry) {
    return store.has(entry) && entry.isOwed && !entry.references.isEmpty();
  }

  /** A new peer may be a hub. It takes a moment until that is known. */
  void connected() {
    if (!offers.isEmpty() && pauseMillis > 2 * TICK_MILLIS) {
      pauseMillis = TICK_MILLIS;
      timer.arm(TICK_MILLIS, this::tick);
    }
  }

  private void tick() {
    offers.keySet().removeIf(entry -> !isOwed(entry));
    if (offers.isEmpty() || isStopped) {
      return;
    }
    // A failed listing is repeated with the next tick.
    client.topology().onComplete(listed -> {
      timer.arm(pauseMillis, this::tick);
      pauseMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * pauseMillis);
      if (listed.succeeded() && !isStopped) {
        offerDue(listed.result().upstream());
      }
    });
  }

  private void offerDue(List<PeerId> present) {
    long now = node.now();
    if (!upstream.containsAll(present)) {
      offers.values().forEach(offer -> offer.dueAt = Math.min(offer.dueAt, now));
    }
    upstream = present;
    for (Map.Entry<BlobEntry, Offer> one : List.copyOf(offers.entrySet())) {
      Offer offer = one.getValue();
      if (offering < OFFERS_MAX && now >= offer.dueAt && isOwed(one.getKey())) {
        offer.refusedAt.values().removeIf(at -> now - at >= REFUSED_MILLIS);
        present.stream()
            .filter(peer -> !offer.refusedAt.containsKey(peer))
            .findFirst()
            .ifPresent(peer -> offerInBackground(one.getKey(), offer, peer));
      }
    }
  }

  private void offerInBackground(BlobEntry entry, Offer offer, PeerId peer) {
    offering++;
    offer.dueAt = Long.MAX_VALUE;
    offer(entry, peer, false).onComplete(end -> {
      offering--;
      offer.dueAt = node.now() + offer.backoffMillis;
      offer.backoffMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * offer.backoffMillis);
      if (end.result() instanceof BlobReply.Refusal refusal) {
        offer.refusedAt.put(peer, node.now());
        offer.problem = refusal.cause();
      } else {
        offer.problem = end.result() instanceof BlobReply.Copy copy
            ? copy.problem()
            : end.failed() ? BlobContext.describe(end.cause()) : "";
      }
      offer.problem = offer.problem.isEmpty() ? "" : peer.brief() + ": " + offer.problem;
      tickSoon();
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

  /** Starts to wait for the copies of one blob. */
  CopyWait await(BlobEntry entry, AwaitCopies wanted, LongConsumer progress) {
    CopyWait wait = new CopyWait(entry, wanted, progress);
    waits.add(wait);
    store.acquire(entry);
    wait.turn();
    return wait;
  }

  /** Waits for the copies of all own blobs, and reports those that were deleted without one. */
  Future<CopyResult> flush(AwaitCopies wanted) {
    List<BlobEntry> own = store.all().stream()
        .filter(entry -> entry.id.author().equals(node.self())
            && (wanted.topic() == null || entry.id.topic().equals(wanted.topic()))
            && entry.content != BlobEntry.Content.NONE
            && entry.isWanted
            && !entry.references.isEmpty())
        .toList();
    List<CopyResult> results = new ArrayList<>();
    return FutureLoops.forEach(
            own,
            FLUSH_PARALLEL,
            entry -> results.stream().anyMatch(one -> !one.problem().isEmpty())
                    || entry.content == BlobEntry.Content.NONE
                ? Future.succeededFuture()
                : await(entry, wanted, bytes -> {})
                    .result()
                    .map(result -> result.copies() < wanted.copies() && results.add(result)))
        .map(waited -> summary(wanted, own, results));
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
      problems.add("the content of " + lost + " files was deleted before another node had a copy");
    }
    int copies =
        lost > 0 ? 0 : lacking.stream().mapToInt(CopyResult::copies).min().orElse(wanted.copies());
    return new CopyResult(String.join("; ", problems), copies, missing + lost, lost, List.of());
  }

  /** The nodes that have confirmed a copy, and count for this wait. */
  private Stream<PeerId> holders(BlobEntry entry, AwaitCopies wanted) {
    PolicyState state = node.bus().policy();
    return entry.holders.stream().filter(peer -> {
      if (state == null) {
        return wanted.replicas().isEmpty() || wanted.replicas().contains(peer);
      }
      return wanted.role().isEmpty()
          ? (wanted.replicas().isEmpty() || wanted.replicas().contains(peer))
              && state.current().member(peer, state.issuerOf(peer)).state() != MemberState.REMOVED
          : new HubRole(wanted.role()).includes(state, peer);
    });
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
      for (PeerId peer : collector.due(candidates(topology), node.now())) {
        offer(entry, peer, wanted.namesReplicas()).onComplete(end -> {
          if (end.succeeded()) {
            collector.replied(peer, end.result(), node.now());
          } else {
            collector.failed(peer, BlobContext.describe(end.cause()), node.now());
          }
          turn();
        });
      }
      hasAsked = true;
      if (!wanted.namesReplicas() && collector.lacksCandidate(node.now()) && search.isComplete()) {
        search = client.searchReplicas().map(found::addAll); // a failed search is repeated too
      }
    }

    /** The nodes that count. Connected ones come first. */
    private List<PeerId> candidates(SourceRanker topology) {
      PolicyState state = node.bus().policy();
      List<PeerId> near = topology.replicas(entry.id.topic());
      List<PeerId> all = !wanted.namesReplicas()
          ? Stream.concat(near.stream(), found.stream()).distinct().toList()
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
