package io.fencewire.sim;

import static io.fencewire.sim.LinkNetwork.MILLI;
import static io.fencewire.sim.LinkNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lookup dials through two relays. The slower dial must not harm the connection of the faster. */
@SuppressWarnings("NullAway.Init")
@Tag("slow")
class HedgedRouteTest {
  private static final int RELAYS = 2;
  private static final int CALLER = 2;
  private static final int TARGET = 3;
  private static final String TOPIC = "bytes";

  private final List<DrainHost> hosts = new ArrayList<>();
  private final List<PeerEvent> closes = new ArrayList<>();
  private final List<Runnable> writers = new ArrayList<>();
  private final Buffer received = Buffer.buffer();
  private World world;
  private SimNet net;
  private int relayInUse;

  static LongStream seeds() {
    return LongStream.range(0, 12);
  }

  /** The slower handshake ends before the stall, or in it. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aStreamSurvivesAStallOfItsRelay(long seed) {
    startNodes(seed);
    net.cut(0, TARGET, true);
    net.cut(1, TARGET, true);
    open(CALLER, TARGET);
    run(1_500 * MILLI); // the lookup has begun both dials
    net.cut(0, TARGET, false);
    world.after(seed * 60 * MILLI, () -> net.cut(1, TARGET, false));

    assertStreamsSurvive(1);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void alsoWhenBothEndsDial(long seed) {
    startNodes(seed);
    net.shape(0, new SimNet.Uplink(Long.MAX_VALUE, 50 * MILLI));
    net.shape(1, new SimNet.Uplink(Long.MAX_VALUE, 100 * MILLI));
    open(CALLER, TARGET);
    run(seed * 60 * MILLI);
    open(TARGET, CALLER);

    assertStreamsSurvive(2);
  }

  /** Busy roles delay the promotion, so the connection is LIVE just before the lookup begins. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aLookupFindsAPeerThatHasJustConnected(long seed) {
    startNodes(seed);
    SimNet.SharedLink fast = new SimNet.SharedLink(1L << 30);
    net.share(CALLER, fast, fast); // turns the jitter off
    net.shape(0, new SimNet.Uplink(Long.MAX_VALUE, 20 * MILLI));
    net.shape(1, new SimNet.Uplink(Long.MAX_VALUE, 20 * MILLI));
    openWithoutStall(CALLER, TARGET);
    run(220 * MILLI); // the handshake has begun
    assertThat(hosts.get(TARGET).jvm.actors())
        .filteredOn(actor -> actor.toString().matches(".*(Gossip|Heartbeat)"))
        .hasSize(2)
        .allSatisfy(actor -> actor.pause(1_200 * MILLI));
    run(SECOND);
    openWithoutStall(TARGET, CALLER);

    assertStreamsSurvive(2);
  }

  /** The slower dial has sent its proof, which reaches the target during the stall. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aLateProofDoesNotReplaceTheCircuitInUse(long seed) {
    startNodes(seed);
    net.shape(TARGET, new SimNet.Uplink(Long.MAX_VALUE, 100 * MILLI));
    on(
        TARGET,
        peers -> Future.succeededFuture(peers.onEvent(event -> {
          if (event instanceof PeerEvent.Connected first) {
            net.cut(1 - relayOf(first), TARGET, true);
            world.after(1_500 * MILLI, () -> net.cut(1 - relayOf(first), TARGET, false));
          }
        })));
    net.cut(0, TARGET, true);
    net.cut(1, TARGET, true);
    open(CALLER, TARGET);
    run(1_500 * MILLI);
    net.cut(0, TARGET, false);
    net.cut(1, TARGET, false);
    assertStreamsSurvive(1);
  }

  /** The target has replaced the first circuit when its verdict reaches the caller. */
  @ParameterizedTest
  @MethodSource("seeds")
  void oneCircuitSurvivesAStalledVerdict(long seed) {
    startNodes(seed);
    net.shape(TARGET, new SimNet.Uplink(Long.MAX_VALUE, 20 * MILLI));
    on(
        TARGET,
        peers -> Future.succeededFuture(peers.onEvent(event -> {
          if (event instanceof PeerEvent.Connected first && closes.isEmpty()) {
            net.cut(CALLER, relayOf(first), true);
          }
        })));
    on(
        CALLER,
        peers -> peers.openStream(new ToyIdentity(TARGET).peerId(), TOPIC).otherwiseEmpty());
    while (closes.isEmpty() && world.now() < 60 * SECOND) {
      run(MILLI);
    }
    assertThat(closes).as("seed %d", seed).isNotEmpty();
    net.cut(CALLER, 0, false);
    net.cut(CALLER, 1, false);
    run(2 * SECOND);

    List<Long> sessions = new ArrayList<>();
    for (int end : List.of(CALLER, TARGET)) {
      on(
          end,
          peers -> peers
              .peers()
              .onSuccess(all -> all.stream()
                  .filter(one -> one.connection().address().isThrough())
                  .forEach(one -> sessions.add(one.connection().session()))));
    }
    run(SECOND);
    assertThat(world.violation()).isNull();
    assertThat(sessions).as("seed %d: %s", seed, closes).hasSize(2).containsOnly(sessions.get(0));
  }

  private static int relayOf(PeerEvent.Connected event) {
    return event.connection().address().isThrough(new ToyIdentity(0).peerId()) ? 0 : 1;
  }

  private void openWithoutStall(int from, int to) {
    on(
        from,
        peers -> peers.openStream(new ToyIdentity(to).peerId(), TOPIC).onSuccess(stream -> {
          writers.add(() -> on(from, same -> stream.write(Buffer.buffer("x"))));
        }));
  }

  private void assertStreamsSurvive(int count) {
    run(10 * SECOND);
    assertThat(closes).isEmpty();
    assertThat(writers).hasSize(count);
    writers.forEach(Runnable::run);
    run(SECOND);
    assertThat(world.violation()).isNull();
    assertThat(received).hasToString("x".repeat(count));
  }

  /** The first stream that opens begins a stall, which is longer than a probe. */
  private void open(int from, int to) {
    on(
        from,
        peers -> peers.openStream(new ToyIdentity(to).peerId(), TOPIC).onSuccess(stream -> {
          if (writers.isEmpty()) {
            net.cut(CALLER, relayInUse, true);
            world.after(4 * SECOND, () -> net.cut(CALLER, relayInUse, false));
          }
          writers.add(() -> on(from, same -> stream.write(Buffer.buffer("x"))));
        }));
  }

  private void startNodes(long seed) {
    world = new World(new SeededChoices(seed), Trace.silent());
    net = new SimNet(world, new Weather(world), TARGET + 1, 1 << 20);
    net.hideFrom(RELAYS);
    for (int address = 0; address <= TARGET; address++) {
      DrainHost host = new DrainHost(world, net, address);
      int dialled = Math.min(address, RELAYS);
      hosts.add(host);
      host.main.post(() -> host.dialFirst(dialled).start(0).onFailure(this::failed));
      run(2 * SECOND);
    }
    for (int end : List.of(CALLER, TARGET)) {
      on(end, peers -> {
        peers.onEvent(this::record);
        return peers.onStream(TOPIC, stream -> stream.handler(received::appendBuffer));
      });
    }
    run(SECOND);
  }

  private void record(PeerEvent event) {
    if (event instanceof PeerEvent.Disconnected) {
      closes.add(event);
    } else if (event instanceof PeerEvent.Connected relayed && writers.isEmpty()) {
      relayInUse = relayOf(relayed);
    }
  }

  private void on(int address, Function<PeerNetwork, Future<?>> action) {
    DrainHost host = hosts.get(address);
    host.main.post(
        () -> action.apply(PeerNetwork.of(host.jvm.vertx(), host.node)).onFailure(this::failed));
  }

  private void failed(Throwable problem) {
    world.fail("crash", Actor.describe(problem));
  }

  private void run(long nanos) {
    world.runUntil(world.now() + nanos);
  }
}
