package example;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.Codec;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileTopic;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Rolls firmware out to a site, to one device first. The others fetch it only after that one has
 * installed it, and get it from the site's gateway, so it crosses the uplink once.
 * {@code Rollout FILE FOLDER} runs a backend, a hub, a gateway and three devices.
 */
public final class Rollout {
  private static final String FIRMWARE = "firmware";

  private Rollout() {}

  /** The backend. When this completes, the hub has the firmware, and the backend may stop. */
  static Future<?> release(
      PeerNetwork backend, Path file, String version, PeerId first, PeerId hub) {
    FilePublishOptions options = new FilePublishOptions()
        .setMetadata(JsonObject.of("version", version, "first", first.toString()))
        .setCopies(new PublishOptions().setReplicas(hub));
    return backend.files(FIRMWARE).publish(file, options).future();
  }

  /** A device. Its readers are durable, so it continues after a restart, and may install twice. */
  static final class Updater {
    private final Node node;
    private final FileTopic firmware;
    private final Path target;
    private final Function<Path, Future<Void>> installer;

    Updater(Node node, Path target, Function<Path, Future<Void>> installer) {
      this.node = node;
      this.firmware = node.network().files(FIRMWARE);
      this.target = target;
      this.installer = installer;
    }

    Future<?> start() {
      return Future.all(
          firmware.references().read("updater", this::onRelease),
          reports(node).read("updater", this::onReport));
    }

    private Future<Void> onRelease(Message<FileReference> release) {
      return goesFirst(node.identity(), release.body())
          ? update(release.body())
          : Future.succeededFuture();
    }

    /** A report repeats the reference, so a device need not remember the releases. */
    private Future<Void> onReport(Message<JsonObject> report) {
      FileReference file = FileReference.fromJson(report.body().getJsonObject("file"));
      boolean isProven = goesFirst(report.author(), file) && report.body().getBoolean("installed");
      return isProven && !goesFirst(node.identity(), file)
          ? update(file)
          : Future.succeededFuture();
    }

    /** The reader retries a failed fetch, which then resumes. A failed installation is reported. */
    private Future<Void> update(FileReference file) {
      return firmware
          .fetch(file, target)
          .future()
          .compose(fetched -> installer.apply(target).map(true).otherwise(false))
          .compose(installed ->
              reports(node).publish(JsonObject.of("file", file.toJson(), "installed", installed)))
          .mapEmpty();
    }

    private static boolean goesFirst(PeerId device, FileReference file) {
      return device.toString().equals(file.metadata().getString("first"));
    }
  }

  /** In a real fleet, a private network's roles say who may publish firmware and reports. */
  static Topic<JsonObject> reports(Node node) {
    return node.network().topic("firmware.reports", Codec.json());
  }

  /** The nodes, on loopback. The gateway has the site's only connection to the hub. */
  record Fleet(Node hub, Node backend, Node gateway, List<Node> devices) {
    static Fleet start(Vertx vertx, Path folder) {
      Node hub = Fencewire.start(vertx, options(folder, "hub")).await();
      Node backend = join(vertx, options(folder, "backend").set("gossip.edge", true), hub);
      Node gateway = join(vertx, options(folder, "gateway").set("gossip.gateway", true), hub);
      List<Node> devices = new ArrayList<>();
      for (String name : List.of("charger-1", "charger-2", "charger-3")) {
        devices.add(join(
            vertx, options(folder, name).setPreferGateway(true).set("peers.outbound", 0), gateway));
      }
      return new Fleet(hub, backend, gateway, devices);
    }

    private static FencewireOptions options(Path folder, String name) {
      return new FencewireOptions()
          .setName(name)
          .setKeyFile(folder.resolve(name + ".key").toString())
          .setStorageDirectory(folder.resolve(name).toString());
    }

    private static Node join(Vertx vertx, FencewireOptions options, Node upstream) {
      return Fencewire.start(vertx, options.set("peers.trusted", List.of(upstream.address())))
          .await();
    }
  }

  public static void main(String[] args) {
    Path folder = Path.of(args[1]);
    Vertx vertx = Vertx.vertx();
    try {
      vertx.fileSystem().mkdirs(folder.toString()).await();
      Fleet fleet = Fleet.start(vertx, folder);
      List<Future<Void>> installations = new ArrayList<>();
      for (Node device : fleet.devices()) {
        Promise<Void> installed = Promise.promise();
        installations.add(installed.future());
        Function<Path, Future<Void>> installer = file -> {
          System.out.println(device.name() + " installs " + file);
          installed.tryComplete();
          return Future.succeededFuture();
        };
        new Updater(device, folder.resolve(device.name() + ".bin"), installer)
            .start()
            .await();
      }
      PeerId first = fleet.devices().get(0).identity();
      release(
              fleet.backend().network(),
              Path.of(args[0]),
              "2.1",
              first,
              fleet.hub().identity())
          .await();
      Future.all(installations).await();
    } finally {
      vertx.close().await();
    }
  }
}
