package io.fencewire.service.presence;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStatus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PeerIssuerClient;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Issuer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the connections of all JVMs of a node, for presence and for the device list. It runs on the context of its first listener. */
public final class PeerRecorder {
  private static final long TICK_MILLIS = 500;

  /** The bus can lose events, so it also reads the connections this often. */
  private static final long REFRESH_MILLIS = 5_000;

  private static final int PEERS_PER_MILLI = 2;

  private final String node;
  private final List<Follower> followers = new CopyOnWriteArrayList<>();
  private final CoalescingQuery<Void> listings = new CoalescingQuery<>(this::list);
  private Map<ConnectionToken, Future<RecordedPeer>> known = new LinkedHashMap<>();
  private Future<?> listing = Future.succeededFuture();
  private long events;
  private long listedEvents = -1;
  private long listedAt = Long.MIN_VALUE;

  @SuppressWarnings("NullAway.Init") // set with the first listener
  private Context context;

  @SuppressWarnings("NullAway.Init")
  private PeerNetwork network;

  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  /**
   * A LIVE connection, with what its handshake has shown.
   *
   * @param issuer the invitation key in the peer's certificate; null if it has none
   * @param isOwner whether it runs a command of the owner, which has a new identity each time
   * @param isReplica whether a member says that it has a directory. False if another JVM holds the connection
   */
  public record RecordedPeer(
      PeerConnection connection, @Nullable Issuer issuer, boolean isOwner, boolean isReplica) {}

  /** It is called on the context on which it was added. */
  public interface Listener {
    /** These are all connections now. */
    void listed(List<RecordedPeer> peers);

    /** A connection has closed. It may have been in no listing. */
    default void ended(RecordedPeer peer, PeerEvent.Disconnected event) {}

    /** The connections are unknown until the next listing. */
    default void failed(Throwable problem) {}
  }

  private record Follower(Context context, Listener listener) {}

  /** For the node with this name. */
  public PeerRecorder(String node) {
    this.node = node;
  }

  /** Adds a listener, from the verticle that owns it. That of the first must be the last to stop. */
  public void add(Vertx vertx, Listener listener) {
    followers.add(new Follower(vertx.getOrCreateContext(), listener));
    if (followers.size() == 1) {
      context = vertx.getOrCreateContext();
      network = PeerNetwork.of(vertx, node);
      bus = new NodeBus(vertx, node);
      network.onEvent(this::onEvent);
      vertx.setPeriodic(TICK_MILLIS, timer -> tick());
    }
    bus.run(context, () -> listing = listings.ask());
  }

  private long now() {
    return RuntimeEnvironment.of(context.owner()).nanoTime().getAsLong() / 1_000_000;
  }

  private void onEvent(PeerEvent event) {
    events++;
    if (event instanceof PeerEvent.Connected up) {
      known.computeIfAbsent(up.connection().token(), token -> describe(up.connection()));
    } else if (event instanceof PeerEvent.Disconnected down) {
      Future<RecordedPeer> peer = known.remove(down.connection().token());
      if (peer != null && peer.succeeded()) {
        tell(listener -> listener.ended(peer.result(), down));
      }
    }
  }

  /** It lists all connections. So with many, more events share one listing. */
  private void tick() {
    long now = now();
    if (listing.isComplete()
        && now >= listedAt + known.size() / PEERS_PER_MILLI
        && (listing.failed() || events != listedEvents || now >= listedAt + REFRESH_MILLIS)) {
      listing = listings.ask();
    }
  }

  /** Completes when the listeners know of all events so far. Only the first listener may call it. */
  public Future<?> catchUp() {
    if (events != listedEvents || listing.failed()) {
      listing = listings.ask();
    }
    return listing;
  }

  private Future<Void> list() {
    listedAt = now();
    listedEvents = events;
    Set<ConnectionToken> before = Set.copyOf(known.keySet());
    return network
        .peers()
        .compose(peers -> {
          Set<ConnectionToken> gone = new HashSet<>(before);
          for (PeerStatus peer : peers) {
            PeerConnection connection = peer.connection();
            Future<RecordedPeer> recorded = known.get(connection.token());
            gone.remove(connection.token());
            // One that has closed since the question must not come back.
            if (peer.state() == ConnectionState.LIVE
                && (recorded == null ? !before.contains(connection.token()) : recorded.failed())) {
              known.put(connection.token(), describe(connection));
            }
          }
          known.keySet().removeAll(gone);
          // A peer whose certificate is unknown has just left, or its JVM hangs. The next listing
          // asks again.
          return Future.join(
                  known.values().stream().filter(one -> !one.isComplete()).toList())
              .otherwiseEmpty();
        })
        .<Void>map(described -> {
          List<RecordedPeer> all = known.values().stream()
              .filter(Future::succeeded)
              .map(Future::result)
              .toList();
          tell(listener -> listener.listed(all));
          return null;
        })
        .andThen(end -> {
          if (end.failed()) {
            tell(listener -> listener.failed(end.cause()));
          }
        });
  }

  private void tell(Consumer<Listener> news) {
    for (Follower follower : followers) {
      if (follower.context.equals(context)) {
        news.accept(follower.listener);
      } else {
        bus.run(follower.context, () -> news.accept(follower.listener));
      }
    }
  }

  private Future<RecordedPeer> describe(PeerConnection connection) {
    PolicyState policy = bus.policy();
    PeerId peer = connection.peer();
    return new PeerIssuerClient(bus, network::request)
        .issuerOf(peer)
        .map(issuer -> new RecordedPeer(
            connection,
            issuer.orElse(null),
            policy != null
                && policy.current().member(peer, issuer.orElse(null)).equals(Policy.OWNER),
            policy != null && policy.isReplica(peer)));
  }
}
