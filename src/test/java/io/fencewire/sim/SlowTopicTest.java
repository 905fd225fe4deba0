package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shop sends requests that are never answered. Its other requests and its group instance go on. */
@Tag("slow")
class SlowTopicTest {
  private final Silence silence = new Silence();
  private final List<Throwable> errors = new ArrayList<>();
  private CustomerNetwork net;
  private ReplicaHost hub;
  private ReplicaHost shop;
  private ReplicaHost till;
  private int charges;

  private void start(long seed, boolean isRelayed) {
    net = new CustomerNetwork(new World(new SeededChoices(seed), Trace.silent()));
    ReplicaHost first = net.add("first", Kind.DEFAULT, "none", "*");
    hub = isRelayed ? net.add("hub", Kind.DEFAULT, "none", "*", first) : first;
    till = net.add("till", Kind.EDGE, "orders", "orders", first);
    shop = net.add("shop", Kind.EDGE, "none", "orders", first);
    hub.groups = () -> List.of(GroupSpecs.of(
        "billing",
        "orders",
        List.of(),
        new ReaderOptions().setHandlerTimeout(Duration.ofSeconds(10))));
    net.replicas.hosts.forEach(host -> host.onFrame = (connection, frame) -> {});
    net.replicas.net.hideFrom(1);
    net.start();
    net.get(hub, peers -> peers.handle("stock", request -> Future.succeededFuture(request.body())));
    stockNanos();
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void neverAnswer(ReplicaHost host, String topic) {
    net.get(
        host, peers -> peers.handle(topic, request -> Promise.<Buffer>promise().future()));
  }

  private void flood(ReplicaHost to, String topic, int count, int bytes, int timeoutMillis) {
    Buffer body = Buffer.buffer(new byte[bytes]);
    net.get(
        shop,
        peers -> Future.succeededFuture(IntStream.range(0, count)
            .mapToObj(n -> peers.request(id(to), topic, body, Duration.ofMillis(timeoutMillis)))
            .toList()));
  }

  private long stockNanos() {
    Future<Long> took = net.call(shop, peers -> {
      long begin = net.world.now();
      return peers
          .request(id(hub), "stock", Buffer.buffer("tea"))
          .map(reply -> net.world.now() - begin);
    });
    assertThat(took.cause()).isNull();
    return took.result();
  }

  /** A segment takes one of a few times from 1 to 120 ms. So a median jumps between them, and the mean needs many samples. */
  private long meanStockNanos() {
    return LongStream.generate(this::stockNanos).limit(200).sum() / 200;
  }

  @ParameterizedTest
  @CsvSource({
    "1, 1100, 10, false",
    "3, 1000, 10, true",
    "10, 300, 10, false",
    "10, 10, 131072, false"
  })
  void anotherTopicTakesItsUsualTime(int topics, int count, int bytes, boolean isRelayed) {
    start(topics, isRelayed);
    long usual = meanStockNanos();
    for (int n = 0; n < topics; n++) {
      neverAnswer(hub, "report" + n);
      flood(hub, "report" + n, count, bytes, 600_000);
    }
    net.run(10);

    assertThat(meanStockNanos()).isLessThanOrEqualTo(2 * usual);
  }

  @Test
  void requestsThatHaveTimedOutDoNotFillTheResponder() {
    start(1, false);
    IntStream.range(0, 3).forEach(n -> neverAnswer(hub, "report" + n));
    for (int round = 0; round < 12; round++) {
      flood(hub, "report" + round % 3, 70, 10, 90);
      stockNanos();
    }
  }

  @Test
  void aRequestIsAnsweredBesideATopicThatNeverAnswers() {
    start(1, false);
    neverAnswer(hub, "report");
    flood(hub, "report", 80, 10, 600_000);

    stockNanos();
  }

  @Test
  void aSlowPeerDoesNotBlockItsTopicAtAnotherPeer() {
    start(1, true);
    neverAnswer(till, "stock");
    flood(till, "stock", 1, 10, 600_000);
    net.run(2);
    flood(till, "stock", 1_100, 10, 600_000);

    stockNanos();
  }

  @Test
  void theHubKeepsAnInstanceWhoseOtherRequestsAreNeverAnswered() {
    for (int seed = 1; seed <= 4 * Integer.getInteger("sim.times", 1); seed++) {
      start(seed, seed % 2 == 0);
      charges = 0;
      ConsumerOptions how = new ConsumerOptions().setHubs(id(hub)).setExceptionHandler(errors::add);
      for (int instance = 0; instance < 10; instance++) {
        net.get(
            shop,
            peers -> peers.topic("orders").consume("billing", how, order -> {
              charges++;
              return FutureLoops.delay(app(shop).vertx(), 1_000);
            }));
      }
      IntStream.range(0, 15).forEach(n -> net.publish(till, "orders"));
      int topics = seed % 4 < 2 ? 1 : 50;
      for (int n = 0; n < topics; n++) {
        neverAnswer(hub, "report" + n);
        flood(hub, "report" + n, 2_500 / topics, 10, 600_000);
      }
      net.run(25);

      assertThat(errors).as("seed %d", seed).isEmpty();
      assertThat(charges).as("seed %d", seed).isEqualTo(15);
      assertThat(net.get(hub, PeerNetwork::groups).get(0).lag()).isZero();
      assertThat(net.world.violation()).isNull();
    }
  }
}
