package io.fencewire;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.RetentionFullException;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A till, a hub and a reader in three processes. The reader is off while the hub overflows. */
@Tag("slow")
public class StoppedReaderTest {
  private static final int KEEP = 1 << 20;
  private static final Buffer ORDER = Buffer.buffer(new byte[16 << 10]);

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final List<Jvm> jvms = new ArrayList<>();

  /** A node that says where it listens. The office also says what its reader gets. */
  public static final class ShopNode extends VerticleBase {
    @Override
    public Future<?> start() {
      return Fencewire.start(vertx, new FencewireOptions(config())).compose(node -> {
        System.out.println("address " + node.address());
        return !node.name().equals("office")
            ? Future.succeededFuture()
            : node.network()
                .read(
                    "orders",
                    "billing",
                    new ReaderOptions().setGapHandler(gap -> System.out.println("got " + gap)),
                    order -> {
                      System.out.println("got " + order.id());
                      return Future.succeededFuture();
                    });
      });
    }
  }

  @AfterEach
  void stop() {
    jvms.forEach(Jvm::close);
    await(vertx.close());
  }

  @Test
  void itGetsEveryPublishedMessageAfterTenTimesTheCapacityWasOffered() throws IOException {
    Node keyed = await(Fencewire.start(vertx, options("office")));
    await(keyed.close());
    FencewireOptions ofHub =
        options("hub", JsonObject.of("name", "billing", "node", keyed.identity().toString()));
    Jvm hub = start(ofHub);
    String address = hub.await("address ");
    Jvm office = start(options("office").setBootstrap(address));
    PeerNetwork till = await(Fencewire.start(vertx, options("till"))).network();
    await(till.connect(address));
    String first = await(till.publish("orders", ORDER, new PublishOptions())).toString();
    assertThat(office.await("got ")).isEqualTo(first);
    office.kill();

    List<String> published = new ArrayList<>();
    for (int i = 0; i < 10 * KEEP / ORDER.length(); i++) {
      // Half of the hub is filled with copies, so the till has space again, and frees those.
      await((i < 32
              ? till.publish("orders", ORDER, new PublishOptions())
              : till.publish("orders", ORDER))
          .map(id -> published.add(id.toString()))
          .recover(problem -> problem instanceof RetentionFullException
              ? Future.succeededFuture(false)
              : Future.failedFuture(problem)));
    }
    assertThat(published.size() * ORDER.length()).isBetween(KEEP, 2 * KEEP);
    hub.kill();
    hub.exitCode(30);
    try (Stream<Path> files = Files.list(folder.resolve("hub"))) {
      assertThat(files.mapToLong(file -> file.toFile().length()).sum()).isLessThan(KEEP);
    }

    address = start(ofHub).await("address ");
    await(till.connect(address));
    office = start(options("office").setBootstrap(address));
    for (String id : published) {
      String next = office.await("got ");
      assertThat(next.equals(first) ? office.await("got ") : next).isEqualTo(id);
    }
    await(till.flush());
    String last = await(till.publish("orders", ORDER)).toString();
    assertThat(office.await("got ")).as("no refused message came between").isEqualTo(last);
  }

  private FencewireOptions options(String name, JsonObject... readers) {
    JsonObject rule = JsonObject.of(
        "topic",
        "orders",
        "keep",
        KEEP,
        "whenFull",
        "refuse",
        "readers",
        new JsonArray(List.of(readers)));
    return new FencewireOptions()
        .setName(name)
        .setListen("127.0.0.1", 0)
        .setKeyFile(folder.resolve(name + ".key").toString())
        .setStorageDirectory(folder.resolve(name).toString())
        .set("cache.maxBytes", "1MiB")
        .set("gossip.retention", JsonArray.of(rule));
  }

  private Jvm start(FencewireOptions options) throws IOException {
    Jvm jvm =
        Jvm.start(List.of(), ShopNode.class.getName(), "-conf", options.toJson().encode());
    jvms.add(jvm);
    return jvm;
  }
}
