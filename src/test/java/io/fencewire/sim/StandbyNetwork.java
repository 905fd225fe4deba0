package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.SiteNetwork.id;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeadLetter;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.GroupStatus;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.options.GroupSpec;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.RoleRights;
import io.fencewire.policy.GroupHubList;
import io.fencewire.policy.HubRole;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.fencewire.storage.journal.JournalOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Hubs that share the group "billing", two instances and a till, all behind NAT but the hubs. It records each call. */
final class StandbyNetwork {
  static final String GROUP = "billing";
  static final String TOPIC = "orders";
  static final String ROLE = "hubs";
  private static final String POISON = "poison";

  final World world;
  final CustomerNetwork net;
  final List<ReplicaHost> hubs = new ArrayList<>();
  final List<ReplicaHost> workers = new ArrayList<>();
  final ReplicaHost till;
  final ReaderOptions options = new ReaderOptions()
      .setMaxAttempts(2)
      .setBackoff(Duration.ofMillis(100), Duration.ofSeconds(1))
      .setHandlerTimeout(Duration.ofSeconds(30));

  /** The orders whose publish has succeeded. A poisoned one fails at each call. */
  final Set<MessageId> orders = new LinkedHashSet<>();

  final Set<MessageId> poisoned = new LinkedHashSet<>();
  final Map<MessageId, Integer> handled = new HashMap<>();
  final List<Throwable> errors = new ArrayList<>();
  int poisonCalls;
  long callMillis = 5;
  int padding;

  /** What a hub's group reads from its next start on, and an instance from its next join. */
  String selector = TOPIC;

  private final boolean isByRole;
  private long lastCallAt;
  private long longestPause;
  private boolean isStreaming;

  /** By role the network is private. Otherwise it is open, and all lists have the hubs' identities. */
  StandbyNetwork(World world, int hubCount, boolean isByRole) {
    this(world, Collections.nCopies(hubCount, Kind.DEFAULT), isByRole);
  }

  StandbyNetwork(World world, List<Kind> kinds, boolean isByRole) {
    this.world = world;
    this.isByRole = isByRole;
    net = new CustomerNetwork(world, 8);
    net.edit(draft -> draft
        .setRole(new RoleRights(ROLE, List.of(), List.of(), List.of()))
        .setReads(ROLE, List.of("*")));
    for (Kind kind : kinds) {
      int first = net.replicas.hosts.size();
      net.add("hub" + hubs.size(), kind, "none", "*", hubs.toArray(ReplicaHost[]::new));
      hubs.addAll(net.replicas.hosts.subList(first, net.replicas.hosts.size()));
      net.edit(draft -> draft.assign(List.of(key(net.replicas.hosts.get(first))), ROLE));
    }
    net.replicas.net.hideFrom(hubs.size());
    ReplicaHost[] all = hubs.toArray(ReplicaHost[]::new);
    till = net.add("till", Kind.EDGE, TOPIC, "none", all);
    for (String name : List.of("one", "two")) {
      ReplicaHost worker = net.add(name, Kind.EDGE, "none", TOPIC, all);
      worker.configure(JournalOptions.NONE);
      worker.onStart = started -> started.after(0, () -> join(worker));
      workers.add(worker);
    }
    hubs.forEach(hub -> hub.groups = () -> List.of(group()));
    for (ReplicaHost host : net.replicas.hosts) {
      host.onFrame = (connection, frame) -> {};
      if (!isByRole) {
        host.member = null;
      }
    }
  }

  /** The key of a node's invitation. */
  static PeerId key(ReplicaHost host) {
    return new ToyIdentity(200 + host.address).peerId();
  }

  List<PeerId> hubIds() {
    return hubs.stream().map(SiteNetwork::id).distinct().toList();
  }

  private GroupSpec group() {
    return isByRole
        ? GroupSpecs.of(
            GROUP, selector, List.of(), options, new GroupHubList(List.of(), new HubRole(ROLE)))
        : GroupSpecs.of(
            GROUP,
            selector,
            workers.stream().map(SiteNetwork::id).toList(),
            options,
            new GroupHubList(hubIds(), null));
  }

  void join(ReplicaHost worker) {
    ReplicaApp app = app(worker);
    ConsumerOptions how = new ConsumerOptions().setConcurrency(4).setExceptionHandler(errors::add);
    app.peers()
        .topic(selector)
        .withHeaders()
        .consumeBatch(
            GROUP,
            isByRole ? how.setHubRole(ROLE) : how.setHubs(hubIds().toArray(PeerId[]::new)),
            batch -> handle(app, batch))
        .onFailure(problem -> world.fail("SB1", worker + " is refused: " + problem));
  }

  private Future<Void> handle(ReplicaApp app, List<Message<Envelope<Buffer>>> batch) {
    longestPause = Math.max(longestPause, world.now() - lastCallAt);
    lastCallAt = world.now();
    if (batch.stream().anyMatch(one -> POISON.equals(one.body().key()))) {
      poisonCalls += batch.size() == 1 ? 1 : 0;
      return Future.failedFuture(SimContext.INJECTED);
    }
    return FutureLoops.delay(app.vertx(), callMillis)
        .onSuccess(later -> batch.forEach(one -> handled.merge(one.id(), 1, Integer::sum)))
        .mapEmpty();
  }

  /** Publishes in the background, with so many copies at the hubs. */
  void publish(int copies, boolean isPoisoned) {
    String key = isPoisoned ? POISON : "k" + world.choices().pick(4);
    PublishOptions how = (isByRole
            ? new PublishOptions().setReplicaRole(ROLE)
            : new PublishOptions().setReplicas(hubIds().toArray(PeerId[]::new)))
        .setCopies(copies)
        .setTimeout(Duration.ofSeconds(60));
    app(till)
        .after(
            0,
            () -> app(till)
                .peers()
                .topic(TOPIC)
                .withHeaders()
                .publish(
                    Envelope.of(net.newBody(till, TOPIC).appendString(" ".repeat(padding)))
                        .setKey(key),
                    how)
                .onSuccess((isPoisoned ? poisoned : orders)::add));
  }

  /** Publishes an order with one copy at each interval, until {@link #endStream}. */
  void stream(long intervalMillis) {
    isStreaming = true;
    streamNext(intervalMillis);
  }

  private void streamNext(long intervalMillis) {
    if (isStreaming) {
      publish(1, false);
      world.after(intervalMillis * MILLI, () -> streamNext(intervalMillis));
    }
  }

  void endStream() {
    isStreaming = false;
  }

  /** The longest time without a call since the last time that this was asked. */
  long takePauseMillis() {
    long pause = Math.max(longestPause, world.now() - lastCallAt);
    longestPause = 0;
    lastCallAt = world.now();
    return pause / MILLI;
  }

  long repeats() {
    return handled.values().stream().mapToLong(count -> count - 1L).sum();
  }

  boolean isAllHandled() {
    return handled.keySet().containsAll(orders);
  }

  /** Null if the hub does not run, or does not answer. */
  @Nullable
  GroupStatus status(ReplicaHost hub) {
    List<GroupStatus> all =
        hub.app() == null ? null : net.call(hub, PeerNetwork::groups).result();
    return all == null ? null : all.get(0);
  }

  /** The hubs that say that they deliver, each with its first JVM. */
  List<ReplicaHost> active() {
    Map<PeerId, ReplicaHost> active = new LinkedHashMap<>();
    for (ReplicaHost hub : hubs) {
      GroupStatus status = status(hub);
      if (status != null
          && status.hubs().stream()
              .anyMatch(one -> one.isActive() && one.identity().equals(id(hub)))) {
        active.putIfAbsent(id(hub), hub);
      }
    }
    return List.copyOf(active.values());
  }

  <T> Future<T> admin(ReplicaHost hub, Function<ReaderAdmin, Future<T>> command) {
    return net.call(hub, peers -> command.apply(peers.reader(TOPIC, GROUP)));
  }

  Set<MessageId> letters(ReplicaHost hub) {
    List<DeadLetter> all = admin(hub, ReaderAdmin::deadLetters).result();
    return all == null ? Set.of() : all.stream().map(DeadLetter::id).collect(Collectors.toSet());
  }

  /** Cuts the links between a host and some others, or heals them. */
  void cut(ReplicaHost host, List<ReplicaHost> others, boolean isCut) {
    host.note(() -> (isCut ? "is cut off from " : "reaches ") + others);
    others.stream()
        .filter(other -> !other.node.equals(host.node))
        .forEach(other -> net.replicas.net.cut(host.address, other.address, isCut));
  }
}
