package io.fencewire.service.history;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.bus.NodeBus;
import io.fencewire.protocol.wire.NodeKind;
import io.fencewire.service.history.ReplicaDiscovery.Topology;
import io.fencewire.storm.Patience;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A new node skips the wait for further peers only if none is on its way, here or at its peer. */
class TopologyProbeTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node hub = await(Fencewire.start(vertx));

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  private Node join(FencewireOptions options) {
    Node node = await(Fencewire.start(vertx, options));
    await(node.network().connect(hub.address()));
    return node;
  }

  private Topology probe(Node node) {
    Promise<Topology> result = Promise.promise();
    new DiscoveryAdapter(
            vertx.getOrCreateContext(),
            new NodeBus(vertx, node.name()),
            node.network(),
            NodeKind.FULL,
            () -> 0,
            new SplittableRandom(1))
        .probe(5_000, (topology, replicas) -> result.complete(topology));
    return await(result.future());
  }

  private void awaitSettled(Node node) {
    Patience.until(() -> probe(node) == Topology.SETTLED, () -> "it is " + probe(node));
  }

  /** Returns once the node is in a handshake that gets no answer. */
  private void dialSilence(Node node) {
    Promise<Void> accepted = Promise.promise();
    int port = await(vertx
            .createNetServer()
            .connectHandler(socket -> accepted.tryComplete())
            .listen(0, "127.0.0.1"))
        .actualPort();
    node.network().connect("127.0.0.1:" + port).onSuccess(none -> accepted.tryFail("connected"));
    await(accepted.future());
  }

  @Test
  @Tag("slow")
  void aDialOfTheNodeMayBringAPeer() {
    Node node = join(new FencewireOptions());
    awaitSettled(node);

    dialSilence(node);

    assertThat(probe(node)).isEqualTo(Topology.CLOSED);
  }

  @Test
  @Tag("slow")
  void aHandshakeOfItsPeerMayBringOne() {
    Node node = join(new FencewireOptions());
    awaitSettled(node);

    dialSilence(hub);

    assertThat(probe(node)).isEqualTo(Topology.CLOSED);
  }

  @Test
  @Tag("slow")
  void aDiscoveryMayBringOne() {
    Node first = join(new FencewireOptions());
    awaitSettled(first);
    await(first.close());
    Promise<List<String>> found = Promise.promise();
    Node node = join(new FencewireOptions().setDiscovery(found::future));

    assertThat(probe(node)).isNotEqualTo(Topology.SETTLED);

    found.complete(List.of());
    awaitSettled(node);
  }

  @Test
  @Tag("slow")
  void aNodeThatWasDialledExpectsMore() {
    awaitSettled(join(new FencewireOptions()));

    assertThat(probe(hub)).isEqualTo(Topology.CLOSED);
  }
}
