package io.fencewire.api.client;

import io.fencewire.api.PeerNetwork;
import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.PeerRequest;
import io.fencewire.api.PeerRequestOptions;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.PublishResult;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The calls of a {@link PeerNetwork} that applications don't have. Bodies are encoded as they travel, with their headers. */
public interface NetworkPort {
  /** The public API of the same object. */
  PeerNetwork network();

  Vertx vertx();

  NodeBus bus();

  /** A port of the same node that belongs to the current context. */
  NetworkPort reopen();

  /** Publishes. Without options it waits for no copies. */
  Future<PublishResult> publish(
      String topic, Buffer body, boolean hasHeaders, @Nullable PublishOptions options);

  /** Sends a request to one peer. */
  Future<Buffer> requestEncoded(PeerId peer, String topic, Buffer body, Duration timeout);

  /** Sends a request to any node that handles the topic. */
  Future<Buffer> requestEncoded(String topic, Buffer body, PeerRequestOptions how);

  /** Registers a request handler with a fixed concurrency. */
  Future<Subscription> handleEncoded(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler);

  /** Registers a request handler whose concurrency may change. */
  Future<Subscription> handleEncoded(
      String topic, HandlerLimiter limiter, Function<PeerRequest, Future<Buffer>> handler);

  /** Turns an exception into a failed future. */
  default <T> Future<T> call(Supplier<Future<T>> call) {
    return bus().call(call);
  }
}
