package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.Topic;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.peer.Judgement;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Code outside a verticle blocks, in a Vert.x with one event loop. The node must go on, and close. */
@Tag("slow")
class BlockingHandlerTest {
  private static final Buffer BODY = Buffer.buffer("milk");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final Vertx elsewhere = Vertx.vertx();
  private final Promise<Void> blocked = Promise.promise();
  private final CompletableFuture<Boolean> released = new CompletableFuture<>();
  private final FencewireOptions options;

  enum Callback {
    SUBSCRIBER,
    READER,
    REQUEST_HANDLER,
    STREAM_HANDLER,
    VALIDATOR,
    TABLE_LISTENER,
    TABLE_RULE,
    EVENT_LISTENER,
    STATUS_LISTENER,
    PUBLISHED,
    CANCELLED,
    TABLE_CLOSED,
    STARTED,
    DISCOVERY
  }

  BlockingHandlerTest(@TempDir Path folder) {
    options = patient()
        .setName("shop")
        .set("storage.directory", folder.toString())
        .set("server.loops", 2)
        .set("work.drain", "100ms");
  }

  private static FencewireOptions patient() {
    return new FencewireOptions().set("server.handshake", "15s");
  }

  @AfterEach
  void stop() {
    released.complete(true);
    await(Future.join(vertx.close(), elsewhere.close()));
  }

  private <T> T block(T result) {
    blocked.tryComplete();
    released.join();
    return result;
  }

  private Node startFromVerticle() {
    Promise<Node> node = Promise.promise();
    await(vertx.deployVerticle(context -> Fencewire.start(vertx, options).andThen(node)));
    return node.future().result();
  }

  @ParameterizedTest
  @EnumSource
  void aNodeFromAPlainThreadGoesOn(Callback kind) {
    blockAndCheck(await(Fencewire.start(vertx, options)), kind);
  }

  @ParameterizedTest
  @EnumSource
  void aNodeFromAVerticleGoesOn(Callback kind) {
    blockAndCheck(startFromVerticle(), kind);
  }

  @Test
  void aVerticlesNodeAvoidsTheLoopOfAnEarlierHandler() {
    PeerNetwork.of(vertx, "shop").subscribe("orders").handler(this::block);
    Node shop = startFromVerticle();
    Patience.until(
        () ->
            shop.network().publish("orders", BODY).failed() || blocked.future().isComplete(),
        () -> "no order has arrived");

    assertStoresACopy(shop, await(Fencewire.start(elsewhere, patient())));
  }

  @Test
  void anotherThreadStillPublishes() {
    Node shop = await(Fencewire.start(vertx, options));
    Node till = await(Fencewire.start(elsewhere, patient()));
    await(till.network().connect(shop.address()));
    Promise<Buffer> arrived = Promise.promise();
    till.network().replay("prices").handler(price -> arrived.complete(price.body()));
    shop.network().onSyncStatus(this::block);
    await(blocked.future());

    shop.network().publish("prices", BODY).onFailure(arrived::tryFail);

    assertThat(await(arrived.future())).isEqualTo(BODY);
  }

  @Test
  void anOnDemandServerStarts() {
    Node hub = await(Fencewire.start(elsewhere, patient()));
    Node shop = await(Fencewire.start(vertx, patient().set("peers.inbound", 0)));
    Node till = await(Fencewire.start(elsewhere, patient().set("peers.inbound", 0)));
    await(shop.network().connect(hub.address()));
    await(till.network().connect(hub.address()));
    shop.network().onSyncStatus(this::block);
    await(blocked.future());

    Future<Buffer> reply =
        till.network().request(shop.identity(), "unknown", BODY, Duration.ofSeconds(15));

    await(reply.otherwiseEmpty());
    assertThat(reply.cause()).hasMessageContaining("has no handler");
  }

  @ParameterizedTest
  @EnumSource(names = {"SUBSCRIBER", "READER", "REQUEST_HANDLER", "VALIDATOR", "TABLE_LISTENER"})
  void aNodeCloses(Callback kind) {
    Node shop = await(Fencewire.start(vertx, options));
    blockAndCheck(shop, kind);

    await(shop.close());

    await(Fencewire.start(elsewhere, options)); // its folder is free
  }

  private void blockAndCheck(Node shop, Callback kind) {
    Node till = await(Fencewire.start(elsewhere, patient()));
    var registered = OwnThread.run(() -> register(shop.network(), kind));
    // The listener of a future that is complete already blocks the registering thread.
    await(Future.any(Future.fromCompletionStage(registered), blocked.future()));
    await(till.network().connect(shop.address()));
    elsewhere.setPeriodic(1, 100, timer -> {
      if (!blocked.future().isComplete()) { // none of them need succeed
        var _ = Future.join(
            till.network().publish("orders", BODY),
            till.network().request(shop.identity(), "orders", BODY),
            till.network().openStream(shop.identity(), "orders"));
      }
    });
    assertStoresACopy(shop, till);
  }

  private void assertStoresACopy(Node shop, Node till) {
    await(blocked.future());
    NodeBus bus = new NodeBus(vertx, shop.name());
    bus.tell(bus.addresses().history(bus.jvm()), new AskStats()); // a scrape looks at the tables
    await(till.network().connect(shop.address()));
    await(till.network().publish("stock", BODY, new PublishOptions().setReplicas(shop.identity())));
  }

  private void register(PeerNetwork network, Callback kind) {
    Topic<String> orders =
        network.topic("orders", Codec.<String>of(Buffer::buffer, Buffer::toString));
    Object _ = switch (kind) {
      case SUBSCRIBER -> orders.subscribe().handler(this::block);
      case READER -> orders.read("billing", order -> block(Future.succeededFuture()));
      case REQUEST_HANDLER ->
        network.handle("orders", order -> block(Future.succeededFuture(BODY)));
      case STREAM_HANDLER -> network.onStream("orders", this::block);
      case VALIDATOR -> orders.validate(order -> block(Future.succeededFuture(Judgement.ACCEPT)));
      case TABLE_LISTENER -> orders.latest(Key::of).onChange(this::block);
      case TABLE_RULE ->
        orders.publish("milk").map(id -> orders.latest("last", Key::of, (_, _) -> block(0)));
      case EVENT_LISTENER -> network.onEvent(this::block);
      case STATUS_LISTENER -> network.onSyncStatus(this::block);
      case PUBLISHED -> orders.publish("tea").onComplete(this::block);
      case CANCELLED ->
        await(orders.read("billing", order -> Future.succeededFuture()))
            .cancel()
            .onComplete(this::block);
      case TABLE_CLOSED -> orders.latest(Key::of).close().onComplete(this::block);
      case STARTED -> Fencewire.start(vertx).onComplete(this::block);
      case DISCOVERY ->
        Fencewire.start(
            vertx, patient().setDiscovery(() -> block(Future.succeededFuture(List.of()))));
    };
  }
}
