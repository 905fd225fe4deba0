package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.OwnThread;
import io.fencewire.TwoNodes;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.PeerAsks;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** What goes wrong in an application's handler is told to the context on which it was registered. */
class HandlersThatThrowTest {
  private static final Buffer BODY = Buffer.buffer("42");

  static final List<Case> HANDLERS = List.of(
      new Case(
          "onEvent",
          alpha -> done(alpha.onEvent(event -> fail())),
          test -> test.alpha.disconnect(test.token)),
      new Case(
          "handler of a subscription",
          alpha -> done(alpha.subscribe("news").handler(message -> fail())),
          HandlersThatThrowTest::publish),
      new Case(
          "gapHandler",
          alpha -> done(alpha
              .topic("news", Codec.json())
              .subscribe()
              .gapHandler(gap -> fail())
              .handler(message -> {})),
          HandlersThatThrowTest::publish),
      new Case(
          "endHandler of a subscription",
          alpha -> alpha.subscribe("news").endHandler(end -> fail()).cancel(),
          HandlersThatThrowTest::publish),
      new Case(
          "validator",
          alpha -> alpha.validate("news", message -> fail()),
          HandlersThatThrowTest::publish),
      new Case(
          "future of a validator",
          alpha -> alpha.validate("news", message -> elsewhere(HandlersThatThrowTest::fail)),
          HandlersThatThrowTest::publish),
      new Case(
          "handler of requests",
          alpha -> alpha.handle("chess", asked -> fail()),
          HandlersThatThrowTest::ask),
      new Case(
          "null as the answer to a request",
          alpha -> alpha.handle("chess", asked -> elsewhere(() -> null)),
          HandlersThatThrowTest::ask),
      new Case("onStream", alpha -> alpha.onStream("files", stream -> fail()), test -> test.open()),
      new Case(
          "handler of a stream",
          alpha -> alpha.onStream("files", stream -> stream.handler(bytes -> fail())),
          test -> test.open().compose(stream -> stream.write(BODY))),
      new Case(
          "endHandler of a stream",
          alpha -> alpha.onStream(
              "files", stream -> stream.handler(bytes -> {}).endHandler(end -> fail())),
          test -> test.open().compose(PeerStream::end)),
      new Case(
          "exceptionHandler of a stream",
          alpha -> alpha.onStream("files", stream -> stream.exceptionHandler(why -> fail())),
          test -> test.open().compose(stream -> stream.reset(1))),
      new Case(
          "drainHandler of a stream",
          alpha -> alpha.onStream("files", stream -> stream.drainHandler(room -> fail())),
          test -> test.open()),
      new Case(
          "onQuestion",
          alpha -> done(alpha.blocks().onQuestion(question -> fail())),
          HandlersThatThrowTest::askForThePuzzle));

  static final List<String> IN_JSON = List.of("validate.news", "handle.chess");

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private final ConnectionToken token =
      await(alpha.connect(nodes.betaAddress())).token();
  private final BlockingQueue<Throwable> reported = new LinkedBlockingQueue<>();

  /** The peer may hear a moment later than we that the connection is live. */
  @BeforeEach
  void awaitThePeer() {
    Patience.until(() -> !await(beta.peers()).isEmpty(), () -> "beta has no peer");
  }

  /** How alpha's handler is registered, and what has it called. */
  record Case(
      String name,
      Function<PeerNetwork, Future<?>> registration,
      Function<HandlersThatThrowTest, Future<?>> occasion) {
    @Override
    public String toString() {
      return name;
    }
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @ParameterizedTest
  @FieldSource("HANDLERS")
  void whatItThrowsIsReported(Case handler) throws InterruptedException {
    Context context = nodes.vertx.getOrCreateContext();
    context.exceptionHandler(reported::add);
    Promise<Object> registered = Promise.promise();
    context.runOnContext(
        turn -> handler.registration.apply(alpha).<Object>mapEmpty().onComplete(registered));
    await(registered.future());

    var _ = handler.occasion.apply(this);

    assertThat(reported.poll(20, TimeUnit.SECONDS)).isNotNull();
  }

  @ParameterizedTest
  @FieldSource("IN_JSON")
  @Tag("slow")
  void whoSpeaksJsonAndDoesNotAnswerIsReported(String address) throws InterruptedException {
    nodes.vertx.exceptionHandler(reported::add);
    await(nodes
        .vertx
        .eventBus()
        .localConsumer("fencewire.alpha.json." + address, message -> {})
        .completion());

    publish();
    ask();

    assertThat(reported.poll(20, TimeUnit.SECONDS))
        .hasMessageStartingWith("fencewire.alpha.json." + address + ": Timed out");
  }

  @SuppressWarnings("TypeParameterUnusedInFormals") // it returns nothing of any type
  private static <T> T fail() {
    throw new IllegalStateException("a mistake of the application");
  }

  /** A future that ends on a thread of which Vert.x knows nothing. */
  private static <T> Future<T> elsewhere(Supplier<T> work) {
    return Future.fromCompletionStage(OwnThread.supply(work));
  }

  private static Future<?> done(Object registration) {
    return Future.succeededFuture(registration);
  }

  private Future<?> publish() {
    return beta.publish("news", BODY);
  }

  private Future<?> ask() {
    return beta.request(nodes.alphaId(), "chess", BODY, Duration.ofSeconds(3));
  }

  private Future<PeerStream> open() {
    return beta.openStream(nodes.alphaId(), "files");
  }

  private Future<?> askForThePuzzle() {
    NodeBus bus = new NodeBus(nodes.vertx, "alpha");
    var question = new PeerAsks(token, nodes.betaId(), new AleoPuzzleRequest(), 1_000_000_000L);
    bus.tell(bus.addresses().requests(), question);
    return Future.succeededFuture();
  }
}
