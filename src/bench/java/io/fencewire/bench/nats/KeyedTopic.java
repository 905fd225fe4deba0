package io.fencewire.bench.nats;

import io.fencewire.api.Envelope;
import io.fencewire.api.PeerNetwork;
import io.fencewire.api.Topic;
import io.vertx.core.buffer.Buffer;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** One topic whose keys stand for subjects. Only the row {@code keys} loads it, so releases run the others. */
final class KeyedTopic {

  /** The names that are keys start with this. */
  static final String PREFIX = "u";

  private final Topic<Envelope<Buffer>> topic;
  private final Map<String, Consumer<byte[]>> handlers = new ConcurrentHashMap<>();

  KeyedTopic(PeerNetwork network) {
    topic = network.topic("keyed").withHeaders();
  }

  KeyedTopic subscribe(String key, Consumer<byte[]> handler) {
    if (handlers.isEmpty()) {
      topic
          .subscribe()
          .gapHandler(FailureLatch::fail)
          .handler(message -> Objects.requireNonNull(handlers.get(message.body().key()))
              .accept(message.body().value().getBytes()));
    }
    handlers.put(key, handler);
    return this;
  }

  void publish(String key, byte[] body) {
    topic.publish(Envelope.of(Buffer.buffer(body)).setKey(key)).onFailure(FailureLatch::fail);
  }
}
