package io.fencewire.mqtt;

import io.fencewire.api.Envelope;
import io.fencewire.api.NotStoredException;
import io.fencewire.api.RetentionFullException;
import io.fencewire.mqtt.InboundQueue.Delivery;
import io.fencewire.mqtt.InboundQueue.Entry;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one MQTT session in their order, and acknowledges each when the node has fsynced it. While the node
 * takes none, they stay unacknowledged, so the broker keeps them and all later ones.
 */
final class InboundPublisher {
  /** No node takes a larger message, so the queue need not hold one. */
  private static final int BODY_MAX = 128 * 1024;

  /** About what a queued message takes besides its content. */
  private static final int OVERHEAD = 256;

  /** The first and the last delay of the retries at a full outbox. The ticks make all later ones. */
  private static final long RETRY_MILLIS_MIN = 20;

  private static final long RETRY_MILLIS_MAX = 640;

  private final InboundQueue<Received> queue = new InboundQueue<>();
  private final BiFunction<MqttRoute, List<Envelope<Buffer>>, List<Future<MessageId>>> node;
  private final Function<MqttRoute, Future<?>> flush;
  private final Executor context;
  private final ObjLongConsumer<Runnable> timer;
  private final LongSupplier millis;
  private final LossReporter losses;
  private final ProblemReporter problem;
  private final Runnable onProgress;
  // The next step after a failure. It waits for a tick, or for the timer.
  private @Nullable Runnable retry;
  private long retryMillis = RETRY_MILLIS_MIN;
  private boolean isTimerSet;
  private boolean isFlushing;
  private boolean isScheduled;
  private boolean isClosed;

  private record Received(
      Envelope<Buffer> envelope, @Nullable Duration timeToLive, long millis) {
    /** The wait in this queue counts. The consumers report a message that has expired here. */
    Envelope<Buffer> at(long now) {
      return timeToLive == null
          ? envelope
          : envelope.setTimeToLive(
              Duration.ofMillis(Math.max(1, timeToLive.toMillis() - (now - millis))));
    }
  }

  /**
   * Creates an empty one.
   *
   * @param node calls {@code publishAll} on a route's topic
   * @param flush calls {@code flush} on it, and accepts no loss
   * @param context runs a task after those that are queued already
   * @param timer runs a task after so many milliseconds
   * @param onProgress is called after each batch
   */
  InboundPublisher(
      BiFunction<MqttRoute, List<Envelope<Buffer>>, List<Future<MessageId>>> node,
      Function<MqttRoute, Future<?>> flush,
      Executor context,
      ObjLongConsumer<Runnable> timer,
      LongSupplier millis,
      LossReporter losses,
      Runnable onProgress) {
    this.node = node;
    this.flush = flush;
    this.context = context;
    this.timer = timer;
    this.millis = millis;
    this.losses = losses;
    this.problem = new ProblemReporter(millis, "the node takes the broker's messages");
    this.onProgress = onProgress;
  }

  /**
   * Queues a message.
   *
   * @param size the bytes of its body, key and headers
   * @param acknowledgement null for QoS 0
   */
  void add(
      MqttRoute route, Envelope<Buffer> message, int size, @Nullable Runnable acknowledgement) {
    if (size > BODY_MAX) {
      refused(message, "it has " + size + " bytes, and the limit is 128 KiB");
      skip(acknowledgement);
      return;
    }
    Received received = new Received(message, message.timeToLive(), millis.getAsLong());
    if (!queue.add(new Entry<>(
        new Delivery<>(route, received),
        size + OVERHEAD * (1 + message.headers().entries().size()),
        acknowledgement))) {
      losses.add(
          LossReporter.Kind.OVERFLOW,
          1,
          "the node takes no messages of " + route.filter()
              + " now. With QoS 1 they would wait at the broker");
    }
    schedule();
  }

  /** Acknowledges a message in its turn, without publishing it. */
  void skip(@Nullable Runnable acknowledgement) {
    if (acknowledgement != null) {
      queue.add(new Entry<>(null, OVERHEAD, acknowledgement));
      schedule();
    }
  }

  /** See {@link InboundQueue#reconnect}. */
  void reconnect(boolean hasSession) {
    int dropped = queue.reconnect(hasSession);
    if (dropped > 0) {
      losses.add(
          LossReporter.Kind.REFUSED,
          dropped,
          "the broker has lost its copies while the node took no messages");
    }
  }

  /** The messages of one read from the socket then share a batch. */
  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      context.execute(() -> {
        isScheduled = false;
        publish();
      });
    }
  }

  /** Retries the step that has failed, if one has. */
  void tick() {
    Runnable step = retry;
    retry = null;
    if (step != null) {
      step.run();
    }
  }

  private void publish() {
    List<Delivery<Received>> batch = retry == null && !isClosed ? queue.begin() : List.of();
    if (batch.isEmpty()) {
      return;
    }
    long now = millis.getAsLong();
    List<Future<MessageId>> results;
    try {
      results = node.apply(
          batch.get(0).route(), batch.stream().map(one -> one.message().at(now)).toList());
    } catch (RuntimeException noTopic) {
      queue.end(0);
      stall(batch, noTopic, this::publish);
      return;
    }
    Future.join(results).onComplete(all -> published(batch, results));
  }

  private void published(List<Delivery<Received>> batch, List<Future<MessageId>> results) {
    int stored = (int) results.stream().takeWhile(Future::succeeded).count();
    Throwable failure = stored == batch.size() ? null : results.get(stored).cause();
    switch (failure) {
      case NotStoredException unstored -> {
        long taken = results.stream()
            .takeWhile(one -> one.succeeded() || one.cause() instanceof NotStoredException)
            .count();
        stall(batch, unstored, () -> awaitDisk(batch, (int) taken, unstored));
      }
      case IllegalArgumentException invalid -> {
        refused(batch.get(stored).message().envelope(), String.valueOf(invalid.getMessage()));
        advance(stored + 1);
      }
      case null -> advance(stored);
      default -> {
        queue.end(stored);
        stall(batch, failure, this::publish);
        if (failure instanceof RetentionFullException) {
          requestCopies(batch.get(0).route());
          retrySoon(stored > 0);
        }
      }
    }
  }

  /** Unless a flush waits, the node asks the hubs for their copies only about once a second. If it fails, the refusals say why. */
  private void requestCopies(MqttRoute route) {
    if (!isFlushing) {
      isFlushing = true;
      flush.apply(route).onComplete(either -> isFlushing = false);
    }
  }

  /** The end of the flush does not say when there is room: a large outbox has some earlier, and a small one after its next sweep. */
  private void retrySoon(boolean hasProgressed) {
    retryMillis = hasProgressed ? RETRY_MILLIS_MIN : retryMillis;
    if (!isTimerSet && retryMillis <= RETRY_MILLIS_MAX) {
      isTimerSet = true;
      timer.accept(
          () -> {
            isTimerSet = false;
            tick();
          },
          retryMillis);
      retryMillis *= 2;
    }
  }

  /** These messages are published, and the node retries their write. To publish them again would only repeat them. */
  private void awaitDisk(List<Delivery<Received>> batch, int taken, NotStoredException first) {
    first.checkStored().onComplete(stored -> advance(taken), failure -> {
      if (failure instanceof NotStoredException) {
        stall(batch, failure, () -> awaitDisk(batch, taken, first));
      } else {
        queue.end(0);
        stall(batch, failure, this::publish);
      }
    });
  }

  private void advance(int finished) {
    queue.end(finished);
    queue.setStalled(false);
    retryMillis = RETRY_MILLIS_MIN;
    problem.clear();
    publish();
    onProgress.run();
  }

  private void stall(List<Delivery<Received>> batch, Throwable cause, Runnable next) {
    retry = next;
    queue.setStalled(true);
    problem.set("the messages of " + batch.get(0).route().filter() + " wait at the broker", cause);
    onProgress.run();
  }

  private void refused(Envelope<Buffer> message, String why) {
    losses.add(
        LossReporter.Kind.REFUSED,
        1,
        "the last one was on " + MqttText.quoted(String.valueOf(message.key())) + " (" + why + ")");
  }

  /** How many messages are not finished. */
  int size() {
    return queue.size();
  }

  /** Whether the broker waits for an acknowledgement. */
  boolean owesAcknowledgement() {
    return queue.size() > queue.unawaitedCount();
  }

  /** See {@link InboundQueue#needsPause}. */
  boolean needsPause() {
    return queue.needsPause();
  }

  /** Whether it waits for a retry. */
  boolean isWaiting() {
    return retry != null;
  }

  /** Publishes nothing more. The broker repeats only the messages that it awaits an acknowledgement for. */
  void close() {
    if (queue.unawaitedCount() > 0) {
      losses.add(
          LossReporter.Kind.OVERFLOW,
          queue.unawaitedCount(),
          "the bridge has closed before the node could take them");
    }
    isClosed = true;
  }

  Stream<String> problems() {
    return problem.stream();
  }
}
