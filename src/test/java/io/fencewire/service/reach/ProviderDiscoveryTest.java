package io.fencewire.service.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.peer.PeerId;
import io.fencewire.service.reach.ReachOptions.Ask;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.junit5.VertxExtension;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(VertxExtension.class)
class ProviderDiscoveryTest {
  @Test
  void nodeWithoutStoreIsNoReplica(Vertx vertx) throws Exception {
    assertThat(isReplica(vertx)).isFalse();
  }

  @Test
  void storeThatDeniesIsNoReplica(Vertx vertx) throws Exception {
    failWith(vertx, NodeBus.ABSENT);
    assertThat(isReplica(vertx)).isFalse();
  }

  @Test
  void storeThatFailsIsStillOffered(Vertx vertx) throws Exception {
    failWith(vertx, NodeBus.BUSY);
    assertThat(isReplica(vertx)).isTrue();
  }

  private static void failWith(Vertx vertx, int code) {
    NodeBus bus = new NodeBus(vertx, "test");
    bus.listen(bus.addresses().history(bus.jvm()), message -> message.fail(code, "as planned"));
  }

  private static boolean isReplica(Vertx vertx) throws Exception {
    PeerId self = PeerId.parse("0".repeat(64));
    ProviderDiscovery discovery = new ProviderDiscovery(
        vertx.getOrCreateContext(),
        new NodeBus(vertx, "test"),
        new NeighbourClient(PeerNetwork.of(vertx, "test"), self, RuntimeEnvironment.of(vertx)),
        self,
        Ask.NETWORK,
        query -> Future.succeededFuture(true));
    return discovery.isHere(FindProviders.REPLICA).await(10, TimeUnit.SECONDS);
  }
}
