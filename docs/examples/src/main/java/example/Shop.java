package example;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.Latest;
import io.fencewire.api.MessageRejectedException;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.Topic;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Scanner;

/**
 * Tills that know all prices and take orders, and billing that books them: {@code Shop FOLDER
 * sells|books [ADDRESS]}. The address is that of another shop, or of a hub: {@code java -jar
 * fencewire.jar -conf shop-hub.json}.
 *
 * <p>Type {@code tea=320} to set a price, {@code tea} to order, or an order in JSON. In billing,
 * {@code /dead} lists the orders that it could not book, and {@code /retry} retries them.
 */
public final class Shop {
  /** Stands for a fix in a new version of billing: it also reads a price that is a string. */
  private static final boolean IS_FIXED = Boolean.getBoolean("shop.fixed");

  private Shop() {}

  public static void main(String[] args) {
    FencewireOptions options = new FencewireOptions()
        .setNetwork("shops")
        .setKeyFile(args[0] + ".key")
        .setStorageDirectory(args[0]);
    Vertx vertx = Vertx.vertx();
    try {
      run(Fencewire.start(vertx, options).await(), args);
    } finally {
      vertx.close().await();
    }
  }

  private static void run(Node node, String[] args) {
    PublishOptions safe = new PublishOptions().setCopies(0).setAcceptLoss(false);
    if (args.length > 2) {
      safe.setCopies(1).setReplicas(node.network().connect(args[2]).await().peer());
    }
    System.out.println("Others join with: Shop FOLDER sells " + node.address());

    Topic<JsonObject> prices = node.network().topic("prices", Codec.json());
    Latest<JsonObject> current = prices.latest(price -> Key.of(price.getString("article")));
    current.onChange(change -> show(change.key(), change.value()));
    current.complete().await();

    Topic<JsonObject> orders = node.network().topic("orders", Codec.json());
    ReaderAdmin billing = node.network().reader("orders", "billing");
    if (args[1].equals("books")) {
      Path book = Path.of(args[0] + ".book");
      ReaderOptions how =
          new ReaderOptions().setBackoff(Duration.ofMillis(100), Duration.ofSeconds(1));
      orders.read("billing", how, order -> book(book, order.body())).await();
    }
    System.out.println("open");

    Scanner keyboard = new Scanner(System.in);
    while (keyboard.hasNextLine()) {
      String line = keyboard.nextLine();
      String[] words = line.split("=");
      JsonObject article = new JsonObject().put("article", words[0]);
      if (line.equals("/dead")) {
        billing
            .deadLetters()
            .await()
            .forEach(dead -> System.out.println("dead: " + dead.message().body()));
      } else if (line.equals("/retry")) {
        System.out.println("retrying " + billing.retryAll().await());
      } else if (line.startsWith("{")) {
        orders.publish(new JsonObject(line)).await();
      } else if (words.length == 2) {
        prices.publish(article.put("cents", Integer.parseInt(words[1]))).await();
      } else if (current.get(line) == null) {
        System.out.println("there is no " + line);
      } else {
        orders
            .publish(article.put("cents", current.get(line).getInteger("cents")))
            .await();
      }
    }

    if (safe.getCopies() > 0) {
      node.network().flush(safe).await(); // throws if the other node lacks something
      System.out.println("all is safe at " + args[2]);
    }
  }

  private static void show(String article, JsonObject price) {
    System.out.println(article + " costs " + price.getInteger("cents"));
  }

  /** A wrong order is rejected, and becomes a dead letter. Any other failure is retried. */
  private static Future<Void> book(Path book, JsonObject order) {
    if (IS_FIXED && order.getValue("cents") instanceof String text) {
      order.put("cents", Integer.parseInt(text));
    }
    if (!(order.getValue("cents") instanceof Integer)) {
      throw new MessageRejectedException("cents is no number in " + order);
    }
    try {
      Files.writeString(
          book, order.encode() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      System.out.println("booked " + order.getString("article"));
      return Future.succeededFuture();
    } catch (IOException full) {
      return Future.failedFuture(full);
    }
  }
}
