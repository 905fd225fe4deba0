package conformance;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.vertx.core.Vertx;
import io.vertx.test.core.VertxTestBase;
import java.util.List;
import org.junit.Test;

/** One bridge serves all members of a clustered event bus. */
public class ClusteredBridgeTest extends VertxTestBase {
  @Test
  public void aMemberWithoutTheBridgeAsksAndAnswers() {
    startNodes(2);
    Node cluster = bridgedNode(vertices[0]);
    bridgedNode(vertx).network().connect(cluster.address()).await();
    vertices[1]
        .eventBus()
        .consumer("inside", message -> message.reply("member"))
        .completion()
        .await();
    vertx.eventBus().consumer("outside", message -> message.reply("peer"));

    for (int i = 0; i < 4; i++) {
      assertEquals("member", vertx.eventBus().request("inside", i).await().body());
      assertEquals("peer", vertices[1].eventBus().request("outside", i).await().body());
    }
  }

  private static Node bridgedNode(Vertx owner) {
    Node node = Fencewire.start(owner, new FencewireOptions().setName("node")).await();
    EventBusBridgeOptions options = new EventBusBridgeOptions();
    List.of("inside", "outside")
        .forEach(address -> options.addInbound(address).addOutbound(address));
    EventBusBridge.start(node.network(), options).await();
    return node;
  }
}
