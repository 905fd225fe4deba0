package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.FleetSchedule.onApp;
import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerEvent;
import io.fencewire.peer.SyncStatus;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A peer behind a dead link stops counting within seconds. Its connection stays open. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class DeadLinkTest {
  private static final String TOPIC = "busy";
  private static final String JOB = "job";
  private static final Buffer BODY = Buffer.buffer("?");

  private final List<PeerEvent> closes = new ArrayList<>();
  private final List<SyncStatus.State> states = new ArrayList<>();
  private World world;
  private ReplicaNetwork network;

  static LongStream seeds() {
    return LongStream.range(0, 4);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theStatusFollowsTheLink(long seed) {
    ReplicaHost hub = serve(first(seed));
    ReplicaHost till = watch(start(hub));
    for (int outage = 0; outage < 2; outage++) {
      cut(till, hub, true);
      Future<Buffer> patient = request(till, hub, 50);
      run(7);
      assertThat(status(till)).isEqualTo(SyncStatus.ALONE);
      Future<Buffer> late = request(till, hub, 40);
      run(20);
      cut(till, hub, false);
      run(1);
      assertThat(status(till)).isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
      assertThat(List.of(patient, late)).allMatch(Future::succeeded);
    }
    assertThat(closes).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aMissedPongIsEnough(long seed) {
    ReplicaHost hub = first(seed);
    ReplicaHost till = watch(start(hub, start(hub)));
    assertThat(status(till).replicas()).isEqualTo(2);
    cut(till, hub, true);
    run(29);
    assertThat(status(till)).isEqualTo(new SyncStatus(SyncStatus.State.IN_SYNC, 1, 0));
    assertThat(closes).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aSlowHandlerJitterAndALocalPauseAreNoDeadLink(long seed) {
    ReplicaHost hub = first(seed);
    on(hub, peers -> peers.handle(JOB, request -> Promise.<Buffer>promise().future()));
    ReplicaHost till = watch(start(hub));
    for (int step = 0; step < 30; step++) {
      network.net.shape(till.address, new SimNet.Uplink(16_000, world.choices().pick(900) * MILLI));
      request(till, hub, 10);
      if (step % 10 == 9) {
        till.freeze(12 * SECOND);
        run(12);
      }
      run(3);
    }
    assertThat(states).isNotEmpty().doesNotContain(SyncStatus.State.ALONE);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void jobsGoToTheOtherWorkerUntilTheLinkIsBack(long seed) {
    ReplicaHost lost = serve(first(seed));
    ReplicaHost other = serve(start());
    ReplicaHost caller = watch(start(lost, other));
    assertThat(workers(caller, 10)).containsOnly("h0", "h1");
    cut(caller, lost, true);
    request(caller, lost, 5);
    run(7);
    assertThat(workers(caller, 20)).containsOnly("h1");
    cut(caller, lost, false);
    assertThat(workers(caller, 10)).containsOnly("h0", "h1");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anUnresponsivePeerProvesNoAbsence(long seed) {
    ReplicaHost lost = serve(first(seed));
    ReplicaHost caller = watch(start(lost, start()));
    cut(caller, lost, true);
    request(caller, lost, 5);
    run(7);
    Future<Buffer> job = on(caller, peers -> peers.request(JOB, BODY));
    run(10);
    assertThat(job.cause())
        .isInstanceOfSatisfying(
            PeerException.class,
            problem -> assertThat(problem.failure()).isNotEqualTo(Failure.NO_HANDLER));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRequestTakesARelayAroundTheDeadLink(long seed) {
    ReplicaHost target = serve(first(seed));
    ReplicaHost caller = watch(start(target, start(target)));
    cut(caller, target, true);
    assertSecondRequestSucceeds(caller, target, 7);
    assertThat(closes).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aRequestLeavesADeadRelay(long seed) {
    ReplicaHost one = first(seed);
    ReplicaHost other = start(one);
    network.net.hideFrom(2);
    ReplicaHost target = serve(start(one, other));
    ReplicaHost caller = watch(start(one, other));
    request(caller, target, 5);
    run(25);
    boolean usesOne = on(caller, PeerNetwork::peers).result().stream()
        .anyMatch(
            peer -> peer.connection().address().isThrough(one.node.identity().peerId()));
    cut(seed % 2 == 0 ? caller : target, usesOne ? one : other, true);
    assertSecondRequestSucceeds(caller, target, 10);
  }

  /** The link dies during a pull. The checker of the replay rejects a false gap. */
  @ParameterizedTest
  @MethodSource("seeds")
  void anotherReplicaTakesOverAPull(long seed) {
    ReplicaHost one = first(seed);
    ReplicaHost other = start(one);
    for (int i = 0; i < 300; i++) {
      onApp(one, () -> app(one).publish(TOPIC));
      world.runUntil(world.now() + 100 * MILLI);
    }
    run(10);
    long count = batches(one);
    network.net.shape(one.address, new SimNet.Uplink(20_000, MILLI));
    network.net.shape(other.address, new SimNet.Uplink(20_000, MILLI));
    ReplicaHost reader = start(one, other);
    onApp(reader, () -> app(reader).replay(TOPIC));
    assertThat(batches(reader)).isLessThan(count);
    cut(reader, seed % 2 == 0 ? one : other, true);
    run(30);
    assertThat(batches(reader)).isEqualTo(count);
    cut(reader, seed % 2 == 0 ? one : other, false); // the first pull's reply comes after all
    run(30);
    assertThat(ReplicaSchedule.shortfall(network)).isEmpty();
  }

  private static long batches(ReplicaHost host) {
    return host.stored(TOPIC).stream()
        .map(one -> one.batch().number())
        .distinct()
        .count();
  }

  private void assertSecondRequestSucceeds(ReplicaHost caller, ReplicaHost target, int seconds) {
    request(caller, target, 5);
    run(seconds);
    Future<Buffer> second = request(caller, target, 15);
    run(15);
    assertThat(second.succeeded()).as("%s", second).isTrue();
  }

  /** Who has answered each job within a second. */
  private List<String> workers(ReplicaHost caller, int jobs) {
    List<String> names = new ArrayList<>();
    while (names.size() < jobs) {
      Future<Buffer> reply = on(caller, peers -> peers.request(JOB, BODY));
      run(1);
      names.add(String.valueOf(reply.result()));
    }
    return names;
  }

  private Future<Buffer> request(ReplicaHost from, ReplicaHost to, int seconds) {
    return on(
        from,
        peers ->
            peers.request(to.node.identity().peerId(), JOB, BODY, Duration.ofSeconds(seconds)));
  }

  private SyncStatus status(ReplicaHost host) {
    return on(host, PeerNetwork::syncStatus).result();
  }

  private ReplicaHost serve(ReplicaHost host) {
    on(
        host,
        peers ->
            peers.handle(JOB, request -> Future.succeededFuture(Buffer.buffer(host.toString()))));
    return host;
  }

  private ReplicaHost watch(ReplicaHost host) {
    run(30);
    onApp(host, () -> {
      app(host).peers().onSyncStatus(status -> states.add(status.state()));
      app(host).peers().onEvent(event -> {
        if (event instanceof PeerEvent.Disconnected ended
            && !ended.connection().address().isThrough()) {
          closes.add(event);
        }
      });
    });
    return host;
  }

  private <T> Future<T> on(ReplicaHost host, Function<PeerNetwork, Future<T>> call) {
    Promise<T> result = Promise.promise();
    onApp(host, () -> call.apply(app(host).peers()).onComplete(result));
    world.runUntil(world.now() + 100 * MILLI);
    return result.future();
  }

  private void cut(ReplicaHost one, ReplicaHost other, boolean isCut) {
    network.net.cut(one.address, other.address, isCut);
  }

  private ReplicaHost first(long seed) {
    world = new World(new SeededChoices(seed), Trace.silent());
    network = new ReplicaNetwork(world, 4, Set.of());
    return start();
  }

  private ReplicaHost start(ReplicaHost... dialled) {
    int address = network.hosts.size();
    ReplicaNetwork.Node node = new ReplicaNetwork.Node(
        "n" + address,
        new ToyIdentity(address),
        new SimCluster(world, false),
        new AtomicLong(),
        new HashMap<>(),
        false);
    ReplicaHost host = new ReplicaHost(
        network, node, "h" + address, address, List.of(dialled), network.journalOptions(true));
    host.memoryBytes = 4_096;
    host.plan = new ReplicaApp.Plan(List.of(), List.of(), List.of());
    network.net.shape(address, ReplicaNetwork.NORMAL_LINK);
    network.hosts.add(host);
    host.start();
    run(3);
    return host;
  }

  private void run(int seconds) {
    world.runUntil(world.now() + seconds * SECOND);
    assertThat(world.violation()).isNull();
  }
}
