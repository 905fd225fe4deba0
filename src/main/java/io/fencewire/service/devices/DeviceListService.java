package io.fencewire.service.devices;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.DeviceMessage.GatewayRoutes;
import io.fencewire.bus.message.DeviceMessage.OutdatedPeer;
import io.fencewire.monitor.CoalescingQuery;
import io.fencewire.monitor.PartClient;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.MemberStatus;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.PeerId;
import io.fencewire.peer.Role;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.HubRole;
import io.fencewire.policy.MemberNode;
import io.fencewire.policy.Policy;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Issuer;
import io.fencewire.service.devices.DeviceObservation.Ending;
import io.fencewire.service.devices.DeviceObservation.Kind;
import io.fencewire.service.devices.DeviceObservation.Observer;
import io.fencewire.service.devices.DeviceObservation.Route;
import io.fencewire.service.devices.DeviceRegistry.Snapshot;
import io.fencewire.service.presence.PeerRecorder;
import io.fencewire.service.presence.PeerRecorder.RecordedPeer;
import io.fencewire.storage.journal.DiskJournal;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A hub's device list: it feeds the {@link DeviceRegistry}, saves it, and removes old rows. To be used on one context. */
final class DeviceListService implements PeerRecorder.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(DeviceListService.class);
  private static final int ROWS_MAX = 262_144;

  /** A row with its indexes takes about a quarter of this. */
  private static final int HEAP_BYTES_PER_ROW = 4_096;

  private static final long TICK_MILLIS = 1_000;
  private static final int POLL_TICKS = 5;
  private static final int SAVE_TICKS = 10;
  private static final int MESSAGE_TICKS = 60;
  private static final int SWEEP_TICKS = 600;

  /** An idle hub saves this often that it runs. After a crash, the last sighting of a connected device is at most so much too early. */
  private static final long ALIVE_MILLIS = 300_000;

  private static final long STOP_MILLIS = 2_000;

  private final Vertx vertx;
  private final NodeBus bus;
  private final HubFinder finder;
  private final PeerRecorder recorder;
  private final AuthorCollector authors;
  private final RuntimeEnvironment environment;
  private final DiskExecutor disk;
  private final DeviceFile file;
  private final DiskJournal journal;

  private final DeviceRegistry registry;
  private final RouteObserver routes;
  private final DeviceSync sync;
  private final CoalescingQuery<Void> claimPolls = new CoalescingQuery<>(this::pollClaims);
  private final Map<String, GatewayRoutes> claims = new LinkedHashMap<>();
  private Future<?> saving = Future.succeededFuture();
  private Future<?> sweeping = Future.succeededFuture();
  private Future<?> polling = Future.succeededFuture();
  private Authorizer sweptUnder = Authorizer.OPEN;
  private long clockOffset;
  private long startedAt;
  private long savedVersion;
  private long savedAt;
  private long ticks;
  private long evicted;

  DeviceListService(
      Vertx vertx,
      DeviceSettings settings,
      DiskJournal journal,
      HubFinder finder,
      PeerRecorder recorder,
      AuthorCollector authors) {
    this.vertx = vertx;
    this.bus = finder.bus();
    this.finder = finder;
    this.recorder = recorder;
    this.authors = authors;
    this.environment = RuntimeEnvironment.of(vertx);
    this.disk = new DiskExecutor(vertx);
    this.file = new DeviceFile(journal.disk(), journal.guard());
    this.journal = journal;
    this.registry = new DeviceRegistry(
        new Observer(settings.self(), environment.random().nextLong()), (int) Math.max(
            1_024, Math.min(ROWS_MAX, RuntimeEnvironment.heapBytes(vertx) / HEAP_BYTES_PER_ROW)));
    this.routes = new RouteObserver(registry, settings.silence().toMillis());
    this.sync = new DeviceSync(finder.network(), bus, registry, this::now);
  }

  Future<?> start() {
    return disk.executeBlocking(
            () -> file.load(registry, environment.wallMillis().getAsLong()))
        .map(time -> {
          clockOffset = time - environment.nanoTime().getAsLong() / 1_000_000;
          startedAt = time;
          savedAt = time;
          savedVersion = registry.version();
          saving = file.exists() ? saving : addStoredAuthors();
          recorder.add(vertx, this);
          vertx.setPeriodic(TICK_MILLIS, timer -> tick());
          poll();
          return null;
        });
  }

  /** After an upgrade, the store knows devices that are off. The first save waits for this, so an interrupted read is repeated. */
  private Future<?> addStoredAuthors() {
    return disk.executeBlocking(
            () -> {
              new MessageFinder(journal, environment.nanoTime())
                  .readLastBatches(journal.logs(), last -> authors.add(last.batch(), last.age()));
              return null;
            },
            false)
        .onComplete(
            read -> addFormerReplicas(),
            problem -> LOG.warn(
                "{}: the device list may lack the devices that were off before this hub kept one, because it can't read their messages",
                bus.addresses().node(),
                problem));
  }

  /** A member with a directory keeps its identity, so it is silent unless it returns. */
  private void addFormerReplicas() {
    takeMessages();
    PolicyState state = bus.policy();
    for (MemberNode node : state == null ? List.<MemberNode>of() : state.nodes()) {
      DeviceObservation message = registry.own(node.identity(), Kind.MESSAGE);
      if (node.isReplica() && message != null && registry.row(node.identity()).size() == 1) {
        registry.observe(
            node.identity(),
            Kind.CONNECTION,
            message.issuer(),
            message.at(),
            Route.open(null, true, false).ended(Ending.UNRECORDED, CloseReason.NO_REASON_GIVEN));
      }
    }
  }

  /** A disk that hangs must not hold up the node's stop. */
  Future<?> stop() {
    takeMessages();
    registry.publishMessages();
    return FutureLoops.awaitAtMost(vertx, saving.transform(earlier -> save(true)), STOP_MILLIS);
  }

  long now() {
    return environment.nanoTime().getAsLong() / 1_000_000 + clockOffset;
  }

  DeviceRegistry registry() {
    return registry;
  }

  DeviceSync sync() {
    return sync;
  }

  RouteObserver routes() {
    return routes;
  }

  long evicted() {
    return evicted + registry.refused();
  }

  private Authorizer policy() {
    PolicyState state = bus.policy();
    return state == null ? Authorizer.OPEN : state.current();
  }

  /** A judge for this moment. */
  DeviceJudge judge() {
    takeMessages();
    PolicyState state = bus.policy();
    return new DeviceJudge(
        registry.self(),
        startedAt,
        sync.standings(),
        registry.aliveTimes(),
        policy(),
        state == null ? List.of() : state.hubs().roles(),
        now());
  }

  /** Runs work on all rows, which may take a while, on a worker thread. */
  <T> Future<T> onAllRows(BiFunction<DeviceJudge, List<List<DeviceObservation>>, T> work) {
    DeviceJudge judge = judge();
    List<List<DeviceObservation>> rows = registry.snapshot().rows();
    return vertx.executeBlocking(() -> work.apply(judge, rows), false);
  }

  private void tick() {
    ticks++;
    routes.tick(now());
    registry.alive(registry.self().epoch(), now());
    if (ticks % POLL_TICKS == 0) {
      takeMessages();
      poll();
    }
    if (ticks % MESSAGE_TICKS == 0) {
      registry.publishMessages();
    }
    sync.tick();
    if (ticks % SAVE_TICKS == 0 && saving.isComplete()) {
      saving = save(false);
    }
    if (sweeping.isComplete()
        && (ticks % SWEEP_TICKS == 0
            || registry.size() > registry.rowsMax()
            || !policy().equals(sweptUnder))) {
      sweeping = sweep();
    }
  }

  private void poll() {
    if (polling.isComplete()) {
      polling = Future.join(
              findHubs(), claimPolls.ask().andThen(polled -> routes.checkClaims(policy(), now())))
          .onFailure(problem -> LOG.debug(
              "{}: the device list lacks the hubs or the gateways; it asks again: {}",
              bus.addresses().node(),
              problem.toString()));
    }
  }

  /** The hubs of this one's role share their lists. Without such a role, those do that name each other's addresses. */
  Future<Void> findHubs() {
    PolicyState state = bus.policy();
    Future<List<PeerId>> hubs = state != null
            && (state.hubs().roles().contains(state.status().role())
                || !finder.hubsOfPolicy().isEmpty())
        ? Future.succeededFuture(HubRole.otherReplicas(state))
        : bus.askHere(
                bus.addresses().role(Role.GOSSIP),
                new BlobMessage.AskConfiguredHubs(),
                PartClient.ANSWER_MILLIS,
                BlobMessage.Hubs.class)
            .map(BlobMessage.Hubs::hubs);
    return hubs.map(found -> {
      sync.setHubs(found);
      return null;
    });
  }

  private Future<Void> pollClaims() {
    Map<String, Long> known = new HashMap<>();
    claims.forEach((jvm, last) -> known.put(jvm, last.version()));
    return finder.gatewayRoutes(known).map(answers -> {
      boolean hasChanged =
          claims.keySet().retainAll(answers.stream().map(GatewayRoutes::jvm).toList());
      for (GatewayRoutes answer : answers) {
        if (answer.version() != known.getOrDefault(answer.jvm(), 0L)) {
          claims.put(answer.jvm(), answer);
          hasChanged = true;
        }
      }
      if (hasChanged) {
        Map<PeerId, List<PeerId>> all = new LinkedHashMap<>();
        claims.values().forEach(one -> all.putAll(one.devicesOfGateways()));
        routes.announced(all);
        routes.checkClaims(policy(), now());
      }
      return null;
    });
  }

  /** Completes when the registry has the connections and the announcements of this moment. */
  Future<?> refresh() {
    return Future.all(recorder.catchUp(), claimPolls.ask());
  }

  @Override
  public void listed(List<RecordedPeer> peers) {
    routes.listed(peers.stream().filter(peer -> !peer.isOwner()).map(this::link).toList(), now());
    sync.listed(peers.stream()
        .map(peer -> peer.connection().peer())
        .filter(sync::isHub)
        .collect(Collectors.toSet()));
  }

  @Override
  public void ended(RecordedPeer peer, PeerEvent.Disconnected event) {
    if (!peer.isOwner()) {
      routes.ended(link(peer), event.reason(), event.origin(), now());
      sync.ended(peer.connection().peer());
    }
  }

  /** A stranger and a command of the owner get no row. */
  void refused(OutdatedPeer refused) {
    PolicyState state = bus.policy();
    PeerId peer = refused.peer();
    MemberStatus member = policy().member(peer, refused.issuer());
    if (state == null || (member.isActive() && !member.equals(Policy.OWNER))) {
      routes.refusedAsOutdated(
          peer,
          refused.issuer(),
          Route.open(refused.relay(), state != null && state.isReplica(peer), sync.isHub(peer)),
          now());
    }
  }

  /** Until a report says whether a node keeps its identity, its directory suggests that. */
  private RouteObserver.Link link(RecordedPeer peer) {
    PeerConnection connection = peer.connection();
    return new RouteObserver.Link(
        connection, peer.issuer(), peer.isReplica(), sync.isHub(connection.peer()));
  }

  /** A device has sent its report on a connection on which it has authenticated. */
  void reported(PeerId device, @Nullable Issuer issuer, DeviceReport report) {
    registry.observe(device, Kind.REPORT, issuer, now(), report);
    routes.checkClaim(device, policy(), now());
  }

  private void takeMessages() {
    authors.take().forEach((author, batch) -> {
      if (!author.equals(registry.self().hub())) {
        registry.observeMessage(
            author, batch.issuer(), batch.publishedMillis() + clockOffset, batch.topic());
      }
    });
  }

  /** A failure shows in the node's health, and the next save repeats these changes. */
  private Future<?> save(boolean isLast) {
    long now = now();
    long version = registry.version();
    boolean isAliveDue = (isLast || now - savedAt >= ALIVE_MILLIS) && routes.hasOpenRoutes();
    if (version == savedVersion && !isAliveDue && !file.needsRepair()) {
      return Future.succeededFuture();
    }
    registry.alive(registry.self().epoch(), now);
    DeviceFile.Reading reading =
        new DeviceFile.Reading(now, environment.wallMillis().getAsLong());
    Snapshot all = file.needsAll(registry.observationCount()) ? registry.snapshot() : null;
    List<DeviceObservation> changes = all == null ? registry.changesAfter(savedVersion) : List.of();
    Map<Long, Long> running = registry.aliveTimes();
    running.values().removeIf(at -> at < savedAt);
    return disk.executeBlocking(() -> {
          if (all == null) {
            file.append(changes, running, reading);
          } else {
            file.replace(all, reading);
          }
          return version;
        })
        .andThen(end -> {
          if (end.succeeded()) {
            savedVersion = version;
            savedAt = now;
          } else {
            LOG.debug(
                "{}: can't save the device list; it is retried: {}",
                bus.addresses().node(),
                end.cause().toString());
          }
        });
  }

  private Future<?> sweep() {
    sweptUnder = policy();
    return onAllRows((judge, rows) -> judge.sweep(rows, registry.rowsMax()))
        .onComplete(
            sweep -> {
              sweep.expired().forEach(registry::remove);
              long count = sweep.evicted().stream().filter(registry::remove).count();
              evicted += count;
              if (count > 0) {
                LOG.warn(
                    "{}: the device list is at its limit of {} rows, and has evicted {}",
                    bus.addresses().node(),
                    registry.rowsMax(),
                    count);
              }
            },
            problem -> LOG.warn(
                "{}: can't remove the old rows of the device list; it is retried",
                bus.addresses().node(),
                problem));
  }
}
