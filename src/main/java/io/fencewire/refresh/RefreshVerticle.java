package io.fencewire.refresh;

import io.fencewire.bus.DialWaiter;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.LoneComponentException;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RoleAnnouncer;
import io.fencewire.bus.ServerClient;
import io.fencewire.bus.TimerSet;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.ProbeRelay;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.KnownAddress;
import io.fencewire.bus.message.LanMessage;
import io.fencewire.bus.message.LanPeer;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.SyncMessage.ConfiguredPeers;
import io.fencewire.bus.message.SyncMessage.DialFailed;
import io.fencewire.bus.message.SyncMessage.InstanceJoins;
import io.fencewire.bus.message.SyncMessage.ServesFailover;
import io.fencewire.bus.message.SyncMessage.UplinkFaults;
import io.fencewire.common.LogLine;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.AddressRequest;
import io.fencewire.protocol.wire.AddressResponse;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NoncePing;
import io.fencewire.protocol.wire.TopicMessage;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.eventbus.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The refresh role. On every tick it collects the connections of all servers, gives them to {@link
 * PeerSelector}, and executes its actions. Events only make the next tick come sooner, so a message
 * that the bus loses costs just a second.
 */
public final class RefreshVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(RefreshVerticle.class);

  /** The longest time between two ticks. */
  private static final long PERIOD_NANOS_MAX = 1_000_000_000L;

  /** The same while no peer is missing. A connection event makes a tick come sooner. */
  private static final long SETTLED_PERIOD_NANOS = 5_000_000_000L;

  /** The delay from an event to the next tick, so that events close together share one. */
  private static final long SOON_NANOS = 20_000_000L;

  /** A tick lists all connections. So with many, more events share one. */
  private static final long SOON_NANOS_PER_PEER = 500_000L;

  private static final long DISCOVERY_NANOS = 30_000_000_000L;
  /** A device pings its gateway after this time without traffic. */
  private static final long GATEWAY_IDLE_NANOS = 2_000_000_000L;

  /** A gateway pings its hub after this time without traffic, and so does a hub. */
  private static final long HUB_IDLE_NANOS = 3_000_000_000L;

  /** No node has a handler for it. The refusal comes when the whole request has arrived. */
  private static final String DISTANCE_TOPIC = TopicMessage.OF_KEEPERS + "distance";

  private static final long SAMPLE_NANOS = 5_000_000_000L;

  private static final long REACH_MILLIS = 30_000;
  private static final String TICK = "tick";

  private final String node;
  private final RefreshOptions options;
  private final Supplier<Future<List<DialTarget>>> discovery;
  private final RandomGenerator random;
  private final LongSupplier nanoTime;
  private final LanPeerTable lanPeers = new LanPeerTable();
  private final PeerSelector selector;
  private final OwnServerRegistry servers = new OwnServerRegistry();

  // Made in start(), which runs before anything else can.
  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private ServerClient client;

  @SuppressWarnings("NullAway.Init")
  private TimerSet<String> timers;

  @SuppressWarnings("NullAway.Init")
  private AddressBookSaver saver;

  private Runnable removeHealthCheck = () -> {};
  private Runnable removeRedundancyCheck = () -> {};

  @SuppressWarnings("NullAway.Init")
  private RoleAnnouncer announcer;

  // Null where Vert.x is not clustered: then there is no other refresher.
  private @Nullable RefresherFailover failover;

  // Null without discovery.lan.
  private @Nullable LanNeighbourSelector neighbours;
  private LanPeer.Kind configuredKind = LanPeer.Kind.FULL;
  private NextTick nextTick = NextTick.NONE;
  private boolean hasActed;
  private long discoveredAt;
  private int discoveries; // in flight
  private Supplier<List<DialTarget>> networkBootstrap = List::of;
  private Runnable stopWatchingPolicy = () -> {};
  private Runnable stopWatchingHubs = () -> {};

  /** How the next tick comes about. */
  private enum NextTick {
    /** There is none. */
    NONE,
    /** Its timer runs, for the regular time. */
    LATER,
    /** Its timer runs, for a moment. */
    SOON,
    /** A tick is running: the servers are being asked. The next one comes later. */
    AFTER_THIS,
    /** The same, but something has happened since: the next one comes soon. */
    SOON_AFTER_THIS
  }

  /** Vert.x calls this for a deployment by class name. It fails, and says what to launch. */
  @SuppressWarnings("NullAway.Init")
  public RefreshVerticle() {
    throw new LoneComponentException(Role.REFRESH);
  }

  /**
   * The refresher of the node with this name.
   *
   * @param discovery finds addresses to dial; asked now and then while peers are missing
   */
  public RefreshVerticle(
      String node,
      RefreshOptions options,
      Supplier<Future<List<DialTarget>>> discovery,
      RandomGenerator random,
      LongSupplier nanoTime) {
    this.node = node;
    this.options = options;
    this.discovery = discovery;
    this.random = random;
    this.nanoTime = nanoTime;
    this.selector = new PeerSelector(
        options, lanPeers, random, line -> LOG.debug("{}: {}", node, line), nanoTime.getAsLong());
    this.discoveredAt = nanoTime.getAsLong() - DISCOVERY_NANOS;
  }

  /** Sets the source of a private network's bootstrap addresses. It is asked after each new policy or hub. */
  public RefreshVerticle withBootstrap(Supplier<List<DialTarget>> addresses) {
    networkBootstrap = addresses;
    return this;
  }

  /**
   * Turns LAN discovery on, for the node with this identity and this kind in its options.
   *
   * @param isDialable whether it takes inbound peers
   */
  public RefreshVerticle withLan(PeerId self, LanPeer.Kind kind, boolean isDialable) {
    neighbours = new LanNeighbourSelector(self, isDialable, lanPeers, random, nanoTime.getAsLong());
    configuredKind = kind;
    return this;
  }

  /** Sets the node's identity, by which an edge node ranks its hubs. */
  public RefreshVerticle withIdentity(PeerId self) {
    selector.uplinks().setIdentity(self);
    return this;
  }

  /** Says that the node is a hub of an open network. It then tells its edge nodes when it has lost a bootstrap peer. */
  public RefreshVerticle asOpenHub() {
    selector.setOpenHub();
    return this;
  }

  private LanPeer.Kind kind() {
    PolicyState policy = bus.policy();
    return configuredKind.restricted(policy != null && policy.isRestricted());
  }

  private void applyPolicy(PolicyState policy) {
    selector.policyChanged();
    if (neighbours != null) {
      neighbours.policyChanged();
    }
    applyHubs(policy);
  }

  private void applyHubs(PolicyState policy) {
    selector.setNetworkBootstrap(networkBootstrap.get(), nanoTime.getAsLong());
    selector.setRoleHubs(
        policy.hubs().all().stream().map(hub -> hub.node().identity()).toList(),
        !policy.hubs().addresses().isEmpty());
    selector.setOtherRoleHubs(HubRole.otherReplicas(policy));
  }

  @Override
  public Future<?> start() {
    bus = new NodeBus(vertx, node);
    client = new ServerClient(bus, nanoTime);
    timers = new TimerSet<>(vertx, nanoTime);
    PolicyState policy = PolicyRegistry.ofNode(vertx, node);
    if (policy != null) {
      stopWatchingPolicy = policy.onChange(() -> bus.run(context, () -> {
        applyPolicy(policy);
        tickSoon();
      }));
      stopWatchingHubs = policy.hubs().onChange(() -> bus.run(context, () -> applyHubs(policy)));
      applyPolicy(policy);
    }
    AddressBookFile file = options.book() == null ? null : new AddressBookFile(options.book());
    saver = new AddressBookSaver(vertx, selector.book(), file, nanoTime.getAsLong());
    return saver.load().compose(saved -> {
      selector.load(saved, nanoTime.getAsLong());
      if (file != null) {
        removeHealthCheck = bus.health()
            .add(
                HealthRegistry.Subject.WRITE,
                () -> Future.succeededFuture(
                    saver.isFailing() ? options.book() + " can't be written" : ""));
      }
      if (options.prefersGateway()) {
        removeRedundancyCheck = bus.health()
            .add(HealthRegistry.Subject.REDUNDANCY, () -> Future.succeededFuture(lostGateways()));
      }
      var start = new RoleAnnouncer.Start(Role.REFRESH, random.nextLong(), nanoTime);
      announcer = new RoleAnnouncer(vertx, bus, start, this::hear);
      if (!vertx.isClustered()) {
        return begin();
      }
      failover =
          new RefresherFailover(vertx, bus, announcer.instance(), nanoTime, new ThisRefresher());
      return failover.begin().mapEmpty();
    });
  }

  private Future<Void> begin() {
    return announcer.begin().<Void>mapEmpty().onSuccess(registered -> {
      armTick(NextTick.LATER);
      discover(nanoTime.getAsLong());
    });
  }

  /** Empty unless this device lacks a gateway. Only the leading refresher knows. */
  private String lostGateways() {
    RoleAnswer.UplinkAnswer uplink = selector.uplink();
    return nextTick != NextTick.NONE && uplink.lostGateways() > 0 ? uplink.problem() : "";
  }

  @Override
  public Future<?> stop() {
    return new DialWaiter(vertx, bus, this::isJoining).await().compose(waited -> end());
  }

  /** Whether a discovery or a dial is in flight, or the next tick may start one. */
  private boolean isJoining() {
    boolean isTickDue = nextTick != NextTick.NONE && (nextTick != NextTick.LATER || !hasActed);
    return selector.dialing() + discoveries > 0
        || isJoiningLan()
        || (isTickDue && selector.dialable() > 0);
  }

  private Future<?> end() {
    removeHealthCheck.run();
    removeRedundancyCheck.run();
    stopWatchingPolicy.run();
    stopWatchingHubs.run();
    stopTicks();
    Future<?> left = failover == null ? Future.succeededFuture() : failover.end();
    return Future.join(left, announcer.end()).eventually(() -> saver.close(nanoTime.getAsLong()));
  }

  // Input from the bus.

  private void hear(Message<BusRecord> message) {
    long now = nanoTime.getAsLong();
    BusRecord record = message.body();
    if (record instanceof RoleMessage said) {
      client.heard(said);
      if (servers.heard(said.serverId(), now)) {
        tickSoon();
      }
    }
    if (record instanceof RoleMessage.Ended ended) {
      selector.ended(ended.token(), ended.reason(), now);
      tickSoon();
    } else if (record instanceof RoleMessage.Promoted) {
      tickSoon();
    } else if (record instanceof RoleMessage.Received received) {
      if (received.message() instanceof AddressRequest) {
        selector.exchange().peerAsked(received.token(), now);
      } else if (received.message() instanceof AddressResponse response) {
        selector.exchange().peerTold(received.token(), response.addresses(), now);
      }
      tickSoon();
    } else if (record instanceof LanMessage said) {
      hearLan(said, message, now);
    } else if (record instanceof UplinkFaults judged) {
      boolean isNewStall = judged.isStalled() && selector.statusSender().stalled(now);
      if (selector
              .uplinks()
              .judged(judged.jvm(), judged.faults(), Set.copyOf(judged.bypassedHubs()), now)
          || isNewStall) {
        tickSoon();
      }
    } else if (record instanceof InstanceJoins) {
      selector.instanceJoins(now);
      tickSoon();
    } else if (record instanceof ServesFailover) {
      if (selector.serveFailover()) {
        tickSoon();
      }
    } else if (record instanceof RoleQuestion.AskUplink) {
      NodeBus.answer(message, selector.uplink());
    } else if (record instanceof RoleQuestion.AskStats) {
      NodeBus.answer(message, stats());
    } else if (record instanceof RoleQuestion.AskDials) {
      int onLan = isJoiningLan() ? 1 : 0;
      boolean isDialing = selector.dialing() + discoveries + onLan > 0;
      NodeBus.answer(message, new RoleAnswer.DialsAnswer(isDialing, selector.dialable() + onLan));
    } else if (record instanceof RoleQuestion.AskBook) {
      NodeBus.answer(message, new RoleAnswer.BookAnswer(selector.book().saved(now)));
    }
  }

  private void hearLan(LanMessage said, Message<BusRecord> message, long now) {
    if (said instanceof LanMessage.Heard heard && lanPeers.heard(heard.peer(), now)) {
      tickSoon();
    } else if (said instanceof LanMessage.AskAddresses asked) {
      NodeBus.answer(message, new LanMessage.Addresses(lanPeers.addressesOf(asked.peer(), now)));
    } else if (said instanceof LanMessage.AskNeighbours) {
      NodeBus.answer(message, new LanMessage.Neighbours(lanPeers.peers(now)));
    } else if (said instanceof LanMessage.Dial dial && neighbours != null) {
      neighbours.request(dial.address(), answer -> NodeBus.answer(message, answer), now);
      tickSoon();
    } else if (said instanceof LanMessage.HeardOtherNetwork) {
      lanPeers.heardOtherNetwork();
    } else if (said instanceof LanMessage.AskJoined && neighbours != null) {
      boolean hasPeer = selector.peerCount() > 0;
      NodeBus.answer(
          message,
          new LanMessage.Joined(
              hasPeer && neighbours.hasJoined(now), hasPeer ? "" : lanPeers.explain(now)));
    }
  }

  // One tick: ask all servers what they hold, decide, and act.

  private void tickSoon() {
    if (nextTick == NextTick.AFTER_THIS) {
      nextTick = NextTick.SOON_AFTER_THIS;
    } else if (nextTick == NextTick.LATER) {
      armTick(NextTick.SOON);
    }
  }

  private void armTick(NextTick next) {
    boolean isSettled = selector.isSettled() && (neighbours == null || neighbours.isSettled());
    long most = isSettled ? SETTLED_PERIOD_NANOS : PERIOD_NANOS_MAX;
    long period = Math.min(most, options.interval().toNanos() / 4);
    long jittered = period * 3 / 4 + random.nextLong(period / 2 + 1);
    long now = nanoTime.getAsLong();
    long soon = Math.max(SOON_NANOS, SOON_NANOS_PER_PEER * selector.peerCount());
    nextTick = next;
    timers.arm(TICK, now + (next == NextTick.SOON ? soon : jittered), this::tick);
  }

  private void stopTicks() {
    nextTick = NextTick.NONE;
    timers.disarmAll();
  }

  private void tick() {
    long askedAt = nanoTime.getAsLong();
    nextTick = NextTick.AFTER_THIS;
    List<Snapshot> snapshots = new ArrayList<>();
    List<Future<Void>> asked =
        servers.all(askedAt).stream().map(server -> inspect(server, snapshots)).toList();
    Future.join(asked).onComplete(answers -> {
      if (nextTick == NextTick.NONE) {
        return;
      }
      armTick(nextTick == NextTick.SOON_AFTER_THIS ? NextTick.SOON : NextTick.LATER);
      // If one server were missing, its connections would look as if they had ended.
      if (answers.succeeded() && !snapshots.isEmpty()) {
        if (neighbours != null) {
          selector.planner().setLanKind(kind());
        }
        act(selector.tick(snapshots, askedAt));
        if (neighbours != null) {
          selectNeighbours(neighbours, snapshots, askedAt);
        }

        explainNoPeer();
        discover(askedAt);
      }
      saver.saveIfDue(nanoTime.getAsLong());
    });
  }

  /** Adds this server's snapshot. A server that is gone from the bus is removed immediately. */
  private Future<Void> inspect(ServerId server, List<Snapshot> snapshots) {
    return client.inspect(server).compose(inspection -> {
      Snapshot snapshot = inspection.snapshot();
      if (snapshot != null) {
        servers.heard(server, nanoTime.getAsLong());
        servers.holds(server, snapshot.holdings().size());
        snapshots.add(snapshot);
      } else if (inspection.outcome() == Outcome.STALE) {
        servers.forget(server);
      } else {
        return Future.failedFuture("no reply from server " + server);
      }
      return Future.succeededFuture();
    });
  }

  private void act(PeerSelector.Actions actions) {
    hasActed = true;
    if (selector.isEdge()) {
      bus.publish(
          bus.addresses().role(Role.GOSSIP),
          new ConfiguredPeers(
              selector.planner().configuredPeers(), selector.planner().hasHubAddresses()));
    }
    bus.publish(bus.addresses().role(Role.GOSSIP), selector.uplinks().choice());
    watchHubs();
    if (options.prefersGateway()) {
      useGateways(nanoTime.getAsLong());
    }
    actions.closes().forEach(close -> close(close.token(), close.reason()));
    actions.dials().forEach(this::dial);
    actions.probes().forEach(this::probe);
    actions.asks().forEach(token -> client.send(token, Lease.NONE, new AddressRequest()));
    actions
        .answers()
        .forEach(answer ->
            client.send(answer.token(), Lease.NONE, new AddressResponse(answer.addresses())));
  }

  /** Pings the idle hubs on which edge nodes rely, and tells those nodes what this one can do for them. */
  private void watchHubs() {
    List<ConnectionToken> hubs = selector.uplinks().watchedHubs();
    hubs.stream()
        .limit(1)
        .forEach(first -> ping(first, HUB_IDLE_NANOS)
            .onSuccess(
                answer -> selector.uplinks().pingedFirstHub(answer.outcome() == Outcome.BUSY)));
    hubs.stream().skip(1).forEach(hub -> ping(hub, HUB_IDLE_NANOS));

    UplinkStatusSender sender = selector.statusSender();
    sender.watched().forEach(hub -> ping(hub, HUB_IDLE_NANOS));
    // The next snapshot shows which of these were not written.
    sender.untold().stream()
        .limit(ServerClient.IN_FLIGHT_MAX / 2)
        .forEach(token -> client.send(token, Lease.NONE, sender.status()));
  }

  private Future<ServerAnswer.Answer> ping(ConnectionToken token, long idleNanos) {
    return client.ping(token, Lease.NONE, NoncePing.PROBE.nonce(), idleNanos);
  }

  private void useGateways(long now) {
    UplinkSelector uplinks = selector.uplinks();
    uplinks.hubProbes(now).forEach(this::probe);
    uplinks.audits(now).forEach(this::audit);
    uplinks.nextSample(now).ifPresent(this::measure);
    uplinks.watchedGateways().forEach(token -> ping(token, GATEWAY_IDLE_NANOS));
    uplinks.deadCircuits().forEach(dead -> bus.publish(bus.addresses().reach(), dead));
  }

  private void measure(UplinkSelector.Sample sample) {
    ConnectedPeers.Peer peer = sample.peer();
    long begunAt = nanoTime.getAsLong();
    Bytes padding = Bytes.wrap(new byte[sample.bytes()]);
    client
        .ask(peer.token().serverId(), peer.id(), DISTANCE_TOPIC, 0, padding, SAMPLE_NANOS)
        .onComplete(reply -> {
          boolean hasArrived = reply.succeeded() && reply.result().failure() == Failure.NO_HANDLER;
          selector
              .uplinks()
              .measured(sample, hasArrived ? nanoTime.getAsLong() - begunAt : Long.MAX_VALUE);
          tickSoon();
        });
  }

  private void selectNeighbours(LanNeighbourSelector lan, List<Snapshot> snapshots, long askedAt) {
    List<Holding> connections = snapshots.stream()
        .flatMap(one -> one.holdings().stream())
        .filter(held -> !selector.uplinks().isUnfit(held.connection().peer()))
        .toList();
    LanNeighbourSelector.Actions actions =
        lan.tick(kind(), connections, selector.dialing() > 0, askedAt);
    actions.closes().forEach(token -> close(token, CloseReason.ROTATION));
    actions.dials().forEach(peer -> dialNeighbour(lan, peer));
    selector.lanSearched(lanPeers.explain(askedAt));
    String warning = lan.warning(askedAt);
    if (warning != null) {
      LOG.warn("{}: {}", node, warning);
    }
  }

  private void dialNeighbour(LanNeighbourSelector lan, LanPeer peer) {
    connect(peer.target(), peer.identity()).onSuccess(answer -> {
      lan.dialed(peer.target(), answer, nanoTime.getAsLong());
      tickSoon();
    });
  }

  /** Whether a dial of a neighbour is in flight, or the answers to the first beacons are awaited. */
  private boolean isJoiningLan() {
    return neighbours != null && !neighbours.hasJoined(nanoTime.getAsLong());
  }

  private void close(ConnectionToken token, CloseReason reason) {
    client
        .close(token, reason)
        .onSuccess(answer -> LOG.debug("{}: close of {}: {}", node, token, answer.outcome()));
  }

  private void explainNoPeer() {
    PolicyState policy = bus.policy();
    NoPeerReporter.Explanation why = selector.explainNoPeer(
        policy == null || policy.status().isActive(),
        policy != null && policy.awaitsGrant(),
        nanoTime.getAsLong());
    if (why != null) {
      LogLine.at(LOG, why.isWarning() ? Level.WARN : Level.INFO).log("{}: {}", node, why.text());
    }
    String problem = selector.explainUplink(nanoTime.getAsLong());
    if (problem != null) {
      LOG.warn("{}: {}", node, problem);
    }
  }

  private void discover(long now) {
    if (!selector.isShort() || now - discoveredAt < DISCOVERY_NANOS) {
      return;
    }
    discoveredAt = now;
    discoveries++;
    discovery
        .get()
        .onComplete(ended -> discoveries--)
        .onSuccess(found -> {
          selector.discovered(found);
          tickSoon();
        })
        .onFailure(
            problem -> LOG.warn("{}: peer discovery failed: {}", node, problem.getMessage()));
  }

  private Future<ConnectAnswer> connect(DialTarget target, @Nullable PeerId expected) {
    return servers
        .takeLeastLoaded()
        .map(server -> client.connect(server, target, expected))
        .orElseGet(() ->
            Future.succeededFuture(ConnectAnswer.undone(Outcome.UNKNOWN, nanoTime.getAsLong())))
        .andThen(answer -> LOG.debug("{}: dialled {}: {}", node, target, answer.result()));
  }

  private void dial(DialTarget target) {
    connect(target, null).compose(answer -> replaceVisit(target, answer)).onSuccess(answer -> {
      selector.dialed(target, answer, nanoTime.getAsLong());
      if (selector.peerCount() == 0 && answer.refusal() != null) {
        bus.publish(
            bus.addresses().role(Role.GOSSIP),
            new DialFailed(RedialPolicy.mayBeBusy(answer.refusal(), answer.detail())));
      }
      tickSoon();
    });
  }

  /** A hub refuses a second connection. One that was made for requests carries no messages, and may never be idle. */
  private Future<ConnectAnswer> replaceVisit(DialTarget target, ConnectAnswer answer) {
    PeerId peer = answer.peer();
    if (!selector.failsOver()
        || peer == null
        || answer.refusal() != CloseReason.ALREADY_CONNECTED) {
      return Future.succeededFuture(answer);
    }
    return bus.askNear(
            bus.addresses().reach(),
            new DirectMessage.CloseVisit(peer),
            REACH_MILLIS,
            RoleAnswer.Taken.class)
        .transform(
            closed -> closed.succeeded() ? connect(target, null) : Future.succeededFuture(answer));
  }

  private void probe(DialTarget address) {
    servers
        .takeLeastLoaded()
        .ifPresent(server -> client
            .look(server, address)
            .onSuccess(answer -> selector.probed(address, answer, nanoTime.getAsLong())));
  }

  private void audit(GatewayAuditor.Probe probe) {
    bus.askNear(
            bus.addresses().reach(),
            new ProbeRelay(probe.gateway(), probe.hub()),
            REACH_MILLIS,
            Reached.class)
        .otherwise(problem -> new Reached(false, String.valueOf(problem.getMessage())))
        .onSuccess(result -> {
          LOG.debug("{}: {}: {}", node, probe, result);
          selector.audited(probe, result, nanoTime.getAsLong());
        });
  }

  private RoleStats stats() {
    Map<String, Long> counters = selector.counters();
    counters.put("book_write_failures", saver.writeFailureCount());
    counters.put("lan_dials", neighbours == null ? 0 : neighbours.dialCount());
    counters.put("servers_refused", servers.refusedCount());
    counters.put("unknown", client.unknownCount());
    counters.put("bus_refused", bus.refusedCount());
    counters.put("refused", client.refusedCount());
    RoleAnswer.UplinkAnswer uplink = selector.uplink();
    Map<String, Long> gauges = Map.of(
        "uplink_missing", uplink.via().equals("none") && !uplink.problem().isEmpty() ? 1L : 0L,
        "gateway_fallback", uplink.isFallback() ? 1L : 0L,
        "gateways", (long) uplink.gateways(),
        "gateways_lost", (long) uplink.lostGateways(),
        "lan_peers", (long) lanPeers.size(nanoTime.getAsLong()),
        "timers", 0L,
        "book", (long) selector.book().size(),
        "servers", (long) servers.size(),
        "dialable", (long) selector.dialable(),
        "dialing", (long) selector.dialing() + discoveries);
    return new RoleStats(gauges, Map.copyOf(counters));
  }

  /** This refresher, beside those in other JVMs. */
  private final class ThisRefresher implements RefresherFailover.Refresher {
    @Override
    public Future<?> lead() {
      LOG.info("{}: this JVM is now the leader for peer selection", node);
      return begin()
          .andThen(begun -> bus.publish(bus.addresses().beacons(), new LanMessage.Solicit()))
          .onFailure(problem -> LOG.warn(
              "{}: the refresher failed to register on the event bus, retrying: {}",
              node,
              problem.toString()));
    }

    @Override
    public void standBy() {
      LOG.info("{}: another JVM is now the leader for peer selection", node);
      stopTicks();
      announcer
          .end()
          .onFailure(problem -> LOG.warn(
              "{}: the refresher failed to unregister from the event bus: {}",
              node,
              problem.toString()));
    }

    @Override
    public void load(List<KnownAddress> addresses) {
      long now = nanoTime.getAsLong();
      selector.load(addresses, now);
      saver.saveIfDue(now); // after a restart of all JVMs this one may be the first to lead
    }

    @Override
    public List<KnownAddress> addresses() {
      return selector.book().saved(nanoTime.getAsLong());
    }
  }
}
