package io.fencewire.api;

import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.StreamBridge;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.DirectMessage.Reach;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.ServerAnswer.Opened;
import io.fencewire.bus.message.ServerAnswer.Replied;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.protocol.wire.OpenRequestLimiter;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Routes requests and streams to the server that is connected to a peer. A peer may move to another
 * server at any time. If the cached server no longer has it, all servers are queried.
 */
final class PeerDirectory {
  private static final long TTL_NANOS = 1_000_000_000L;
  private static final long RETRY_MILLIS = 100;

  /** A peer whose location was evicted is looked up again. */
  private static final int LOCATIONS_MAX = 16_384;

  /** How long an application's stream waits for a route. Two satellite links need 7 s. */
  private static final long STREAM_ROUTE_NANOS = 30_000_000_000L;

  /** Longer than the reach service lets a stream wait for a direct connection. */
  private static final long DIRECT_MILLIS = 12_000;

  private static final long ANSWER_NANOS = ServerDirectory.ANSWER_MILLIS * 1_000_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final ServerDirectory servers;
  private final LongSupplier nanoTime;
  private final Map<PeerId, Location> locations = new BoundedMap<>(LOCATIONS_MAX, true);
  private Set<ServerId> knownServers = Set.of();
  private boolean oneIsSilent;

  private List<Lookup> lookups = new ArrayList<>();
  // Counts the lookups that wait for the next round.
  private OpenRequestLimiter limiter = new OpenRequestLimiter();
  private boolean isRefreshing;

  PeerDirectory(Vertx vertx, NodeBus bus, ServerDirectory servers, LongSupplier nanoTime) {
    this.vertx = vertx;
    this.bus = bus;
    this.servers = servers;
    this.nanoTime = nanoTime;
  }

  /**
   * The server that is connected to a peer, and its JVM.
   *
   * @param usedUntil when the entry of a relayed or unresponsive connection expires: a better one may
   *     exist by then
   */
  private record Location(ServerId server, String jvm, Path path, OptionalLong usedUntil) {}

  /** The kinds of connection, the best first. */
  private enum Path {
    DIRECT,
    RELAYED,
    UNRESPONSIVE
  }

  /** A pending lookup of a peer's server. */
  private record Lookup(PeerId peer, Promise<Void> learned) {}

  /**
   * Sends a request over an existing connection, or one that is made by {@code reachUntil}.
   *
   * @param queues whether it waits all that time for a free circuit; else time is left for another peer
   */
  Future<Replied> ask(
      PeerId peer,
      String topic,
      long call,
      Bytes body,
      long until,
      long reachUntil,
      boolean queues) {
    return servers.with(client -> orReach(
        peer,
        topic,
        reachUntil,
        queues,
        Replied::failure,
        () -> sendViaServer(
            peer,
            topic,
            location -> client
                .ask(location.server, peer, topic, call, body, until - nanoTime.getAsLong())
                .onSuccess(replied -> {
                  if (replied.failure() == Failure.TIMEOUT) {
                    locations.remove(peer, location); // its JVM may be gone, and the peer elsewhere
                  }
                }),
            replied -> replied.failure() == Failure.NOT_CONNECTED,
            new Replied(Failure.NOT_CONNECTED, Bytes.EMPTY, 0),
            until)));
  }

  /** Connects as for a request on this topic, and returns the invitation key in the peer's certificate. */
  Future<Optional<Issuer>> issuerOf(PeerId peer, String topic, long until, long reachUntil) {
    return servers
        .with(client -> orReach(
            peer,
            topic,
            reachUntil,
            true,
            Replied::failure,
            () -> sendViaServer(
                peer,
                DirectMessage.ISSUER_TOPIC,
                location -> client.ask(
                    location.server,
                    peer,
                    DirectMessage.ISSUER_TOPIC,
                    0,
                    Bytes.EMPTY,
                    until - nanoTime.getAsLong()),
                replied -> replied.failure() == Failure.NOT_CONNECTED,
                new Replied(Failure.NOT_CONNECTED, Bytes.EMPTY, 0),
                until)))
        .compose(replied -> replied.failure() != null
            ? Future.failedFuture(new PeerException(
                Failure.NOT_CONNECTED, "there is no connection to " + peer.brief()))
            : FutureLoops.decode(() -> Issuer.fromBytes(replied.body())));
  }

  /** A server's answer, and the link that carries the stream if that server is in another JVM, or else 0. */
  record StreamRoute(Opened opened, long link) {
    private @Nullable Failure failure() {
      return opened.failure();
    }
  }

  /** Opens a stream to a peer. */
  Future<StreamRoute> open(PeerId peer, String topic, long end) {
    return servers.with(client -> {
      locations.computeIfPresent( // there may be a better one
          peer, (same, location) -> location.usedUntil.isEmpty() ? location : null);
      // The node's own services retry.
      long routeNanos = TopicMessage.isInternal(topic) ? ANSWER_NANOS : STREAM_ROUTE_NANOS;
      return orReach(
          peer,
          topic,
          nanoTime.getAsLong() + routeNanos,
          false,
          StreamRoute::failure,
          () -> sendViaServer(
              peer,
              topic,
              location -> directIfPossible(peer, topic, location)
                  .compose(best -> openAt(client, best, peer, topic, end)),
              opened -> opened.failure() == Failure.NOT_CONNECTED,
              new StreamRoute(new Opened(Failure.NOT_CONNECTED, null, 0, 0), 0),
              nanoTime.getAsLong() + ANSWER_NANOS));
    });
  }

  private Future<StreamRoute> openAt(
      ServerClient client, Location location, PeerId peer, String topic, long end) {
    if (location.jvm.equals(bus.jvm())) {
      return client
          .open(location.server, peer, topic, end)
          .map(opened -> new StreamRoute(opened, 0));
    }
    StreamBridge bridge = StreamBridge.of(vertx);
    long link = bridge.newLink();
    return bridge
        .open(bus, link, end, location.jvm, location.server, peer, topic)
        .map(opened -> {
          if (opened.failure() == Failure.TIMEOUT) {
            locations.remove(peer, location); // its JVM may hang, and the peer be elsewhere
          }
          return new StreamRoute(opened, link);
        });
  }

  /** Only the JVM of a relayed connection can replace it with a direct one. */
  private NodeBus.RemoteListener reachAt(Location location) {
    return new NodeBus.RemoteListener(location.jvm, bus.addresses().reach(location.jvm));
  }

  /** An open stream can't move, so it waits a moment for a direct connection. If that fails in any way, the relay still works. */
  private Future<Location> directIfPossible(PeerId peer, String topic, Location location) {
    if (location.path != Path.RELAYED || TopicMessage.isInternal(topic)) {
      return Future.succeededFuture(location);
    }
    return bus.ask(
            reachAt(location), new DirectMessage.AwaitDirect(peer), DIRECT_MILLIS, Reached.class)
        .compose(direct -> direct.connected()
            ? find(peer, topic, nanoTime.getAsLong() + ANSWER_NANOS)
            : Future.succeededFuture(location))
        .map(found -> found != null ? found : location)
        .otherwise(location);
  }

  /**
   * Sends to a peer. Without a connection, it looks up a route and retries. The messages of route
   * lookup itself go only to direct peers.
   */
  private <T> Future<T> orReach(
      PeerId peer,
      String topic,
      long until,
      boolean queues,
      Function<T, @Nullable Failure> failure,
      Supplier<Future<T>> request) {
    return request.get().compose(answer -> {
      long millis = (until - nanoTime.getAsLong()) / 1_000_000;
      return failure.apply(answer) != Failure.NOT_CONNECTED || isForPeers(topic) || millis < 1
          ? Future.succeededFuture(answer)
          : reach(new Reach(peer, millis, topic.startsWith(TopicMessage.OF_KEEPERS)))
              .compose(reached ->
                  queues ? retryAtLimit(peer, reached, until) : Future.succeededFuture(reached))
              .compose(reached -> reached.connected()
                  ? request.get()
                  : Future.failedFuture(new PeerException(
                      Failure.NOT_CONNECTED,
                      "there is no connection to " + peer.brief() + ": " + reached.why())));
    });
  }

  /** Repeats a lookup while a limit is in the way. At the deadline, that limit is the reason. */
  private Future<Reached> retryAtLimit(PeerId peer, Reached last, long until) {
    Promise<Reached> result = Promise.promise();
    retryAtLimit(peer, last, until, result);
    return result.future();
  }

  private void retryAtLimit(PeerId peer, Reached last, long until, Promise<Reached> result) {
    long millis = (until - nanoTime.getAsLong()) / 1_000_000 - RETRY_MILLIS;
    if (!last.isAtLimit() || millis < 1) {
      result.complete(last);
      return;
    }
    FutureLoops.delay(vertx, RETRY_MILLIS)
        .compose(due -> reach(new Reach(peer, millis, false)))
        .map(next -> next.connected() || until - nanoTime.getAsLong() > RETRY_MILLIS * 1_000_000
            ? next
            : last)
        .onComplete(next -> retryAtLimit(peer, next, until, result), result::fail);
  }

  private static boolean isForPeers(String topic) {
    return topic.startsWith(TopicMessage.OF_NODES)
        && !topic.startsWith(TopicMessage.OF_KEEPERS)
        && EnrollerEntry.nameIn(topic) == null;
  }

  private Future<Reached> reach(Reach wanted) {
    return bus.askNear(bus.addresses().reach(), wanted, wanted.millis(), Reached.class)
        .otherwise(problem -> new Reached(
            false,
            NodeBus.isAbsence(problem)
                ? "route lookup does not run on this node"
                : "route lookup timed out after " + wanted.millis() + " ms"));
  }

  private <T> Future<T> sendViaServer(
      PeerId peer,
      String topic,
      Function<Location, Future<T>> send,
      Predicate<T> isAway,
      T nowhere,
      long until) {
    Function<Location, Future<T>> request = location -> {
      if (location.path == Path.RELAYED && !topic.startsWith(TopicMessage.OF_NODES)) {
        bus.tell(reachAt(location), new BypassRelay(peer));
      } else if (location.path == Path.UNRESPONSIVE && !topic.startsWith(TopicMessage.OF_NODES)) {
        return detour(peer, topic, location, until).compose(send);
      }
      return send.apply(location);
    };
    Location last =
        locations.computeIfPresent(peer, (same, location) -> isInUse(location) ? location : null);
    Future<T> first = last == null ? Future.succeededFuture(nowhere) : request.apply(last);
    return first.compose(answer -> {
      if (!isAway.test(answer)) {
        return Future.succeededFuture(answer);
      }
      locations.remove(peer, last);
      return find(peer, topic, until)
          .compose(location ->
              location == null ? Future.succeededFuture(nowhere) : request.apply(location));
    });
  }

  /** Looks for another route for half of the time. Without one, the link may still come back. */
  private Future<Location> detour(PeerId peer, String topic, Location unresponsive, long until) {
    long millis = Math.max(1, (until - nanoTime.getAsLong()) / 2_000_000);
    return reach(new Reach(peer, millis, false))
        .compose(reached -> reached.connected()
            ? find(peer, topic, until).map(found -> found == null ? unresponsive : found)
            : Future.succeededFuture(unresponsive));
  }

  private boolean isInUse(Location location) {
    return location.usedUntil.isEmpty()
        || location.usedUntil.getAsLong() - nanoTime.getAsLong() > 0;
  }

  /** Finds a peer's server; null if there is none. Fails if an unresponsive server may have it. */
  private Future<@Nullable Location> find(PeerId peer, String topic, long until) {
    if (!limiter.tryAcquire(peer, topic)) {
      return Future.failedFuture(new PeerException(
          Failure.BUSY,
          "can't locate peer " + peer.brief() + ": the limit of " + OpenRequestLimiter.LONE_MAX
              + " pending lookups is reached; retry later"));
    }
    Lookup lookup = new Lookup(peer, Promise.promise());
    lookups.add(lookup);
    long millis = Math.max(1, (until - nanoTime.getAsLong()) / 1_000_000);
    long timer = vertx.setTimer(
        millis,
        late -> lookup.learned.tryFail(new PeerException(
            Failure.NOT_SENT,
            "the timeout passed while this node looked for its connection to " + peer.brief())));
    lookup.learned.future().onComplete(end -> vertx.cancelTimer(timer));
    refresh();
    return lookup.learned.future().compose(learned -> {
      Location location = locations.get(peer);
      return location == null && oneIsSilent
          ? Future.failedFuture(new PeerException(
              Failure.NOT_SENT,
              "a server of node '" + bus.addresses().node() + "' does not answer, and may be the"
                  + " one that is connected to " + peer.brief()))
          : Future.succeededFuture(location);
    });
  }

  /**
   * Queries all servers for the peers that are looked up. A lookup that arrives meanwhile waits for the next round.
   */
  private void refresh() {
    if (isRefreshing || lookups.isEmpty()) {
      return;
    }
    isRefreshing = true;
    List<Lookup> waiting = lookups;
    lookups = new ArrayList<>();
    limiter = new OpenRequestLimiter();
    long timer = vertx.setTimer(ServerDirectory.SILENT_MILLIS, silent -> refreshAgain());
    askAll(waiting).onComplete(end -> {
      for (Lookup lookup : waiting) {
        if (end.succeeded()) {
          lookup.learned.tryComplete();
        } else {
          lookup.learned.tryFail(end.cause());
        }
      }
      if (vertx.cancelTimer(timer)) {
        refreshAgain();
      }
    });
  }

  private void refreshAgain() {
    isRefreshing = false;
    refresh();
  }

  /** A lookup completes as soon as its peer is found, because another server may hang. */
  private Future<Void> askAll(List<Lookup> waiting) {
    Set<PeerId> peers = new LinkedHashSet<>();
    waiting.forEach(lookup -> peers.add(lookup.peer));
    return servers
        .all()
        .compose(present -> {
          if (!present.containsAll(knownServers)) {
            locations.values().removeIf(location -> !present.contains(location.server));
          }
          knownServers = Set.copyOf(present);
          return Future.all(present.stream()
              .map(server -> servers.inspect(server, List.copyOf(peers)).onSuccess(answer -> {
                update(server, peers, answer.snapshot());
                waiting.stream()
                    .filter(lookup -> {
                      Location location = locations.get(lookup.peer);
                      return location != null && location.usedUntil.isEmpty();
                    })
                    .forEach(lookup -> lookup.learned.tryComplete());
              }))
              .toList());
        })
        .compose(answers -> {
          List<ServerClient.Inspection> shown = answers.list();
          oneIsSilent = shown.stream().anyMatch(ServerClient.Inspection::isSilent);
          return oneIsSilent || shown.stream().anyMatch(one -> one.snapshot() != null)
              ? Future.succeededFuture()
              : servers.absent();
        });
  }

  private void update(ServerId server, Set<PeerId> peers, @Nullable Snapshot shown) {
    peers.forEach(peer -> locations.computeIfPresent(
        peer, (same, location) -> location.server.equals(server) ? null : location));
    if (shown != null) {

      OptionalLong expiry = OptionalLong.of(nanoTime.getAsLong() + TTL_NANOS);
      for (Holding holding : shown.holdings()) {
        if (holding.isLive() && peers.contains(holding.connection().peer())) {
          Path path = !holding.isResponsive()
              ? Path.UNRESPONSIVE
              : holding.connection().address().isThrough() ? Path.RELAYED : Path.DIRECT;
          locations.merge(
              holding.connection().peer(),
              new Location(
                  server, shown.jvm(), path, path == Path.DIRECT ? OptionalLong.empty() : expiry),
              (known, found) -> known.path.compareTo(found.path) < 0 ? known : found);
        }
      }
    }
  }
}
