package io.fencewire.storm;

import static io.fencewire.PrivateNetworkFixture.await;
import static io.fencewire.PrivateNetworkFixture.peers;
import static io.fencewire.PrivateNetworkFixture.publish;
import static io.fencewire.PrivateNetworkFixture.replay;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.api.OwnerReport;
import io.fencewire.peer.PeerEvent;
import io.fencewire.policy.PolicyState;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fifty nodes join with one invitation, and a member with many batches is removed. */
@Tag("storm")
class MemberStormTest {
  private static final int NODES = 50;
  private static final int BATCHES = 10_000;

  @TempDir
  Path folder;

  @Test
  void aRemovalReachesFiftyNodesWithinSeconds() {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      String fleet = await(net.owner.invite("tills", "member"));
      String stolen = await(net.owner.invite("anna", "member"));
      long start = System.nanoTime();
      List<Node> nodes = new ArrayList<>(List.of(net.hub));
      for (int i = 1; i < NODES; i++) { // every fifth takes no inbound peer, as behind NAT
        nodes.add(net.start((i % 10 == 1 ? net.replica("n" + i) : net.options("n" + i))
            .setInvitation(fleet)
            .set("peers.outbound", 3)
            .set("peers.inbound", i % 5 == 0 ? 0 : 30)
            .set("cache.maxBytes", "4MiB")));
      }
      net.until(
          () -> nodes.stream()
              .allMatch(node -> node.network().membership().status().isActive()),
          "all have joined");
      System.out.println(
          "50 nodes have joined after " + (System.nanoTime() - start) / 1_000_000 + " ms");

      Node anna = net.start(net.options("anna")
          .setInvitation(stolen)
          .set("peers.outbound", 8)
          .set("peers.inbound", 0));
      for (int i = 0; i < BATCHES; i++) {
        publish(anna, "orders", "order " + i);
      }
      net.until(() -> replay(net.hub, "orders").size(), BATCHES, "the hub has all orders");
      for (int i = 5; i < 25; i += 5) {
        await(nodes
            .get(i)
            .network()
            .handle("stock", request -> Future.succeededFuture(request.body())));
        await(anna.network()
            .request(nodes.get(i).identity(), "stock", Buffer.buffer("?"), Duration.ofSeconds(30)));
      }
      assertThat(await(anna.network().peers()))
          .as("relayed connections")
          .anyMatch(peer -> peer.connection().address().isThrough());
      net.policy(anna).freeze();
      List<Long> closedAt = new CopyOnWriteArrayList<>();
      nodes.forEach(node -> node.network().onEvent(event -> {
        if (event instanceof PeerEvent.Disconnected end
            && end.connection().peer().equals(anna.identity())) {
          closedAt.add(System.nanoTime());
        }
      }));
      List<Long> suspendedAt = new CopyOnWriteArrayList<>();
      for (Node node : nodes) {
        AtomicBoolean isTold = new AtomicBoolean();
        PolicyState state = net.policy(node);
        var _ = state.onChange(() -> {
          if (!isTold.getAndSet(true)) {
            suspendedAt.add(System.nanoTime());
          }
        });
      }

      start = System.nanoTime();
      OwnerReport report = await(net.owner.remove("anna"));

      long millis = (System.nanoTime() - start) / 1_000_000;
      assertThat(suspendedAt).hasSize(NODES);
      long first = Collections.min(suspendedAt);
      System.out.printf(
          Locale.ROOT,
          "remove took %d ms, and %d nodes answered. After the first node, all had the policy within %d ms, and %d connections ended within %d ms%n",
          millis,
          report.answered().size(),
          (Collections.max(suspendedAt) - first) / 1_000_000,
          closedAt.size(),
          (Collections.max(closedAt) - first) / 1_000_000);
      assertThat(report.keptBatches()).isEqualTo(BATCHES);
      assertThat(nodes).noneMatch(node -> peers(node).contains(anna.identity()));
      net.until(
          () -> nodes.stream()
              .allMatch(node -> net.policy(node).current().manifests().size() == 1),
          "all have the manifest");
      Node newcomer =
          net.start(net.options("newcomer").setInvitation(fleet).set("peers.outbound", 3));
      net.until(() -> !peers(newcomer).isEmpty(), "the newcomer has a peer");
      assertThat(replay(newcomer, "orders"))
          .hasSize(BATCHES)
          .startsWith("order 0")
          .endsWith("order " + (BATCHES - 1));
      assertThat(await(net.owner.list()).members())
          .filteredOn(member -> member.status().name().equals("tills"))
          .singleElement()
          .satisfies(tills -> assertThat(tills.nodes())
              .hasSize(NODES)
              .allMatch(node -> report.version().equals(node.version())));
    }
  }
}
