package io.fencewire.kafka;

import io.fencewire.kafka.BatchQueue.Batch;
import io.fencewire.kafka.RecordMapper.Received;
import io.fencewire.kafka.RecordMapper.TrackedRecord;
import io.fencewire.peer.MessageId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/** One instance of the consumer group, on a node and a Vert.x of its own. A batch is handled when Kafka has confirmed all its records. */
public final class FencewireSourceTask extends SourceTask {
  private static final long POLL_MILLIS = 200;
  private static final long START_SECONDS = 60;
  private static final long STOP_SECONDS = 30;
  private static final int REVOCATIONS_PER_POLL = 1_000;

  private final BatchQueue<Received> batches = new BatchQueue<>();
  private final RevocationQueue revocations = new RevocationQueue();
  private final Semaphore news = new Semaphore(0);
  private final AtomicBoolean isPolled = new AtomicBoolean(true);
  private final AtomicReference<@Nullable Throwable> refusal = new AtomicReference<>();
  private volatile @Nullable Vertx vertx;
  private volatile @Nullable RecordMapper mapper;

  /** Connect creates it. */
  public FencewireSourceTask() {}

  @Override
  public String version() {
    return FencewireSourceConnector.VERSION;
  }

  /** It does not wait for a hub: a task outlasts an outage, also one at its start. */
  @Override
  public void start(Map<String, String> properties) {
    SourceSettings settings = new SourceSettings(properties);
    mapper = new RecordMapper(settings);
    createKeyDirectory(settings);
    Vertx own = Vertx.vertx(new VertxOptions()
        .setEventLoopPoolSize(1)
        .setWorkerPoolSize(2)
        .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
    vertx = own;
    try {
      await(
          own.deployVerticle(new GroupConsumerVerticle(
              settings, batches, new TaskListener(), () -> System.nanoTime() / 1_000_000)),
          START_SECONDS,
          "start");
    } catch (ConnectException failed) {
      stop();
      throw failed;
    }
  }

  private static void createKeyDirectory(SourceSettings settings) {
    try {
      if (settings.hasKeyDirectory()) {
        Files.createDirectories(Objects.requireNonNull(settings.keyFile().getParent()));
      }
    } catch (IOException problem) {
      throw new ConnectException(
          "can't create " + SourceSettings.KEY_DIRECTORY + ": " + problem, problem);
    }
  }

  private final class TaskListener implements GroupConsumerVerticle.Listener {
    @Override
    public void added() {
      news.release();
    }

    @Override
    public void revoked(MessageId id) {
      revocations.add(id);
    }

    @Override
    public void refused(Throwable cause) {
      refusal.compareAndSet(null, cause);
    }

    @Override
    public boolean wasPolled() {
      return isPolled.getAndSet(false);
    }
  }

  @Override
  public List<SourceRecord> poll() throws InterruptedException {
    Throwable cause = refusal.get();
    if (cause != null) {
      throw new ConnectException(
          "the Fencewire network refuses this task: " + cause.getMessage(), cause);
    }
    isPolled.set(true);
    news.drainPermits();
    List<SourceRecord> records = takeRecords();
    return records.isEmpty() && news.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)
        ? takeRecords()
        : records;
  }

  private List<SourceRecord> takeRecords() {
    RecordMapper records = Objects.requireNonNull(mapper, "the task has not started");
    List<SourceRecord> taken = new ArrayList<>();
    // A message that is valid again comes after its notice.
    revocations.take(REVOCATIONS_PER_POLL).forEach(id -> taken.add(records.toRevocation(id)));
    for (Batch<Received> batch : batches.take()) {
      Runnable confirmation = () -> batches.confirm(batch);
      batch.messages().forEach(message -> taken.add(records.toRecord(message, confirmation)));
    }
    return taken;
  }

  /** Without metadata, a transform has filtered the record out. A failed send fails the task instead. */
  @Override
  public void commitRecord(SourceRecord record, @Nullable RecordMetadata metadata) {
    ((TrackedRecord) record).confirm();
  }

  /** The hub gives what Kafka has not confirmed to the next instance. */
  @Override
  public void stop() {
    Vertx own = vertx;
    vertx = null;
    if (own != null) {
      await(own.close(), STOP_SECONDS, "stop");
    }
  }

  private static void await(Future<?> step, long seconds, String what) {
    try {
      step.toCompletionStage().toCompletableFuture().get(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new ConnectException(
          "can't " + what + " the task's node: its thread was interrupted", interrupted);
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
      throw new ConnectException(
          "can't " + what + " the task's node: " + cause.getMessage(), cause);
    } catch (TimeoutException late) {
      throw new ConnectException(
          "can't " + what + " the task's node within " + seconds + " s", late);
    }
  }
}
