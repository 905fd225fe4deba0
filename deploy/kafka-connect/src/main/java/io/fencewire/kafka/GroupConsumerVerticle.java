package io.fencewire.kafka;

import io.fencewire.Fencewire;
import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.Envelope;
import io.fencewire.api.Membership;
import io.fencewire.api.Message;
import io.fencewire.api.NotAdmittedException;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.TopicPattern;
import io.fencewire.kafka.RecordMapper.Received;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task's node, and keeps it in the group while Kafka takes its records.
 *
 * <p>If Kafka is down or the connector is paused, the task leaves the group. Otherwise the hub would time out its calls and send them
 * again for ever. The messages then wait at the hubs, or go to a task that works.
 */
final class GroupConsumerVerticle extends VerticleBase {
  private static final Logger LOG = LoggerFactory.getLogger(FencewireSourceTask.class);

  /** Well below a group's default timeout of a minute, so that no attempt is used up. */
  static final long STALL_MILLIS = 20_000;

  private static final long TICK_MILLIS = 1_000;

  /** What it tells its task. All methods are called on the event loop. */
  interface Listener {
    /** A batch is in the queue. */
    void added();

    void revoked(MessageId id);

    /** The network refuses the task, so it must fail. */
    void refused(Throwable cause);

    /** Whether Connect has asked the task for records since the last call. */
    boolean wasPolled();
  }

  private final SourceSettings settings;
  private final BatchQueue<Received> batches;
  private final Listener listener;
  private final LongSupplier millis;
  // Null while the task is out of the group.
  private @Nullable Future<Subscription> instance;
  private boolean isLeaving;

  GroupConsumerVerticle(
      SourceSettings settings,
      BatchQueue<Received> batches,
      Listener listener,
      LongSupplier millis) {
    this.settings = settings;
    this.batches = batches;
    this.listener = listener;
    this.millis = millis;
  }

  @Override
  public Future<?> start() {
    return Fencewire.start(vertx, settings.nodeOptions()).andThen(started -> {
      if (started.succeeded()) {
        PeerNetwork network = started.result().network();
        LOG.info("This task's node has the identity {}", started.result().identity());
        // A hub repeats the group's revoked messages to each new instance, so a crash loses no
        // notice.
        network.membership().onInvalidated(listener::revoked);
        vertx.setPeriodic(1, TICK_MILLIS, due -> tick(network));
      }
    });
  }

  private void tick(PeerNetwork network) {
    network.membership().checkAdmitted().onFailure(problem -> {
      if (problem instanceof NotAdmittedException) {
        listener.refused(problem);
      } else {
        LOG.warn("Can't check the node's membership; retrying: {}", problem.getMessage());
      }
    });
    boolean isPolled = listener.wasPolled();
    if (instance == null) {
      // Before its admission the node knows no hub, and its own log says what it waits for.
      if (batches.isEmpty() && isPolled && network.membership().status().isActive()) {
        join(network);
      }
    } else if (!isLeaving && batches.oldestMillis(millis.getAsLong()) >= STALL_MILLIS) {
      leave(instance);
    }
  }

  private void join(PeerNetwork network) {
    LOG.info("Joining group '{}'", settings.group());
    instance =
        Future.succeededFuture().compose(now -> consume(network)).onFailure(listener::refused);
  }

  private Future<Subscription> consume(PeerNetwork network) {
    ConsumerOptions options = new ConsumerOptions()
        .setHubRole(settings.hubRole())
        .setConcurrency(settings.concurrency())
        .setMaxBatchSize(settings.batchSize())
        .setRefusalHandler(listener::refused);
    Membership membership = network.membership();
    return settings.isPattern()
        ? network
            .topics(TopicPattern.of(settings.topic()))
            .withHeaders()
            .consumeBatch(settings.group(), options, all -> add(membership, all))
        : network
            .topic(settings.topic())
            .withHeaders()
            .consumeBatch(settings.group(), options, all -> add(membership, all));
  }

  private Future<Void> add(Membership membership, List<Message<Envelope<Buffer>>> messages) {
    CompletableFuture<Void> written = batches.add(
        messages.stream()
            .map(message ->
                new Received(message, membership.status(message.author()).name()))
            .toList(),
        millis.getAsLong());
    listener.added();
    return Future.fromCompletionStage(written, context);
  }

  private void leave(Future<Subscription> joined) {
    LOG.warn(
        "Leaving group '{}' for now: for {} s, Kafka has not confirmed a batch, or the connector has been paused. The hubs keep the messages",
        settings.group(),
        STALL_MILLIS / 1_000);
    isLeaving = true;
    joined.compose(Subscription::cancel).onComplete(left -> {
      if (left.failed()) {
        listener.refused(left.cause());
      }
      batches.dropWaiting();
      instance = null;
      isLeaving = false;
    });
  }
}
