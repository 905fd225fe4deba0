package io.fencewire.server;

import io.fencewire.bus.BurstSplitter;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.StreamBridge;
import io.fencewire.bus.message.ApplicationQuestion.PeerAsks;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.DeviceMessage;
import io.fencewire.bus.message.DirectMessage;
import io.fencewire.bus.message.Holding;
import io.fencewire.bus.message.LinkStatus;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.RoleAnswer;
import io.fencewire.bus.message.RoleMessage;
import io.fencewire.bus.message.RoleMessage.Snapshot;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.ConnectAnswer;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.bus.message.SiblingMessage;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.ConnectionState;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Failure;
import io.fencewire.peer.Lease;
import io.fencewire.peer.ListenAddress;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.peer.RoleInstance;
import io.fencewire.peer.ServerId;
import io.fencewire.policy.EnrolmentAnswer;
import io.fencewire.policy.ReadScope;
import io.fencewire.protocol.aleo.PendingBlockRequests;
import io.fencewire.protocol.handshake.AuthenticatedPeer;
import io.fencewire.protocol.handshake.HandshakeComputation;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.protocol.wire.Reply;
import io.fencewire.protocol.wire.Request;
import io.fencewire.protocol.wire.StreamOpen;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WireMessage;
import io.fencewire.server.exchange.ConnectionRequests;
import io.fencewire.server.flight.FlightEvent;
import io.fencewire.server.net.HandshakeWorkers;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server's outbound adapter: sends its decisions to the other roles over the event bus, and its
 * handshake computations to the worker threads.
 */
final class ServerBus implements ServerPort {
  private static final Logger LOG = LoggerFactory.getLogger(ServerBus.class);

  /** How long an application may think about a stream that a peer opens. */
  private static final long ACCEPT_MILLIS = 5_000;

  /** How long a stop waits for each answer of gossip. */
  private static final long PARTING_MILLIS = 4_000;

  /** How long an application may work on a peer's request, whatever the peer says. */
  private static final long TIMEOUT_MILLIS_MAX = 3_600_000;

  /** How much longer it may take than the peer waits: that knows by itself that time is up. */
  private static final long PEER_FIRST_MILLIS = 1_000;

  /** How much a peer is told of what went wrong in a handler, in bytes. */
  private static final int WHY_MAX = 1_024;

  private final NodeBus bus;
  private final Context context;
  private final BurstSplitter requests;
  private final LongSupplier nanoTime;
  private final ServerOptions options;
  private final ServerId self;
  private final ListenAddress listening;
  private final SocketProvider network;
  private final HandshakeWorkers workers;
  private final FlightRecorderAdapter flight;
  private final RefusedCommandLog refusals = new RefusedCommandLog();
  private final ConnectionLog log = new ConnectionLog();
  private final PeerVersionStats versionStats;
  private final Map<ServerConnection, Consumer<ConnectAnswer>> dials = new HashMap<>();
  private final Map<RoleInstance, Parcel> parcels = new LinkedHashMap<>();

  @SuppressWarnings("NullAway.Init") // set by serve(), before there is a connection
  private PeerServer server;

  ServerBus(
      NodeBus bus,
      Context context,
      LongSupplier nanoTime,
      ServerOptions options,
      ServerId self,
      ListenAddress listening,
      SocketProvider network,
      BiConsumer<@Nullable ServerConnection, FlightEvent> witness) {
    this.bus = bus;
    this.context = context;
    this.requests = new BurstSplitter(context, ConnectionRequests.HANDLED_MAX / 2);
    this.nanoTime = nanoTime;
    this.options = options;
    this.self = self;
    this.listening = listening;
    this.network = network;
    this.versionStats = new PeerVersionStats(options.profile().version());
    this.workers = new HandshakeWorkers(context);
    this.flight = new FlightRecorderAdapter(
        context,
        nanoTime,
        new FlightRecorderAdapter.Self(bus.addresses().node(), self),
        options.flights(),
        witness);
  }

  /** Names the server whose decisions are carried out here. */
  void serve(PeerServer decisions) {
    server = decisions;
  }

  /** The bus of the node. */
  NodeBus bus() {
    return bus;
  }

  /** The flight recorder. */
  FlightRecorderAdapter flight() {
    return flight;
  }

  /** What the peers say of themselves. */
  PeerVersionStats census() {
    return versionStats;
  }

  /** The commands that were refused. */
  RefusedCommandLog refusals() {
    return refusals;
  }

  // What a new connection needs.

  @Override
  public SocketPort dial(ListenAddress address) {
    return network.dial(address);
  }

  @Override
  public void prove(ServerConnection connection, HandshakeComputation proof) {
    workers
        .call(proof::run)
        .otherwise(
            problem -> HandshakeComputation.Result.undone(String.valueOf(problem.getMessage())))
        .onSuccess(result -> inTurn(() -> server.proved(connection, result, reading())));
  }

  @Override
  public void enrolmentStep(ServerConnection connection, @Nullable PeerId applicant, Bytes body) {
    bus.askHere(
            bus.addresses().enrolment(bus.jvm()),
            new MemberMessage.EnrolmentStep(
                applicant, body, connection.membership().application()),
            EnrolmentRelay.SERVICE_MILLIS,
            MemberMessage.Document.class)
        .map(MemberMessage.Document::bytes)
        .otherwise(problem -> enrolmentFailed(applicant, problem))
        .onSuccess(reply -> inTurn(() -> server.enrolmentReplied(connection, reply, reading())));
  }

  /** The applicant logs the cause, and dials again. Its peer does not log it, because anyone with the image could fill that log. */
  private Bytes enrolmentFailed(@Nullable PeerId applicant, Throwable problem) {
    if (applicant != null) {
      return EnrolmentAnswer.unreached(
          "its peer can't forward the application: " + problem.getMessage());
    }
    LOG.warn(
        "{}: a step of this node's enrolment has failed, so it applies again: {}",
        bus.addresses().node(),
        problem.toString());
    return Bytes.EMPTY;
  }

  @Override
  public void prepare(Role role, ServerConnection connection) {
    Lease lease = connection.leases().lease(role);
    RoleInstance holder =
        Objects.requireNonNull(connection.leases().holder(role), "no role instance to prepare");
    bus.ask(
            holder,
            new RoleMessage.Prepare(
                connection.facts(),
                lease,
                reading(),
                connection.peerTopics() != null,
                connection.membership().issuer()),
            options.times().prepare().toMillis(),
            RoleAnswer.Prepared.class)
        .onComplete(answer -> {
          if (answer.succeeded()) {
            flight.note(connection, new FlightEvent.Prepared(role, lease));
            inTurn(() -> server.prepared(connection.token(), role, lease, reading()));
          } else if (NodeBus.isAbsence(answer.cause())) {
            inTurn(() -> server.gone(holder, reading()));
          }
        });
  }

  @Override
  public void entrusted(RoleInstance instance) {
    inTurn(() -> show(instance));
  }

  /** Shows an instance what is entrusted to it. */
  void show(RoleInstance instance) {
    deliver();
    bus.tell(instance, snapshot(instance));
  }

  /** What an instance may see: the refresher all there is, the others what is entrusted to them. */
  private Snapshot snapshot(RoleInstance instance) {
    Role role = instance.role();
    return role == Role.REFRESH
        ? snapshot()
        : snapshot(server.table().listHeld().stream()
            .filter(c -> instance.equals(c.leases().holder(role)))
            .map(c -> holding(c, c.leases().lease(role)))
            .toList());
  }

  /** All there is, without leases. */
  Snapshot snapshot() {
    return snapshot(
        server.table().listHeld().stream().map(c -> holding(c, Lease.NONE)).toList());
  }

  /** The same for some peers. */
  Snapshot snapshotOf(List<PeerId> peers) {
    return snapshot(peers.stream()
        .map(server.table()::of)
        .filter(Objects::nonNull)
        .map(c -> holding(c, Lease.NONE))
        .toList());
  }

  private static @Nullable TopicFilter orScope(@Nullable TopicFilter sent, ReadScope scope) {
    return sent == null ? scope.limit(null) : sent;
  }

  private Holding holding(ServerConnection connection, Lease lease) {
    // Gossip applies the read rights itself. For the refresher, a restricted member is an edge
    // node.
    boolean isLeased = !lease.equals(Lease.NONE);
    MemberGate.PeerMembership member = connection.membership();
    return new Holding(
        connection.facts(),
        connection.state(),
        lease,
        connection.isBusy(reading()),
        connection.protocol().height(),
        new Holding.Traffic(
            connection.credit().received(),
            connection.queue().batches(),
            connection.queue().batchesWritten()),
        connection.protocol().landmarks(),
        isLeased ? connection.peerTopics() : orScope(connection.peerTopics(), member.scope()),
        isLeased ? connection.ownTopics() : orScope(connection.ownTopics(), member.ownScope()),
        member.status(),
        member.issuer(),
        connection.replies().isResponsive(),
        connection.isIdle(reading()),
        connection.socket().path(),
        connection.peerStatus(),
        connection.ownStatus());
  }

  private Snapshot snapshot(List<Holding> holdings) {
    return new Snapshot(self, bus.jvm(), listening, server.instances().all(), holdings, reading());
  }

  // What becomes of it.

  @Override
  public void promoted(ServerConnection connection) {
    log.connected(connection);
    if (connection.facts().traits().version() > options.profile().version()
        && versionStats.isOutdated(server.table().listLive())) {
      log.outdated(options.profile().version());
    }
    flight.note(connection, new FlightEvent.Connected());
    tellAll(new RoleMessage.Promoted(connection.token(), reading()));
    tellSiblings(new SiblingMessage.Gained(connection.facts(), reading()));
    bus.announce(new PeerEvent.Connected(connection.facts()));
  }

  @Override
  public void ended(ServerConnection connection, boolean announced, Ending ending) {
    if (announced) {
      log.disconnected(connection, ending);
    }
    tellAll(new RoleMessage.Ended(connection.token(), ending.reason(), ending.origin(), reading()));
    var facts = connection.facts();
    if (announced) {
      tellSiblings(new SiblingMessage.Lost(facts.token(), facts.peer(), reading()));
    }
    bus.announce(
        announced
            ? new PeerEvent.Disconnected(facts, ending.reason(), ending.origin())
            : new PeerEvent.Abandoned(
                facts.session(), facts.peer(), ending.reason(), ending.origin()));
  }

  @Override
  public void abandoned(ServerConnection connection, Ending ending) {
    AuthenticatedPeer proven = connection.handshake().proven();
    if (ending.reason() == CloseReason.OUTDATED_VERSION && ending.origin() == CloseOrigin.SERVER) {
      log.outdatedPeer(connection, ending, reading());
      bus.publish(
          bus.addresses().deviceList(),
          new DeviceMessage.OutdatedPeer(
              proven.peer(),
              connection.membership().issuer(),
              connection.remote().relay()));
    } else {
      log.refused(proven, ending, reading());
    }
    bus.announce(
        new PeerEvent.Abandoned(proven.session(), proven.peer(), ending.reason(), ending.origin()));
  }

  @Override
  public void refused(ListenAddress remote, Ending ending) {
    log.refused(remote, ending, reading());
  }

  @Override
  public void turnedAway(ServerConnection connection, Ending ending) {
    log.refused(connection, ending, reading());
  }

  @Override
  public void twins(PeerId peer, ListenAddress one, ListenAddress other) {
    log.twins(peer, one, other, reading());
  }

  @Override
  public void stranded(int peers) {
    log.stranded(peers);
  }

  /** They know of no guests: the same peer may have a usual connection, too. */
  private void tellSiblings(SiblingMessage message) {
    if (!options.areForGuests()) {
      bus.publish(bus.addresses().servers(), message);
    }
  }

  private void tellAll(BusRecord record) {
    deliver();
    server.instances().all().forEach(instance -> bus.tell(instance, record));
  }

  /** Pings name other blocks from now on: peers are to know it at once. */
  void newBlocks() {
    server.instances().all().stream()
        .filter(instance -> instance.role() == Role.HEARTBEAT)
        .forEach(instance -> bus.tell(instance, new RoleMessage.NewBlocks(self, reading())));
  }

  @Override
  public void askToYield(ConnectionToken weaker, PeerConnection stronger, long deadline) {
    bus.tell(
        bus.addresses().server(weaker.serverId()),
        new ServerCommand.Yield(weaker, stronger, deadline));
  }

  // How dials end.

  /** Names who is told how this dial ends. */
  void whenDialled(ServerConnection connection, Consumer<ConnectAnswer> answer) {
    dials.merge(connection, answer, Consumer::andThen);
  }

  @Override
  public void dialSucceeded(ServerConnection connection) {
    answerDial(connection, ConnectAnswer.live(connection.facts(), reading()));
  }

  @Override
  public void dialFailed(ServerConnection connection, Ending ending) {
    boolean met = connection.isProven();
    answerDial(
        connection,
        ConnectAnswer.refused(
                met ? connection.handshake().proven().peer() : null,
                ending.reason(),
                ending.why(),
                reading())
            .naming(met ? connection.handshake().others() : List.of())
            .waiting(connection.socket().askedWaitMillis()));
  }

  private void answerDial(ServerConnection connection, ConnectAnswer answer) {
    Consumer<ConnectAnswer> asker = dials.remove(connection);
    if (asker != null) {
      asker.accept(answer);
    }
  }

  // What peers say to the roles.

  @Override
  public void received(Role role, ServerConnection connection, WireMessage message) {
    if (role == Role.GOSSIP) {
      long total = connection.credit().received();
      Parcel parcel = parcel(connection);
      if (parcel == null) { // where there is no gossip, it is as good as taken
        inTurn(() -> server.taken(Map.of(connection.token(), total), reading()));
      } else {
        parcel.messages.add(
            new RoleMessage.Received(connection.token(), message, total, reading()));
      }
      return;
    }
    RoleInstance hearer = role == Role.REFRESH
        ? server.instances().choose(role, null)
        : connection.leases().holder(role);
    if (hearer != null) {
      bus.tell(hearer, new RoleMessage.Received(connection.token(), message, 0, reading()));
    }
  }

  @Override
  public void measured(ServerConnection connection, LinkStatus status) {
    Parcel parcel = parcel(connection);
    if (parcel != null) {
      parcel.written.put(connection.token(), status.written());
      parcel.links.put(connection.token(), status);
    }
  }

  @Override
  public void responsiveness(ServerConnection connection) {
    var report = new RoleMessage.Responsiveness(
        connection.facts(), connection.replies().isResponsive(), reading());
    RoleInstance gossip = connection.leases().holder(Role.GOSSIP);
    if (gossip != null) {
      deliver();
      bus.tell(gossip, report);
    }
    bus.publish(bus.addresses().responsiveness(), report);
  }

  /** Gossip has written a batch for which there was no room. */
  void refused(ServerConnection connection, RoleMessage.Refused batch) {
    Parcel parcel = parcel(connection);
    if (parcel != null) {
      parcel.refused.add(batch);
    }
  }

  /**
   * What a turn has for gossip goes there in one record; null if nobody is there for this
   * connection.
   */
  private @Nullable Parcel parcel(ServerConnection connection) {
    RoleInstance hearer = connection.leases().holder(Role.GOSSIP);
    if (hearer == null) {
      return null;
    }
    if (parcels.isEmpty()) {
      inTurn(this::deliver);
    }
    return parcels.computeIfAbsent(hearer, none -> new Parcel());
  }

  /** Hands over what there is. Nothing else that is said to the roles may overtake it. */
  private void deliver() {
    Map<RoleInstance, Parcel> all = new LinkedHashMap<>(parcels);
    parcels.clear();
    all.forEach((hearer, parcel) -> bus.tell(
        hearer,
        new RoleMessage.Arrivals(
            self, parcel.messages, parcel.written, parcel.refused, reading(), parcel.links)));
  }

  /** What one instance of gossip gets for one turn. */
  private static final class Parcel {
    private final List<RoleMessage.Received> messages = new ArrayList<>();
    private final Map<ConnectionToken, Long> written = new HashMap<>();
    private final Map<ConnectionToken, LinkStatus> links = new LinkedHashMap<>();
    private final List<RoleMessage.Refused> refused = new ArrayList<>();
  }

  /**
   * Gossip in this JVM ends with us: it needs the sockets until peers have what was published here.
   */
  Future<?> whenHeard() {
    return bus.askHere(
            bus.addresses().role(Role.GOSSIP),
            new RoleQuestion.AskHeard(),
            PARTING_MILLIS,
            RoleAnswer.class)
        .<Void>compose(answer -> answer instanceof RoleAnswer.Taken
            ? Future.succeededFuture()
            : whenHeard().mapEmpty())
        .onFailure(problem -> {
          if (!NodeBus.isAbsence(problem)) {
            LOG.warn(
                "Closing, although peers may not have received the last messages: {}",
                problem.toString());
          }
        })
        .otherwiseEmpty();
  }

  // What applications are told.

  @Override
  public void asked(ServerConnection connection, WireMessage request) {
    long nanos = PendingBlockRequests.TIMEOUT_NANOS;
    var asks = new PeerAsks(connection.token(), connection.facts().peer(), request, nanos);
    bus.askNear(bus.addresses().requests(), asks, nanos / 1_000_000, RoleAnswer.Taken.class)
        .onFailure(problem -> {
          if (NodeBus.isAbsence(problem)) {
            inTurn(() -> server.unheard(connection, request));
          }
        });
  }

  @Override
  public long sleptNanos() {
    return RuntimeEnvironment.of(context.owner()).sleptNanos().getAsLong();
  }

  @Override
  public void requested(ServerConnection connection, Request request) {
    ConnectionToken token = connection.token();
    long id = request.id();
    long timeout = Math.min(request.timeout(), TIMEOUT_MILLIS_MAX) + PEER_FIRST_MILLIS;
    requests.run(() -> handle(token, id, request.topic(), timeout));
  }

  private void handle(ConnectionToken token, long id, String topic, long timeout) {
    bus.handle(topic, () -> asked(token, id), timeout).onComplete(answer -> {
      Reply reply =
          answer.succeeded() ? new Reply(id, null, answer.result()) : refusal(id, answer.cause());
      inTurn(() -> server.exchange(reading(), exchanges -> exchanges.handled(token, reply)));
    });
  }

  private static Reply refusal(long id, Throwable problem) {
    Failure failure = NodeBus.failure(problem);
    return new Reply(
        id,
        failure,
        failure == Failure.REFUSED || failure == Failure.BUSY ? why(problem) : Bytes.EMPTY);
  }

  private DirectMessage.@Nullable Asked asked(ConnectionToken token, long id) {
    ServerConnection connection = server.table().at(token);
    Request request = connection == null ? null : connection.requests().handled(id);
    return connection == null || request == null
        ? null
        : new DirectMessage.Asked(
            connection.facts().peer(),
            request.topic(),
            request.call(),
            request.body(),
            token.serverId(),
            0);
  }

  private static Bytes why(Throwable problem) {
    byte[] text = String.valueOf(problem.getMessage()).getBytes(StandardCharsets.UTF_8);
    return Bytes.wrap(text).slice(0, Math.min(text.length, WHY_MAX));
  }

  @Override
  public void offered(ServerConnection connection, StreamOpen open) {
    var offered = new DirectMessage.Offered(
        connection.facts().peer(), open.topic(), connection.token(), open.id(), bus.jvm(), 0);
    String taker = bus.addresses().streams(open.topic());
    bus.askHere(taker, offered, ACCEPT_MILLIS, DirectMessage.Accepted.class)
        .recover(problem -> bus.isClustered() && NodeBus.isAbsence(problem)
            ? bridge().offer(bus, offered, ACCEPT_MILLIS)
            : Future.failedFuture(problem))
        .onComplete(answer -> inTurn(() -> server.exchange(reading(), exchanges -> {
          if (answer.succeeded()) {
            exchanges.accepted(connection, open.id(), answer.result());
          } else {
            exchanges.refused(connection, open.id(), NodeBus.failure(answer.cause()));
          }
        })));
  }

  @Override
  public void say(long end, WireMessage message) {
    if (StreamBridge.isLink(end)) {
      bridge().send(end, null, List.of(message));
    } else {
      bus.tellHere(bus.addresses().stream(end), new DirectMessage.Said(message));
    }
  }

  @Override
  public void ended(long end, String why) {
    if (StreamBridge.isLink(end)) {
      bridge().close(end, why);
    } else {
      bus.tellHere(bus.addresses().stream(end), new DirectMessage.Ended(why));
    }
  }

  private StreamBridge bridge() {
    return StreamBridge.of(context.owner());
  }

  // What is noted.

  @Override
  public void became(ServerConnection connection, ConnectionState from, String why) {
    JfrEvents.transition(connection, from, why);
    log.became(connection, from, why);
    flight.note(connection, new FlightEvent.Became(from, connection.state(), why));
  }

  @Override
  public void note(@Nullable ServerConnection connection, FlightEvent event) {
    if (event instanceof FlightEvent.Commanded command && !command.isExecuted()) {
      JfrEvents.refused(command.named(), command.outcome());
      refusals.note(RefusedCommandLog.What.of(command), reading());
    }
    flight.note(connection, event);
  }

  private void inTurn(Runnable call) {
    context.runOnContext(turn -> call.run());
  }

  /** The server's clock now. */
  long reading() {
    return nanoTime.getAsLong();
  }
}
