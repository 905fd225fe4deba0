package io.fencewire.bench.nats;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.NUID;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Group commit for JetStream. Messages that come while a batch is in flight form the next atomic batch, which the server
 * fsyncs before it acknowledges. No message waits for a batch to fill.
 */
final class NatsBatchPublisher {
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record QueuedMessage(String topic, byte[] body, Runnable done) {}

  private final Connection connection;
  private final JetStream jetStream;
  private List<QueuedMessage> queue = new ArrayList<>();
  private boolean isInFlight;

  NatsBatchPublisher(Connection connection, JetStream jetStream) {
    this.connection = connection;
    this.jetStream = jetStream;
  }

  /** Calls back when the message is stored. At most 1,000 may wait: the server's limit for a batch. */
  synchronized void publish(String topic, byte[] body, Runnable done) {
    queue.add(new QueuedMessage(topic, body, done));
    if (!isInFlight) {
      sendQueue();
    }
  }

  private synchronized void sendQueue() {
    isInFlight = !queue.isEmpty();
    if (isInFlight) {
      List<QueuedMessage> batch = queue;
      queue = new ArrayList<>();
      FailureLatch.then(send(batch), ack -> {
        batch.forEach(message -> message.done().run());
        sendQueue();
      });
    }
  }

  private CompletableFuture<PublishAck> send(List<QueuedMessage> batch) {
    QueuedMessage last = batch.get(batch.size() - 1);
    if (batch.size() == 1) {
      return jetStream.publishAsync(last.topic(), last.body());
    }
    String id = NUID.nextGlobal();
    for (int i = 0; i < batch.size() - 1; i++) {
      connection.publish(batch.get(i).topic(), headers(id, i + 1), batch.get(i).body());
    }
    Headers commit = headers(id, batch.size())
        .put(
            NatsJetStreamConstants.NATS_BATCH_COMMIT_HDR,
            NatsJetStreamConstants.NATS_BATCH_COMMIT_STORE);
    return jetStream.publishAsync(last.topic(), commit, last.body());
  }

  private static Headers headers(String id, int sequence) {
    return new Headers()
        .put(NatsJetStreamConstants.NATS_BATCH_ID_HDR, id)
        .put(NatsJetStreamConstants.NATS_BATCH_SEQUENCE_HDR, Integer.toString(sequence));
  }
}
