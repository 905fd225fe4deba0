import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Preset;
import io.fencewire.api.PeerNetwork;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

/** Handles each order, also those that were placed while it was off. Argument: HUB. */
public class BillOrders {
  public static void main(String[] args) {
    FencewireOptions options = new FencewireOptions()
        .setBootstrap(args[0])
        .setPreset(Preset.DEVICE)
        .setDataDirectory("billing-data");
    Vertx vertx = Vertx.vertx();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> vertx.close().await()));
    PeerNetwork network = Fencewire.start(vertx, options).await().network();
    network
        .read("orders", "billing", order -> {
          System.out.println("billed " + order.body());
          return Future.succeededFuture();
        })
        .await();
  }
}
