package io.fencewire.bench.nats;

import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.IterableConsumer;
import io.nats.client.Message;
import io.nats.client.StreamContext;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Connections that share a pull consumer. The benchmark's README explains the settings. */
@SuppressWarnings("NullAway.Init") // startHub sets the stream.
final class NatsGroup implements GroupPort {
  private static final int BATCHES_PER_PULL = 4;
  private static final Duration BATCH_WAIT = Duration.ofMillis(5);

  private final NatsContender contender;
  private final List<Connection> instances = new ArrayList<>();
  private StreamContext stream;

  NatsGroup(NatsContender contender) {
    this.contender = contender;
  }

  @Override
  public String startInstances() throws Exception {
    for (int i = 0; i < INSTANCES; i++) {
      instances.add(contender.connect());
    }
    return "-";
  }

  @Override
  public String startHub(String folder, String identities) throws Exception {
    String address = contender.open(null, folder);
    stream = contender.connect().getStreamContext(NatsContender.STREAM);
    stream.createOrUpdateConsumer(ConsumerConfiguration.builder()
        .durable(NAME)
        .ackPolicy(AckPolicy.Explicit)
        .maxAckPending(1_000_000)
        .build());
    return address;
  }

  @Override
  public void store(String key, byte[] body, Runnable done) {
    contender.store(CallLoad.TOPIC, body, done);
  }

  @Override
  public AutoCloseable join(int instance, int batchSize, BatchHandler handler) throws Exception {
    IterableConsumer consumer = instances
        .get(instance)
        .getConsumerContext(NatsContender.STREAM, NAME)
        .iterate(
            ConsumeOptions.builder().batchSize(BATCHES_PER_PULL * batchSize).build());
    AtomicBoolean hasLeft = new AtomicBoolean();
    Thread thread = new Thread(() -> {
      try {
        while (!hasLeft.get()) {
          handleNext(consumer, batchSize, handler);
        }
        consumer.close();
      } catch (Exception problem) {
        FailureLatch.fail(problem);
      }
    });
    thread.start();
    return () -> {
      hasLeft.set(true);
      thread.join();
    };
  }

  private static void handleNext(IterableConsumer consumer, int batchSize, BatchHandler handler)
      throws Exception {
    List<Message> batch = new ArrayList<>(batchSize);
    while (batch.size() < batchSize) {
      Message next = consumer.nextMessage(BATCH_WAIT);
      if (next == null) {
        break;
      }
      batch.add(next);
    }
    if (!batch.isEmpty()) {
      handler.handle(batch.stream().map(Message::getData).toList()).join();
      batch.forEach(Message::ack);
    }
  }

  @Override
  public long lag() throws Exception {
    ConsumerInfo info = stream.getConsumerInfo(NAME);
    return info.getNumPending() + info.getNumAckPending();
  }

  @Override
  public boolean keepsKeyOrder() {
    return false;
  }
}
