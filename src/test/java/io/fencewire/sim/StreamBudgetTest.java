package io.fencewire.sim;

import static io.fencewire.sim.ReplicaNetwork.MILLI;
import static io.fencewire.sim.ReplicaNetwork.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.RuntimeEnvironment;
import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;

/** Real nodes share the budget of their stream windows. Simulated ones must not, or a seed would depend on those before it. */
class StreamBudgetTest {
  @Test
  void aStreamWindowGrowsFromTheBudgetOfItsOwnSimulatedJvm() {
    World world = new World(new SeededChoices(1), Trace.silent());
    SimNet net = new SimNet(world, new Weather(world), 2, 1 << 20);
    net.shape(0, new SimNet.Uplink(Long.MAX_VALUE, 100 * MILLI));
    DrainHost receiver = new DrainHost(world, net, 0);
    DrainHost sender = new DrainHost(world, net, 1);
    Silence silence = new Silence();
    try {
      receiver.main.post(() -> receiver
          .start(0)
          .compose(
              started -> peers(receiver).onStream("data", stream -> stream.handler(bytes -> {}))));
      sender.main.post(() -> sender.start(0));
      world.runUntil(10 * SECOND);
      sender.main.post(() -> peers(sender)
          .openStream(new ToyIdentity(0).peerId(), "data")
          .compose(stream -> stream.write(Buffer.buffer(new byte[2 << 20]))));
      world.runUntil(20 * SECOND);
    } finally {
      silence.close();
    }

    assertThat(world.violation()).isNull();
    assertThat(((RuntimeEnvironment.Provider) receiver.jvm.vertx()).streamBudget())
        .hasValueLessThan(SimJvm.STREAM_BYTES);
  }

  private static PeerNetwork peers(DrainHost host) {
    return PeerNetwork.of(host.jvm.vertx(), host.node);
  }
}
