package conformance;

import static org.junit.Assume.assumeFalse;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.tests.eventbus.EventBusTestBase;
import java.util.ArrayList;
import java.util.List;

/** Vert.x's own tests, with a node for each event bus. All list the address in both directions. */
public class BridgedEventBusTest extends EventBusTestBase {
  @Override
  protected Vertx[] vertices(int count) {
    assumeFalse("a peer may not name a class", name.getMethodName().endsWith("Serializable"));
    Vertx[] all = new Vertx[count];
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all[i] = vertx(new VertxOptions());
      ImmutableObjectCodec codec = new ImmutableObjectCodec();
      all[i]
          .eventBus()
          .registerCodec(codec)
          .codecSelector(body -> body instanceof ImmutableObject ? codec.name() : null);
      Node node = Fencewire.start(
              all[i], new FencewireOptions().set("peers.outbound", 0).set("gossip.linger", "0s"))
          .await();
      EventBusBridge.start(
              node.network(),
              new EventBusBridgeOptions()
                  .addInbound(ADDRESS1)
                  .addOutbound(ADDRESS1)
                  .addOutbound("blah")
                  .addCodec(ImmutableObject.class, codec))
          .await();
      nodes.forEach(other -> other.network().connect(node.address()).await());
      nodes.add(node);
    }
    return all;
  }

  @Override
  protected boolean shouldImmutableObjectBeCopied() {
    return true;
  }
}
