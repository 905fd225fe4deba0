package io.fencewire.sim;

import static io.fencewire.sim.LinkNetwork.MILLI;
import static io.fencewire.sim.LinkNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerStream;
import io.fencewire.peer.PeerEvent;
import io.fencewire.service.reach.ReachOptions;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A lookup dials through two relays. The slower dial must not harm the connection of the faster. */
@SuppressWarnings("NullAway.Init")
class HedgedRouteTest {
  private static final int RELAYS = 2;
  private static final int CALLER = 2;
  private static final int TARGET = 3;
  private static final String TOPIC = "bytes";

  private final List<DrainHost> hosts = new ArrayList<>();
  private final List<PeerEvent> closes = new ArrayList<>();
  private final List<PeerStream> opened = new ArrayList<>();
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
    world = new World(new SeededChoices(seed), Trace.silent());
    net = new SimNet(world, new Weather(world), TARGET + 1, 1 << 20);
    startNodes();
    net.cut(0, TARGET, true);
    net.cut(1, TARGET, true);
    on(
        CALLER,
        peers -> peers.openStream(new ToyIdentity(TARGET).peerId(), TOPIC).map(this::stall));
    run(1_500 * MILLI); // the lookup has begun both dials

    net.cut(0, TARGET, false);
    world.after(seed * 60 * MILLI, () -> net.cut(1, TARGET, false));
    run(6 * SECOND); // longer than a probe
    assertThat(opened).hasSize(1);
    net.cut(CALLER, relayInUse, false);
    on(CALLER, peers -> opened.get(0).write(Buffer.buffer("after the stall")));
    run(SECOND);

    assertThat(closes).isEmpty();
    assertThat(world.violation()).isNull();
    assertThat(received).hasToString("after the stall");
  }

  private PeerStream stall(PeerStream stream) {
    opened.add(stream);
    net.cut(CALLER, relayInUse, true);
    return stream;
  }

  private void startNodes() {
    net.hideFrom(RELAYS);
    for (int address = 0; address <= TARGET; address++) {
      DrainHost host = new DrainHost(world, net, address);
      int dialled = Math.min(address, RELAYS);
      hosts.add(host);
      host.main.post(
          () -> host.start(0, ReachOptions.DEFAULT, dialled, false).onFailure(this::failed));
      run(2 * SECOND);
    }
    on(TARGET, peers -> {
      peers.onEvent(event -> {
        if (event instanceof PeerEvent.Disconnected) {
          closes.add(event);
        } else if (event instanceof PeerEvent.Connected relayed && opened.isEmpty()) {
          relayInUse =
              relayed.connection().address().isThrough(new ToyIdentity(0).peerId()) ? 0 : 1;
        }
      });
      return peers.onStream(TOPIC, stream -> stream.handler(received::appendBuffer));
    });
    run(SECOND);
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
