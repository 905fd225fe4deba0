package stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.DialException;
import io.fencewire.api.EventBusBridge;
import io.fencewire.api.EventBusBridgeOptions;
import io.vertx.core.Vertx;
import io.vertx.serviceproxy.ServiceException;
import io.vertx.serviceproxy.ServiceExceptionMessageCodec;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An office calls a shop. Neither accepts connections, as behind NAT, so a hub relays. */
class StockProxyTest {
  private final Vertx cloud = Vertx.vertx();
  private final Vertx shop = Vertx.vertx();
  private final Vertx office = Vertx.vertx();

  @Test
  void aProxyCallsAVerticleBehindNat() {
    Node hub = Fencewire.start(cloud).await();
    Node shopNode = behindNat(shop, hub);
    Node officeNode = behindNat(office, hub);
    assertThatThrownBy(() -> officeNode.network().connect(shopNode.address()).await())
        .isInstanceOf(DialException.class);

    shop.deployVerticle(new StockVerticle()).await();
    EventBusBridge.start(shopNode.network(), options().addInbound("stock")).await();

    EventBusBridge.start(officeNode.network(), options().addOutbound("stock")).await();
    StockService stock = new StockServiceVertxEBProxy(office, "stock");

    assertThat(stock.reserve(3).await()).isEqualTo(2);
    assertThatThrownBy(() -> stock.reserve(3).await())
        .isInstanceOfSatisfying(ServiceException.class, failure -> {
          assertThat(failure.failureCode()).isEqualTo(StockService.SOLD_OUT);
          assertThat(failure.getDebugInfo().getInteger("left")).isEqualTo(2);
        });
  }

  private static EventBusBridgeOptions options() {
    return new EventBusBridgeOptions()
        .addCodec(ServiceException.class, new ServiceExceptionMessageCodec());
  }

  private static Node behindNat(Vertx vertx, Node hub) {
    FencewireOptions options = new FencewireOptions()
        .setBootstrap(hub.address())
        .set("peers.inbound", 0)
        .set("peers.outbound", 1);
    Node node = Fencewire.start(vertx, options).await();
    node.network().connect(hub.address()).await();
    return node;
  }

  @AfterEach
  void stop() {
    Stream.of(office, shop, cloud).forEach(vertx -> vertx.close().await());
  }
}
