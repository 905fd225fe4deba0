package io.fencewire.api;

import static io.fencewire.Ear.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.TwoNodes;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.LocalCall;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.PeerAsks;
import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.peer.ConnectionToken;
import io.fencewire.peer.Judgement;
import io.fencewire.protocol.wire.AleoPuzzleRequest;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Whatever a verticle registers runs on its context, and ends when it is undeployed. */
@Tag("slow")
class RegistrationLifecycleTest {
  private static final String TOPIC = "news";
  private static final Codec<String> TEXT = Codec.of(Buffer::buffer, Buffer::toString);

  private final TwoNodes nodes = new TwoNodes();
  private final PeerNetwork alpha = PeerNetwork.of(nodes.vertx, "alpha");
  private final PeerNetwork beta = PeerNetwork.of(nodes.vertx, "beta");
  private int events;

  enum Kind {
    SUBSCRIBE,
    REPLAY,
    READ,
    READ_OF_A_TAKEN_NAME,
    LATEST,
    ON_CHANGE_OF_AN_OUTSIDE_TABLE,
    VALIDATE,
    HANDLE,
    ON_STREAM,
    ON_EVENT,
    ON_SYNC_STATUS,
    STATUS_OF_A_REPLAY,
    STATUS_OF_A_READER,
    STATUS_OF_AN_OUTSIDE_TABLE,
    ON_QUESTION
  }

  /** A deployed verticle, and the calls of its callback. */
  private final class Application {
    private final BlockingQueue<String> calls = new LinkedBlockingQueue<>();
    private final List<String> wrongThreads = new CopyOnWriteArrayList<>();
    private final String deployment;

    private Application(ThreadingModel model, Function<Consumer<String>, Future<?>> registration) {
      deployment = await(nodes.vertx.deployVerticle(
          context -> {
            Thread started = Thread.currentThread();
            return registration.apply(event -> {
              boolean isOwnContext = Vertx.currentContext() instanceof ContextInternal current
                  && current.unwrap().equals(context);
              boolean isOwnThread = model == ThreadingModel.WORKER
                  ? Context.isOnWorkerThread()
                  : Thread.currentThread().equals(started);
              if (!isOwnContext || !isOwnThread) {
                wrongThreads.add(
                    Thread.currentThread().getName() + ", own context: " + isOwnContext);
              }
              calls.add(event);
            });
          },
          new DeploymentOptions().setThreadingModel(model)));
    }

    private void awaitCall(String event) throws InterruptedException {
      String call;
      do {
        call = calls.poll(20, TimeUnit.SECONDS);
        assertThat(call).as("the call for %s", event).isNotNull();
      } while (!call.equals(event));
      assertThat(wrongThreads).as("calls outside the verticle").isEmpty();
    }

    private void undeploy() {
      await(nodes.vertx.undeploy(deployment));
      calls.clear();
    }
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  static Stream<Arguments> registrations() {
    return Stream.of(Kind.values())
        .flatMap(kind -> Stream.of(
            Arguments.of(kind, ThreadingModel.EVENT_LOOP),
            Arguments.of(kind, ThreadingModel.WORKER)));
  }

  @ParameterizedTest
  @MethodSource("registrations")
  void aCallbackRunsInItsVerticleEndsWithItAndWorksAfterARedeploy(Kind kind, ThreadingModel model)
      throws InterruptedException {
    Function<Consumer<String>, Future<?>> registration = registration(kind);
    Application first = new Application(model, registration);
    first.awaitCall(trigger(kind));
    first.undeploy();

    Application second = new Application(model, registration);
    second.awaitCall(trigger(kind));
    second.awaitCall(trigger(kind)); // two listeners may be served in turn

    assertThat(first.calls).as("calls after the undeploy").isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"EVENT_LOOP", "WORKER"})
  void aReaderThatIsUndeployedWhileItWaitsNeverTakesTheName(ThreadingModel model)
      throws InterruptedException {
    Application active = new Application(model, this::read);
    active.awaitCall(trigger(Kind.READ));
    Application waiting = new Application(model, this::read);
    Application last = new Application(model, this::read);

    waiting.undeploy();
    active.undeploy();

    last.awaitCall(trigger(Kind.READ));
    assertThat(waiting.calls).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"SUBSCRIBE", "REPLAY", "READ", "LATEST"})
  void aMessageThatOvertakesTheSubscriptionOnTheBusIsDelivered(Kind kind)
      throws InterruptedException {
    Promise<Runnable> held = Promise.promise();
    nodes.vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (!(LocalCall.recordOf(delivery) instanceof Subscribe asked
          && asked.topic().equals(TOPIC)
          && held.tryComplete(delivery::next))) {
        delivery.next();
      }
    });
    long start = System.nanoTime();
    Application application = new Application(ThreadingModel.WORKER, registration(kind));
    Runnable release = await(held.future());
    String event = trigger(kind);

    // The command is in transit for longer than it took to subscribe and publish.
    nodes.vertx.setTimer(1 + (System.nanoTime() - start) / 1_000_000, due -> release.run());

    application.awaitCall(event);
  }

  @Test
  void aTableMadeBeforeTheNodeStartsGetsItsFile(@TempDir Path folder) throws IOException {
    Topic<String> topic = PeerNetwork.of(nodes.vertx, "late").topic(TOPIC, TEXT);
    Latest<String> table = topic.latest(Key::of);
    Node node = startLate("storage.directory", folder.toString());
    await(table.complete());
    await(topic.publish("tea"));
    Patience.until(() -> table.size() == 1, () -> "the table is empty");

    await(node.close());

    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).anyMatch(file -> file.toString().endsWith(".table"));
    }
  }

  @Test
  void aTableMadeBeforeTheNodeStartsGetsItsLimit() {
    Topic<String> topic = PeerNetwork.of(nodes.vertx, "late").topic(TOPIC, TEXT);
    Latest<String> table = topic.latest(text -> Key.of(text.strip()));
    startLate("tables.maxBytes", "1MiB");
    await(table.complete());

    for (int i = 0; i < 20; i++) {
      await(topic.publish(i + " ".repeat(100_000)));
    }

    Patience.until(() -> !table.isComplete() || table.size() == 20, () -> "keys: " + table.keys());
    assertThat(table.size()).isBetween(1, 10);
  }

  private Node startLate(String key, String value) {
    return await(
        Fencewire.start(nodes.vertx, new FencewireOptions().setName("late").set(key, value)));
  }

  /** Prepares what lives outside the verticle, and returns what the verticle does at its start. */
  private Function<Consumer<String>, Future<?>> registration(Kind kind) {
    Topic<String> topic = alpha.topic(TOPIC, TEXT);
    return switch (kind) {
      case SUBSCRIBE ->
        callback -> Future.succeededFuture(
            topic.subscribe().handler(message -> callback.accept(message.body())));
      case REPLAY ->
        callback -> Future.succeededFuture(
            topic.replay().handler(message -> callback.accept(message.body())));
      case READ -> this::read;
      case READ_OF_A_TAKEN_NAME -> {
        Promise<String> reading = Promise.promise();
        Subscription owner = await(read(reading::tryComplete));
        trigger(kind);
        await(reading.future());
        yield callback -> read(callback).compose(waiting -> owner.cancel());
      }
      case LATEST -> callback -> watch(topic.latest(Key::of), callback);
      case ON_CHANGE_OF_AN_OUTSIDE_TABLE -> {
        Latest<String> table = topic.latest(Key::of);
        yield callback -> watch(table, callback);
      }
      case VALIDATE ->
        callback -> topic.validate(message -> {
          callback.accept(message.body());
          return Future.succeededFuture(Judgement.ACCEPT);
        });
      case HANDLE ->
        callback -> alpha.handle(TOPIC, request -> {
          callback.accept(request.body().toString());
          return Future.succeededFuture(request.body());
        });
      case ON_STREAM ->
        callback -> alpha.onStream(TOPIC, stream -> {
          callback.accept("opened");
          stream.handler(bytes -> callback.accept(bytes.toString()));
        });
      case ON_EVENT ->
        callback -> Future.succeededFuture(
            alpha.onEvent(event -> callback.accept(event.getClass().getSimpleName())));
      case ON_SYNC_STATUS ->
        callback -> Future.succeededFuture(
            alpha.onSyncStatus(status -> callback.accept(status.state().name())));
      case STATUS_OF_A_REPLAY ->
        callback -> Future.succeededFuture(topic
            .replay()
            .statusHandler(status -> callback.accept(status.state().name())));
      case STATUS_OF_A_READER ->
        callback -> topic.read(
            "billing",
            new ReaderOptions()
                .setStatusHandler(status -> callback.accept(status.state().name())),
            message -> Future.succeededFuture());
      case STATUS_OF_AN_OUTSIDE_TABLE -> {
        Latest<String> table = topic.latest(Key::of);
        yield callback -> Future.succeededFuture(
            table.onStatus(status -> callback.accept(status.state().name())));
      }
      case ON_QUESTION ->
        callback -> Future.succeededFuture(
            alpha.blocks().onQuestion(question -> callback.accept("question")));
    };
  }

  private Future<Subscription> read(Consumer<String> callback) {
    return alpha.read(TOPIC, "billing", message -> {
      callback.accept(message.body().toString());
      return Future.succeededFuture();
    });
  }

  private static Future<?> watch(Latest<String> table, Consumer<String> callback) {
    return Future.succeededFuture(table.onChange(change -> callback.accept(change.key())));
  }

  /** Causes a call, and returns what the callback will get. */
  private String trigger(Kind kind) {
    events++;
    Buffer body = Buffer.buffer("event " + events);
    switch (kind) {
      case HANDLE -> {
        connect();
        await(beta.request(nodes.alphaId(), TOPIC, body));
      }
      case ON_STREAM -> {
        connect();
        await(beta.openStream(nodes.alphaId(), TOPIC).compose(stream -> stream.end(body)));
      }
      case ON_EVENT -> {
        await(alpha.disconnect(connect()));
        Patience.until(() -> await(beta.peers()).isEmpty(), () -> "beta is still connected");
        return "Disconnected";
      }
      case ON_SYNC_STATUS, STATUS_OF_A_REPLAY, STATUS_OF_A_READER, STATUS_OF_AN_OUTSIDE_TABLE -> {
        if (events == 1) {
          alpha.replay("other"); // a node without a folder syncs only while it has a cursor
        }
        if (events < 3) {
          return "ALONE";
        }
        connect();
        return "IN_SYNC";
      }
      case ON_QUESTION -> {
        NodeBus bus = new NodeBus(nodes.vertx, "alpha");
        bus.tell(
            bus.addresses().requests(),
            new PeerAsks(connect(), nodes.betaId(), new AleoPuzzleRequest(), 1_000_000_000L));
        return "question";
      }
      default -> await(alpha.publish(TOPIC, body));
    }
    return body.toString();
  }

  private ConnectionToken connect() {
    ConnectionToken token = await(alpha.connect(nodes.betaAddress())).token();
    Patience.until(() -> !await(beta.peers()).isEmpty(), () -> "beta has no peer");
    return token;
  }
}
