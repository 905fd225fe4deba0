package io.fencewire.service.work;

import static io.fencewire.Ear.await;
import static io.fencewire.service.work.RollingRestart.TOPIC;
import static io.fencewire.storm.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.Fencewire;
import io.fencewire.FencewireOptions;
import io.fencewire.Node;
import io.fencewire.api.PeerNetwork.Subscription;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Four workers restart under load, in each way that an application can stop one. */
@SuppressWarnings("NullAway.Init")
class RollingRestartTest {
  private final Vertx vertx = Vertx.vertx();
  private final Node hub = await(Fencewire.start(vertx));
  private final List<Worker> workers = new ArrayList<>();
  private RollingRestart load;

  @TempDir
  private Path folder;

  enum Stop {
    CANCEL,
    UNDEPLOY,
    NODE_CLOSE,
    VERTX_CLOSE,
    JSON_DRAIN,
    JSON_NODE_CLOSE
  }

  enum Route {
    PEER,
    ON_DEMAND,
    RELAY
  }

  @AfterEach
  void close() {
    await(vertx.close());
    workers.forEach(worker -> await(worker.own.close()));
  }

  @ParameterizedTest
  @CsvSource({
    "CANCEL, PEER",
    "UNDEPLOY, PEER",
    "NODE_CLOSE, RELAY",
    "VERTX_CLOSE, PEER",
    "JSON_DRAIN, PEER"
  })
  @Tag("slow")
  void noJobFailsOrRunsTwice(Stop stop, Route route) {
    roll(stop, route, 500);
  }

  @Tag("process")
  @ParameterizedTest
  @CsvSource({
    "CANCEL, PEER",
    "UNDEPLOY, RELAY",
    "NODE_CLOSE, PEER",
    "NODE_CLOSE, ON_DEMAND",
    "NODE_CLOSE, RELAY",
    "VERTX_CLOSE, RELAY",
    "JSON_DRAIN, PEER",
    "JSON_NODE_CLOSE, PEER"
  })
  void noneOfTenThousandJobsFailsOrRunsTwice(Stop stop, Route route) {
    roll(stop, route, 10_000);
  }

  private void roll(Stop stop, Route route, int jobs) {
    Node caller = route == Route.PEER ? hub : beside(vertx, route, "caller");
    load = new RollingRestart(vertx, caller, jobs);
    for (int number = 0; number < RollingRestart.WORKERS; number++) {
      workers.add(new Worker(number, stop, route));
    }

    load.run(number -> workers.get(number).restart());

    load.check();
  }

  private Node beside(Vertx home, Route route, String name) {
    FencewireOptions options = new FencewireOptions()
        .setBootstrap(hub.address())
        .set("key", folder.resolve(name + ".key").toString())
        .set("peers.outbound", 0);
    if (route == Route.ON_DEMAND) {
      options.set("discovery.advertise", "addresses");
    } else {
      options.set("peers.inbound", 0);
    }
    Node node = await(Fencewire.start(home, options));
    await(node.network().connect(hub.address()));
    return node;
  }

  /** A worker in a Vert.x of its own. Its jobs need a timer, and now and then more than 2 s. */
  private final class Worker {
    private final int number;
    private final Stop stop;
    private final Route route;
    private final AtomicInteger longJobs = new AtomicInteger();
    private final AtomicInteger longJobsBegun = new AtomicInteger();
    private Vertx own = newVertx();
    private Node node;
    private String deployment;
    private Subscription subscription;
    private MessageConsumer<JsonObject> consumer;

    private Worker(int number, Stop stop, Route route) {
      this.number = number;
      this.stop = stop;
      this.route = route;
      startNode();
    }

    private static Vertx newVertx() {
      return Vertx.vertx(new VertxOptions().setEventLoopPoolSize(2));
    }

    private void startNode() {
      node = beside(own, route, "worker" + number);
      register();
    }

    private void register() {
      if (stop == Stop.JSON_DRAIN || stop == Stop.JSON_NODE_CLOSE) {
        consumer = own.eventBus()
            .consumer(
                "fencewire." + node.name() + ".json.handle." + TOPIC,
                job -> work(job.body().getString("text"))
                    .onSuccess(answer -> job.reply(new JsonObject().put("text", answer))));
        command(new JsonObject().put("do", "handle").put("atOnce", 4));
      } else {
        deployment = await(own.deployVerticle(context -> node.network()
            .handle(TOPIC, 4, job -> work(job.body().toString()).map(Buffer::buffer))
            .onSuccess(registered -> subscription = registered)));
      }
    }

    private void command(JsonObject command) {
      JsonObject answer = await(own.eventBus()
              .<JsonObject>request(
                  "fencewire." + node.name() + ".json", command.put("topic", TOPIC)))
          .body();
      assertThat(answer.getString("error")).isNull();
    }

    private Future<String> work(String job) {
      load.begun(job);
      boolean isLong = longJobs.compareAndSet(1, 0);
      longJobsBegun.addAndGet(isLong ? 1 : 0);
      return Future.future(
          end -> own.setTimer(isLong ? 2_500 : 10, due -> end.complete(String.valueOf(number))));
    }

    private void restart() {
      if (number == 0) {
        longJobs.set(1);
        until(() -> longJobsBegun.get() == 1, () -> "the long job has not begun");
      }
      switch (stop) {
        case CANCEL -> {
          await(subscription.cancel());
          await(own.undeploy(deployment));
          register();
        }
        case UNDEPLOY -> {
          await(own.undeploy(deployment));
          register();
        }
        case NODE_CLOSE -> {
          await(node.close());
          await(own.undeploy(deployment));
          startNode();
        }
        case VERTX_CLOSE -> {
          await(own.close());
          own = newVertx();
          startNode();
        }
        case JSON_DRAIN -> {
          command(new JsonObject().put("do", "drain"));
          await(consumer.unregister());
          register();
        }
        case JSON_NODE_CLOSE -> {
          await(node.close());
          await(consumer.unregister());
          startNode();
        }
      }
    }
  }
}
