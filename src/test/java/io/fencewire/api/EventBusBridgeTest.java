package io.fencewire.api;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.LoggedWarnings;
import io.fencewire.Node;
import io.fencewire.PrivateNetworkFixture;
import io.fencewire.bus.EventBusInternals;
import io.fencewire.peer.Judgement;
import io.fencewire.peer.RoleRights;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxBuilder;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.EventBus;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.ReplyException;
import io.vertx.core.eventbus.ReplyFailure;
import io.vertx.core.tracing.TracingPolicy;
import io.vertx.tracing.opentelemetry.OpenTelemetryTracingFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bridges on real nodes, each with its own Vert.x. */
@Tag("slow")
class EventBusBridgeTest {
  private final List<Vertx> all = new ArrayList<>();
  private final List<Node> nodes = new ArrayList<>();
  private final BlockingQueue<String> losses = new LinkedBlockingQueue<>();
  private final List<Throwable> uncaught = new CopyOnWriteArrayList<>();
  private final VertxBuilder builder = Vertx.builder();

  private record Site(Vertx vertx, EventBus bus, PeerNetwork network, EventBusBridge bridge) {}

  @AfterEach
  void close() {
    await(Future.join(all.stream().map(Vertx::close).toList()));
    assertThat(uncaught).isEmpty();
  }

  private EventBusBridgeOptions options() {
    return new EventBusBridgeOptions()
        .setLossHandler((address, cause) -> losses.add(address + " " + cause));
  }

  private EventBusBridgeOptions in() {
    return options().addInbound("a");
  }

  private EventBusBridgeOptions out() {
    return options().addOutbound("a");
  }

  private Site site(EventBusBridgeOptions options) {
    return site(options, new FencewireOptions().set("peers.outbound", 0));
  }

  private Site site(EventBusBridgeOptions options, FencewireOptions settings) {
    Vertx vertx = builder.build().exceptionHandler(uncaught::add);
    all.add(vertx);
    Node node = await(Fencewire.start(vertx, settings.set("gossip.linger", "0s")));
    nodes.forEach(other -> await(node.network().connect(other.address())));
    nodes.add(node);
    return new Site(
        vertx,
        vertx.eventBus(),
        node.network(),
        await(EventBusBridge.start(node.network(), options)));
  }

  private static BlockingQueue<Message<Object>> consume(Vertx vertx, String address) {
    BlockingQueue<Message<Object>> got = new LinkedBlockingQueue<>();
    await(vertx.eventBus().consumer(address, got::add).completion());
    return got;
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(20, TimeUnit.SECONDS), "nothing came in 20 s");
  }

  private static String failure(Future<?> call) {
    return await(call.map("it succeeded").otherwise(Throwable::toString));
  }

  @Test
  void tenThousandSendsKeepTheirOrderAndARequestFollowsThem() throws Exception {
    var got = consume(site(in()).vertx, "a");
    Site caller = site(out().setTimeout(Duration.ofMinutes(5)));
    IntStream.range(0, 10_000).forEach(i -> caller.bus.send("a", i));
    var last = caller.bus.request("a", "last", new DeliveryOptions().setSendTimeout(300_000));
    for (int i = 0; i < 10_000; i++) {
      Message<Object> message = next(got);
      assertThat(message.body()).isEqualTo(i);
      assertThat(message.replyAddress()).isNull();
    }
    next(got).reply("done");
    assertThat(await(last).body()).isEqualTo("done");
    assertThat(losses).isEmpty();
  }

  @Test
  void noReplyGoesToThePollOfAClosedConnection() throws Exception {
    Site server = site(in());
    var got = consume(server.vertx, "a");
    Site caller = site(out());
    List<Future<Message<Object>>> cut =
        IntStream.range(0, 10).mapToObj(i -> caller.bus.request("a", i)).toList();
    for (int i = 0; i < 10; i++) {
      next(got);
    }
    await(caller.bus.sender("a").write("after the polls"));
    next(got);
    await(caller.network.disconnect(
        await(caller.network.peers()).get(0).connection().token()));
    await(Future.join(cut).otherwiseEmpty());
    await(caller.network.connect(nodes.get(0).address()));
    for (int i = 0; i < 10; i++) {
      Future<Message<Object>> reply = caller.bus.request("a", i);
      next(got).reply(i);
      assertThat(await(reply).body()).isEqualTo(i);
    }
  }

  @Test
  void threeTwoWayNodesGetEachPublishOnce() throws Exception {
    List<Site> sites =
        Stream.generate(() -> site(in().addOutbound("a"))).limit(3).toList();
    var inboxes = sites.stream().map(site -> consume(site.vertx, "a")).toList();
    for (int i = 0; i < 30; i++) {
      sites
          .get(i % 3)
          .bus
          .publish("a", i, new DeliveryOptions().addHeader("h", "1").addHeader("h", "2"));
      for (var inbox : inboxes) {
        Message<Object> message = next(inbox);
        assertThat(message.body()).isEqualTo(i);
        assertThat(message.headers().names()).containsExactly("h");
        assertThat(message.headers().getAll("h")).containsExactly("1", "2");
      }
    }
  }

  @Test
  void threeTwoWayNodesFindTheOnlyConsumer() throws Exception {
    List<Site> sites =
        Stream.generate(() -> site(in().addOutbound("a"))).limit(3).toList();
    var got = consume(sites.get(2).vertx, "a");
    IntStream.range(0, 200).forEach(i -> sites.get(0).bus.send("a", i));
    for (int i = 0; i < 200; i++) {
      assertThat(next(got).body()).isEqualTo(i);
    }
    var replies = IntStream.range(0, 300)
        .mapToObj(i -> sites.get(i % 3).bus.request("a", i).map(Message::body))
        .toList();
    for (int i = 0; i < 300; i++) {
      Message<Object> request = next(got);
      request.reply(request.body());
    }
    assertThat(await(Future.all(replies)).list())
        .isEqualTo(IntStream.range(0, 300).boxed().toList());
    assertThat(got).isEmpty();
    assertThat(losses).isEmpty();
  }

  @Test
  void failuresArriveWithTypeCodeAndText() throws Exception {
    var got = consume(site(in().setTimeout(Duration.ofSeconds(2))).vertx, "a");
    EventBus bus = site(out()).bus;
    for (ReplyFailure type : ReplyFailure.values()) {
      var call = bus.request("a", 1);
      next(got).reply(new ReplyException(type, 503, "nö"));
      assertThat(failure(call)).isEqualTo("(" + type + ",503) nö");
    }
    var call = bus.request("a", 1);
    assertThat(failure(next(got).replyAndRequest(2))).contains("no reply to a reply");
    assertThat(await(call).body()).isEqualTo(2);
    assertThat(failure(bus.request("a", new byte[200_000]))).contains("(ERROR", "131072");
    assertThat(failure(bus.request("a", 1))).contains("(TIMEOUT");
  }

  @Test
  void unlistedAddressesAndTypesAreRefused() throws Exception {
    Site shop = site(in());
    var got = consume(shop.vertx, "a");
    var unlisted = consume(shop.vertx, "b");
    Site caller = site(out().addOutbound("b"));
    caller.bus.publish("b", 1);
    assertThat(failure(caller.bus.request("b", 1))).contains("(NO_HANDLERS");
    assertThat(failure(caller.bus.request("a", Duration.ZERO)))
        .contains("java.time.Duration", "addCodec");
    for (String type : List.of("codec:fencewire", "serializable", "int")) {
      var envelope = Envelope.of(Buffer.buffer()).setReserved("fw-type", type);
      assertThat(failure(caller.network.requestWithHeaders("eventbus/a", envelope)))
          .contains("REFUSED");
      await(caller.network.topic("eventbus/a").withHeaders().publish(envelope));
      assertThat(next(losses)).contains(type.equals("int") ? "IndexOutOfBounds" : type);
    }
    assertThat(got).isEmpty();
    assertThat(unlisted).isEmpty();
    for (String address :
        List.of("fencewire", "fencewire.node.json", "__vertx.reply.1", "a.*", "")) {
      assertThatThrownBy(() -> options().addInbound(address)).hasMessageContaining("can't bridge");
    }
  }

  @Test
  void aMissingConsumerIsReportedAndALateOneIsFound() throws Exception {
    Site shop = site(in());
    Site caller = site(out().setTimeout(Duration.ofSeconds(3)));
    caller.bus.publish("a", 0);
    assertThat(next(losses)).contains("NO_HANDLERS");
    var call = caller.bus.request("a", 1);
    caller.bus.send("a", 2);
    assertThat(failure(call)).contains("(NO_HANDLERS");
    assertThat(next(losses)).contains("NO_HANDLERS");
    await(caller.bridge.close());
    await(EventBusBridge.start(caller.network, out()));
    caller.bus.send("a", 3);
    assertThat(next(consume(shop.vertx, "a")).body()).isEqualTo(3);
  }

  @Test
  void aFullQueueAndACloseReportEachMessage() throws Exception {
    Site alone = site(out().setMaxQueuedBytes(2_000));
    try (LoggedWarnings log = new LoggedWarnings()) {
      IntStream.range(0, 10).forEach(i -> alone.bus.send("a", i));
      assertThat(next(losses)).contains("maxQueuedBytes is 2000");
      await(Future.all(alone.bridge.close(), alone.bridge.close()));
      assertThat(alone.bridge.lostCount()).isEqualTo(10);
      assertThat(losses).hasSize(9).last().asString().contains("closed");
      assertThat(log.lines()).anyMatch(line -> line.contains("'a' may be lost"));
    }
  }

  @Test
  void aTwoWayBridgeThatClosesLosesNoSend() throws Exception {
    var got = consume(site(in()).vertx, "a");
    Site caller = site(out());
    caller.bus.send("a", "finds the consumer");
    next(got);
    await(caller.bridge.close());
    for (int i = 0; i < 30; i++) {
      EventBusBridge bridge = await(EventBusBridge.start(caller.network, out().addInbound("a")));
      caller.bus.send("a", 1).send("a", 2);
      await(bridge.close());
      assertThat(next(got).body()).isEqualTo(1);
      assertThat(next(got).body()).isEqualTo(2);
    }
  }

  @Test
  void aGapIsReported() throws Exception {
    Site shop = site(
        in(),
        new FencewireOptions().set("peers.outbound", 0).set("gossip.validationTimeout", "100ms"));
    await(shop.network.validate(
        "eventbus/a", message -> Promise.<Judgement>promise().future()));
    site(out()).bus.publish("a", 1);
    assertThat(next(losses)).contains("missed Gap");
    assertThat(shop.bridge.lostCount()).isEqualTo(1);
  }

  @Test
  void anUndeployDrainsAndFreesTheAddressAndSoDoesAFailedStart() throws Exception {
    var got = consume(site(in()).vertx, "a");
    Site caller = site(options().addInbound("taken"));
    assertThat(failure(
            EventBusBridge.start(caller.network, in().addOutbound("a").addOutbound("taken"))))
        .contains("only one bridge");
    for (ThreadingModel model : List.of(ThreadingModel.WORKER, ThreadingModel.EVENT_LOOP)) {
      String id = await(caller.vertx.deployVerticle(
          context -> EventBusBridge.start(caller.network, out().addInbound("a")),
          new DeploymentOptions().setThreadingModel(model)));
      caller.bus.send("a", 0);
      assertThat(next(got).body()).isEqualTo(0);
      caller.bus.send("a", 1).send("a", 2);
      await(caller.vertx.undeploy(id));
      assertThat(List.of(next(got).body(), next(got).body())).containsExactly(1, 2);
      assertThat(failure(caller.bus.request("a", 3))).contains("No handlers for address a");
    }
    assertThat(losses).isEmpty();
  }

  @Test
  void rolesApply(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      await(net.owner.setRole(new RoleRights("till", List.of(), List.of(), List.of("eventbus/a"))));
      nodes.add(net.hub);
      await(EventBusBridge.start(net.hub.network(), in().addInbound("b").addOutbound("prices")));
      var got = consume(net.vertx, "a");
      Site till = site(
          out().addOutbound("b").addInbound("prices"),
          net.options("anna").setInvitation(await(net.owner.invite("anna", "till"))));
      till.bus.publish("a", "denied").send("a", "allowed");
      assertThat(next(losses)).contains("till", "publish");
      assertThat(next(got).body()).isEqualTo("allowed");
      assertThat(failure(till.bus.request("b", 1))).contains("(ERROR", "till", "eventbus/b");
      var prices = consume(till.vertx, "prices");
      net.vertx.eventBus().publish("prices", 7);
      assertThat(next(prices).body()).isEqualTo(7);

      await(net.owner.setRole(
          new RoleRights("till", List.of(), List.of("eventbus/prices"), List.of())));
      net.vertx.eventBus().send("prices", 8);
      assertThat(next(prices).body()).isEqualTo(8);
    }
  }

  @Test
  void eachMessageKeepsItsTrace() throws Exception {
    try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
        .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
        .build()) {
      builder.withTracer(new OpenTelemetryTracingFactory(sdk));
      BlockingQueue<List<Object>> traces = new LinkedBlockingQueue<>();
      site(in().addOutbound("a")).bus.consumer("a", message -> {
        traces.add(List.of(message.body(), Span.current().getSpanContext().getTraceId()));
        message.reply(null);
      });
      EventBus bus = site(in().addOutbound("a")).bus;
      bus.consumer("begin", message -> {
        String trace = Span.current().getSpanContext().getTraceId();
        bus.send("a", trace)
            .publish("a", trace)
            .request("a", trace)
            .onComplete(end -> message.reply(end.cause()));
      });
      await(Future.all(IntStream.range(0, 10)
          .mapToObj(i ->
              bus.request("begin", i, new DeliveryOptions().setTracingPolicy(TracingPolicy.ALWAYS)))
          .toList()));
      Set<Object> distinct = new HashSet<>();
      for (int i = 0; i < 30; i++) {
        List<Object> pair = next(traces);
        assertThat(pair.get(1)).isEqualTo(pair.get(0));
        distinct.add(pair.get(0));
      }
      assertThat(distinct).hasSize(10);
    }
  }

  @Test
  void withoutAConsumerABacklogFailsLongBeforeTheTimeout() throws Exception {
    Site port = site(in().addOutbound("a"));
    Site ferry = site(in().addOutbound("a").setTimeout(Duration.ofMinutes(5)));
    IntStream.range(0, 1_000).forEach(i -> ferry.bus.send("a", i));
    assertThat(failure(ferry.bus.request("a", 1, new DeliveryOptions().setSendTimeout(18_000))))
        .contains("(NO_HANDLERS");
    assertThat(ferry.bridge.lostCount()).isEqualTo(1_000);

    var got = consume(port.vertx, "a");
    ferry.bus.send("a", "new");
    assertThat(next(got).body()).isEqualTo("new");
  }

  @Test
  void aBridgeOutlivesARestartOfItsNodeAndOfItsConsumer() throws Exception {
    FencewireOptions settings = new FencewireOptions().setName("port").set("peers.outbound", 0);
    Site port = site(in(), settings);
    var old = port.bus.consumer("a", message -> message.reply("old"));
    Site ferry = site(out());
    await(ferry.bus.request("a", 0));
    await(old.unregister());
    await(nodes.get(0).close());
    await(await(Fencewire.start(port.vertx, settings))
        .network()
        .connect(nodes.get(1).address()));

    ferry.bus.send("a", "sent");
    var got = consume(port.vertx, "a");
    assertThat(next(got).body()).isEqualTo("sent");
    ferry.bus.publish("a", "published");
    assertThat(next(got).body()).isEqualTo("published");
  }

  @Test
  void aBridgeMayStartBeforeItsNodeIsAdmitted(@TempDir Path folder) throws Exception {
    try (PrivateNetworkFixture net = new PrivateNetworkFixture(folder)) {
      await(
          net.owner.setRole(new RoleRights("ferry", List.of(), List.of("eventbus/a"), List.of())));
      String invitation = await(net.owner.invite("anna", "ferry"));
      await(net.hub.close());
      var got = consume(site(in(), net.options("anna").setInvitation(invitation)).vertx, "a");
      Node hub = net.start(net.hubOptions());
      net.connect(nodes.get(0), hub);
      await(EventBusBridge.start(hub.network(), out()));
      net.vertx.eventBus().send("a", 1);
      assertThat(next(got).body()).isEqualTo(1);
    }
  }

  private static void sendInAllWays(EventBus bus, int count) {
    for (int i = 0; i < count; i++) {
      switch (i % 5) {
        case 0 -> bus.publish("a", i);
        case 1, 4 -> bus.send("a", i);
        default -> bus.request("a", i);
      }
    }
  }

  @Test
  void sendsRequestsAndPublishesShareOneOrderRemotelyAndLocally() throws Exception {
    Site shop = site(in().addOutbound("a"));
    var got = consume(shop.vertx, "a");
    for (Site caller : List.of(site(out()), shop)) {
      sendInAllWays(caller.bus, 300);
      for (int i = 0; i < 300; i++) {
        Message<Object> message = next(got);
        assertThat(message.body()).isEqualTo(i);
        assertThat(message.headers().names()).isEmpty();
        message.reply(null);
      }
    }
    assertThat(losses).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void requestsBeginInOrderWithoutAnyReplyAndDrain(boolean closesNode) throws Exception {
    Site shop = site(in());
    var got = consume(shop.vertx, "a");
    EventBus bus = site(out()).bus;
    var replies = IntStream.range(0, 500)
        .mapToObj(i -> bus.request("a", i).map(Message::body))
        .toList();
    List<Message<Object>> running = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      running.add(next(got));
      assertThat(running.get(i).body()).isEqualTo(i);
    }
    Future<Void> closed = closesNode ? nodes.get(0).close() : shop.bridge.close();
    shop.bus.consumer("a", message -> message.reply(null));
    while (failure(bus.request("a", -1, new DeliveryOptions().setSendTimeout(300)))
        .contains("succeeded")) {
      assertThat(closed.isComplete()).isFalse();
    }
    running.forEach(request -> request.reply(request.body()));
    assertThat(await(Future.all(replies)).list())
        .isEqualTo(IntStream.range(0, 500).boxed().toList());
    await(closed);
  }

  @Test
  void localOnlyMessagesStayLocal() throws Exception {
    var remote = consume(site(in()).vertx, "a");
    Site caller = site(out());
    DeliveryOptions how =
        new DeliveryOptions().setLocalOnly(true).addHeader("h", "1").setSendTimeout(2_000);
    assertThat(failure(caller.bus.request("a", 0, how))).contains("(NO_HANDLERS");
    assertThat(failure(caller.bus.sender("a", how).write(0))).contains("(NO_HANDLERS");
    var local = consume(caller.vertx, "a");
    IntStream.range(0, 10)
        .forEach(i -> caller.bus.send("a", 2 * i, how).publish("a", 2 * i + 1, how));
    for (int i = 0; i < 20; i++) {
      Message<Object> message = next(local);
      assertThat(message.body()).isEqualTo(i);
      assertThat(message.headers().names()).containsExactly("h");
    }
    caller.bus.publish("a", "for all", how.setLocalOnly(false));
    assertThat(next(remote).body()).isEqualTo("for all");
    assertThat(losses).isEmpty();
  }

  @Test
  void theSendersTimeoutReachesTheConsumer() throws Exception {
    Site shop = site(in());
    var got = consume(shop.vertx, "a");
    var call = site(out()).bus.request("a", 1, new DeliveryOptions().setSendTimeout(120_000));
    Message<Object> request = next(got);
    Duration timeout = EventBusInternals.timeout(shop.vertx, request.replyAddress());
    request.reply(2);
    assertThat(timeout).isBetween(Duration.ofSeconds(100), Duration.ofSeconds(120));
    assertThat(await(call).body()).isEqualTo(2);
  }

  @Test
  void aWriteTellsWhetherAConsumerGotIt() throws Exception {
    Site shop = site(in());
    var got = consume(shop.vertx, "a");
    EventBus bus = site(out().addOutbound("b").setTimeout(Duration.ofSeconds(3))).bus;
    assertThat(failure(bus.sender("b").write(1))).contains("(NO_HANDLERS");
    await(bus.sender("a").write(2));
    assertThat(next(got).body()).isEqualTo(2);
  }

  @Test
  void messagesAndRepliesOfTheLargestSizePass() {
    site(in())
        .bus
        .consumer(
            "a",
            message -> message.reply(
                message.body() instanceof Integer size ? new byte[size] : message.body()));
    EventBus bus = site(out()).bus;
    int largest = 128 * 1024 - 25; // the envelope with the header fw-type
    var tooLarge = bus.request("a", largest + 1);
    await(Future.all(IntStream.range(0, 20)
        .boxed()
        .flatMap(i ->
            Stream.of(bus.request("a", largest), bus.request("a", new byte[largest - 20 * i])))
        .toList()));
    assertThat(failure(tooLarge)).contains("(ERROR", "131072");
  }

  @Test
  void aHandlerThatIsNoBridgeGetsRequestsConcurrentlyAndNothingElse() throws Exception {
    BlockingQueue<String> got = new LinkedBlockingQueue<>();
    Promise<Buffer> reply = Promise.promise();
    await(site(options().addInbound("b")).network.handle("eventbus/a", request -> {
      got.add(request.body().toString());
      return reply.future();
    }));
    EventBus bus = site(out()).bus;
    var calls = Stream.of("1", "2", "3").map(text -> bus.request("a", text)).toList();
    assertThat(List.of(next(got), next(got), next(got))).containsExactlyInAnyOrder("1", "2", "3");
    reply.complete(Buffer.buffer());
    await(Future.all(calls));
    assertThat(got).isEmpty();
  }
}
