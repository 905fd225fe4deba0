package io.fencewire.service.members;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequest;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.PolicyFollower;
import io.fencewire.bus.PolicyRegistry;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.MemberMessage;
import io.fencewire.bus.message.MemberMessage.AskDocument;
import io.fencewire.bus.message.MemberMessage.AskNotices;
import io.fencewire.bus.message.MemberMessage.Document;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.ServerCommand.AskStats;
import io.fencewire.common.LogLine;
import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.Direction;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.WebSocketUrl;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.EnrollerEntry;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.policy.PolicyVersion;
import io.fencewire.policy.SerialSet;
import io.fencewire.protocol.wire.ByteReader;
import io.fencewire.protocol.wire.Bytes;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The part of a node in a private network that starts first. It shares the {@link PolicyState} with
 * the other parts, saves it, fetches manifests, tells peers of the hubs, and keeps the node's JVMs in step.
 */
public final class MembershipVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipVerticle.class);

  private static final long TICK_MILLIS = 1_000;

  /** A remembered author takes about a sixteenth of this. */
  private static final int HEAP_BYTES_PER_AUTHOR = 8_192;

  /** Notices to other JVMs and failed saves are repeated after this many ticks. */
  private static final int REPEAT_TICKS = 5;

  /** A lasting problem is logged after this many ticks, and then at that interval. */
  private static final int WARNING_TICKS = 30;

  private final String node;
  private final MembershipStore store;
  private final PolicyState state;
  private final RefusalTracker refusals = new RefusalTracker();
  private Runnable stopWatching = () -> {};
  private Runnable stopWatchingHubs = () -> {};
  private Runnable removeHealthCheck = () -> {};
  private Future<?> saving = Future.succeededFuture();
  private PolicyVersion logged = PolicyVersion.NONE;
  private PolicyVersion loggedFork = PolicyVersion.NONE;
  private long ticks;
  private long incompleteTicks;
  private String saveFailure = "";
  private boolean hasWebSocketPort;
  private @Nullable WebSocketUrl ownUrl;

  @SuppressWarnings("NullAway.Init") // set by start()
  private NodeBus bus;

  @SuppressWarnings("NullAway.Init")
  private DiskExecutor diskThreads;

  @SuppressWarnings("NullAway.Init")
  private MemberClient client;

  @SuppressWarnings("NullAway.Init")
  private MemberQueryServer queries;

  @SuppressWarnings("NullAway.Init")
  private ManifestFetcher manifests;

  @SuppressWarnings("NullAway.Init")
  private HubAnnouncer hubs;

  /** For the node with this name. */
  public MembershipVerticle(String node, MembershipStore store) {
    this.node = node;
    this.store = store;
    this.state = store.state();
  }

  /** The node has a WebSocket port, which others reach at this URL, if that is known. Call it before the start. */
  public MembershipVerticle withWebSocket(@Nullable WebSocketUrl url) {
    hasWebSocketPort = true;
    ownUrl = url;
    return this;
  }

  @Override
  public Future<?> start() {
    diskThreads = new DiskExecutor(vertx);
    bus = new NodeBus(vertx, node);
    client = new MemberClient(PeerNetwork.of(vertx, node));
    queries = new MemberQueryServer(vertx, bus, state);
    manifests = new ManifestFetcher(vertx, state, client, this::nowMillis);
    state.growTo((int) Math.min(
        SerialSet.SERIAL_MAX, RuntimeEnvironment.heapBytes(vertx) / HEAP_BYTES_PER_AUTHOR));
    PolicyRegistry.set(vertx, node, state);
    stopWatching = state.onChange(() -> bus.run(context, this::changed));
    hubs = new HubAnnouncer(vertx, client.network(), state, ownUrl);
    stopWatchingHubs = state.hubs().onChange(() -> bus.run(context, this::hubsChanged));
    HubMonitor monitor = new HubMonitor(client.network(), state, hasWebSocketPort, ownUrl);
    removeHealthCheck = bus.health()
        .add(HealthRegistry.Subject.REDUNDANCY, () -> Future.succeededFuture(monitor.finding()));
    vertx.setPeriodic(TICK_MILLIS, due -> {
      tick();
      monitor.tick();
    });
    return Future.all(
            client.network().handle(MemberCodec.TOPIC, this::answer),
            bus.onEvent(this::onEvent).completion(),
            bus.listen(bus.addresses().policies(bus.jvm()), this::heard).completion(),
            bus.isClustered() ? joinOtherJvms() : Future.succeededFuture())
        .onSuccess(listening -> changed());
  }

  private long nowMillis() {
    return RuntimeEnvironment.of(vertx).nanoTime().getAsLong() / 1_000_000;
  }

  private Future<?> joinOtherJvms() {
    return bus.listen(bus.addresses().policies(), message -> {
          if (message.body() instanceof AskNotices ask) {
            ask.hubRoles().forEach(state::followHubs);
            notifyOtherJvms();
          }
        })
        .completion()
        .compose(
            listening -> new PolicyFollower(bus, (network, self) -> withGrantOf(self)).start());
  }

  /** Only the JVM that dials applies to an enroller. Its notices are repeated, so a failed write is too. */
  private PolicyState withGrantOf(MemberNode sibling) {
    if (state.awaitsGrant() && sibling.isEnrolled() && state.forHandshake().policy() != null) {
      diskThreads
          .executeBlocking(() -> {
            store.saveGrant(sibling.certificate());
            return null;
          })
          .onFailure(problem -> LOG.warn(
              "{}: can't store the grant of another JVM; retrying: {}", node, problem.toString()));
    }
    return state;
  }

  @Override
  public Future<?> stop() {
    stopWatching.run();
    stopWatchingHubs.run();
    removeHealthCheck.run();

    return saving.compose(done -> save());
  }

  private void changed() {
    PolicyVersion version = state.current().version();
    if (!version.equals(logged)) {
      logged = version;
      MemberStatus self = state.status();
      LogLine.at(LOG, self.isActive() ? Level.INFO : Level.WARN).log(
          "{}: policy {} of network {}: {}", node, version, state.network(), describe(self));
    }
    PolicyRegistry.announce(vertx, bus);
    notifyOtherJvms();
    manifests.poll();
    hubs.changed();
    saving = FutureLoops.inNewTask(context, saving).compose(done -> save());
  }

  /** A removal begins with a suspension, and the node gets no later policy. Its member's other nodes may stay active. */
  private static String describe(MemberStatus self) {
    String member = "member '" + self.name() + "' with role '" + self.role() + "'";
    return switch (self.state()) {
      case UNKNOWN -> "it has neither this node's key nor its invitation";
      case ACTIVE -> "this node is " + member + ", and is active";
      case SUSPENDED ->
        "the owner has suspended or is removing this node, which belongs to " + member;
      case REMOVED -> "the owner has removed this node, which belonged to " + member;
    };
  }

  private void hubsChanged() {
    hubs.changed();
    notifyOtherJvms();
  }

  private void notifyOtherJvms() {
    if (bus.isClustered()) {
      bus.publish(bus.addresses().policies(), PolicyFollower.notice(bus.jvm(), state));
    }
  }

  private void tick() {
    hubs.tick();
    checkRefusals();
    manifests.poll();
    incompleteTicks = state.current().missingManifests().isEmpty() ? 0 : incompleteTicks + 1;
    if (incompleteTicks > 0 && incompleteTicks % WARNING_TICKS == 0) {
      LOG.warn(
          "{}: replays wait for {} missing manifests; retrying ({})",
          node,
          state.current().missingManifests().size(),
          manifests.lastFailure());
    }
    PolicyVersion fork = state.lastFork();
    if (fork != null && !fork.equals(loggedFork)) {
      loggedFork = fork;
      LOG.warn(
          "{}: refused a peer whose policy {} is from another copy of the owner's directory. A recovery with the root key ends the fork",
          node,
          fork);
    }
    boolean isRepeat = ++ticks % REPEAT_TICKS == 0;
    if (isRepeat) {
      notifyOtherJvms();
    }
    if (saving.isComplete() && (isRepeat || saveFailure.isEmpty())) {
      saving = save();
    }
  }

  /** Never fails: an error is logged, shown by the health check, and retried. */
  private Future<?> save() {
    if (store.isPolicySaved() && store.areNodesSaved()) {
      return Future.succeededFuture();
    }
    return diskThreads
        .executeBlocking(
            () -> {
              if (!store.isPolicySaved()) {
                store.savePolicy();
              }
              if (!store.areNodesSaved()) {
                store.saveNodes();
              }
              return "";
            },
            false)
        .otherwise(Throwable::toString)
        .onSuccess(failure -> {
          if (!failure.isEmpty() && saveFailure.isEmpty()) {
            LOG.warn(
                "{}: can't save the policy in {}; it is in force, and the write is retried: {}",
                node,
                store.guard().disk(),
                failure);
          }
          saveFailure = failure;
        });
  }

  private void onEvent(PeerEvent event) {
    hubs.onEvent(event);
    if (event instanceof PeerEvent.Connected) {
      refusals.admitted();
      manifests.poll();
    } else if (event instanceof PeerEvent.Abandoned end
        && end.reason() == CloseReason.NOT_ADMITTED
        && end.origin() == CloseOrigin.PEER) {
      refusals.refused(end.peer(), state.hubs().find(end.peer()) != null, nowMillis());
    }
  }

  /** Events don't show the connections that another JVM of this node had before this one started. */
  private void checkRefusals() {
    if (refusals.count() > 0) {
      client.network().peers().onComplete(listed -> {
        if (listed.succeeded() && !listed.result().isEmpty()) {
          refusals.stillConnected();
        }
        PeerId peer = refusals.takeWarning(nowMillis());
        if (peer != null) {
          LOG.warn(
              "{}: peer {} does not admit this node. {}; retrying",
              node,
              peer.brief(),
              likelyCause());
        }
      });
    }
  }

  private Future<MemberMessage.Admission> admission() {
    if (state.awaitsGrant()) {
      return Future.succeededFuture(new MemberMessage.Admission("", "")); // its enrolment says why
    }
    Future<Boolean> hasPeer = refusals.count() == 0
        ? Future.succeededFuture(false)
        : client.network().peers().map(peers -> !peers.isEmpty());
    return hasPeer.map(
        has -> refusals.judge(state.status().state(), has, likelyCause(), nowMillis()));
  }

  /** An invitation of {@code member add} has no secret, and admits only the key that the owner has added. */
  private String likelyCause() {
    return state.self().certificate().issuer() == null
            && state.status().equals(MemberStatus.UNKNOWN)
        ? "Its invitation admits only the key that the owner has added, and this node's identity is "
            + state.self().identity()
            + ". If that is another one, start the node with the added key, as fencewire.key in its data directory"
        : "It may be suspended or removed, its invitation may have ended, or their policies may have forked";
  }

  private void heard(Message<BusRecord> message) {
    Authorizer current = state.current();
    Policy policy = current.policy();
    if (message.body() instanceof AskDocument ask) {
      NodeBus.answer(
          message,
          new Document(
              ask.hash().size() == 0 && policy != null
                  ? policy.bytes()
                  : Bytes.wrap(manifestPart(ask.hash(), 0, Integer.MAX_VALUE))));
    } else if (message.body() instanceof MemberMessage.AskPage ask) {
      queries
          .answerOtherJvm(ask)
          .onComplete(
              page -> page.ifPresentOrElse(
                  bytes -> NodeBus.answer(message, new Document(bytes)),
                  () -> message.reply(
                      new ReplyException(ReplyFailure.NO_HANDLERS, "this JVM has no store"))),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (message.body() instanceof MemberMessage.AskAdmission) {
      admission()
          .onComplete(
              admission -> NodeBus.answer(message, admission),
              problem -> NodeBus.fail(message, 0, String.valueOf(problem.getMessage())));
    } else if (message.body() instanceof AskStats) {
      NodeBus.answer(
          message,
          new RoleStats(
              Map.of(
                  "active",
                  state.status().isActive() ? 1L : 0L,
                  "policy_epoch",
                  current.version().epoch(),
                  "policy_version",
                  current.version().number(),
                  "missing_manifests",
                  (long) current.missingManifests().size(),
                  "refusals_in_a_row",
                  (long) refusals.count(),
                  "disk_failing",
                  saveFailure.isEmpty() ? 0L : 1L),
              Map.of()));
    }
  }

  /** A gateway fetches the seals that its devices need. */
  private void wantSeal(Bytes hash) {
    Policy policy = state.current().policy();
    (policy == null ? List.<EnrollerEntry>of() : policy.enrollers())
        .stream()
            .flatMap(enroller -> Stream.ofNullable(enroller.seal()))
            .filter(seal -> seal.hash().equals(hash))
            .forEach(state::wantSeal);
  }

  private byte[] manifestPart(Bytes hash, long offset, int max) {
    return state.current().manifests().values().stream()
        .filter(manifest -> manifest.name().hash().equals(hash))
        .findFirst()
        .map(manifest -> manifest.bytes(offset, max))
        .orElseGet(() -> new byte[0]);
  }

  private Future<Buffer> answer(PeerRequest request) {
    if (request.body().length() > 0 && request.body().getByte(0) == MemberCodec.HUBS) {
      return hubs.receive(request);
    }
    if (request.body().length() == 1 && request.body().getByte(0) == MemberCodec.URL) {
      return Future.succeededFuture(hubs.ownUrl());
    }
    return FutureLoops.decode(
            () -> MemberCodec.decodeCall(ByteReader.of(Bytes.wrap(request.body().getBytes()))))
        .compose(call -> {
          if (call.kind() == MemberCodec.MANIFEST) {
            wantSeal(call.hash());
            return Future.succeededFuture(
                manifestPart(call.hash(), call.offset(), MemberCodec.MANIFEST_PART_BYTES));
          }
          if (!state.isOwner(request.from())) {
            return Future.failedFuture("only the owner may ask for this");
          }
          return call.kind() == MemberCodec.STATUS
              ? status().map(MemberCodec::encode)
              : queries.answer(call);
        })
        .map(Buffer::buffer);
  }

  private Future<MemberCodec.NodeStatus> status() {
    return client.connections().map(all -> {
      Authorizer current = state.current();
      return new MemberCodec.NodeStatus(
          current.version(),
          current.isComplete() && store.isPolicySaved(),
          all.stream()
              .filter(one -> !one.address().isThrough())
              .limit(MemberCodec.PEERS_MAX)
              .map(one -> new MemberCodec.Neighbour(
                  one.peer(), one.address(), one.direction() == Direction.OUTBOUND))
              .toList());
    });
  }
}
