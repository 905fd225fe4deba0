package io.fencewire.app.cli;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ServerClient;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Lease;
import io.fencewire.peer.Outcome;
import io.fencewire.peer.PeerEvent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The steps of the demo. Each prints its line after it has checked or measured it. The methods block. */
final class DemoScenario {
  private static final String TOPIC = "orders";
  private static final int EARLY_ORDERS = 100;
  private static final int LATE_ORDERS = 1_000;
  private static final long WARM_UP_MILLIS = 1_500;
  private static final int TIMED_REQUESTS = 200;
  private static final long STEP_SECONDS = 30;

  private final Vertx vertx;
  private final Path directory;
  private final Consumer<String> out;
  private final List<Integer> handled = new CopyOnWriteArrayList<>();

  DemoScenario(Vertx vertx, Path directory, Consumer<String> out) {
    this.vertx = vertx;
    this.directory = directory;
    this.out = out;
  }

  /** Throws at the first claim that does not hold. */
  void run() throws IOException {
    Node hub = start(persistent("hub")
        .set("gossip.retention", JsonArray.of(JsonObject.of("topic", TOPIC, "keep", "64MiB"))));
    Node shop = start(new FencewireOptions().set("peers.inbound", 0));
    Node billing = start(persistent("billing"));
    connect(billing, hub);
    ConnectionToken token = connect(shop, hub);
    print("Three nodes run here, over TLS: a hub, billing, and a shop that can't be dialled.");
    print("");
    showFence(shop, hub, token);
    showOrders(shop, hub, billing);
    showLatency(hub, shop);
  }

  private void showFence(Node shop, Node hub, ConnectionToken old) throws IOException {
    Promise<Void> closed = Promise.promise();
    hub.network().onEvent(event -> {
      if (event instanceof PeerEvent.Disconnected over
          && over.connection().peer().equals(shop.identity())) {
        closed.tryComplete();
      }
    });
    await("closing a connection", shop.network().disconnect(old).compose(sent -> closed.future()));
    ConnectionToken current = connect(shop, hub);
    print(
        "fence    The shop's connection %d to the hub is replaced by connection %d.",
        old.sequence(), current.sequence());
    Outcome late = send(shop, old);
    Outcome fresh = send(shop, current);
    checkFence(late, fresh);
    print(
        "         A late send for connection %d is refused (%s). One for %d is written.",
        old.sequence(), late, current.sequence());
  }

  static void checkFence(Outcome late, Outcome fresh) throws IOException {
    if ((late != Outcome.STALE && late != Outcome.CLOSING) || fresh != Outcome.WRITTEN) {
      throw new IOException("the late send was " + late + ", and the current one " + fresh);
    }
  }

  /** Sends a ping as the heartbeat does. The owner of the socket checks the token. */
  private Outcome send(Node node, ConnectionToken token) throws IOException {
    ServerClient client = new ServerClient(new NodeBus(vertx, node.name()), System::nanoTime);
    if (await("finding the server", client.inspect(token.serverId())).snapshot() == null) {
      throw new IOException("the server of connection " + token + " does not answer");
    }
    return await("a send", client.ping(token, Lease.NONE, token.sequence())).outcome();
  }

  private void showOrders(Node shop, Node hub, Node billing) throws IOException {
    int all = EARLY_ORDERS + LATE_ORDERS;
    publish(shop, hub, 1, EARLY_ORDERS);
    readUntil(billing, EARLY_ORDERS);
    await("stopping billing", billing.close());
    int before = handled.size();
    print("orders   Billing handles %,d orders. Then its node stops.", before);

    long start = System.nanoTime();
    publish(shop, hub, EARLY_ORDERS + 1, all);
    print(
        "         The shop publishes %,d more. The hub has them on disk after %,.0f ms.",
        LATE_ORDERS, millisSince(start));

    start = System.nanoTime();
    Node returned = start(persistent("billing"));
    connect(returned, hub);
    readUntil(returned, all);
    double millis = millisSince(start);
    await("stopping billing", returned.close());
    checkOrders(handled, all);
    print(
        "         Billing restarts, and has %,d of %,d after %,.0f ms: in order, none twice.",
        handled.size() - before, LATE_ORDERS, millis);
  }

  static void checkOrders(List<Integer> handled, int count) throws IOException {
    if (!handled.equals(IntStream.rangeClosed(1, count).boxed().toList())) {
      throw new IOException("billing did not get orders 1 to " + count
          + " once and in order; it got " + handled.size());
    }
  }

  private void publish(Node shop, Node hub, int first, int last) throws IOException {
    await(
        "publishing",
        Future.all(IntStream.rangeClosed(first, last)
            .mapToObj(number -> shop.network().publish(TOPIC, Buffer.buffer().appendInt(number)))
            .toList()));
    await(
        "waiting for the hub's copy",
        shop.network().flush(new PublishOptions().setReplicas(hub.identity())));
  }

  private void readUntil(Node billing, int last) throws IOException {
    Promise<Void> done = Promise.promise();
    PeerNetwork.Subscription reader =
        await("starting the reader", billing.network().read(TOPIC, "billing", order -> {
          handled.add(order.body().getInt(0));
          if (order.body().getInt(0) == last) {
            vertx.runOnContext(acknowledged -> done.tryComplete());
          }
          return Future.succeededFuture();
        }));
    await("waiting for order " + last, done.future());
    await("stopping the reader", reader.cancel());
  }

  private void showLatency(Node hub, Node shop) throws IOException {
    await(
        "adding a handler",
        shop.network().handle("echo", request -> Future.succeededFuture(request.body())));
    long start = System.nanoTime();
    while (millisSince(start) < WARM_UP_MILLIS) {
      timeRequest(hub, shop);
    }
    double[] millis = new double[TIMED_REQUESTS];
    for (int i = 0; i < millis.length; i++) {
      millis[i] = timeRequest(hub, shop);
    }
    Arrays.sort(millis);
    print(
        "latency  A request from the hub to the shop takes %.2f ms (median of %d, after a warm-up).",
        millis[TIMED_REQUESTS / 2], TIMED_REQUESTS);
  }

  private static double timeRequest(Node from, Node to) throws IOException {
    long start = System.nanoTime();
    Buffer body = Buffer.buffer().appendLong(start);
    if (!await("a request", from.network().request(to.identity(), "echo", body)).equals(body)) {
      throw new IOException("a request got a wrong reply");
    }
    return millisSince(start);
  }

  private FencewireOptions persistent(String name) {
    return new FencewireOptions()
        .setKeyFile(directory.resolve(name + ".key").toString())
        .setStorageDirectory(directory.resolve(name).toString());
  }

  /** Only the steps dial, so that each connection is the one that they name. */
  private Node start(FencewireOptions options) throws IOException {
    return await(
        "starting a node",
        Fencewire.start(
            vertx,
            options
                .set("listen.transport", "tls")
                .set("peers.outbound", 0)
                .set("server.handshake", TemporaryNode.HANDSHAKE_MAX.toString())));
  }

  private ConnectionToken connect(Node from, Node to) throws IOException {
    return await("connecting", from.network().connect(to.address())).token();
  }

  private static <T> T await(String step, Future<T> result) throws IOException {
    try {
      return result.await(STEP_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException late) {
      throw new IOException(step + " took more than " + STEP_SECONDS + " s", late);
    } catch (RuntimeException problem) {
      throw new IOException(step + ": " + problem.getMessage(), problem);
    }
  }

  private static double millisSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e6;
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is no dependency
  private void print(String format, Object... values) {
    out.accept(String.format(Locale.ROOT, format, values));
  }
}
