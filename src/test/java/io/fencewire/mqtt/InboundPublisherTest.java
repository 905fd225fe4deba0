package io.fencewire.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.fencewire.api.Envelope;
import io.fencewire.api.RetentionFailures;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class InboundPublisherTest {
  private static final MqttRoute ROUTE = new MqttRoute(new MqttFilter("sensors/#"), "readings");
  private static final MessageId ID = new MessageId(new LogId(PeerId.of(new byte[32]), 1), 1);

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final List<String> acknowledged = new ArrayList<>();
  private final ArrayDeque<Timer> timers = new ArrayDeque<>();
  private final ArrayDeque<Promise<Object>> flushes = new ArrayDeque<>();
  private long now;
  private final LossReporter losses = new LossReporter(() -> now);
  private final InboundPublisher publisher = new InboundPublisher(
      this::publishAll,
      route -> Future.future(flushes::add),
      tasks::add,
      (task, millis) -> timers.add(new Timer(task, millis)),
      () -> now,
      losses,
      () -> {});

  private record Timer(Runnable task, long millis) {}

  private record Call(List<Envelope<Buffer>> messages, List<Promise<MessageId>> results) {
    List<String> keys() {
      return messages.stream().map(Envelope::key).toList();
    }

    void end(int stored, Exception refusal) {
      IntStream.range(0, results.size())
          .forEach(i -> results
              .get(i)
              .handle(
                  i < stored
                      ? Future.succeededFuture(ID)
                      : Future.failedFuture(i == stored ? refusal : full())));
    }
  }

  private List<Future<MessageId>> publishAll(MqttRoute route, List<Envelope<Buffer>> messages) {
    assertThat(route).isEqualTo(ROUTE);
    Call call = new Call(
        messages, messages.stream().map(one -> Promise.<MessageId>promise()).toList());
    calls.add(call);
    return call.results.stream().map(Promise::future).toList();
  }

  private void receive(String... keys) {
    for (String key : keys) {
      publisher.add(
          ROUTE,
          Envelope.of(Buffer.buffer()).setKey(key),
          key.equals("huge") ? 2 << 20 : 10,
          () -> acknowledged.add(key));
    }
    runTasks();
  }

  private void receiveWithQos0(int count) {
    IntStream.range(0, count)
        .forEach(i -> publisher.add(ROUTE, Envelope.of(Buffer.buffer()).setKey("q"), 10, null));
    runTasks();
  }

  private void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static Exception full() {
    return RetentionFailures.full("the outbox is full");
  }

  @Test
  void aFullOutboxWithholdsAcknowledgementsAndKeepsTheOrder() {
    receive("a", "b", "c");
    receive("d");
    assertThat(calls).hasSize(1);
    calls.remove().end(1, full());
    receive("e");
    assertThat(acknowledged).containsExactly("a");
    assertThat(calls).as("nothing until the retry").isEmpty();
    assertThat(publisher.problems())
        .singleElement()
        .asString()
        .contains("sensors/#", "the outbox is full");

    publisher.tick();
    assertThat(calls.element().keys()).containsExactly("b", "c", "d", "e");
    calls.remove().end(4, full());
    assertThat(acknowledged).containsExactly("a", "b", "c", "d", "e");
    assertThat(publisher.problems()).isEmpty();
    assertThat(losses.count()).isZero();
  }

  @Test
  void aRefusedBatchIsRetriedSoonWhileTheOutboxMakesRoom() {
    receive("a", "b", "c");
    List<Long> delays = new ArrayList<>();
    for (int stored : List.of(0, 0, 1, 1, 0, 0, 0, 0, 0, 0)) {
      calls.remove().end(stored, full());
      assertThat(timers).hasSizeLessThan(2);
      Timer timer = timers.poll();
      if (timer != null) {
        delays.add(timer.millis);
        timer.task.run();
      }
    }
    assertThat(delays).containsExactly(20L, 40L, 20L, 20L, 40L, 80L, 160L, 320L, 640L);
    assertThat(calls).as("then only the ticks retry").isEmpty();

    publisher.tick();
    calls.remove().end(1, full());
    assertThat(acknowledged).containsExactly("a", "b", "c");
    receive("d");
    calls.remove().end(0, full());
    assertThat(timers).extracting(Timer::millis).containsExactly(20L);
    publisher.tick();
    calls.remove().end(0, full());
    assertThat(timers).as("a tick adds no second timer").hasSize(1);
  }

  @Test
  void oneFlushAtATimeRunsWhileTheOutboxIsFull() {
    receive("a");
    calls.remove().end(1, full());
    assertThat(flushes).isEmpty();

    receive("b");
    calls.remove().end(0, full());
    publisher.tick();
    calls.remove().end(0, full());
    assertThat(flushes).hasSize(1);

    flushes.remove().fail("timeout");
    publisher.tick();
    calls.remove().end(0, full());
    assertThat(flushes).hasSize(1);
  }

  @Test
  void whatNoNodeTakesIsCountedAndAcknowledgedInItsTurn() {
    receive("a", "huge", "wrong", "b");
    assertThat(acknowledged).isEmpty();
    calls.remove().end(1, full());
    calls.remove().end(0, new IllegalArgumentException("it has too many headers"));
    calls.remove().end(1, full());

    assertThat(acknowledged).containsExactly("a", "huge", "wrong", "b");
    assertThat(losses.count()).isEqualTo(2);
    assertThat(losses.recent())
        .singleElement()
        .asString()
        .contains("2 messages", "'wrong'", "too many headers");
    now += LossReporter.SHOWN_MILLIS;
    assertThat(losses.recent()).isEmpty();
  }

  @Test
  void aBurstWithQos0PausesReadingAndIsDroppedOnlyInAStall() {
    receiveWithQos0(InboundQueue.UNAWAITED_COUNT_MAX + 5);
    assertThat(publisher.needsPause()).isTrue();
    assertThat(losses.count()).isZero();

    calls.remove().end(0, full());
    assertThat(publisher.needsPause()).isFalse();
    receiveWithQos0(7);
    receive("kept");
    assertThat(losses.count()).isEqualTo(7);
    assertThat(publisher.size()).isEqualTo(InboundQueue.UNAWAITED_COUNT_MAX + 6);
  }

  @Test
  void largeMessagesPauseReadingAlsoInAStall() {
    receive("a");
    calls.remove().end(0, full());
    while (!publisher.needsPause() && publisher.size() < InboundQueue.WINDOW) {
      publisher.add(ROUTE, Envelope.of(Buffer.buffer()), 128 * 1024, () -> {});
    }
    assertThat(publisher.size()).isBetween(250, 260);
  }

  @Test
  void aNewConnectionKeepsOnlyWhatTheBrokerWillNotRepeat() {
    receive("repeated");
    receiveWithQos0(1);
    calls.remove().end(0, full());
    publisher.reconnect(true);
    receive("only-copy");
    publisher.reconnect(false);

    publisher.tick();
    assertThat(calls.element().keys()).containsExactly("q", "only-copy");
    calls.remove().end(2, full());
    assertThat(acknowledged).isEmpty();
  }

  @Test
  void theWaitInTheQueueCountsTowardsTheTimeToLive() {
    publisher.add(
        ROUTE, Envelope.of(Buffer.buffer()).setTimeToLive(Duration.ofSeconds(30)), 10, null);
    runTasks();
    for (int seconds : List.of(20, 10)) {
      calls.remove().end(0, full());
      now += 10_000;
      publisher.tick();
      assertThat(calls.element().messages.get(0).timeToLive()).hasSeconds(seconds);
    }
  }
}
