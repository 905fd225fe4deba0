package io.fencewire;

import static io.fencewire.FileFixture.TOPIC;
import static io.fencewire.FileFixture.assertFetches;
import static io.fencewire.FileFixture.failure;
import static io.fencewire.FileFixture.publish;
import static io.fencewire.FileFixture.storedNames;
import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.FileFetchOptions;
import io.fencewire.api.FilePublishOptions;
import io.fencewire.api.FileReference;
import io.fencewire.api.FileStatus;
import io.fencewire.api.FileTopic;
import io.fencewire.api.FileTransfer;
import io.fencewire.api.FileTransferException.Reason;
import io.fencewire.api.NodeNotRunningException;
import io.fencewire.api.NotReplicatedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishedFile;
import io.fencewire.bus.DownloadActivity;
import io.fencewire.bus.message.BlobMessage;
import io.fencewire.bus.message.FileMessage;
import io.fencewire.peer.MessageId;
import io.fencewire.protocol.identity.Ed25519Identity;
import io.fencewire.protocol.identity.KeyFile;
import io.fencewire.storm.Patience;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.DeliveryContext;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files on a node of two JVMs, beside a JVM that runs no part of it. */
@Tag("cluster")
class ClusteredFileTest {
  private static final String NODE = "studio";
  private static final int SIZE = 1_300_000;

  private static TestCluster cluster;
  private static Vertx a;
  private static Vertx b;
  private static Vertx outside;

  private final List<Runnable> cleanups = new ArrayList<>();

  @TempDir
  Path folder;

  private FileFixture net;

  @BeforeAll
  static void join() {
    cluster = new TestCluster();
    a = cluster.join();
    b = cluster.join();
    outside = cluster.join();
  }

  @AfterAll
  static void leave() {
    cluster.close();
  }

  @BeforeEach
  void createKey() throws IOException {
    KeyFile.make(folder.resolve("key"), Ed25519Identity.KEY_FORM, new SecureRandom());
    net = new FileFixture(folder);
  }

  @AfterEach
  void stop() {
    cleanups.forEach(Runnable::run);
    net.close();
  }

  private FencewireOptions options() {
    return new FencewireOptions()
        .setName(NODE)
        .setListen("127.0.0.1", 0)
        .set("gossip.edge", true)
        .set("gossip.linger", "100ms")
        .setKeyFile(folder.resolve("key").toString());
  }

  private FencewireOptions stored(String directory) {
    return options().setStorageDirectory(folder.resolve(directory).toString());
  }

  private Node start(Vertx vertx, FencewireOptions options) {
    Node node = await(Fencewire.start(vertx, options));
    cleanups.add(() -> await(node.close()));
    return node;
  }

  private static FileTopic files(Vertx vertx) {
    return PeerNetwork.of(vertx, NODE).files(TOPIC);
  }

  /** Drops the messages of a JVM that match. */
  private void drop(Vertx vertx, Predicate<Object> isDropped) {
    Handler<DeliveryContext<Object>> interceptor = delivery -> {
      if (delivery.body() == null || !isDropped.test(delivery.body())) {
        delivery.next();
      }
    };
    vertx.eventBus().addOutboundInterceptor(interceptor);
    cleanups.add(0, () -> vertx.eventBus().removeOutboundInterceptor(interceptor));
  }

  /** A publish that has stored a part, and whose stream stays silent. */
  private FileTransfer<?> halfPublished(Vertx caller, String directory) {
    FileTransfer<?> transfer = files(caller)
        .publish(
            new MemoryStreams.Source(MemoryStreams.content(1, SIZE)).withoutEnd(),
            new FilePublishOptions());
    Patience.until(() -> transfer.progress().bytes() > SIZE / 2, () -> "nothing is stored");
    assertThat(net.onDisk(directory, ".upload")).hasSize(1);
    return transfer;
  }

  private void awaitNoFile(String directory) {
    Patience.until(() -> net.onDisk(directory, ".upload").isEmpty(), () -> "a part is left");
    assertThat(net.onDisk(directory, ".content")).isEmpty();
  }

  @Test
  void aFileOfOneJvmIsServedThroughTheOther() {
    Node first = start(a, stored("a"));
    Node second = start(b, stored("b").set("files.maxBytes", "1MiB"));
    Node hub = net.start(net.stored("hub"), second);

    publish(first, "intro", SIZE);

    assertThat(storedNames(second)).containsExactly("intro");
    await(second.network().flush(new PublishOptions().setReplicas(hub.identity())));
    assertThat(storedNames(hub)).containsExactly("intro");
    assertThat(net.onDisk("b", ".content")).isEmpty();

    await(second.network().purge(TOPIC));
    Patience.until(
        () -> net.onDisk("a", ".content").isEmpty(), () -> "the purge has left the content");
  }

  @Test
  void theOtherJvmTakesACopyAndDeliversItAlone() {
    Node first = start(a, stored("a"));
    Node second = start(b, stored("b"));
    FileReference file = publish(first, "intro", SIZE);
    Patience.until(() -> !net.onDisk("b", ".content").isEmpty(), () -> "it has no copy");
    await(first.close());

    Node hub = net.start(net.stored("hub"), second);
    await(second.network().flush(new PublishOptions().setReplicas(hub.identity())));

    assertFetches(second, file);
    await(second.close());
    assertFetches(hub, file);
  }

  @Test
  void aFlushReportsALossOnlyIfNoRunningJvmHasTheContent() {
    Node first = start(a, stored("a"));
    Node second = start(b, stored("b").set("files.maxBytes", "1MiB"));
    publish(first, "intro", SIZE);
    Patience.until(() -> !net.onDisk("b", ".blob").isEmpty(), () -> "it has no reference");

    assertThat(lostAtFlush(second)).isZero();
    await(first.close());
    Patience.until(() -> lostAtFlush(second) == 1, () -> "no loss is reported");

    start(a, stored("a"));
    Patience.until(() -> lostAtFlush(second) == 0, () -> "the loss stays");
  }

  @Test
  void contentOfAStoppedJvmIsNotGoneUntilItsLossIsAccepted() {
    Node first = start(a, stored("a"));
    Node second = start(b, stored("b"));
    AtomicInteger questions = new AtomicInteger();
    drop(b, body -> body instanceof BlobMessage.SiblingRequest && questions.incrementAndGet() > 1);
    FileReference file = publish(first, "intro", SIZE);
    Patience.until(() -> questions.get() > 1, () -> "it takes no copy");
    await(first.close());
    cleanups.remove(0).run();
    Node viewer = net.start(net.options("viewer"), second);
    Patience.until(() -> lostAtFlush(second) == 1, () -> "no loss is reported");

    assertThat(failure(fetching(viewer, file)))
        .hasMessageContaining("the JVM that has its content does not run");
    assertThat(failure(fetching(second, file)).reason()).isEqualTo(Reason.TIMEOUT);

    await(second.network().flush(new PublishOptions().setAcceptLoss(true)));
    Patience.until(
        () -> failure(fetching(viewer, file)).reason() == Reason.NOT_FOUND,
        () -> "it is still awaited");
  }

  @Test
  void aJvmThatHasBegunNoCopyDoesNotDenyTheFileOfAStoppedOne() {
    Node first = start(a, stored("a"));
    Node second = start(b, stored("b"));
    drop(b, body -> body instanceof BlobMessage.SiblingRequest);
    FileReference file = publish(first, "intro", SIZE);
    Patience.until(() -> !net.onDisk("b", ".blob").isEmpty(), () -> "it has no reference");
    await(first.close());
    cleanups.remove(0).run();
    Node viewer = net.start(net.options("viewer"), second);
    Patience.until(() -> lostAtFlush(second) == 1, () -> "no loss is reported");

    assertThat(failure(fetching(viewer, file)).reason()).isEqualTo(Reason.TIMEOUT);
    assertThat(failure(fetching(second, file)).reason()).isEqualTo(Reason.TIMEOUT);

    await(second.network().flush(new PublishOptions().setAcceptLoss(true)));
    Patience.until(
        () -> failure(fetching(viewer, file)).reason() == Reason.NOT_FOUND,
        () -> "it is still awaited");
  }

  private static FileTransfer<Void> fetching(Node node, FileReference file) {
    return FileFixture.files(node)
        .fetch(
            file,
            new MemoryStreams.Sink(),
            new FileFetchOptions().setTimeout(Duration.ofSeconds(4)));
  }

  private static long lostAtFlush(Node node) {
    return await(node.network()
        .flush(new PublishOptions().setAcceptLoss(false).setTimeout(Duration.ofMillis(200)))
        .map(-1L)
        .otherwise(problem -> ((NotReplicatedException) problem).abandoned()));
  }

  @Test
  void aJvmWithoutGossipStoresItsFileInTheDirectoryOfAnother() {
    Node server = start(a, stored("a").set("components", JsonArray.of("server")));
    FencewireOptions rest =
        stored("b").set("components", JsonArray.of("gossip", "heartbeat", "refresh"));
    Node gossip = start(b, rest);
    FileReference file = publish(server, "intro", SIZE);
    await(server.close());
    await(gossip.close());

    server = start(a, stored("a").set("components", JsonArray.of("server")));
    start(b, rest);

    assertFetches(server, file);
    assertFetches(net.start(net.options("viewer"), server), file);
  }

  @Test
  void aJvmWithoutADirectoryUsesThatOfAnotherAndItsOwnStoreOnlyIfThereIsNone() {
    Node plain = start(a, options());
    assertFetches(plain, publish(plain, "alone", SIZE));
    await(files(outside)
        .publish(new MemoryStreams.Source(new byte[1]), new FilePublishOptions())
        .future());
    assertThat(storedNames(plain)).hasSize(2);
    Node durable = start(b, stored("b"));

    FileReference file = publish(plain, "intro", SIZE);

    assertThat(net.onDisk("b", ".content")).isNotEmpty();
    await(plain.close());
    assertFetches(durable, file);
  }

  @Test
  void aJvmOutsideTheNodeHasEveryOperationAndTheSameErrors() throws IOException {
    assertThatThrownBy(() -> await(files(outside).list()))
        .isInstanceOf(NodeNotRunningException.class);
    Node node = start(a, stored("a").set("files.maxBytes", "4MiB"));
    Node hub = net.start(net.stored("hub"), node);
    FileTopic files = files(outside);
    byte[] content = MemoryStreams.content(3, SIZE);
    Path path = Files.write(folder.resolve("intro"), content);

    FileTransfer<PublishedFile> transfer = files.publish(
        path, FileFixture.copyAt(hub, Duration.ofSeconds(30)).setMetadata(JsonObject.of("v", 2)));

    FileReference file = await(transfer.future()).reference();
    assertThat(transfer.progress().toString()).isEqualTo("copying: 1300000 of 1300000 bytes");
    assertThat(file.metadata()).isEqualTo(JsonObject.of("v", 2));
    assertThat(storedNames(hub)).containsExactly("intro");
    assertThat(await(files.list())).map(FileStatus::copies).containsExactly(1);
    await(files.fetch(file, folder.resolve("got")).future());
    assertThat(Files.mismatch(path, folder.resolve("got"))).isEqualTo(-1);
    MemoryStreams.Sink part = new MemoryStreams.Sink();
    await(files.fetch(file, part, new FileFetchOptions().setRange(SIZE - 3, 9)).future());
    assertThat(part.bytes()).isEqualTo(Arrays.copyOfRange(content, SIZE - 3, SIZE));

    assertThat(failure(files.publish(
                new MemoryStreams.Source(content), new FilePublishOptions().setSize(5 << 20)))
            .reason())
        .isEqualTo(Reason.QUOTA);
    await(hub.close());
    assertThatThrownBy(() -> await(files
            .publish(
                new MemoryStreams.Source(new byte[1]),
                FileFixture.copyAt(hub, Duration.ofMillis(700)))
            .future()))
        .isInstanceOfSatisfying(
            NotReplicatedException.class, few -> assertThat(few.id()).isNotNull());
  }

  @Test
  void jsonCommandsMayReachAnyGateway() {
    start(a, stored("a"));
    start(b, stored("b"));
    JsonFileClient json = new JsonFileClient(outside, NODE);
    byte[] content = MemoryStreams.content(4, SIZE);

    assertThat(Arrays.mismatch(json.download(json.upload(content), 0), content)).isEqualTo(-1);
    assertThat(json.ok("files").getJsonArray("files")).hasSize(1);
    for (int i = 0; i < 8; i++) {
      String file = json.ok("publishFile", "topic", "t" + i, "text", "").getString("id");
      String message = json.ok("publish", "topic", "t" + i, "text", "").getString("id");
      assertThat(MessageId.parse(file).log()).isEqualTo(MessageId.parse(message).log());
    }
  }

  @Test
  void theJvmOfAReaderLearnsThatADownloadElsewhereAdvances() {
    start(a, stored("a").set("components", JsonArray.of("gossip", "heartbeat", "refresh")));
    FileReference file =
        publish(start(b, options().set("components", JsonArray.of("server"))), "intro", SIZE);
    long before = System.nanoTime();
    JsonFileClient json = new JsonFileClient(b, NODE);

    json.ok("startDownload", "topic", TOPIC, "reference", file.toJson());

    Patience.until(
        () -> DownloadActivity.all(b).values().stream()
            .anyMatch(
                activity -> activity.hasAdvanced(file.toJson().toBuffer().getBytes(), before)),
        () -> "its reader would count as stuck");
  }

  @Test
  void aLostRequestOrReplyIsRepeatedAndNothingIsStoredTwice() {
    start(a, stored("a"));
    Set<String> lost = ConcurrentHashMap.newKeySet();
    drop(
        outside,
        body -> body instanceof FileMessage.TransferRequest request
            && request.step() instanceof FileMessage.WriteChunk chunk
            && chunk.offset() > 0
            && lost.add("second chunk"));
    drop(
        a,
        body -> body instanceof FileMessage.TransferState state
            && ((state.phase().equals("STORING") && !lost.isEmpty() && lost.add("its reply"))
                || (state.published() != null && lost.add("result"))
                || (state.chunk().size() > 0 && state.isDone() && lost.add("last chunk"))));
    byte[] content = MemoryStreams.content(5, SIZE);

    FileReference file = await(files(outside)
            .publish(new MemoryStreams.Source(content), new FilePublishOptions())
            .future())
        .reference();
    MemoryStreams.Sink sink = new MemoryStreams.Sink();
    await(files(outside).fetch(file, sink, new FileFetchOptions()).future());

    assertThat(lost).hasSize(4);
    assertThat(Arrays.mismatch(sink.bytes(), content)).isEqualTo(-1);
    assertThat(new JsonFileClient(a, NODE).ok("replay", "topic", TOPIC).getJsonArray("messages"))
        .hasSize(1);
  }

  @Test
  void aCallerIsToldWhenTheStoreStopsAndACancelledPublishLeavesNothing() {
    Node node = start(a, stored("a"));
    FileTransfer<?> cancelled = halfPublished(outside, "a");
    cancelled.cancel();
    assertThat(failure(cancelled).reason()).isEqualTo(Reason.CANCELLED);
    awaitNoFile("a");

    FileTransfer<?> transfer = halfPublished(outside, "a");
    await(node.close());

    assertThat(failure(transfer).reason()).isEqualTo(Reason.CANCELLED);
    awaitNoFile("a");
  }

  @Test
  void aSilentStoreFailsItsCallersAndNoTemporaryStoreTakesItsPlace() {
    start(a, stored("a"));
    start(b, options());
    FileTransfer<?> running = halfPublished(outside, "a");

    drop(a, body -> body instanceof FileMessage);

    FileTransfer<?> next =
        files(b).publish(new MemoryStreams.Source(new byte[1]), new FilePublishOptions());
    assertThat(await(next.future().<Object>map(file -> file).otherwise(Throwable::getMessage)))
        .asString()
        .contains("has not answered");
    assertThat(failure(running).reason()).isEqualTo(Reason.TIMEOUT);
    awaitNoFile("a");
  }

  @Test
  void theUploadOfACallerThatHasDiedIsDeleted() {
    start(a, stored("a"));
    Vertx caller = cluster.join();
    halfPublished(caller, "a");
    caller.eventBus().addOutboundInterceptor(lost -> {});

    await(cluster.leave(caller));

    awaitNoFile("a");
  }
}
