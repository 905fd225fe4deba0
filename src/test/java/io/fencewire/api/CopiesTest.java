package io.fencewire.api;

import static io.fencewire.Ear.await;
import static io.fencewire.Ear.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.throwable;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.RoleAnswer.RoleStats;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.Role;
import io.fencewire.storm.Patience;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Publishes, flushes and closes of real nodes that wait for other nodes. */
@Tag("slow")
class CopiesTest {
  private static final Duration SHORT = Duration.ofMillis(1_500);
  private static final Buffer ORDER = Buffer.buffer("order");

  @TempDir
  private Path folder;

  private final Vertx vertx = Vertx.vertx();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final ch.qos.logback.classic.Logger logger =
      (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.fencewire");

  @BeforeEach
  void recordLog() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
    await(vertx.close());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAcknowledgedMessageIsInTheReplicasFiles(boolean hasFolder) throws IOException {
    Node hub = using(start("hub"));
    Node till = connect(hasFolder ? start("till") : startInMemory(), hub);
    for (int i = 0; i < 20; i++) {
      await(till.network()
          .publish("orders", Buffer.buffer("order " + i + "."), new PublishOptions()));
      assertThat(segments("hub")).contains("order " + i + ".");
    }
  }

  @Test
  void aTimeoutSaysHowManyCopiesExistAndReplicationGoesOn() {
    Node till = connect(start("till"), using(start("hub")));
    await(till.network().publish("orders", ORDER, new PublishOptions()));
    PublishOptions two = new PublishOptions().setCopies(2);
    NotReplicatedException few =
        notReplicated(till.network().publish("orders", ORDER, two.setTimeout(SHORT)));
    assertThat(few.copies()).isEqualTo(1);
    assertThat(Objects.requireNonNull(few.id()).number()).isEqualTo(2);
    assertThat(few).hasMessageContaining("has 1 of 2 copies");
    assertThat(notReplicated(till.network().flush(two)).missing()).isEqualTo(2);

    connect(using(start("second")), till);
    await(till.network().flush(new PublishOptions().setCopies(2)));
  }

  @Test
  void aNodeThatDoesNotUseTheTopicCountsOnlyIfItIsNamed() {
    Node bystander = start("bystander");
    Node till = connect(start("till"), bystander);
    await(till.network()
        .publish("orders", ORDER, new PublishOptions().setReplicas(bystander.identity())));
    NotReplicatedException few =
        notReplicated(till.network().flush(new PublishOptions().setTimeout(SHORT)));
    assertThat(few.copies()).isZero();
    assertThat(few)
        .hasMessageContaining("neither uses 'orders' nor has retention")
        .hasMessageContaining("gossip.retention");
    using(bystander);
    await(till.network().flush());
  }

  @Test
  void onlyNamedNodesCountAndOneWithoutAFolderNeverDoes() {
    Node memory = using(startInMemory());
    Node till = connect(connect(start("till"), using(start("hub"))), memory);
    PublishOptions options = new PublishOptions().setReplicas(memory.identity()).setTimeout(SHORT);
    assertThat(notReplicated(till.network().publish("orders", ORDER, options)))
        .hasMessageContaining("it has no storage.directory");
  }

  @Test
  void aReplicaThatIsNoPeerAcknowledges() {
    Node relay = startInMemory();
    connect(using(start("hub", "peers.outbound", 0)), relay);
    Node till = connect(start("till", "peers.outbound", 0), relay);
    await(till.network().publish("orders", ORDER, new PublishOptions()));
  }

  @Test
  void aFlushCoversOpenPublishesAndNeverAHole() {
    Node hub = using(start("hub"));
    await(hub.network()
        .validate(
            "orders",
            message -> Future.succeededFuture(
                message.body().equals(ORDER) ? Judgement.ACCEPT : Judgement.IGNORE)));
    Node till = connect(start("till"), hub);
    await(till.network().publish("orders", ORDER));
    await(till.network().publish("orders", Buffer.buffer("bad")));
    await(till.network().publish("orders", ORDER, new PublishOptions()));
    NotReplicatedException few =
        notReplicated(till.network().flush(new PublishOptions().setTimeout(SHORT)));
    assertThat(List.of(few.missing(), few.abandoned())).containsExactly(1L, 1L);
    assertThat(few).hasMessageContaining("messages 2 of 'orders'");

    await(hub.close());
    Future<MessageId> open = till.network().publish("orders", ORDER);
    few =
        notReplicated(till.network().flush(new PublishOptions().setTimeout(Duration.ofMillis(1))));
    assertThat(List.of(few.missing(), few.abandoned())).containsExactly(1L, 0L);
    await(open);
    await(till.network().topic("other", Codec.json()).flush());
  }

  @Test
  void aFlushAbandonsMoreHolesThanOneReplyCanList() {
    Node hub = using(start("hub"));
    await(hub.network()
        .validate(
            "orders",
            message -> Future.succeededFuture(
                message.number() % 2 == 1 ? Judgement.ACCEPT : Judgement.IGNORE)));
    Node till = connect(start("till"), hub);
    for (int i = 0; i < 100; i++) {
      await(till.network().publish("orders", ORDER));
    }
    await(till.network().publish("orders", ORDER, new PublishOptions()));
    NotReplicatedException few =
        notReplicated(till.network().flush(new PublishOptions().setTimeout(SHORT.multipliedBy(2))));
    assertThat(List.of(few.missing(), few.abandoned())).containsExactly(50L, 50L);
    await(till.network().flush());
  }

  @Test
  void aRestartRemembersWhatHasACopyAndWhatHasNone() {
    Node hub = using(start("hub"));
    Node till = connect(start("till"), hub);
    await(till.network().publish("orders", ORDER, new PublishOptions()));
    await(hub.close());
    await(till.network().publish("orders", ORDER));
    await(till.close());
    assertThat(warnings())
        .anyMatch(line -> line.contains("has acknowledged messages 2 of 'orders'"));

    till = start("till");
    assertThat(unreplicated(till)).isEqualTo(1);
    assertThat(gauges(till).get("unreplicated_age_seconds")).isBetween(0L, 60L);
    assertThat(notReplicated(
                till.network().flush(new PublishOptions().setTimeout(Duration.ofMillis(1))))
            .missing())
        .isEqualTo(1);
    awaitUnreplicated(connect(till, start("hub")), 0);
  }

  @Test
  void theGaugeFollowsWithoutACallerThatWaits() {
    Node hub = start("hub");
    Node till = connect(startInMemory(), hub);
    for (int i = 0; i < 3; i++) {
      await(till.network().publish("orders", ORDER));
    }
    assertThat(unreplicated(till)).isEqualTo(3);
    using(hub);
    awaitUnreplicated(till, 0);
    await(till.network().publish("orders", ORDER));
    awaitUnreplicated(till, 0);
  }

  @Test
  void whatARestartedReplicaHasEvictedStillCounts() {
    Node hub = using(start("hub", "storage.maxBytes", "1MiB"));
    Node till = connect(start("till"), hub);
    for (int i = 0; i < 30; i++) {
      await(
          till.network().publish("orders", Buffer.buffer(new byte[100_000]), new PublishOptions()));
    }
    await(hub.close());
    connect(till, using(start("hub", "storage.maxBytes", "1MiB")));

    await(till.network().publish("orders", ORDER, new PublishOptions()));

    assertThat(unreplicated(till)).isZero();
  }

  @Test
  void theCopiesOfAReplicaThatLostItsFolderCountNoMore() {
    Node hub = using(start("hub"));
    Node till = connect(start("till"), hub);
    await(till.network().publish("orders", ORDER, new PublishOptions()));
    await(hub.close());
    connect(till, start("hub", "storage.directory", ""));
    awaitUnreplicated(till, 1);
  }

  @Test
  void evictingAMessageWithoutACopyIsLoggedAndFailsOneFlush() {
    Node till = start("till", "storage.maxBytes", "1MiB", "cache.maxBytes", "1MiB");
    for (int i = 0; i < 30; i++) {
      await(till.network().publish("orders", Buffer.buffer(new byte[100_000])));
    }
    Patience.until(
        () -> warnings().stream().anyMatch(line -> line.contains("before replication: messages 1")),
        () -> warnings().toString());
    awaitUnreplicated(till, count -> count <= 10);
    connect(till, using(start("hub")));
    NotReplicatedException few = notReplicated(till.network().flush());
    assertThat(few.abandoned()).isBetween(20L, 25L);
    await(till.network().flush());
  }

  @Test
  void closeWaitsUntilAPeerHasEverything() {
    Node server = startInMemory();
    Set<MessageId> received = ConcurrentHashMap.newKeySet();
    server.network().subscribe("orders").handler(message -> received.add(message.id()));
    await(server.network().validate("orders", message -> vertx.timer(200).map(Judgement.ACCEPT)));
    Node job = connect(startInMemory(), server);
    for (int i = 0; i < 30; i++) {
      await(job.network().publish("orders", Buffer.buffer(new byte[100_000])));
    }
    await(job.close());
    assertThat(gauges(server)).containsEntry("pending", 0L);
    Patience.until(() -> received.size() == 30, () -> received.size() + " messages");
    assertThat(warnings()).noneMatch(line -> line.contains("closing"));
  }

  @Test
  void closeEndsAtItsLimitAndNamesWhatNoPeerHas() {
    Node server = start("server", "gossip.validationTimeout", "1m");
    await(server
        .network()
        .validate(
            "orders",
            message -> message.number() == 2
                ? Promise.<Judgement>promise().future()
                : Future.succeededFuture(Judgement.ACCEPT)));
    Node job = connect(start("job", "gossip.linger", "1500ms"), server);
    PublishOptions named = new PublishOptions().setReplicas(server.identity());
    await(job.network().publish("orders", ORDER, named));
    await(job.network().publish("orders", ORDER));
    await(job.network().publish("orders", ORDER, named));
    Future<Void> flush = job.network().flush(named);
    await(job.close());
    assertThat(warnings())
        .anyMatch(line -> line.contains("has acknowledged messages 2 of 'orders' ("));
    assertThat(notReplicated(flush)).hasMessageContaining("the node has closed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "0s"})
  void closeNeedNotWait(String linger) {
    Node server = startInMemory();
    await(server
        .network()
        .validate("orders", message -> Promise.<Judgement>promise().future()));
    Node job = connect(start("job", "gossip.linger", linger), server);
    await(job.network().publish("orders", ORDER));
    await(job.close());
    assertThat(warnings())
        .anyMatch(line -> line.contains("has acknowledged messages 1 of 'orders'"));
  }

  @Test
  void aPublisherThatNeverPausesIsRefusedAndLosesNothing() {
    Node server = startInMemory();
    await(server.network().validate("orders", message -> vertx.timer(50).map(Judgement.ACCEPT)));
    Node job = connect(startInMemory(), server);
    await(job.network().publish("orders", ORDER));
    Future<Void> closed = job.close();
    Future<MessageId> last;
    do {
      Future<MessageId> next = job.network().publish("orders", ORDER);
      await(next.eventually(() -> vertx.timer(5)).otherwiseEmpty());
      last = next;
    } while (last.succeeded());
    await(closed);
    assertThat(warnings()).noneMatch(line -> line.contains("no other node"));
  }

  @Test
  void wrongOptionsAreRefusedAtOnce() {
    Node till = start("till");
    PublishOptions options = new PublishOptions().setReplicas(till.identity());
    assertThat(failure(till.network().flush(options))).hasMessageContaining("its own replica");
    assertThat(failure(till.network().publish("orders", ORDER, options.setCopies(2))))
        .hasMessage("2 copies need as many named replicas, not 1");
    assertThatThrownBy(() -> options.setCopies(17)).hasMessage("copies must be 0 to 16, not 17");
    await(till.close());
    assertThat(failure(till.network().flush())).hasMessageContaining("does not run");
  }

  @Test
  void jsonPublishesAndFlushesWithCopies() {
    Node hub = start("hub");
    JsonCommands commands = new JsonCommands(connect(start("till"), hub).network());
    JsonObject publish = JsonObject.of("do", "publish", "topic", "orders", "text", "x");
    await(commands.execute(publish.copy().put("replicas", hub.identity().toString())));
    JsonObject error = JsonCommands.error(
        failure(commands.execute(publish.copy().put("copies", 1).put("seconds", 1))));
    assertThat(error.getInteger("copies")).isZero();
    assertThat(error.getString("id")).endsWith(".2");
    JsonObject flush =
        JsonObject.of("do", "flush", "replicas", JsonArray.of(hub.identity().toString()));
    assertThat(await(commands.execute(flush))).isEqualTo(JsonObject.of("copies", 1));
    assertThat(JsonCommands.error(failure(commands.execute(flush.put("replicas", JsonArray.of(7)))))
            .getString("key"))
        .isEqualTo("replicas");
  }

  private Node start(String name, Object... settings) {
    FencewireOptions options = new FencewireOptions()
        .setName(name)
        .setKeyFile(folder.resolve(name + ".key").toString())
        .set("storage.directory", folder.resolve(name).toString());
    for (int i = 0; i < settings.length; i += 2) {
      options.set((String) settings[i], settings[i + 1]);
    }
    return await(Fencewire.start(vertx, options));
  }

  private Node startInMemory() {
    return await(Fencewire.start(vertx));
  }

  private static Node using(Node node) {
    MessageStream<Buffer> stream = node.network().replay("orders");
    await(Future.<Void>future(done -> stream.caughtUpHandler(done::complete).handler(any -> {})));
    return node;
  }

  private static Node connect(Node node, Node other) {
    await(node.network().connect(other.address()));
    return node;
  }

  private static NotReplicatedException notReplicated(Future<?> result) {
    return assertThat(failure(result))
        .asInstanceOf(throwable(NotReplicatedException.class))
        .actual();
  }

  private String segments(String node) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.list(folder.resolve(node))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".log")).toList()) {
        all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    return all.toString();
  }

  private List<String> warnings() {
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  private Map<String, Long> gauges(Node node) {
    NodeBus bus = new NodeBus(vertx, node.name());
    return await(
            bus.ask(bus.addresses().role(Role.GOSSIP), new AskStats(), 10_000, RoleStats.class))
        .gauges();
  }

  private long unreplicated(Node node) {
    return Objects.requireNonNull(gauges(node).get("unreplicated"));
  }

  private void awaitUnreplicated(Node node, long expected) {
    awaitUnreplicated(node, count -> count == expected);
  }

  private void awaitUnreplicated(Node node, LongPredicate isExpected) {
    Patience.until(
        () -> isExpected.test(unreplicated(node)), () -> unreplicated(node) + " without a copy");
  }
}
