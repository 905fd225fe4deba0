package io.fencewire.sim;

import static io.fencewire.sim.LinkNetwork.MILLI;
import static io.fencewire.sim.LinkNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two nodes behind NAT share a relay. A call waits for a route or a worker while one can come. */
@SuppressWarnings("NullAway.Init")
class PendingCallTest {
  private static final int CALLER = 1;
  private static final int TARGET = 2;
  private static final int CALLS = 100;
  private static final PeerId TARGET_ID = new ToyIdentity(TARGET).peerId();
  private static final PeerId UNKNOWN_ID = new ToyIdentity(9).peerId();
  private static final String TOPIC = "bytes";
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<DrainHost> hosts = new ArrayList<>();
  private final Buffer received = Buffer.buffer();
  private World world;

  static LongStream seeds() {
    return LongStream.range(0, 8);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theFirstStreamOpensOnDistantLinks(long seed) {
    startNodes(seed, 1_200 * MILLI);

    Future<?> written = on(
        CALLER,
        peers -> peers.openStream(TARGET_ID, TOPIC).compose(one -> one.write(Buffer.buffer("x"))));
    run(30 * SECOND);

    assertThat(written.cause()).isNull();
    assertThat(received).hasToString("x");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aStreamToAnUnknownNodeFailsWhenTheLookupEnds(long seed) {
    startNodes(seed, 20 * MILLI);

    Future<?> opened = on(CALLER, peers -> peers.openStream(UNKNOWN_ID, TOPIC));
    run(5 * SECOND);

    assertNotConnected(opened, "no route was found");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void callsThatWaitForARouteFailWhenTheirNodeStops(long seed) {
    startNodes(seed, 20 * MILLI);
    Future<?> opened = on(CALLER, peers -> peers.openStream(UNKNOWN_ID, TOPIC));
    Future<?> asked = on(CALLER, peers -> peers.request(UNKNOWN_ID, TOPIC, Buffer.buffer(), HOUR));

    stopCaller();

    assertNotConnected(opened, "the node is stopping");
    assertNotConnected(asked, "the node is stopping");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void callsThatWaitForAWorkerFailWhenTheirNodeStops(long seed) {
    startNodes(seed, 20 * MILLI);
    Future<?> opened = on(CALLER, peers -> peers.openStream("unknown"));
    Future<?> asked = on(
        CALLER,
        peers ->
            peers.request("unknown", Buffer.buffer(), new PeerRequestOptions().setTimeout(HOUR)));

    stopCaller();

    assertNotConnected(opened, "the node is stopping");
    assertNotConnected(asked, "the node is stopping");
  }

  /** The calls interleave with the steps of the stop. Each has a new peer or topic. */
  @ParameterizedTest
  @MethodSource("seeds")
  void callsDuringAStopFailWithoutWaitingForTheirTimeout(long seed) {
    startNodes(seed, 20 * MILLI);
    List<Future<?>> calls = new ArrayList<>();

    Future<?> stopped = on(CALLER, peers -> {
      Future<?> stop = hosts.get(CALLER).process.stop();
      callRepeatedly(peers, calls);
      return stop;
    });
    run(10 * SECOND);

    assertThat(stopped.succeeded()).isTrue();
    assertThat(calls).hasSize(CALLS).allMatch(Future::failed);
  }

  /** Vert.x cancels the timers that were set on an undeployed verticle's context. */
  @ParameterizedTest
  @MethodSource("seeds")
  void theJobQueueOutlivesAnUndeployedCaller(long seed) {
    startNodes(seed, 20 * MILLI);
    DrainHost host = hosts.get(CALLER);
    SimContext verticle = host.jvm.newContext("application");
    verticle.post(() -> PeerNetwork.of(host.jvm.vertx(), host.node)
        .request(
            "unknown",
            Buffer.buffer(),
            new PeerRequestOptions().setTimeout(Duration.ofSeconds(1))));
    run(100 * MILLI);
    verticle.post(verticle::undeploy);
    run(10 * SECOND);

    Future<?> asked = on(
        CALLER,
        peers ->
            peers.request("unknown", Buffer.buffer(), new PeerRequestOptions().setTimeout(HOUR)));
    run(10 * SECOND);

    assertThat(asked.cause()).hasMessageContaining("NO_HANDLER");
  }

  /** An open in the pause between two searches sets the timer for the next one. */
  @ParameterizedTest
  @MethodSource("seeds")
  void theStreamQueueOutlivesAnUndeployedCaller(long seed) {
    startNodes(seed, 20 * MILLI);
    DrainHost host = hosts.get(CALLER);
    SimContext verticle = host.jvm.newContext("application");
    on(
        CALLER,
        peers -> peers
            .openStream("unknown")
            .onFailure(none -> world.after(seed * 150 * MILLI, () -> {
              verticle.post(() -> peers.openStream("unknown"));
              verticle.post(verticle::undeploy);
            })));
    run(20 * SECOND);

    Future<?> opened = on(CALLER, peers -> peers.openStream("unknown"));
    run(10 * SECOND);

    assertThat(opened.cause()).hasMessageContaining("NO_HANDLER");
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void streamsToAnyNodeHoldNoSlotAfterTheirVerticlesAreUndeployed(long seed) {
    startNodes(seed, 20 * MILLI);
    DrainHost host = hosts.get(CALLER);
    List<Future<?>> abandoned = new ArrayList<>();
    on(CALLER, peers -> {
      for (int slot = 0; slot < 8; slot++) {
        SimContext verticle = host.jvm.newContext("application" + slot);
        verticle.post(() -> abandoned.add(peers.openStream(TOPIC)));
        verticle.post(verticle::undeploy);
      }
      return Future.succeededFuture();
    });
    run(4 * SECOND);

    Future<?> opened = on(CALLER, peers -> peers.openStream(TARGET_ID, TOPIC));
    run(2 * SECOND);

    assertThat(abandoned)
        .hasSize(8)
        .allSatisfy(one -> assertThat(one.cause()).hasMessageContaining("was undeployed"));
    assertThat(opened.succeeded()).isTrue();
  }

  private void callRepeatedly(PeerNetwork peers, List<Future<?>> calls) {
    int number = calls.size();
    if (number < CALLS) {
      calls.add(peers.request(new ToyIdentity(10 + number).peerId(), TOPIC, Buffer.buffer(), HOUR));
      calls.add(peers.request(
          "job" + number, Buffer.buffer(), new PeerRequestOptions().setTimeout(HOUR)));
      hosts.get(CALLER).main.post(() -> callRepeatedly(peers, calls));
    }
  }

  private void stopCaller() {
    run(500 * MILLI);
    Future<?> stopped = on(CALLER, peers -> hosts.get(CALLER).process.stop());
    run(2 * SECOND);
    assertThat(stopped.succeeded()).isTrue();
  }

  private static void assertNotConnected(Future<?> call, String why) {
    assertThat(call.cause())
        .isInstanceOfSatisfying(
            PeerException.class,
            problem -> assertThat(problem.failure()).isEqualTo(Failure.NOT_CONNECTED))
        .hasMessageContaining(why);
  }

  private void startNodes(long seed, long rttNanos) {
    world = new World(new SeededChoices(seed), Trace.silent());
    SimNet net = new SimNet(world, new Weather(world), TARGET + 1, 1 << 20);
    net.hideFrom(CALLER);
    net.shape(0, new SimNet.Uplink(Long.MAX_VALUE, rttNanos / 2));
    for (int address = 0; address <= TARGET; address++) {
      DrainHost host = new DrainHost(world, net, address);
      hosts.add(host);
      Future<?> started = on(address, peers -> host.start(0));
      run(10 * SECOND);
      assertThat(started.succeeded()).isTrue();
    }
    on(TARGET, peers -> peers.onStream(TOPIC, stream -> stream.handler(received::appendBuffer)));
    run(SECOND);
  }

  private Future<?> on(int address, Function<PeerNetwork, Future<?>> action) {
    DrainHost host = hosts.get(address);
    Promise<Object> result = Promise.promise();
    host.main.post(
        () -> action.apply(PeerNetwork.of(host.jvm.vertx(), host.node)).onComplete(result));
    return result.future();
  }

  private void run(long nanos) {
    world.runUntil(world.now() + nanos);
    assertThat(world.violation()).isNull();
  }
}
