package io.fencewire.service.blob;

import io.fencewire.bus.SingleTimer;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.fencewire.service.blob.BlobReply.CopyState;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** On a gateway: offers the content that devices have delivered to a hub, until that has it. */
final class BlobForwarder {

  private static final long IN_FLIGHT = Long.MAX_VALUE;
  private static final int OFFERS_MAX = 2;

  private static final long TICK_MILLIS = 1_000;
  private static final long BACKOFF_MAX_MILLIS = 60_000;

  /** A node that has refused a blob is not offered it for this long. */
  private static final long REFUSED_MILLIS = 3_600_000;

  private final BlobContext node;
  private final BlobStore store;
  private final BlobClient client;
  private final SingleTimer timer;
  private final Map<BlobEntry, Offer> offers = new LinkedHashMap<>();

  private final ArrayDeque<Offer> due = new ArrayDeque<>();
  // When each node last connected. It may have come back with other settings.
  private final Map<PeerId, Long> connectedAt = new BoundedMap<>(PolicyState.NODES_MAX, true);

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

  BlobForwarder(BlobContext node, BlobStore store, BlobClient client) {
    this.node = node;
    this.store = store;
    this.client = client;
    this.timer = new SingleTimer(node.vertx());
  }

  private Future<BlobReply> offer(BlobEntry entry, PeerId peer) {
    List<MessageId> messages =
        entry.references.stream().map(BlobEntry.Reference::id).toList();
    MessageId newest = messages.stream()
        .filter(one -> one.log().author().equals(entry.id.author()))
        .reduce((older, newer) -> newer)
        .orElse(messages.get(messages.size() - 1));
    BlobRequest request =
        new BlobRequest.Keep(entry.id, newest, false, entry.holders.contains(peer));
    return client.send(peer, request, BlobClient.TIMEOUT_MILLIS).andThen(end -> {
      if (end.result() instanceof BlobReply.Copy copy) {
        noteCopy(entry, peer, copy.state());
      }
    });
  }

  private void noteCopy(BlobEntry entry, PeerId peer, CopyState state) {
    boolean isChange =
        state == CopyState.PENDING ? entry.holders.remove(peer) : entry.addHolder(peer);
    if (isChange || state == CopyState.STORED) {
      entry.isHeld &= state != CopyState.STORED;
      store.saveInBackground(entry);
    }
  }

  private List<PeerId> otherHubs(HubRole role) {
    PolicyState state = node.bus().policy();
    return state == null
        ? List.of()
        : role.hubs(state).stream().filter(hub -> !hub.equals(node.self())).toList();
  }

  /** Offers this entry upstream while it is held. */
  void check(BlobEntry entry) {
    if (isHeld(entry) && !isStopped && !offers.containsKey(entry)) {
      offers.put(entry, new Offer(entry));
      tickWithin(offers.size() == 1 ? 1 : TICK_MILLIS);
    }
  }

  private boolean isHeld(BlobEntry entry) {
    return store.has(entry) && entry.isHeld && !entry.references.isEmpty();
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
      connectedAt.put(up.connection().peer(), node.now());
      tickWithin(TICK_MILLIS); // it may be a hub, and it takes a moment until that is known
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
    offers.keySet().removeIf(entry -> !isHeld(entry));
    if (offers.isEmpty() || isStopped) {
      return;
    }
    tickAt = node.now() + pauseMillis;
    timer.arm(pauseMillis, this::tick);
    pauseMillis = Math.min(BACKOFF_MAX_MILLIS, 2 * pauseMillis);
    client
        .topology()
        .onSuccess(listed -> {
          HubRole role = node.settings().storage().copies().roleIn(node.policy());
          List<PeerId> present =
              role == null ? listed.upstream() : listed.upstreamTo(otherHubs(role));
          boolean hasNewPeer = !upstream.containsAll(present);
          upstream = present;
          due.clear();
          offers.values().stream()
              .filter(
                  offer -> offer.dueAt != IN_FLIGHT && (hasNewPeer || node.now() >= offer.dueAt))
              .forEach(due::add);
          offerDue();
        })
        .onFailure(problem -> {
          if (!isStopped) {
            node.failures().report("look for a hub that takes a device's files", problem);
          }
        });
  }

  private void offerDue() {
    while (offering < OFFERS_MAX && !due.isEmpty() && !isStopped) {
      Offer offer = due.remove();
      offer
          .refusedAt
          .entrySet()
          .removeIf(one -> node.now() - one.getValue() >= REFUSED_MILLIS
              || connectedAt.getOrDefault(one.getKey(), Long.MIN_VALUE) > one.getValue());
      List<PeerId> willing =
          upstream.stream().filter(peer -> !offer.refusedAt.containsKey(peer)).toList();
      if (isHeld(offer.entry) && !willing.isEmpty()) {
        offerInBackground(offer, willing.get(offer.failures % willing.size()));
      }
    }
  }

  private void offerInBackground(Offer offer, PeerId peer) {
    offering++;
    offer.dueAt = IN_FLIGHT;
    offer(offer.entry, peer).onComplete(end -> {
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
    if (offer == null || !isHeld(entry)) {
      return "";
    }
    return upstream.isEmpty() ? "no gateway or hub is connected" : offer.problem;
  }

  void stop() {
    isStopped = true;
    timer.disarm();
  }
}
