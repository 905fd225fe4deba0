package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.api.Codec;
import io.fencewire.api.Key;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.EventLoopBudget;
import io.fencewire.bus.LocalCall;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.monitor.PartClient;
import io.fencewire.storm.Patience;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which threads and bus requests a message needs. */
class EventLoopTest {
  private static final Buffer BODY = Buffer.buffer("milk");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(4));

  private final Context verticle = deploy();

  private Context deploy() {
    return await(Future.future(deployed -> vertx.deployVerticle(context -> {
      deployed.complete(context);
      return Future.succeededFuture();
    })));
  }

  private <T> T inVerticle(Supplier<Future<T>> call) {
    return await(
        Future.future(result -> verticle.runOnContext(turn -> call.get().onComplete(result))));
  }

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** The threads on which a node's four roles get their messages. */
  private Set<Thread> threadsOf(FencewireOptions options) {
    String name = "node" + System.identityHashCode(options);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Node node = inVerticle(() -> Fencewire.start(vertx, options.setName(name)));
    vertx.eventBus().addInboundInterceptor(delivery -> {
      boolean isProbe = LocalCall.recordOf(delivery) instanceof RoleQuestion.AskStats
          || LocalCall.recordOf(delivery) instanceof ServerCommand.AskStats;
      if (isProbe && delivery.message().address().contains(name)) {
        threads.add(Thread.currentThread());
      }
      delivery.next();
    });
    PartClient parts = new PartClient(new NodeBus(vertx, node.name()));
    PartClient.ROLES.forEach(role -> await(parts.role(role)));
    await(parts.servers(new ServerCommand.AskStats(), ServerStats.class));
    return threads;
  }

  @Test
  void theFirstNodeSharesItsVerticlesLoopAndFurtherNodesSpread() {
    Promise<Thread> caller = Promise.promise();
    verticle.runOnContext(turn -> caller.complete(Thread.currentThread()));

    List<Set<Thread>> nodes =
        Stream.generate(() -> threadsOf(new FencewireOptions())).limit(4).toList();

    assertThat(nodes.get(0)).containsExactly(await(caller.future()));
    assertThat(nodes).allMatch(threads -> threads.size() == 1).doesNotHaveDuplicates();
  }

  @Test
  void eachFurtherServerHasALoopOfItsOwn() {
    assertThat(threadsOf(new FencewireOptions().set("server.loops", 4))).hasSize(4);
  }

  @Test
  void onlyAValidatorThatExistsIsAsked() {
    Node node = await(Fencewire.start(vertx));
    List<String> asked = new CopyOnWriteArrayList<>();
    vertx.eventBus().addOutboundInterceptor(delivery -> {
      if (LocalCall.recordOf(delivery) instanceof Judge question) {
        asked.add(question.topic());
      }
      delivery.next();
    });

    await(node.network().publish("news", BODY));
    assertThat(asked).isEmpty();

    vertx
        .eventBus()
        .consumer(
            new BusAddresses(node.name()).jsonValidator("news"), message -> message.fail(0, "no"));
    assertThatThrownBy(() -> await(node.network().publish("news", BODY)))
        .hasMessageContaining("failed validation");
  }

  /** A node on the verticle's event loop, and a peer on another. */
  private record Pair(Node busy, Node caller) {
    Future<Buffer> request() {
      return caller.network().request(busy.identity(), "echo", BODY);
    }
  }

  private Pair startPair() {
    Node busy = inVerticle(() -> Fencewire.start(vertx));
    Node caller = await(Fencewire.start(vertx));
    inVerticle(
        () -> busy.network().handle("echo", request -> Future.succeededFuture(request.body())));
    await(caller.network().connect(busy.address()));
    return new Pair(busy, caller);
  }

  @Test
  @Tag("slow")
  void anEndlessChainOfPublishesLetsTheNodeReadItsSockets() {
    Pair pair = startPair();
    AtomicInteger published = new AtomicInteger();
    AtomicInteger polls = new AtomicInteger();
    Promise<Void> ended = Promise.promise();
    verticle.runOnContext(turn -> {
      countPolls(polls, ended.future());
      publishInTurn(pair.busy().network(), published, ended);
    });

    await(ended.future());

    // Each publish takes a tenth of the budget.
    assertThat(polls).hasValueGreaterThan(published.get() / 20);
    assertThat(await(pair.request())).isEqualTo(BODY);
  }

  private static void publishInTurn(PeerNetwork network, AtomicInteger count, Promise<Void> ended) {
    work(200_000);
    if (count.incrementAndGet() == 1_000) {
      ended.complete();
    } else {
      network
          .publish("orders", BODY)
          .onComplete(id -> publishInTurn(network, count, ended), ended::fail);
    }
  }

  /** Netty takes a scheduled task only after a poll. */
  private void countPolls(AtomicInteger polls, Future<?> until) {
    if (!until.isComplete()) {
      polls.incrementAndGet();
      vertx.setTimer(1, fired -> countPolls(polls, until));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"replay", "reader", "table"})
  @Tag("slow")
  void aSlowHandlerLetsTheNodeAnswerRequests(String kind) {
    Pair pair = startPair();
    PeerNetwork network = pair.busy().network();
    Topic<String> orders =
        network.topic("orders", Codec.<String>of(Buffer::buffer, Buffer::toString));
    await(Future.all(
        IntStream.range(0, 5_000).mapToObj(i -> orders.publish("k" + i)).toList()));
    AtomicInteger handled = new AtomicInteger();
    Promise<Integer> handledAtReply = Promise.promise();
    Runnable handler = () -> {
      if (handled.incrementAndGet() == 1) {
        pair.request().map(reply -> handled.get()).onComplete(handledAtReply);
      }
      work(handledAtReply.future().isComplete() ? 0 : 500_000);
    };

    switch (kind) {
      case "replay" ->
        verticle.runOnContext(turn -> orders.replay().handler(order -> handler.run()));
      case "table" ->
        verticle.runOnContext(turn -> orders.latest(Key::of).onChange(change -> handler.run()));
      default ->
        inVerticle(() -> orders.read("billing", order -> {
          handler.run();
          return Future.succeededFuture();
        }));
    }

    assertThat(await(handledAtReply.future())).isLessThan(2_500);
    Patience.until(() -> handled.get() == 5_000, () -> handled + " are handled");
  }

  @Test
  void publishesThatWaitForAPollCompleteWhenVertxCloses() {
    PeerNetwork network = await(Fencewire.start(vertx)).network();
    AtomicInteger completed = new AtomicInteger();

    vertx.runOnContext(turn -> IntStream.range(0, 500)
        .forEach(i -> network.publish("topic" + i, BODY).onComplete(end -> {
          if (completed.incrementAndGet() == 1) {
            vertx.close().onFailure(Throwable::printStackTrace);
          }
          work(1_000_000);
        })));

    Patience.until(() -> completed.get() == 500, () -> completed + " have completed");
  }

  @Test
  void deferredTasksRunOnALoopThatShutsDown() {
    Context context = vertx.getOrCreateContext();
    AtomicInteger completed = new AtomicInteger();

    context.runOnContext(turn -> {
      vertx.close().onFailure(Throwable::printStackTrace);
      for (int i = 0; i < 300; i++) {
        EventLoopBudget.run(context, () -> {
          work(1_000_000);
          completed.incrementAndGet();
        });
      }
    });

    Patience.until(() -> completed.get() == 300, () -> completed + " have completed");
  }

  private static void work(long nanos) {
    for (long begun = System.nanoTime(); System.nanoTime() - begun < nanos; ) {
      Thread.onSpinWait();
    }
  }
}
