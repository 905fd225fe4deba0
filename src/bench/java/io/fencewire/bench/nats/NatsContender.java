package io.fencewire.bench.nats;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.Dispatcher;
import io.nats.client.JetStream;
import io.nats.client.MessageConsumer;
import io.nats.client.MessageHandler;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** jnats over TLS. Streams are files, with one replica. The benchmark's README explains the settings. */
@SuppressWarnings("NullAway.Init") // open sets the fields.
final class NatsContender implements ContenderPort {
  static final String STREAM = "kept";
  private static final int PULL_MESSAGES = 10_000;
  private static final int MESSAGES_PER_ACK = 1000;

  private final List<Connection> connections = new ArrayList<>();
  private Connection connection;
  private Dispatcher dispatcher;
  private JetStream jetStream;
  private NatsBatchPublisher batches;

  @Override
  public String open(@Nullable String peer, @Nullable String folder) throws Exception {
    connection = connect();
    dispatcher = connection.createDispatcher();
    if (folder != null && peer == null) {
      jetStream = connection.jetStream();
      batches = new NatsBatchPublisher(connection, jetStream);
      connection
          .jetStreamManagement()
          .addStream(StreamConfiguration.builder()
              .name(STREAM)
              .subjects("kept.>")
              .storageType(StorageType.File)
              .allowAtomicPublish()
              .build());
      connection
          .keyValueManagement()
          .create(KeyValueConfiguration.builder()
              .name("table")
              .storageType(StorageType.File)
              .build());
    }
    return "server";
  }

  Connection connect() throws Exception {
    Options options = new Options.Builder()
        .server("tls://127.0.0.1:4222")
        .noReconnect()
        .dontForceFlushOnRequest()
        .subjectValidationType(Options.SubjectValidationType.None)
        .clientSideLimitChecks(false)
        .build();
    Connection opened = Nats.connect(options);
    connections.add(opened);
    return opened;
  }

  @Override
  public void close() throws InterruptedException {
    for (Connection one : connections) {
      one.close();
    }
    connections.clear();
  }

  @Override
  public void flush() throws Exception {
    for (Connection one : connections) {
      one.flush(Duration.ofSeconds(10));
    }
  }

  @Override
  public void echo() {
    dispatcher.subscribe(
        "echo", request -> connection.publish(request.getReplyTo(), request.getData()));
  }

  @Override
  public void request(byte[] body, Consumer<byte[]> answer) {
    FailureLatch.then(connection.request("echo", body), reply -> answer.accept(reply.getData()));
  }

  @Override
  public void subscribe(String topic, Consumer<byte[]> handler) {
    dispatcher.subscribe(topic, message -> handler.accept(message.getData()));
  }

  @Override
  public void publish(String topic, byte[] body) {
    connection.publish(topic, body);
  }

  @Override
  public void worker(String peer, Runnable counter) throws Exception {
    Connection worker = connect();
    worker
        .createDispatcher(request -> {
          counter.run();
          worker.publish(request.getReplyTo(), request.getData());
        })
        .subscribe("job", "workers");
  }

  @Override
  public void job(byte[] body, Consumer<byte[]> answer) {
    FailureLatch.then(connection.request("job", body), reply -> answer.accept(reply.getData()));
  }

  @Override
  public void store(String topic, byte[] body, Runnable done) {
    FailureLatch.then(jetStream.publishAsync(topic, body), ack -> done.run());
  }

  @Override
  public void commit(String topic, byte[] body, Runnable done) {
    batches.publish(topic, body, done);
  }

  @Override
  public AutoCloseable read(String topic, String name, int commitMillis, Consumer<byte[]> handler)
      throws Exception {
    AtomicLong handled = new AtomicLong();
    // A backlog is a multiple of MESSAGES_PER_ACK, so its last message is acknowledged.
    return consume(topic, name, message -> {
      handler.accept(message.getData());
      if (handled.incrementAndGet() % MESSAGES_PER_ACK == 0) {
        message.ack();
      }
    });
  }

  @Override
  public AutoCloseable readBatch(String topic, String name, int batchSize, BatchHandler handler)
      throws Exception {
    List<byte[]> batch = new ArrayList<>();
    return consume(topic, name, message -> {
      batch.add(message.getData());
      if (batch.size() == batchSize) {
        handler.handle(batch).join();
        batch.clear();
        message.ack();
      }
    });
  }

  /** Starts a durable consumer with cumulative acks. */
  private AutoCloseable consume(String topic, String name, MessageHandler handler)
      throws Exception {
    ConsumerConfiguration configuration = ConsumerConfiguration.builder()
        .durable(name)
        .filterSubject(topic)
        .ackPolicy(AckPolicy.All)
        .maxAckPending(2L * PULL_MESSAGES + MESSAGES_PER_ACK)
        .build();
    return connection
        .getStreamContext(STREAM)
        .createOrUpdateConsumer(configuration)
        .consume(pulls(), handler);
  }

  @Override
  public AutoCloseable replay(String topic, Consumer<byte[]> handler, Runnable caughtUp)
      throws Exception {
    MessageConsumer consumer = connection
        .getStreamContext(STREAM)
        .createOrderedConsumer(new OrderedConsumerConfiguration().filterSubject(topic))
        .consume(pulls(), message -> {
          handler.accept(message.getData());
          if (message.metaData().pendingCount() == 0) {
            caughtUp.run();
          }
        });
    if (consumer.getConsumerInfo().getCalculatedPending() == 0) {
      caughtUp.run();
    }
    return consumer;
  }

  private static ConsumeOptions pulls() {
    return ConsumeOptions.builder().batchSize(PULL_MESSAGES).build();
  }

  @Override
  public void put(byte[] body, Runnable done) {
    store("$KV.table.k" + BodyFormat.number(body), body, done);
  }

  @Override
  public void watch(Consumer<byte[]> handler, Runnable complete) throws Exception {
    connection.keyValue("table").watchAll(new KeyValueWatcher() {
      @Override
      public void watch(KeyValueEntry entry) {
        handler.accept(Objects.requireNonNull(entry.getValue()));
      }

      @Override
      public void endOfData() {
        complete.run();
      }
    });
  }

  @Override
  public GroupPort group() {
    return new NatsGroup(this);
  }
}
