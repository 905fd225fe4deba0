package io.fencewire.service.reach;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.UnresponsivePeers;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Rtt;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Lists the directly connected peers that support reach requests, and sends them requests. */
final class NeighbourClient {
  /** The topic of reach requests. */
  static final String TOPIC = TopicMessage.OF_NODES + "reach";

  private static final int FEW = 16;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private static final long ALLOWANCE_MAX_NANOS = 8_000_000_000L;

  /** How long the list of connections is cached. */
  private static final long CACHE_NANOS = 100_000_000L;

  private final PeerNetwork network;
  private final PeerId self;
  private final RuntimeEnvironment environment;
  private final UnresponsivePeers unresponsive = new UnresponsivePeers();
  private Future<List<PeerStatus>> listed = Future.succeededFuture(List.of());
  private @Nullable ConnectionIndex index;
  private BiPredicate<PeerId, Integer> mayConcern = (peer, key) -> true;
  private long allowanceNanos;
  private long listedAt = Long.MIN_VALUE;

  NeighbourClient(PeerNetwork network, PeerId self, RuntimeEnvironment environment) {
    this.network = network;
    this.self = self;
    this.environment = environment;
  }

  /** Sends a request to a peer. */
  Future<Buffer> ask(PeerId peer, Buffer request) {
    return network.request(peer, TOPIC, request, TIMEOUT.plusNanos(allowanceNanos()));
  }

  /**
   * What searches add to their timeouts: four round trips to the typical neighbour, as last listed.
   * The median keeps one slow or lying peer from delaying every search.
   */
  long allowanceNanos() {
    return allowanceNanos;
  }

  private void measure(List<PeerStatus> all) {
    long[] rtts = all.stream()
        .filter(NeighbourClient::isNeighbour)
        .map(PeerStatus::rtt)
        .filter(Objects::nonNull)
        .mapToLong(Rtt::smoothedNanos)
        .sorted()
        .toArray();
    if (rtts.length > 0) {
      allowanceNanos = Math.min(ALLOWANCE_MAX_NANOS, 4 * rtts[(rtts.length - 1) / 2]);
    }
  }

  /** This node's connections, from a short-lived cache. */
  Future<List<PeerStatus>> peers() {
    if (listedAt == Long.MIN_VALUE || environment.nanoTime().getAsLong() - listedAt > CACHE_NANOS) {
      listedAt = environment.nanoTime().getAsLong();
      listed = network.peers().onSuccess(this::measure);
    }
    return listed;
  }

  /** Looks single peers up without a listing. Not for a clustered bus, which may lose events. */
  void enableIndex() {
    index = new ConnectionIndex();
  }

  void connected(PeerConnection connection) {
    listedAt = Long.MIN_VALUE;
    if (index != null) {
      index.connected(connection);
    }
  }

  void disconnected(PeerConnection connection) {
    listedAt = Long.MIN_VALUE;
    unresponsive.remove(connection);
    if (index != null) {
      index.disconnected(connection);
    }
  }

  /** The LIVE connections of one peer. */
  Future<List<PeerConnection>> connectionsOf(PeerId peer) {
    ConnectionIndex known = index;
    if (known == null) {
      return peers()
          .map(all -> live(all).stream().filter(one -> one.peer().equals(peer)).toList());
    }
    if (known.isComplete()) {
      return Future.succeededFuture(known.of(peer));
    }
    known.listingStarted();
    return peers()
        .map(all -> {
          known.listed(live(all));
          return known.of(peer);
        })
        .andThen(end -> known.listingEnded());
  }

  private static List<PeerConnection> live(List<PeerStatus> all) {
    return all.stream()
        .filter(one -> one.state() == ConnectionState.LIVE)
        .map(PeerStatus::connection)
        .toList();
  }

  /** Asks a neighbour to close its idle circuit to a peer. Completes with whether it does, and never fails. */
  Future<Boolean> release(PeerId neighbour, PeerId peer) {
    return ask(neighbour, ReachRequestCodec.RELEASE.of(peer))
        .map(ReachRequestCodec::isYes)
        .otherwise(false);
  }

  /** Whether a peer has a responsive connection. The servers confirm a cached one: it may be closing. */
  Future<Boolean> isConnected(PeerId peer) {
    return peers()
        .compose(cached -> hasLive(cached, peer) ? network.peers() : Future.succeededFuture(cached))
        .map(all -> hasLive(all, peer));
  }

  private boolean hasLive(List<PeerStatus> all, PeerId peer) {
    return all.stream()
        .filter(one -> one.state() == ConnectionState.LIVE && isResponsive(one))
        .anyMatch(one -> one.connection().peer().equals(peer));
  }

  UnresponsivePeers unresponsive() {
    return unresponsive;
  }

  boolean isResponsive(PeerStatus peer) {
    return isResponsive(peer.connection());
  }

  boolean isResponsive(PeerConnection connection) {
    return !unresponsive.contains(connection, environment.nanoTime().getAsLong());
  }

  /** Whether a peer is a responsive neighbour. */
  Future<Boolean> mayRelayTo(PeerId peer) {
    return connectionsOf(peer)
        .map(all -> all.stream().anyMatch(one -> isNeighbour(one) && isResponsive(one)));
  }

  /** The responsive neighbours, shuffled, the outbound ones first. Without any, all: a query must fail, and not find nothing. */
  Future<List<PeerId>> all() {
    return peers().map(all -> {
      boolean anyResponds = all.stream().anyMatch(one -> isNeighbour(one) && isResponsive(one));
      List<PeerId> some = new ArrayList<>(all.stream()
          .filter(NeighbourClient::isNeighbour)
          .filter(one -> !anyResponds || isResponsive(one))
          .map(one -> one.connection().peer())
          .distinct()
          .toList());
      Collections.shuffle(some, new Random(environment.random().nextLong()));
      Set<PeerId> dialled = all.stream()
          .map(PeerStatus::connection)
          .filter(one -> one.direction() == Direction.OUTBOUND)
          .map(PeerConnection::peer)
          .collect(Collectors.toSet());
      some.sort(Comparator.comparing(peer -> !dialled.contains(peer)));
      return some;
    });
  }

  /** A relayed peer is no neighbour: no circuit runs inside another. */
  static boolean isNeighbour(PeerStatus peer) {
    return peer.state() == ConnectionState.LIVE && isNeighbour(peer.connection());
  }

  static boolean isNeighbour(PeerConnection live) {
    return !live.address().isThrough() && live.traits().hasExtensions();
  }

  /** A peer's listen address, as known from its direct connection. */
  Future<@Nullable ListenAddress> addressOf(PeerId peer) {
    return connectionsOf(peer)
        .map(all -> all.stream()
            .map(PeerConnection::address)
            .filter(address -> !address.isThrough())
            .findFirst()
            .orElse(null));
  }

  /** This node's listen address, as one of its peers sees it. */
  Future<@Nullable ListenAddress> ownAddress() {
    return all()
        .compose(all -> all.isEmpty()
            ? Future.succeededFuture(null)
            : ask(all.get(0), ReachRequestCodec.WHO_IS.of(self)).map(ReachRequestCodec::address));
  }

  /** Sets which peers the lookup of a key may concern. */
  void narrowBy(BiPredicate<PeerId, Integer> test) {
    mayConcern = test;
  }

  /** Those of {@link #all} to ask about a key. A hub does not ask its whole fleet. */
  Future<List<PeerId>> toAsk(int key) {
    return all()
        .map(all -> all.size() <= FEW
            ? all
            : all.stream().filter(one -> mayConcern.test(one, key)).toList());
  }
}
