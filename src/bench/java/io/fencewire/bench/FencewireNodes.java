package io.fencewire.bench;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.NetworkOwner;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Whole nodes with their defaults, which know only the first one. A verticle starts each node and
 * subscribes. So its handler shares the loop of its sockets, as in {@link RawSockets}.
 */
final class FencewireNodes implements Network {
  private static final int FORMING_SECONDS = 60;
  private static final int PEERS_MIN = 3;

  private final String transport;
  private final int dialled;
  private final boolean onDisk;
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
  private final List<PeerNetwork> nodes = new ArrayList<>();
  private Path keys = Path.of("");
  private boolean isPrivate;
  private String invitation = "";
  private int firstPort;

  /**
   * A network that is not there yet.
   *
   * @param transport {@code plain} or {@code tls}
   * @param dialled how many peers each node dials; as many dial it
   */
  FencewireNodes(String transport, int dialled) {
    this(transport, dialled, false);
  }

  /** The same; on disk, each node keeps its messages in a folder. */
  FencewireNodes(String transport, int dialled, boolean onDisk) {
    this.onDisk = onDisk;
    this.transport = transport;
    this.dialled = dialled;
  }

  /** The nodes share one invitation to a private network, so each batch has a certificate. */
  FencewireNodes invited() {
    isPrivate = true;
    return this;
  }

  @Override
  public void start(int count, Receiver receiver) throws Exception {
    keys = Files.createTempDirectory("fencewire-bench");
    // All before the first node: its own verticles would upset Vert.x's rotation of the loops.
    List<Context> verticles = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      await(vertx.deployVerticle(context -> Future.succeededFuture(verticles.add(context))));
    }
    if (isPrivate) {
      try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        firstPort = free.getLocalPort();
      }
      invitation = await(
          verticles.get(0),
          () -> NetworkOwner.create(
              vertx, keys.resolve("owner").toString(), "bench", "127.0.0.1:" + firstPort));
    }
    String first = null;
    for (int i = 0; i < count; i++) {
      String name = "node-" + i;
      int number = i;
      FencewireOptions options = new FencewireOptions(config(name, keys.resolve(name), first));
      Node node = await(
          verticles.get(i),
          () -> Fencewire.start(vertx, options).map(started -> {
            started
                .network()
                .subscribe("bench")
                .handler(message -> receiver.received(number, message.body().getBytes()));
            return started;
          }));
      first = first == null ? node.address() : first;
      nodes.add(node.network());
    }
    awaitPeers(Math.min(PEERS_MIN, count - 1));
  }

  private JsonObject config(String name, Path key, String first) {
    return new JsonObject()
        .put("node", name)
        .put("key", key.toString())
        .put("network", new JsonObject().put("name", "bench").put("invitation", invitation))
        // The nodes share one heap and one disk.
        .put("cache", JsonObject.of("maxBytes", "8MiB"))
        .put(
            "storage",
            JsonObject.of("directory", onDisk ? key + ".messages" : "", "maxBytes", "256MiB"))
        .put(
            "listen",
            new JsonObject()
                .put("host", "127.0.0.1")
                .put("port", first == null ? firstPort : 0)
                .put("transport", transport))
        .put(
            "peers",
            new JsonObject()
                .put("addressBook", "")
                .put("outbound", dialled)
                .put("bootstrap", first == null ? new JsonArray() : new JsonArray().add(first)));
  }

  private void awaitPeers(int least) throws Exception {
    long until = System.nanoTime() + TimeUnit.SECONDS.toNanos(FORMING_SECONDS);
    for (PeerNetwork node : nodes) {
      while (await(node.peers()).size() < least) {
        if (System.nanoTime() - until > 0) {
          throw new IllegalStateException("no network after " + FORMING_SECONDS + " s");
        }
        TimeUnit.MILLISECONDS.sleep(100);
      }
    }
  }

  @Override
  public void broadcast(int author, byte[] payload) {
    var _ = nodes
        .get(author)
        .publish("bench", Buffer.buffer(payload))
        .onFailure(problem -> System.err.println("not published: " + problem.getMessage()));
  }

  /** Closes this share of all connections; the nodes find others by themselves. */
  void cut(double share) {
    for (PeerNetwork node : nodes) {
      node.peers()
          .onSuccess(peers -> peers.stream()
              .filter(
                  peer -> ThreadLocalRandom.current().nextDouble() < share / 2) // it has two ends
              .forEach(peer -> node.disconnect(peer.connection().token())));
    }
  }

  @Override
  public void stop() throws Exception {
    await(vertx.close());
    try (Stream<Path> files = Files.walk(keys)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static <T> T await(Context verticle, Supplier<Future<T>> call) throws Exception {
    return await(
        Future.<T>future(result -> verticle.runOnContext(turn -> call.get().onComplete(result))));
  }
}
