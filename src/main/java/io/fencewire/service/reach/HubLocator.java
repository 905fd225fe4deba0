package io.fencewire.service.reach;

import io.fencewire.api.PeerStatus;
import io.fencewire.bus.FutureLoops;
import io.fencewire.peer.Direction;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Runs on a hub. It asks the other hubs which of them has a node. It does so only for its edge
 * nodes, so neither a question nor a circuit goes on to a third hub.
 */
final class HubLocator {
  /** So many other hubs are asked. */
  static final int HUBS_MAX = 8;

  /** The limit of one caller's open questions, which is a quarter of what a link takes. */
  private static final int QUESTIONS_MAX = 256;

  /** Half of the caller's timeout, so that a silent hub does not hide the others' answers. */
  private static final long WAIT_MILLIS = 1_000;

  private final Vertx vertx;
  private final NeighbourClient neighbours;
  private final HubAddressBook hubs;
  private final SiblingRelayClient siblings;
  private final Predicate<PeerId> isOwnEdge;
  private final Map<PeerId, Integer> questions = new HashMap<>();

  /** {@code isOwnEdge} says whether this node is a hub, and a peer one of its edge nodes. */
  HubLocator(
      Vertx vertx,
      NeighbourClient neighbours,
      HubAddressBook hubs,
      SiblingRelayClient siblings,
      Predicate<PeerId> isOwnEdge) {
    this.vertx = vertx;
    this.neighbours = neighbours;
    this.hubs = hubs;
    this.siblings = siblings;
    this.isOwnEdge = isOwnEdge;
  }

  /** Whether it asks for this caller. */
  boolean serves(PeerId caller) {
    return isOwnEdge.test(caller);
  }

  /** Completes at the first hub that has the target, or else when all have answered or are late. */
  Future<HubReferral> locate(PeerId caller, PeerId target) {
    if (questions.getOrDefault(caller, 0) >= QUESTIONS_MAX) {
      return Future.failedFuture(RelayService.full(
          "the limit of " + QUESTIONS_MAX + " open questions to other hubs is reached"));
    }
    questions.merge(caller, 1, Integer::sum);
    return siblings
        .edges()
        .compose(edges -> neighbours.peers().compose(all -> ask(otherHubs(all, edges), target)))
        .andThen(
            end -> questions.computeIfPresent(caller, (same, open) -> open > 1 ? open - 1 : null));
  }

  /** The hubs of the policy come first. */
  private List<PeerConnection> otherHubs(List<PeerStatus> all, Set<PeerId> edgesElsewhere) {
    List<PeerId> known = hubs.all();
    return all.stream()
        .filter(one -> NeighbourClient.isNeighbour(one) && neighbours.isResponsive(one))
        .map(PeerStatus::connection)
        .filter(one -> !isOwnEdge.test(one.peer()) && !edgesElsewhere.contains(one.peer()))
        .sorted(Comparator.comparing((PeerConnection one) -> !known.contains(one.peer()))
            .thenComparing(one -> one.direction() != Direction.OUTBOUND))
        .limit(HUBS_MAX)
        .toList();
  }

  private Future<HubReferral> ask(List<PeerConnection> others, PeerId target) {
    List<PeerRoute> routes = new ArrayList<>();
    List<PeerId> denials = new ArrayList<>();
    List<Future<Void>> claims = others.stream()
        .map(hub -> neighbours
            .ask(hub.peer(), ReachRequestCodec.WHERE.of(target))
            .<Void>compose(answer -> {
              if (ReachRequestCodec.isYes(answer)) {
                routes.add(new PeerRoute(hub.peer(), hub.address()));
                return Future.succeededFuture();
              }
              denials.add(hub.peer());
              return Future.failedFuture("the hub does not have the node");
            }))
        .toList();
    long millis = WAIT_MILLIS + neighbours.allowanceNanos() / 2_000_000;
    return FutureLoops.awaitAtMost(vertx, Future.any(claims), millis)
        .map(ended -> new HubReferral(routes, denials));
  }
}
