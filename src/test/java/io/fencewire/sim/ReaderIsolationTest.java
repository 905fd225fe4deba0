package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static io.fencewire.sim.SiteNetwork.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.GroupSpecs;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a failing key, an outage and retried dead letters cost the other messages of a reader or a group. */
@Tag("slow")
class ReaderIsolationTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReaderOptions options =
      new ReaderOptions().setConcurrency(4).setHandlerTimeout(Duration.ofMinutes(1));
  private final List<Long> handled = new ArrayList<>();
  private final int[] callsByInstance = new int[3];
  private Predicate<String> fails = key -> false;
  private long callMillis = 5;
  private int calls;
  private int running;
  private int mostRunning;

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private void publish(int count, int bytes, IntFunction<String> keys) {
    if (hub.app() == null) {
      net.start();
    }
    for (int from = 0; from < count; from += 100) {
      IntStream numbers = IntStream.range(from, Math.min(count, from + 100));
      net.get(
          hub,
          peers -> Future.all(numbers
              .mapToObj(n -> peers
                  .topic("parcels")
                  .withHeaders()
                  .publish(Envelope.of(net.newBody(hub, "parcels").appendString(" ".repeat(bytes)))
                      .setKey(keys.apply(n))))
              .toList()));
    }
  }

  private Future<Void> handle(List<Message<Envelope<Buffer>>> batch) {
    calls++;
    if (batch.stream().anyMatch(one -> fails.test(one.body().key()))) {
      return Future.failedFuture(SimContext.INJECTED);
    }
    mostRunning = Math.max(mostRunning, ++running);
    return FutureLoops.delay(app(hub).vertx(), callMillis)
        .onSuccess(done -> {
          running--;
          batch.forEach(one -> handled.add(one.number()));
        })
        .mapEmpty();
  }

  private void read() {
    net.get(
        hub,
        peers -> peers.topic("parcels").withHeaders().readBatch("sort", options, this::handle));
  }

  private void startGroup() {
    hub.groups = () -> List.of(GroupSpecs.of("sort", "parcels", List.of(), options));
    net.start();
  }

  private void consume(int batchSize) {
    ConsumerOptions how =
        new ConsumerOptions().setHubs(id(hub)).setConcurrency(8).setMaxBatchSize(batchSize);
    IntStream.range(0, 3)
        .forEach(instance -> net.get(
            hub,
            peers -> peers.topic("parcels").withHeaders().consumeBatch("sort", how, batch -> {
              callsByInstance[instance]++;
              return handle(batch);
            })));
  }

  private int deadLetters() {
    return net.get(hub, peers -> peers.reader("parcels", "sort").deadLetters()).size();
  }

  @Test
  void slowKeysPassAFailingOneByMoreThanTheBufferHolds() {
    publish(2_000, 12_000, n -> n % 50 == 0 ? "bad" : "k" + n % 2);
    fails = "bad"::equals;
    options.setMaxBatchSize(1);
    read();
    net.run(10);
    assertThat(handled).hasSize(1_960);
    fails = key -> false;
    net.run(20);
    assertThat(handled).hasSize(2_000).doesNotHaveDuplicates();
    assertThat(net.get(hub, PeerNetwork::readers).get(0).lag()).isZero();
  }

  @Test
  void aSlowAuthorsBacklogDoesNotKeepAnotherWaiting() {
    ReplicaHost depot = net.add("depot", Kind.EDGE, "parcels", "none", hub);
    publish(400, 60_000, n -> "slow");
    net.publish(depot, "parcels");
    net.run(2);
    options.setMaxBatchSize(1);
    callMillis = 2_000;
    read();
    net.run(75);
    assertThat(handled)
        .filteredOn(number -> number == 1)
        .as("the first of each author")
        .hasSize(2);
    callMillis = 1;
    net.run(30);
    assertThat(handled.size()).isEqualTo(401);
  }

  @Test
  void healthNamesAKeyThatHasFilledItsWindow() {
    publish(101, 50_000, n -> n < 100 ? "bad" : "good");
    fails = "bad"::equals;
    options.setMaxAttempts(2).setBackoff(Duration.ofSeconds(20), Duration.ofSeconds(20));
    read();
    net.run(65);
    assertThat(net.causes(hub).get("reader")).contains("other keys wait too");
  }

  @ParameterizedTest
  @CsvSource({"false, 120, other", "false, 400, other", "true, 120, other", "false, 400, slow"})
  void healthNamesASlowKeyOnlyWhileAnotherWaitsBehindIt(boolean isGroup, int count, String last) {
    options.setMaxBatchSize(1);
    if (isGroup) {
      startGroup();
    }
    publish(count + 1, 60_000, n -> n < count ? "slow" : last);
    callMillis = 4_000;
    if (isGroup) {
      consume(1);
    } else {
      read();
    }
    net.run(50);
    assertThat(net.causes(hub)).isEmpty();
    net.run(80); // a key beyond the buffer is seen only after a minute
    if (last.equals("slow")) {
      assertThat(net.causes(hub)).isEmpty();
      return;
    }
    assertThat(net.causes(hub).get("reader")).contains("key 'slow'", "other keys have waited");
    if (isGroup) {
      assertThat(net.get(hub, PeerNetwork::groups).get(0).blocked().get(0).key())
          .isEqualTo("slow");
    }
    callMillis = 1;
    net.run(30);
    assertThat(net.causes(hub)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "false, 500, 1000",
    "false, 1, 1000",
    "false, 500, 5",
    "true, 500, 1000",
    "true, 1, 1000"
  })
  void anOutageCostsFewCallsAndLeavesFullBatches(boolean isGroup, int batchSize, int keys) {
    options
        .setMaxBatchSize(batchSize)
        .setMaxAttempts(keys > 5 ? 2 : 100)
        .setBackoff(Duration.ofMillis(100), Duration.ofMillis(100));
    if (isGroup) {
      startGroup();
    }
    publish(1_000, 0, n -> "k" + n % keys);
    fails = key -> true;
    if (isGroup) {
      consume(batchSize);
    } else {
      read();
    }
    net.run(10);
    assertThat(calls).isBetween(70, 150);
    calls = 0;
    fails = key -> false;
    net.run(batchSize == 1 ? 8 : 3); // each single call waits for its offset
    assertThat(handled.size()).isEqualTo(1_000);
    assertThat(calls).isLessThanOrEqualTo(1_000 / batchSize + 10);
  }

  @Test
  void probesTurnBadMessagesIntoDeadLettersAndHealthNamesALongOutage() {
    options.setMaxAttempts(2);
    publish(300, 0, n -> "k" + n);
    fails = key -> true;
    read();
    net.run(62);
    assertThat(net.causes(hub).get("reader")).contains("all its calls have failed");
    net.run(20);
    assertThat(deadLetters()).isEqualTo(300);
    assertThat(net.causes(hub)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 500})
  void manyBadKeysAreNoOutageForTheOthers(int batchSize) {
    options.setMaxBatchSize(batchSize);
    publish(2_000, 0, n -> (n < 500 || n % 10 == 0 ? "bad" : "k") + n);
    fails = key -> key.startsWith("bad");
    read();
    net.run(5);
    assertThat(handled.size()).isEqualTo(1_350);
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "40, 4", "40, 1"})
  void retriesOfDeadLettersShareTheSlotsAndHoldBackOnlyTheirKeys(int keys, int concurrency) {
    options.setMaxAttempts(1).setMaxBatchSize(1).setConcurrency(concurrency);
    publish(40, 0, n -> "k" + n % keys);
    fails = key -> true;
    read();
    net.run(5);
    fails = key -> false;
    callMillis = 1_000;
    assertThat(net.<Integer>get(hub, peers -> peers.reader("parcels", "sort").retryAll()))
        .isEqualTo(40);
    net.run(1);
    assertThat(running).isEqualTo(Math.min(keys, concurrency));
    publish(1, 0, n -> "live");
    net.run(3);
    assertThat(handled).contains(41L);
    net.run(45);
    assertThat(handled).hasSize(41).doesNotHaveDuplicates();
    assertThat(mostRunning).isLessThanOrEqualTo(concurrency);
  }

  @Test
  void anInstanceThatHasFailedGetsItsShareAgain() {
    startGroup();
    consume(1);
    fails = key -> calls <= 2;
    publish(1, 0, n -> "first");
    net.run(10);
    IntStream.range(0, 30).forEach(round -> publish(2, 0, n -> "k" + n));
    assertThat(IntStream.of(callsByInstance)).allMatch(share -> share >= 15);
  }

  @Test
  void anInstanceThatHangsIsTriedEverMoreRarely() {
    options.setHandlerTimeout(Duration.ofSeconds(10));
    startGroup();
    consume(1);
    AtomicInteger hung = new AtomicInteger();
    net.get(
        hub,
        peers -> peers
            .topic("parcels")
            .consume(
                "sort",
                new ConsumerOptions().setHubs(id(hub)),
                parcel -> Future.future(never -> hung.incrementAndGet())));
    for (int second = 0; second < 200; second++) {
      publish(1, 0, n -> "key");
      net.run(1);
    }
    assertThat(hung.get()).isBetween(2, 4);
  }

  @Test
  void anAuthorWithManyBadKeysDoesNotDelayTheRetryOfAnother() {
    ReplicaHost depot = net.add("depot", Kind.EDGE, "parcels", "none", hub);
    publish(1_000, 0, n -> "bad" + n);
    AtomicInteger attempts = new AtomicInteger();
    fails = key -> key != null || attempts.incrementAndGet() == 1;
    read();
    net.run(2);
    net.publish(depot, "parcels");
    net.run(3);
    assertThat(handled).hasSize(1);
  }

  @Test
  void retriesOfDeadLettersBackOffInAnOutage() {
    options.setMaxAttempts(1).setMaxBatchSize(1);
    publish(600, 0, n -> (n % 2 == 0 ? "bad" : "k") + n);
    fails = key -> key.startsWith("bad");
    read();
    net.run(20);
    calls = 0;
    net.get(hub, peers -> peers.reader("parcels", "sort").retryAll());
    net.run(10);
    assertThat(calls).isBetween(60, 150);
    int failed = calls;
    fails = key -> false;
    net.run(10);
    assertThat(deadLetters()).isEqualTo(failed);
  }

  @Test
  void nothingIsRepeatedWhenBlockedKeysOfManyTopicsExceedTheBuffer() {
    net.start();
    for (int n = 0; n < 7 * 60; n++) {
      String topic = "parcels." + n % 7;
      boolean isBad = n / 7 % 2 == 0;
      net.get(
          hub,
          peers -> peers
              .topic(topic)
              .withHeaders()
              .publish(
                  Envelope.of(net.newBody(hub, topic).appendString(" ".repeat(isBad ? 100_000 : 0)))
                      .setKey(isBad ? "bad" : "good")));
    }
    fails = "bad"::equals;
    net.get(
        hub,
        peers -> peers
            .topic(TopicSelector.ofPattern("parcels.*").name())
            .withHeaders()
            .readBatch("sort", options, this::handle));
    net.run(20);
    fails = key -> false;
    net.run(60);
    assertThat(handled.size()).isEqualTo(7 * 60);
    assertThat(net.get(hub, PeerNetwork::readers).get(0).lag()).isZero();
  }
}
