package io.fencewire;

import static io.fencewire.PrivateNetworkFixture.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fencewire.bus.BusAddresses;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.bus.message.RoleQuestion;
import io.fencewire.bus.message.ServerAnswer.ServerStats;
import io.fencewire.bus.message.ServerCommand;
import io.fencewire.monitor.PartClient;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which threads and bus requests a message needs. */
class EventLoopTest {
  private static final Buffer BODY = Buffer.buffer("milk");

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(4));

  @AfterEach
  void stop() {
    await(vertx.close());
  }

  /** The threads on which a node's four roles get their messages. */
  private Set<Thread> threadsOf(FencewireOptions options) {
    String name = "node" + System.identityHashCode(options);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    Node node = await(Fencewire.start(vertx, options.setName(name)));
    vertx.eventBus().addInboundInterceptor(delivery -> {
      boolean isProbe = delivery.body() instanceof RoleQuestion.AskStats
          || delivery.body() instanceof ServerCommand.AskStats;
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
  void theFirstNodeSharesItsCallersLoopAndFurtherNodesSpread() {
    Promise<Thread> caller = Promise.promise();
    vertx.runOnContext(turn -> caller.complete(Thread.currentThread()));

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
      if (delivery.body() instanceof Judge question) {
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
}
