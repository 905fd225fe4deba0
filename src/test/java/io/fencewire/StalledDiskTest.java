package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.PeerException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.peer.Failure;
import io.fencewire.storage.file.StorageDirectory;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Neither a node, its request handlers nor the application's workers wait for the disk. */
@Tag("slow")
class StalledDiskTest {
  private static final Buffer BODY = Buffer.buffer("milk");

  /** No event loop takes these monitors. A plain object is a lock that exists for I/O. */
  private static final Set<String> DISK_LOCKS = Set.of(
      "Object",
      "LogEndStore",
      "OffsetFile",
      "ReaderRegistry",
      "SegmentRewriter",
      "SnapshotFile",
      "TableStore");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setWorkerPoolSize(1));
  private final Path folder;
  private volatile CompletableFuture<Boolean> stall = CompletableFuture.completedFuture(true);

  StalledDiskTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @AfterEach
  void stop() {
    stall.complete(true);
    await(vertx.close());
  }

  /** Starts a node that calls back before each operation on its folder. */
  private Node startShop(Consumer<String> before) {
    NodeVerticle verticle = new NodeVerticle(new FencewireOptions()
        .setName("shop")
        .setKeyFile(folder.resolve("node.key").toString())
        .set("peers.addressBook", folder.resolve("book.json").toString())
        .set("storage.directory", folder.resolve("messages").toString())
        .set("server.handshake", "15s"));
    verticle.wrapDisk(disk -> watch(StorageDirectory.class, disk, before));
    String id = await(vertx.deployVerticle(verticle));
    return new Node(vertx, verticle.name(), verticle, id);
  }

  private static <T> T watch(Class<T> type, Object target, Consumer<String> before) {
    return type.cast(Proxy.newProxyInstance(
        type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
          if (method.getDeclaringClass() != Object.class) {
            before.accept(method.getName());
          }
          try {
            Object result = method.invoke(target, args);
            return result instanceof AutoCloseable
                ? watch(method.getReturnType(), result, before)
                : result;
          } catch (InvocationTargetException problem) {
            throw problem.getCause();
          }
        }));
  }

  private PeerNetwork startTill(Node shop) {
    PeerNetwork till = await(
            Fencewire.start(vertx, new FencewireOptions().set("server.handshake", "15s")))
        .network();
    await(till.connect(shop.address()));
    return till;
  }

  @Test
  void requestsAreAnsweredAndAReaderWaitsForItsOffset() {
    Node shop = startShop(operation -> stall.join());
    PeerNetwork network = shop.network();
    PeerNetwork till = startTill(shop);
    await(network.handle("ping", request -> vertx.executeBlocking(request::body, false)));
    for (int i = 0; i < 3; i++) {
      await(network.publish("orders", BODY));
      await(till.publish("orders", BODY, new PublishOptions().setReplicas(shop.identity())));
    }
    List<Buffer> handled = new CopyOnWriteArrayList<>();
    await(network.read("orders", "billing", order -> {
      if (handled.isEmpty()) {
        stall = new CompletableFuture<>();
      }
      handled.add(order.body());
      return Future.succeededFuture();
    }));
    Patience.until(() -> !handled.isEmpty(), () -> "no order has arrived");

    for (int i = 0; i < 30; i++) {
      var _ = network
          .topic("prices" + i, Codec.<String>of(Buffer::buffer, Buffer::toString))
          .latest(Key::of);
      assertThat(await(till.request(shop.identity(), "ping", BODY))).isEqualTo(BODY);
      assertThat(await(network.readers())).hasSize(1);
    }

    assertThat(handled).as("what a crash would repeat").hasSize(1);
    stall.complete(true);
    Patience.until(() -> handled.size() == 6, () -> handled + " are handled");
  }

  @Test
  void noEventLoopUsesAFileOrALockThatIsHeldMeanwhile() throws IOException {
    Set<String> faults = ConcurrentHashMap.newKeySet();
    Path events = folder.resolve("files.jfr");
    try (Recording recording = new Recording()) { // it also sees the files outside the folder
      List.of("jdk.FileRead", "jdk.FileWrite", "jdk.FileForce")
          .forEach(event -> recording.enable(event).withoutThreshold());
      recording.start();
      for (String reader : List.of("billing", "audit")) { // the first outlives a restart
        useEachFile(startShop(operation -> check(operation, faults)), reader);
      }
      FencewireOptions devnet = new FencewireOptions()
          .set("network.protocol", "aleo-devnet")
          .set(
              "network.genesis",
              Files.writeString(folder.resolve("genesis"), "00").toString());
      await(vertx.deployVerticle(context -> Fencewire.start(vertx, devnet).otherwiseEmpty()));
      recording.dump(events);
    }

    assertThat(faults).isEmpty();
    assertThat(RecordingFile.readAllEvents(events).stream()
            .filter(event -> event.hasField("path")
                && String.valueOf(event.getString("path")).startsWith(folder.toString()))
            .map(event -> event.getThread().getJavaName() + " uses " + event.getString("path"))
            .distinct())
        .isNotEmpty()
        .noneMatch(use -> use.startsWith("vert.x-"));
  }

  private static void check(String operation, Set<String> faults) {
    if (Context.isOnVertxThread()) {
      faults.add(operation + " on " + Thread.currentThread().getName());
    }
    long[] self = {Thread.currentThread().threadId()};
    for (MonitorInfo lock : ManagementFactory.getThreadMXBean()
        .getThreadInfo(self, true, false)[0]
        .getLockedMonitors()) {
      if (!DISK_LOCKS.contains(lock.getClassName().replaceAll(".*\\.", ""))) {
        faults.add(operation + " under the lock of " + lock.getLockedStackFrame());
      }
    }
  }

  private void useEachFile(Node shop, String reader) {
    PeerNetwork network = shop.network();
    PeerNetwork till = startTill(shop);
    await(network.read(
        "orders",
        reader,
        new ReaderOptions().setMaxAttempts(1),
        order -> order.number() == 2 ? Future.failedFuture("sold out") : Future.succeededFuture()));
    for (int i = 0; i < 3; i++) {
      await(till.publish("orders", BODY, new PublishOptions().setReplicas(shop.identity())));
    }
    Patience.until(
        () -> !await(network.reader("orders", reader).deadLetters()).isEmpty(),
        () -> "no dead letter");
    await(network.reader("orders", reader).seekToStart());
    await(network.publish("prices", BODY));
    var table = network
        .topic("prices", Codec.<String>of(Buffer::buffer, Buffer::toString))
        .latest(Key::of);
    await(table.complete());
    await(table.close());
    await(await(network.read("prices", "brief", price -> Future.succeededFuture()))
        .cancel());
    await(network.deleteReader("prices", "brief"));
    await(network.purge("prices"));
    await(shop.close());
  }

  /** Reads a backlog from this thread, and stalls the disk at the message with this number. */
  private AtomicLong readUntilStall(
      PeerNetwork network, ReaderOptions options, int backlog, int stallsAt) {
    await(Future.all(IntStream.range(0, backlog)
        .mapToObj(number -> network.publish("orders", BODY))
        .toList()));
    AtomicLong handled = new AtomicLong();
    await(network.read("orders", "billing", options, order -> {
      if (order.number() == stallsAt) {
        stall = new CompletableFuture<>();
      }
      handled.set(order.number());
      return Future.succeededFuture();
    }));
    Patience.until(() -> handled.get() >= stallsAt, () -> handled + " are handled");
    return handled;
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true"})
  void aBusyReaderWritesOnItsThreadUnlessARequestHandlerSharesThat(
      boolean hasHandler, boolean hasVerticle) {
    AtomicBoolean hasWrittenOnLoop = new AtomicBoolean();
    Node shop = startShop(operation -> {
      hasWrittenOnLoop.compareAndSet(false, Context.isOnEventLoopThread());
      stall.join();
    });
    PeerNetwork till = startTill(shop);
    if (hasHandler) {
      await(shop.network().handle("ping", request -> Future.succeededFuture(request.body())));
    }
    if (hasVerticle) {
      await(vertx.deployVerticle(context -> Future.succeededFuture()));
    }
    Context elsewhere = EventLoopRegistry.of(vertx).newInternalContext();

    AtomicLong handled = readUntilStall(shop.network(), new ReaderOptions(), 2_000, 1_500);

    assertThat(hasWrittenOnLoop.get()).isEqualTo(!hasHandler && !hasVerticle);
    Future<Object> reply = Future.future(done -> elsewhere.runOnContext(now -> shop.network()
        .readers()
        .compose(listed -> till.request(shop.identity(), "ping", BODY))
        .onComplete(
            done::complete, problem -> done.complete(((PeerException) problem).failure()))));
    assertThat(await(reply)).isEqualTo(hasHandler ? BODY : Failure.NO_HANDLER);
    assertThat(handled).as("what a crash would repeat is one message").hasValue(1_500);
    stall.complete(true);
    Patience.until(() -> handled.get() == 2_000, () -> handled + " are handled");
  }

  @Test
  void aReaderWithACommitIntervalGoesOnUpToItsLimit() {
    PeerNetwork network = startShop(operation -> stall.join()).network();

    AtomicLong handled = readUntilStall(
        network, new ReaderOptions().setCommitInterval(Duration.ofMillis(5)), 12_000, 1);

    Patience.until(() -> handled.get() >= 10_000, () -> handled + " are handled");
    assertThat(await(network.readers())).hasSize(1);
    assertThat(handled).hasValue(10_000);
    stall.complete(true);
    Patience.until(() -> handled.get() == 12_000, () -> handled + " are handled");
  }

  @Test
  void aReaderWithACommitIntervalWaitsForEachOffsetOnceItsNodeIsClosed() {
    Node shop = startShop(operation -> stall.join());
    await(Future.all(IntStream.range(0, 100)
        .mapToObj(number -> shop.network().publish("orders", BODY))
        .toList()));
    Promise<Void> first = Promise.promise();
    AtomicLong handled = new AtomicLong();
    ReaderOptions options = new ReaderOptions().setCommitInterval(Duration.ofSeconds(1));
    await(shop.network()
        .read(
            "orders",
            "billing",
            options,
            order -> handled.incrementAndGet() == 1 ? first.future() : Future.succeededFuture()));
    Patience.until(() -> handled.get() == 1, () -> "no order has arrived");
    await(shop.close());

    stall = new CompletableFuture<>();
    first.complete();

    Patience.until(() -> stall.getNumberOfDependents() > 0, () -> "no offset is written");
    assertThat(handled).as("what an exit would repeat").hasValue(1);
  }
}
