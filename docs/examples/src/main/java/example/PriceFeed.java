package example;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;

/**
 * A price feed. {@code PriceFeed PORT} publishes, {@code PriceFeed ADDRESS…} shows all
 * that its peers still have, and then what is new. Kill any of them, and start it again: nothing that
 * the others have is lost.
 */
public final class PriceFeed {
  private PriceFeed() {}

  public static void main(String[] args) {
    if (args[0].contains(":")) {
      show(args);
    } else {
      publish(Integer.parseInt(args[0]));
    }
  }

  private static void publish(int port) {
    Vertx vertx = Vertx.vertx();
    FencewireOptions options =
        new FencewireOptions().setListen("127.0.0.1", port).setKeyFile("feed.key");
    Node node = Fencewire.start(vertx, options).await();
    System.out.println("publishing at " + node.address());
    vertx.setPeriodic(
        100,
        tick -> node.network()
            .publish("prices", Buffer.buffer("EUR " + System.currentTimeMillis() % 1_000))
            .onSuccess(id -> System.out.println("published " + id.number())));
  }

  private static void show(String... addresses) {
    Node node = Fencewire.start(Vertx.vertx(), new FencewireOptions().setBootstrap(addresses))
        .await();
    node.network()
        .replay("prices")
        .gapHandler(gap -> System.out.println("missed " + gap.from() + " to " + gap.to()))
        .handler(price -> System.out.println(price.number() + ": " + price.body()));
  }
}
