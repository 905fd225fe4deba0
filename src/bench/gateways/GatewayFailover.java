import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.PublishOptions;
import io.fencewire.peer.PeerId;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The device of a site with two gateways. With arguments, it is the hub or a gateway. See {@code run}. */
public final class GatewayFailover {
  private static final long LIMIT_MILLIS = 15_000;
  private static final int HUB_PORT = 4130;
  private static final Vertx VERTX = Vertx.vertx();

  private record Child(int port, Process process, PeerId identity) {}

  private final String invitation =
      NetworkOwner.create(VERTX, "owner", "site", 2, "127.0.0.1:" + HUB_PORT).await();
  private final Child hub = launch(HUB_PORT);
  private final List<Child> gateways = new ArrayList<>(List.of(launch(4131), launch(4132)));
  private final Node device = Fencewire.start(
          VERTX,
          options("device", invitation)
              .set("listen.port", 0)
              .setPreferGateway(true)
              .set("peers.trusted", JsonArray.of("127.0.0.1:4131", "127.0.0.1:4132")))
      .await();
  private long slowest;

  private GatewayFailover() throws IOException, InterruptedException {}

  public static void main(String[] args) {
    try {
      if (args.length > 0) {
        serve(Integer.parseInt(args[0]), args[1]);
      } else {
        Runtime.getRuntime().halt(new GatewayFailover().measure() <= LIMIT_MILLIS ? 0 : 1);
      }
    } catch (Exception problem) {
      problem.printStackTrace();
      Runtime.getRuntime().halt(2);
    }
  }

  private static FencewireOptions options(String name, String invitation) throws IOException {
    Files.createDirectories(Path.of(name));
    return new FencewireOptions()
        .setKeyFile(name + "/node.key")
        .setInvitation(invitation)
        .set("peers.addressBook", "")
        .set("storage.directory", name + "/messages");
  }

  private static void serve(int port, String invitation) throws IOException {
    FencewireOptions options = options("node" + port, invitation)
        .set("listen.port", port)
        .set("gossip.gateway", port != HUB_PORT);
    Files.writeString(Path.of(port + ".id"), Fencewire.start(VERTX, options).await().identity() + "\n");
  }

  private Child launch(int port) throws IOException, InterruptedException {
    Path identity = Path.of(port + ".id");
    Files.deleteIfExists(identity);
    Process process = new ProcessBuilder(
            "java",
            "-Xmx200m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            "GatewayFailover",
            String.valueOf(port),
            invitation)
        .inheritIO()
        .start();
    while (Files.notExists(identity) || !Files.readString(identity).endsWith("\n")) {
      if (process.waitFor(100, TimeUnit.MILLISECONDS)) {
        throw new IOException("the node at port " + port + " has not started");
      }
    }
    return new Child(port, process, PeerId.parse(Files.readString(identity).strip()));
  }

  /** A stopped process closes no socket, like a machine without power. The device uses the lower identity first. */
  private long measure() throws Exception {
    gateways.sort(Comparator.comparing(Child::identity));
    for (String signal : List.of("KILL", "STOP")) {
      awaitGateways();
      fail(gateways.get(0), signal, "the second gateway");
      fail(gateways.get(1), signal, "the hub");
      for (int i = 0; i < gateways.size(); i++) {
        gateways.get(i).process.destroyForcibly().waitFor();
        gateways.set(i, launch(gateways.get(i).port));
      }
    }
    return slowest;
  }

  /** Waits until the device uses its first gateway. Two failures have lengthened its hold time to 20 s. */
  private void awaitGateways() throws InterruptedException {
    while (!"gateway".equals(uplink().getString("via")) || uplink().getInteger("gateways") < 2) {
      Thread.sleep(200);
    }
    Thread.sleep(25_000);
    publish();
  }

  private void fail(Child gateway, String signal, String next) throws Exception {
    Thread.sleep(5_000);
    long start = System.nanoTime();
    new ProcessBuilder("bash", "-c", "kill -" + signal + " " + gateway.process.pid()).start().waitFor();
    publish();
    long millis = (System.nanoTime() - start) / 1_000_000;
    slowest = Math.max(slowest, millis);
    Thread.sleep(8_000);
    System.out.printf("SIG%s, with %s left: a hub's copy after %d ms; %s%n", signal, next, millis, uplink());
  }

  private void publish() {
    PublishOptions copy = new PublishOptions().setReplicas(hub.identity).setTimeout(Duration.ofMinutes(2));
    device.network().publish("sales", Buffer.buffer("tea"), copy).await();
  }

  private JsonObject uplink() {
    return device.health().await().toJson().getJsonObject("uplink");
  }
}
