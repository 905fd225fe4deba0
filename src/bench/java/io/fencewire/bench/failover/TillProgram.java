package io.fencewire.bench.failover;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PublishOptions;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;

/** A device that publishes orders, and prints the id and the copies of each: {@code TillProgram CONFIG_FILE TOPIC}. */
public final class TillProgram {
  private static final long INTERVAL_MILLIS = 100;

  private TillProgram() {}

  public static void main(String[] args) throws IOException {
    Vertx vertx = Vertx.vertx();
    Node node = Fencewire.start(
            vertx, new FencewireOptions(new JsonObject(Files.readString(Path.of(args[0])))))
        .await();
    System.out.println("identity " + node.identity());
    PublishOptions copies = new PublishOptions()
        .setReplicaRole("hub")
        .setCopies(2)
        .setMinCopies(1)
        .setTimeout(Duration.ofMinutes(2));
    Random random = new Random();
    vertx.setPeriodic(INTERVAL_MILLIS, timer -> {
      JsonObject order = JsonObject.of(
          "account", "account " + random.nextInt(20), "cents", 1 + random.nextInt(5_000));
      long publishedAt = System.currentTimeMillis();
      node.network()
          .publishAndCount(args[1], order.toBuffer(), copies)
          .onComplete(
              result -> System.out.println(
                  "stored " + result.id() + " " + result.copies() + " " + publishedAt),
              problem -> System.out.println("failed " + problem));
    });
  }
}
