package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.bus.NodeBus;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Gives the implementation packages the package-private methods of a {@link PeerNetwork}. */
record NetworkAdapter(PeerNetwork network) implements NetworkPort {

  @Override
  public Vertx vertx() {
    return network.vertx();
  }

  @Override
  public NodeBus bus() {
    return network.bus();
  }

  @Override
  public NetworkPort reopen() {
    return new NetworkAdapter(PeerNetwork.of(vertx(), bus().addresses().node()));
  }

  @Override
  public Future<MessageId> publish(
      String topic, Buffer body, boolean hasHeaders, @Nullable PublishOptions options) {
    return network.publish(topic, body, hasHeaders, options);
  }

  @Override
  public Future<Buffer> requestEncoded(PeerId peer, String topic, Buffer body, Duration timeout) {
    return network.requestEncoded(peer, topic, body, timeout);
  }

  @Override
  public Future<Buffer> requestEncoded(String topic, Buffer body, PeerRequestOptions how) {
    return network.requestEncoded(topic, body, how);
  }

  @Override
  public Future<Subscription> handleEncoded(
      String topic, int atOnce, Function<PeerRequest, Future<Buffer>> handler) {
    return network.handleEncoded(topic, atOnce, handler);
  }

  @Override
  public Future<Subscription> handleEncoded(
      String topic, HandlerLimiter limiter, Function<PeerRequest, Future<Buffer>> handler) {
    return network.handleEncoded(topic, limiter, handler);
  }
}
