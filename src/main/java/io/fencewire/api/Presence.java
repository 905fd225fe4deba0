package io.fencewire.api;

import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.bus.JsonBus;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.peer.Direction;
import io.fencewire.peer.MemberState;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.PresenceQuery;
import io.fencewire.protocol.wire.PresenceReport;
import io.fencewire.protocol.wire.WireException;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches which nodes are online. It asks witnesses: nodes with {@code presence.witness}, which
 * report their peers. It ends with {@link #close}, or with the verticle that opened it. Its methods
 * may be called on any thread.
 *
 * <pre>{@code
 * Presence presence = network.presence();
 * presence.changeHandler(change -> log(change.node() + " is " + change.state()));
 * presence.ready().onFailure(problem -> log("no witness answers: " + problem));
 * }</pre>
 */
public final class Presence {
  private static final long TICK_MILLIS = 250;
  private static final long SEARCH_MILLIS = 5_000;
  private static final long READY_MILLIS = 10_000;
  private static final Duration QUERY_TIMEOUT =
      Duration.ofMillis(PresenceQuery.HOLD_MILLIS + 8_000);

  private final PeerNetwork network;
  private final NodeBus bus;
  private final Context context;
  private final RuntimeEnvironment environment;
  private final Set<PeerId> named;
  private final PresenceView view; // guarded by itself
  private final UndeployHook hook;
  private final long openedAt;
  private final Promise<Void> tried = Promise.promise();
  private volatile boolean isClosed;
  private volatile String searchProblem = "";

  // Confined to the context.
  private @Nullable Handler<NodePresence> handler;
  private @Nullable PeerId ownWitness;
  private Set<PeerId> first = Set.of();
  private long searchAt = Long.MIN_VALUE;
  private Authorizer checkedUnder = Authorizer.OPEN;

  Presence(PeerNetwork network, NodeBus bus, Collection<PeerId> named) {
    if (named.size() > PresenceView.WITNESSES_MAX) {
      throw new IllegalArgumentException("presence takes at most " + PresenceView.WITNESSES_MAX
          + " witnesses, not " + named.size());
    }
    this.network = network;
    this.bus = bus;
    this.named = new LinkedHashSet<>(named);
    this.context = bus.loops().callerContext();
    this.environment = RuntimeEnvironment.of(context.owner());
    this.view = new PresenceView(this::toInstant);
    this.hook = new UndeployHook(context, this::close);
    this.openedAt = now();
    PolicyRegistry.follow(context.owner(), bus.addresses().node());
  }

  Presence start() {
    if (UndeployHook.reportIfLate()) {
      close();
    } else {
      hook.add();
      bus.run(context, this::tick);
    }
    return this;
  }

  /** The state of a node. It is unknown until a witness has reported it, and after {@link #close}. */
  public NodePresence get(PeerId node) {
    ArgumentCheck.given(node, "node");
    synchronized (view) {
      return isClosed
          ? new NodePresence(node, NodePresence.State.UNKNOWN, null, null, 0)
          : view.get(node);
    }
  }

  /** All nodes that a witness has reported, in any state; none after {@link #close}. */
  public List<NodePresence> nodes() {
    synchronized (view) {
      return isClosed ? List.of() : view.nodes();
    }
  }

  /** For each node that is asked as a witness, why it does not answer; an empty string if it does. */
  public Map<PeerId, String> witnesses() {
    synchronized (view) {
      return view.problems();
    }
  }

  /** Sets a handler. It gets the nodes that are online or offline now, and then each change of state. */
  public Presence changeHandler(@Nullable Handler<NodePresence> next) {
    bus.run(context, () -> {
      handler = next;
      dispatch(nodes().stream()
          .filter(one -> one.state() != NodePresence.State.UNKNOWN)
          .toList());
    });
    return this;
  }

  /**
   * Completes when each witness has answered or failed once.
   *
   * @return fails with the causes if none has answered after 10 s. The watcher keeps trying
   */
  public Future<Void> ready() {
    return bus.toCaller(tried.future().compose(done -> {
      synchronized (view) {
        return view.isReady() && !isClosed
            ? Future.succeededFuture()
            : Future.failedFuture(new IllegalStateException(problem()));
      }
    }));
  }

  String problem() {
    Map<PeerId, String> all = witnesses();
    if (isClosed) {
      return "the presence watcher is closed";
    }
    return all.isEmpty()
        ? "presence has no witness: "
            + (searchProblem.isEmpty()
                ? "set presence.witness on a hub. In an open network, also name it"
                : searchProblem)
        : all.entrySet().stream()
            .limit(3)
            .map(one -> one.getKey().brief() + ": " + one.getValue())
            .collect(Collectors.joining(
                "; ", "no witness answers; each needs presence.witness = true (", ")"));
  }

  /** Stops watching. */
  public Future<Void> close() {
    isClosed = true;
    hook.remove();
    tried.tryComplete();
    return Future.succeededFuture();
  }

  private long now() {
    return environment.nanoTime().getAsLong() / 1_000_000;
  }

  private Instant toInstant(long millis) {
    return Instant.ofEpochMilli(environment.wallMillis().getAsLong() - (now() - millis));
  }

  /** Only members are trusted without being named. */
  private boolean findsWitnesses() {
    return named.isEmpty() && bus.policy() != null;
  }

  private void tick() {
    if (isClosed) {
      return;
    }
    context.owner().setTimer(TICK_MILLIS, timer -> tick());
    if (now() >= searchAt) {
      search();
    }
    PolicyState policy = bus.policy();
    if (policy != null && !policy.current().equals(checkedUnder)) {
      checkedUnder = policy.current();
      update(() -> view.dropRemoved(
          node -> policy.current().member(node, policy.namingIssuerOf(node)).state()
              == MemberState.REMOVED));
    }
    Map<WitnessState, PresenceQuery> queries = new LinkedHashMap<>();
    update(() -> queries.putAll(view.poll(first, findsWitnesses(), now())));
    queries.forEach((witness, query) ->
        ask(witness.id, query).onComplete(reply -> update(() -> take(witness, reply))));
  }

  /** Finds the witnesses to ask first: the named ones, or else this node and the peers that it has dialled. */
  private void search() {
    searchAt = Long.MAX_VALUE;
    askOwnNode(new JsonObject())
        .transform(own -> {
          if (own.succeeded()) {
            ownWitness = PeerId.parse(own.result().getString("witness"));
          } else if (!NodeBus.isAbsence(own.cause())) {
            return Future.failedFuture(own.cause());
          }
          return findsWitnesses() ? network.peers() : Future.succeededFuture(List.<PeerStatus>of());
        })
        .onComplete(peers -> {
          searchProblem = peers.failed() ? String.valueOf(peers.cause().getMessage()) : "";
          if (peers.succeeded()) {
            first = new LinkedHashSet<>(
                named.isEmpty() && ownWitness != null ? Set.of(ownWitness) : named);
            peers.result().stream()
                .map(PeerStatus::connection)
                .filter(one ->
                    one.direction() == Direction.OUTBOUND && !one.address().isThrough())
                .forEach(one -> first.add(one.peer()));
          }
          searchAt = now() + (tried.future().isComplete() ? SEARCH_MILLIS : 0);
          // A JVM that runs no part of the node may have yet to learn that its network is private.
          if (peers.succeeded() && first.isEmpty() && !findsWitnesses() && !bus.isClustered()) {
            tried.tryComplete(); // waiting would not help
          }
        });
  }

  private Future<JsonObject> askOwnNode(JsonObject question) {
    return new JsonBus(context.owner(), bus)
        .askNear(bus.addresses().presence(), question, QUERY_TIMEOUT.toMillis());
  }

  private Future<Buffer> ask(PeerId witness, PresenceQuery query) {
    return witness.equals(ownWitness)
        ? askOwnNode(JsonObject.of("query", query.encode())).map(reply -> reply.getBuffer("report"))
        : network.request(
            witness, PresenceQuery.TOPIC, Buffer.buffer(query.encode()), QUERY_TIMEOUT);
  }

  private void take(WitnessState witness, AsyncResult<Buffer> reply) {
    try {
      if (reply.succeeded()) {
        view.answered(witness, PresenceReport.decode(reply.result().getBytes()), now());
      } else {
        view.failed(witness, String.valueOf(reply.cause().getMessage()), now());
      }
    } catch (WireException problem) {
      view.failed(witness, "its report is malformed: " + problem.getMessage(), now());
    }
  }

  private void update(Runnable change) {
    List<NodePresence> changes;
    boolean hasTried;
    synchronized (view) {
      change.run();
      changes = view.takeChanges();
      hasTried = view.isReady() || (view.hasTriedAll() && now() - openedAt >= READY_MILLIS);
    }
    dispatch(changes);
    if (hasTried) {
      tried.tryComplete();
    }
  }

  private void dispatch(List<NodePresence> changes) {
    for (NodePresence change : changes) {
      if (handler != null && !isClosed) {
        VertxInternals.dispatch(context, change, handler);
      }
    }
  }
}
