import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.Preset;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PublishOptions;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;

/** Publishes orders, and waits until the hub has them on disk. Arguments: HUB [ITEM]... */
public class PlaceOrders {
  public static void main(String[] args) {
    FencewireOptions options = new FencewireOptions()
        .setBootstrap(args[0])
        .setPreset(Preset.DEVICE)
        .setDataDirectory("shop-data");
    Vertx vertx = Vertx.vertx();
    int exitCode = 0;
    try {
      Node node = Fencewire.start(vertx, options).await();
      for (String item : List.of(args).subList(1, args.length)) {
        node.network().publish("orders", Buffer.buffer(item)).await();
        System.out.println("placed " + item);
      }
      node.network()
          .flush(new PublishOptions().setTimeout(Duration.ofSeconds(10)))
          .await();
      System.out.println("all orders have a copy");
    } catch (NotReplicatedException late) {
      System.out.println("orders without a copy: " + late.missing());
      exitCode = 1;
    } finally {
      vertx.close().await();
    }
    System.exit(exitCode);
  }
}
