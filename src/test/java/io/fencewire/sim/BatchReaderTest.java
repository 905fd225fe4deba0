package io.fencewire.sim;

import static io.fencewire.sim.FleetSchedule.app;
import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Codec;
import io.fencewire.api.Envelope;
import io.fencewire.api.Message;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.ReaderOptions;
import io.fencewire.bus.FutureLoops;
import io.fencewire.bus.HealthRegistry;
import io.fencewire.sim.CustomerNetwork.Kind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Batches and concurrency of a durable reader, on simulated nodes. */
class BatchReaderTest {
  private final Silence silence = new Silence();
  private final CustomerNetwork net =
      new CustomerNetwork(new World(new SeededChoices(1), Trace.silent()));
  private final ReplicaHost hub = net.add("hub", Kind.DEFAULT, "*", "*");
  private final ReaderOptions options = new ReaderOptions();
  private final List<List<Integer>> calls = new ArrayList<>();
  private final List<Integer> booked = new ArrayList<>();
  private final Codec<Integer> serials = Codec.of(number -> net.newBody(hub, "jobs"), this::decode);
  private int undecodable = -1;
  private int running;
  private int mostRunning;

  @BeforeEach
  void start() {
    net.start();
  }

  @AfterEach
  void noRuleIsBroken() {
    silence.close();
    assertThat(net.world.violation()).isNull();
  }

  private int decode(Buffer body) {
    if (MessageLedger.serial(body) == undecodable) {
      throw new IllegalArgumentException("undecodable");
    }
    return MessageLedger.serial(body);
  }

  private static List<Integer> range(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private void publish(int from, int to) {
    net.get(
        hub,
        peers -> Future.all(range(from, to).stream()
            .map(number -> peers
                .topic("jobs", serials)
                .withHeaders()
                .publish(Envelope.of(number).setKey("k" + number % 10)))
            .toList()));
  }

  /** A call takes 5 ms, and books nothing if it fails. */
  private Subscription read(Function<List<Integer>, Future<Void>> check) {
    return net.get(
        hub,
        peers -> peers.topic("jobs", serials).readBatch("db", options, batch -> {
          List<Integer> numbers = batch.stream().map(Message::body).toList();
          calls.add(numbers);
          mostRunning = Math.max(mostRunning, ++running);
          return FutureLoops.delay(app(hub).vertx(), 5)
              .compose(later -> check.apply(numbers))
              .andThen(end -> {
                running--;
                booked.addAll(end.succeeded() ? numbers : List.of());
              });
        }));
  }

  private static Future<Void> failIf(boolean isBad) {
    return isBad ? Future.failedFuture(SimContext.INJECTED) : Future.succeededFuture();
  }

  private static Future<Void> hangIf(boolean isBad) {
    return isBad ? Promise.<Void>promise().future() : Future.succeededFuture();
  }

  private List<String> letters() {
    return net.get(hub, peers -> peers.reader("jobs", "db").deadLetters()).stream()
        .map(
            letter -> MessageLedger.serial(letter.message().body()) + " after " + letter.attempts())
        .toList();
  }

  @Test
  void aBatchWaitsUntilItIsFullOrItsTimeIsUp() {
    options.setMaxBatchSize(10).setMaxBatchWait(Duration.ofSeconds(5));
    read(all -> failIf(false));
    publish(0, 4);
    net.run(2);
    publish(4, 13);
    net.run(4);
    assertThat(calls).containsExactly(range(0, 10));
    net.run(1);
    assertThat(calls).containsExactly(range(0, 10), range(10, 13));
  }

  @Test
  void eachBadMessageBecomesOneDeadLetterAndTheRestIsHandled() {
    publish(0, 300);
    undecodable = 200;
    net.get(
        hub,
        peers -> peers
            .topic("jobs", serials)
            .withHeaders()
            .publish(Envelope.of(300).setTimeToLive(Duration.ofMillis(1))));
    publish(301, 1_000);
    options.setMaxAttempts(2);
    Set<Integer> bad = new HashSet<>(Set.of(77));
    read(all -> failIf(all.stream().anyMatch(bad::contains)));
    net.run(10);

    assertThat(letters()).containsExactly("77 after 2", "200 after 1");
    assertThat(booked).isSorted().hasSize(997).doesNotHaveDuplicates().doesNotContain(77, 200, 300);
    assertThat(calls).hasSizeLessThan(30);

    bad.clear();
    net.get(hub, peers -> peers.reader("jobs", "db").retryAll());
    publish(1_000, 1_100);
    net.run(5);
    assertThat(booked).hasSize(1_098).doesNotHaveDuplicates().contains(77);
    assertThat(mostRunning).isOne();
  }

  @Test
  void keysOvertakeAHungMessageButTheOffsetDoesNot() {
    publish(0, 2_000);
    options.setConcurrency(4).setMaxBatchSize(1);
    Subscription reader = read(all -> hangIf(all.contains(13)));
    net.run(60);
    assertThat(mostRunning).isEqualTo(4);
    assertThat(booked)
        .containsExactlyInAnyOrderElementsOf(range(0, 2_000).stream()
            .filter(number -> number < 13 || number % 10 != 3)
            .toList());

    net.get(hub, peers -> reader.cancel());
    booked.clear();
    options.setMaxBatchSize(50);
    read(all -> failIf(false));
    net.run(10);
    assertThat(booked)
        .as("only the hung key, because the others are saved as finished")
        .isEqualTo(range(13, 2_000).stream().filter(number -> number % 10 == 3).toList());
  }

  @Test
  void aMessageThatCrashesItsBatchBecomesTheOnlyDeadLetter() {
    publish(0, 600);
    options.setMaxAttempts(2).setMaxBatchSize(200);
    for (int starts = 0; starts < 5; starts++) {
      read(all -> hangIf(all.contains(377)));
      net.run(60);
      hub.crash(false);
      hub.start();
      net.run(5);
    }
    assertThat(letters()).singleElement().asString().startsWith("377 ");
    assertThat(Set.copyOf(booked)).hasSize(599);
  }

  @Test
  void anUndecodableMessageDoesNotRestartTheWait() {
    options.setMaxBatchWait(Duration.ofSeconds(5));
    undecodable = 5;
    publish(0, 10);
    read(all -> failIf(false));
    net.run(6);
    assertThat(calls).containsExactly(range(0, 5), range(6, 10));
  }

  @Test
  void aHungRetryOfADeadLetterIsAStallUntilItEnds() {
    Promise<Void> retry = Promise.promise();
    options.setMaxAttempts(1);
    read(all -> calls.size() == 1 ? failIf(true) : retry.future());
    publish(0, 1);
    net.run(5);
    net.get(hub, peers -> peers.reader("jobs", "db").retryAll());
    net.run(50);
    assertThat(stalls()).isEmpty();
    net.run(15);
    assertThat(stalls()).singleElement().asString().contains("has not finished");
    net.get(hub, peers -> Future.succeededFuture(retry.tryComplete()));
    net.run(1);
    assertThat(stalls()).isEmpty();
  }

  private List<String> stalls() {
    return net.get(
        hub,
        peers ->
            new HealthRegistry(app(hub).vertx(), "hub").findings(HealthRegistry.Subject.READER));
  }

  /** Reads single messages, and kills the node a moment after the handler has got this one. */
  private void readAndCrashAt(int fatal, long afterMillis) {
    net.get(
        hub,
        peers -> peers.topic("jobs", serials).read("db", options, job -> {
          booked.add(job.body());
          if (job.body() == fatal) {
            net.world.after(afterMillis * 1_000_000, () -> hub.crash(false));
          }
          return hangIf(job.body() == fatal);
        }));
    net.run(30);
    hub.start();
    net.run(5);
  }

  @Test
  void aCrashRepeatsNothingFromBeforeTheLastCommitInterval() {
    publish(0, 600);
    options.setCommitInterval(Duration.ofMillis(10));

    readAndCrashAt(377, 100);
    booked.clear();
    readAndCrashAt(-1, 0);

    assertThat(booked).isEqualTo(range(377, 600));
  }

  @Test
  void aMessageThatCrashesAReaderWithACommitIntervalBecomesADeadLetter() {
    publish(0, 2_000);
    options.setMaxAttempts(2).setCommitInterval(Duration.ofSeconds(1));

    for (int starts = 0; starts < 5; starts++) {
      readAndCrashAt(1_777, 0);
    }

    assertThat(letters()).singleElement().asString().startsWith("1777 ");
    assertThat(Set.copyOf(booked)).hasSize(2_000);
  }
}
