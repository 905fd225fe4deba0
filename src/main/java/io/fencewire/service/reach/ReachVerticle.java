package io.fencewire.service.reach;

import io.fencewire.api.NodeClosingException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerStream;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DeviceMessage.AskGatewayRoutes;
import io.fencewire.bus.message.DeviceMessage.GatewayRoutes;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.DirectMessage.AnnounceService;
import io.fencewire.bus.message.DirectMessage.BypassRelay;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.bus.message.DirectMessage.Reach;
import io.fencewire.bus.message.DirectMessage.Reached;
import io.fencewire.bus.message.DirectMessage.Searched;
import io.fencewire.bus.message.LocalAddress;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleAnswer.ServersAnswer;
import io.fencewire.bus.message.RoleMessage.Responsiveness;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.RoleQuestion.AskServers;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.SocketEnds;
import io.fencewire.peer.Budget;
import io.fencewire.peer.Direction;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.ServerId;
import io.fencewire.peer.Service;
import io.fencewire.policy.KnownHub;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.service.reach.ReachOptions.Tells;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds routes to peers that are not connected, finds the providers of services, and relays
 * circuits for its own peers. It sends nothing until a node needs it.
 */
public final class ReachVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(ReachVerticle.class);

  static final String RECORDS = TopicMessage.OF_NODES + "cards";
  static final String PASS = TopicMessage.OF_NODES + "pass";
  static final String INTERNAL_PASS = PASS + ".internal";
  private static final String COME = TopicMessage.OF_NODES + "come";

  /** How many per-peer rate limits for published queries are kept. */
  private static final int ASKERS_MAX = 256;

  private final String node;
  private final PeerId self;
  private final NodeKind kind;
  private final ReachOptions options;
  private final Guests onDemand;

  // Rate limits on work for other nodes: publishing queries and records, and dialling back.
  private final Map<PeerId, Budget> queryLimits = new HashMap<>();
  private final Budget recordLimit = new Budget(1, 3);
  private final Budget dialBackLimit = new Budget(1, 3);

  @SuppressWarnings("NullAway.Init") // set by start()
  private PeerNetwork network;

  @SuppressWarnings("NullAway.Init")
  private NeighbourClient neighbours;

  @SuppressWarnings("NullAway.Init")
  private RouteFinder routes;

  @SuppressWarnings("NullAway.Init")
  private DirectPathFinder directPaths;

  @SuppressWarnings("NullAway.Init")
  private RelayService relay;

  @SuppressWarnings("NullAway.Init")
  private ProviderDiscovery providers;

  @SuppressWarnings("NullAway.Init")
  private LookupExchange lookups;

  @SuppressWarnings("NullAway.Init")
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private CircuitRouter router;

  @SuppressWarnings("NullAway.Init")
  private SiblingRelayClient siblings;

  private final DeviceTable devices = new DeviceTable();
  private final Budget warnings = new Budget(1, 1);
  private final Budget fullWarnings = new Budget(1, 1);
  private boolean isRecordDue;
  private long queriesRefused;
  private long errors;

  /** Creates the verticle for the node with this name and identity. */
  public ReachVerticle(
      String node, PeerId self, NodeKind kind, ReachOptions options, Guests onDemand) {
    this.kind = kind;
    this.node = node;
    this.self = self;
    this.options = options;
    this.onDemand = onDemand;
  }

  /** The servers for on-demand connections, which exist only to carry requests. */
  public interface Guests {
    /** The reset code of a stream that is refused for lack of capacity. */
    long RETRY = RelayService.FULL;

    /** Accepts a relayed connection on this stream. */
    void accept(PeerStream stream);

    /** Connects over this relay stream; completes when the connection is LIVE or has failed. */
    Future<ConnectAnswer> connect(PeerStream stream, PeerId peer);

    /** The same, but it closes as soon as the peer has authenticated. */
    Future<ConnectAnswer> look(PeerStream stream, PeerId peer);

    /** Dials a peer; completes when the connection is LIVE or has failed. */
    Future<ConnectAnswer> visit(ListenAddress address, PeerId peer);

    /** The same for an address that the peer has shared with this node alone. */
    Future<ConnectAnswer> upgrade(ListenAddress address, PeerId peer);

    /** The same from a local port, while the peer dials this node. */
    Future<ConnectAnswer> punch(SocketEnds ends, PeerId peer, long timeoutNanos);

    /** The addresses of this machine. */
    Future<List<LocalAddress>> localAddresses();

    /** Closes a peer's connection through this relay, if it is idle. Completes with whether it was. */
    Future<Boolean> release(PeerId peer, PeerId relay);

    /** The running servers. */
    List<ServerId> servers();
  }

  @Override
  public Future<?> start() {
    network = PeerNetwork.of(vertx, node);
    neighbours = new NeighbourClient(network, self, RuntimeEnvironment.of(vertx));
    if (!vertx.isClustered()) {
      neighbours.enableIndex();
    }
    bus = new NodeBus(vertx, node);
    HubAddressBook hubs = new HubAddressBook(this::hubsOfPolicy);
    routes = new RouteFinder(
        context,
        network,
        neighbours,
        self,
        options.ask(),
        onDemand,
        devices,
        hubs,
        new LanRouteClient(bus, options),
        this::publish);
    directPaths = new DirectPathFinder(context, bus, neighbours, self, options, onDemand);
    siblings = new SiblingRelayClient(bus, this::now);
    HubLocator otherHubs =
        new HubLocator(vertx, neighbours, hubs, siblings, peer -> lookups.isHubOf(peer));

    router = new CircuitRouter(
        neighbours,
        devices,
        siblings,
        options.isGateway(),
        otherHubs,
        peer -> routes.reach(peer, 0));
    relay = new RelayService(
        vertx, options, new RelayPort(), RuntimeEnvironment.of(vertx).nanoTime());

    lookups = new LookupExchange(
        vertx, bus, network, neighbours, self, kind, hubs, this::received, this::failed);
    providers = new ProviderDiscovery(context, bus, neighbours, self, options.ask(), this::publish);
    MessageConsumer<BusRecord> wanted = bus.listen(bus.addresses().reach(), this::find);
    MessageConsumer<BusRecord> own = bus.listen(bus.addresses().reach(bus.jvm()), message -> {
      if (message.body() instanceof RoleQuestion question) {
        NodeBus.answer(message, report(question));
      } else {
        find(message);
      }
    });
    network
        .subscribe(RECORDS)
        .exceptionHandler(this::failed)
        // A lookup that got no reply is repeated, so a missed message does no harm.
        .gapHandler(gap -> LOG.debug("{}: missed the lookup messages {}", node, gap))
        .handler(message -> lookups.published(
            new LookupMessage(message.id(), Bytes.wrap(message.body().getBytes()))));
    network.onEvent(event -> {
      if (event instanceof PeerEvent.Connected now) {
        neighbours.connected(now.connection());
        routes.connected(now.connection());
        directPaths.connected(now.connection());
        providers.connected();
        lookups.connected(now.connection());
      } else if (event instanceof PeerEvent.Disconnected ended) {
        neighbours.disconnected(ended.connection());
        lookups.disconnected(ended.connection());
        directPaths.disconnected(ended.connection(), ended.reason());

        router.disconnected(ended.connection()).onFailure(this::failed);
      }
    });
    if (options.isGateway()) {
      GatewayAnnouncer announcer = new GatewayAnnouncer(vertx, network, neighbours);
      network.onEvent(event -> announcer.changed());
      announcer.changed();
    }
    return Future.all(List.of(
        wanted.completion(),
        own.completion(),
        lookups.start(),
        bus.listen(
                bus.addresses().responsiveness(),
                Responsiveness.class,
                report -> update(report.body()))
            .completion(),
        network.handle(NeighbourClient.TOPIC, this::answer),
        network.onStream(PASS, stream -> relay.open(stream, false)),
        network.onStream(INTERNAL_PASS, stream -> relay.open(stream, true)),
        network.onStream(COME, onDemand::accept),
        network.handle(GatewayAnnouncer.DEVICES, router::devicesAnnounced),
        network.handle(GatewayAnnouncer.HUBS, router::hubsAnnounced)));
  }

  @Override
  public Future<?> stop() {
    routes.close();
    directPaths.close();
    return Future.succeededFuture();
  }

  private void find(io.vertx.core.eventbus.Message<BusRecord> message) {
    if (message.body() instanceof Reach reach) {
      (reach.isForSync()
              ? routes.reachForSync(reach.peer(), reach.millis() / 2)
              : routes.reach(reach.peer(), reach.millis() * 3 / 4))
          .onSuccess(reached -> NodeBus.answer(message, reached));
    } else if (message.body() instanceof DirectMessage.ProbeRelay probe) {
      routes
          .probe(probe.relay(), probe.peer())
          .onSuccess(reached -> NodeBus.answer(message, reached));
    } else if (message.body() instanceof DirectMessage.CloseVisit visit) {
      routes
          .closeVisit(visit.peer())
          .onComplete(
              closed -> NodeBus.answer(message, new RoleAnswer.Taken()),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (message.body() instanceof DirectMessage.CloseDeadCircuits dead) {
      routes
          .closeDeadCircuits(dead.relay(), dead.hubs())
          .onFailure(problem ->
              LOG.debug("can't close dead circuits; it is retried: {}", problem.toString()));
    } else if (message.body() instanceof BypassRelay bypass) {
      dialIfDialable(bypass.peer());
      directPaths.requestRelayed(bypass.peer());
    } else if (message.body() instanceof DirectMessage.AwaitDirect stream) {
      dialIfDialable(stream.peer());
      directPaths
          .awaitDirect(stream.peer())
          .onComplete(
              isDirect -> NodeBus.answer(message, new Reached(isDirect, "")),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (message.body() instanceof DirectMessage.AskGateways ask) {
      NodeBus.answer(message, new DirectMessage.PeerList(devices.gatewaysOf(ask.device())));
    } else if (message.body() instanceof AskGatewayRoutes ask) {
      NodeBus.answer(
          message,
          new GatewayRoutes(
              bus.jvm(),
              devices.version(),
              ask.knownVersion() == devices.version() ? Map.of() : devices.all(),
              router.hubsOfGateways()));
    } else if (message.body() instanceof DirectMessage.AskEdges) {
      NodeBus.answer(message, new DirectMessage.PeerList(lookups.edges()));
    } else if (message.body() instanceof DirectMessage.Asked asked) {
      FutureLoops.decode(() -> ReachRequestCodec.read(Buffer.buffer(asked.body().toArray())))
          .compose(request -> answerOfCircuits(asked.peer(), request))
          .onComplete(
              answer -> NodeBus.answer(message, DirectMessage.Handled.of(answer.getBytes())),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (message.body() instanceof DirectMessage.LookupsForwarded forwarded) {
      lookups.forwarded(forwarded);
    } else if (message.body() instanceof AnnounceService announce) {
      if (options.ask() == ReachOptions.Ask.NETWORK) {
        offer(announce.service());
      }
    } else if (message.body() instanceof FindProviders search) {
      providers
          .find(search)
          .onComplete(
              end -> NodeBus.answer(message, new Searched(end.succeeded() && end.result())));
    }
  }

  private List<KnownHub> hubsOfPolicy() {
    PolicyState policy = bus.policy();
    return policy == null ? List.of() : policy.hubs().all();
  }

  private void dialIfDialable(PeerId relayed) {
    if (!options.isGateway()) {
      routes
          .bypassRelay(relayed)
          .onFailure(problem -> LOG.debug(
              "{}: the connection to {} stays relayed: {}",
              node,
              relayed.brief(),
              problem.toString()));
    }
  }

  private RoleAnswer report(RoleQuestion question) {
    if (question instanceof RoleQuestion.AskRelayReasons ask) {
      return new RoleAnswer.RelayReasons(ask.peers().stream()
          .distinct()
          .collect(Collectors.toMap(peer -> peer, directPaths::reason)));
    }
    return question instanceof AskServers ? new ServersAnswer(onDemand.servers()) : metrics();
  }

  private void update(Responsiveness report) {
    neighbours.unresponsive().update(report, now());
    if (report.isResponsive()) {
      routes.connected(report.connection());
    }
  }

  private final class RelayPort implements RelayService.Port {
    @Override
    public Future<PeerStream> onward(PeerId caller, PeerId target, boolean isInternal) {
      return router
          .nextHop(caller, target)
          .compose(next -> next.equals(target)
              ? network.openStream(target, COME)
              : routes.openCircuit(next, target, isInternal));
    }

    @Override
    public Future<Boolean> release(PeerId neighbour, PeerId peer) {
      return neighbours.release(neighbour, peer);
    }

    @Override
    public void full(int circuits) {
      if (!fullWarnings.isOver(now())) {
        fullWarnings.take(600, now()); // once in ten minutes
        LOG.warn(
            "{}: relays {} connections, which is the limit; further ones wait. Raise"
                + " relay.maxCircuits, or make the nodes that many others call dialable",
            node,
            circuits);
      }
    }
  }

  private RoleStats metrics() {
    Map<String, Long> counters = new HashMap<>(relay.counters());
    counters.putAll(routes.counters());
    counters.putAll(directPaths.counters());
    counters.put("questions_refused", queriesRefused);
    counters.put("errors", errors);
    return new RoleStats(Map.of("streams", relay.streams(), "searches", routes.size()), counters);
  }

  private long now() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong();
  }

  private static Buffer yes(boolean really) {
    return ReachRequestCodec.answer(really);
  }

  private Future<Buffer> answer(PeerRequest request) {
    ReachRequestCodec.Request asked;
    try {
      asked = ReachRequestCodec.read(request.body());
    } catch (WireException problem) {
      return Future.failedFuture(problem);
    }
    return switch (asked.kind()) {
      case WHERE ->
        options.passBytes() == 0
            ? Future.succeededFuture(yes(false))
            : router
                .describeRoute(request.from(), Objects.requireNonNull(asked.peer()))
                .onFailure(this::failed);
      case ASK_NETWORK -> {
        PeerId peer = Objects.requireNonNull(asked.peer());
        yield askNetwork(request.from(), LookupMessage.key(peer), PeerRouteRecord.query(peer));
      }
      case WHO_IS, OBSERVE, RELEASE ->
        answerOfCircuits(request.from(), asked)
            .compose(answer -> answer.length() > 0
                ? Future.succeededFuture(answer)
                : siblings.forward(request.from(), request.body()))
            .map(answer ->
                asked.kind() == ReachRequestCodec.RELEASE ? yes(answer.length() > 0) : answer);
      // A gateway would take the caller for a device.
      case WHERE_ARE_YOU ->
        options.isGateway()
            ? Future.succeededFuture(Buffer.buffer())
            : neighbours.ownAddress().map(ReachRequestCodec::answer);

      case DIAL_ME -> dialBack(request.from());

      case TRY_DIRECT -> {
        Buffer answer = directPaths.invited(request.from());
        if (ReachRequestCodec.isYes(answer)) {
          // The peer would ask for that only after its own dial has timed out. It never fails.
          var _ = dialBack(request.from());
        }
        yield Future.succeededFuture(answer);
      }
      case OFFER -> {
        directPaths.offered(request.from(), Objects.requireNonNull(asked.offer()));
        yield Future.succeededFuture(Buffer.buffer());
      }
      case DO_YOU ->
        providers.isHere(Objects.requireNonNull(asked.wanted()).service()).map(ReachVerticle::yes);
      case ASK_NETWORK_WHO_DOES -> {
        ProviderQuery query = Objects.requireNonNull(asked.wanted());
        yield askNetwork(request.from(), LookupMessage.key(query.service()), query.encode());
      }
    };
  }

  /** Answers a request about a circuit. The answer is empty if this JVM has no such circuit. */
  private Future<Buffer> answerOfCircuits(PeerId asker, ReachRequestCodec.Request asked) {
    PeerId peer = Objects.requireNonNull(asked.peer());
    return switch (asked.kind()) {
      case RELEASE -> release(asker, peer).map(isClosed -> isClosed ? yes(true) : Buffer.buffer());
      case OBSERVE ->
        options.isGateway() || !relay.joins(asker, peer)
            ? Future.succeededFuture(Buffer.buffer())
            : directPaths
                .observe(asker, asked.session(), peer)
                .map(observation -> Buffer.buffer(RelayObservation.encode(observation)));
      default -> whoIs(asker, peer);
    };
  }

  /** The circuit ends here, or passes through this node too. */
  private Future<Boolean> release(PeerId asker, PeerId peer) {
    Promise<Boolean> own = VertxInternals.promise(context);
    onDemand.release(peer, asker).onComplete(own);
    return own.future()
        .compose(isClosed -> isClosed ? Future.succeededFuture(true) : relay.release(asker, peer));
  }

  private Future<Buffer> whoIs(PeerId asker, PeerId peer) {
    boolean may = asker.equals(peer) || relay.joins(asker, peer);
    return may
        ? neighbours.addressOf(peer).map(ReachRequestCodec::answer)
        : Future.succeededFuture(Buffer.buffer());
  }

  /**
   * Dials a peer that can't dial this node, at the address that the relay sees. If the peer could
   * name the address, it could make this node dial a victim.
   */
  private Future<Buffer> dialBack(PeerId peer) {
    if (options.isGateway() || dialBackLimit.isOver(now())) {
      return Future.succeededFuture(yes(false));
    }
    dialBackLimit.take(1, now());
    return neighbours
        .connectionsOf(peer)
        .compose(all -> all.stream()
            .map(one -> one.address().relay())
            .filter(Objects::nonNull)
            .findFirst()
            .map(relay -> neighbours
                .ask(relay, ReachRequestCodec.WHO_IS.of(peer))
                .compose(answer -> routes.dial(ReachRequestCodec.address(answer), peer)))
            .orElseGet(() -> Future.failedFuture("the peer is not connected through a relay")))
        .transform(end -> Future.succeededFuture(yes(end.succeeded())));
  }

  /** Publishes the query in this node's name, so no other node learns who asked. */
  private Future<Buffer> askNetwork(PeerId asker, int key, byte[] query) {
    if (queryLimits.size() > ASKERS_MAX) {
      queryLimits
          .values()
          .removeIf(budget -> !budget.isOver(now()) && budget.busyNanos(now()) == 0);
    }
    Budget budget = queryLimits.computeIfAbsent(asker, none -> new Budget(1, 8));
    if (budget.isOver(now()) || queryLimits.size() > 2 * ASKERS_MAX) {
      queriesRefused++;
      return Future.succeededFuture(yes(false));
    }
    budget.take(1, now());
    lookups.asked(asker, key);
    return publish(query).map(ReachVerticle::yes);
  }

  /** Completes with whether it was published. */
  private Future<Boolean> publish(byte[] body) {
    return network
        .publish(RECORDS, Buffer.buffer(body))
        .onFailure(this::failed)
        .map(true)
        .otherwise(false);
  }

  /** Counts and logs a failure that has no caller to report to. */
  private void failed(Throwable problem) {
    if (problem instanceof NodeClosingException) {
      return; // nobody needs to find a closing node
    }
    errors++;
    if (!warnings.isOver(now())) {
      warnings.take(1, now());
      LOG.warn(
          "{}: could not publish or receive a lookup message (failure {}): {}",
          node,
          errors,
          problem.toString());
    }
  }

  /** Handles a network-wide query, peer record or offer. */
  private void received(LookupMessage message, @Nullable PeerId forwarder) {
    ByteReader in = message.reader();
    try {
      int type = in.u8("kind");
      if (type == PeerRouteRecord.RECORD) {
        routes.recordReceived(message.author(), forwarder, PeerRouteRecord.decode(in));
      } else if (type == ProviderQuery.OFFER) {
        Service service = ProviderQuery.readService(in);
        routes.recordReceived(message.author(), forwarder, PeerRouteRecord.decode(in));
        providers.offered(message.author(), service);
      } else if (type == ProviderQuery.QUERY) {
        ProviderQuery query = ProviderQuery.read(in);
        if (lookups.hearsAll()) {
          providers.overheard(query);
        }
        providers.wanted(query, message.id().toString(), this::offer);
      } else if (type == PeerRouteRecord.QUERY
          && self.equals(PeerId.of(in.array(PeerId.SIZE, "identity")))
          && !isRecordDue) {
        publishRecord();
      }
    } catch (WireException broken) {
      // a later version may send other formats
    }
  }

  /** At the rate limit, one later record answers all queries that have come until then. */
  private void publishRecord() {
    isRecordDue = recordLimit.isOver(now());
    if (isRecordDue) {
      vertx.setTimer((recordLimit.freeAt() - now()) / 1_000_000 + 1, due -> publishRecord());
    } else {
      recordLimit.take(1, now());
      peerRecord().onSuccess(peerRecord -> publish(peerRecord.encode())).onFailure(this::failed);
    }
  }

  /** An edge node whose store is slow to answer repeats its last offer. It is never a full replica. */
  private void offer(Service provided) {
    Service service =
        provided.equals(FindProviders.REPLICA) && bus.presentKind(kind) == NodeKind.EDGE
            ? bus.services().replicaOffer()
            : provided;
    if (service == null) {
      return;
    }
    peerRecord()
        .onSuccess(peerRecord -> publish(ProviderQuery.offer(service, peerRecord)))
        .onFailure(this::failed);
  }

  /**
   * Builds this node's record. Outbound peers come first, because they are known to be dialable.
   */
  private Future<PeerRouteRecord> peerRecord() {
    return neighbours.peers().compose(all -> {
      Stream<PeerRoute> dialled = all.stream()
          .filter(one ->
              NeighbourClient.isNeighbour(one) && one.connection().address().port() != 0)
          .filter(neighbours::isResponsive)
          .sorted(Comparator.comparing(one -> one.connection().direction() != Direction.OUTBOUND))
          .flatMap(one -> router.routesThrough(one.connection()));
      return options.card() == Tells.ADDRESSES
          ? neighbours
              .ownAddress()
              .onFailure(this::failed)
              .otherwiseEmpty() // the relays still lead here
              .map(own -> own == null
                  ? new PeerRouteRecord(dialled.toList())
                  : new PeerRouteRecord(Stream.concat(Stream.of(new PeerRoute(null, own)), dialled)
                      .toList()))
          : Future.succeededFuture(new PeerRouteRecord(dialled.toList()));
    });
  }
}
