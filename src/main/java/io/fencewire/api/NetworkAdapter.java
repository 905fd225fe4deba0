package io.fencewire.api;

import io.fencewire.api.PeerNetwork.Subscription;
import io.fencewire.api.client.HandlerLimiter;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.file.FileStoreClient;
import io.fencewire.api.json.JsonPort;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.api.subscription.SubscriptionFactory;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Gives the implementation packages the package-private methods of a {@link PeerNetwork} and of its values. */
record NetworkAdapter(PeerNetwork network) implements JsonPort {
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
  public Future<PublishResult> publish(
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

  @Override
  public SubscriptionFactory subscriptions() {
    return network.subscriptions();
  }

  @Override
  public FileStoreClient fileStores() {
    return FileTopic.stores(network);
  }

  @Override
  public @Nullable AwaitCopies copies(PublishOptions options) {
    return options.toCommand(null);
  }

  @Override
  public RetryPolicy retryPolicy(ReaderOptions options) {
    return options.retryPolicy();
  }

  @Override
  public int skippedBySeek(ReaderAdmin reader) {
    return reader.skippedBySeek();
  }

  @Override
  public void setVoidDelegate(ReaderOptions options, Consumer<BooleanSupplier> delegate) {
    options.setVoidDelegate(delegate);
  }

  @Override
  public void setExpiryDelegate(ReaderOptions options, Consumer<Predicate<Envelope<?>>> delegate) {
    options.setExpiryDelegate(delegate);
  }

  @Override
  public void setEndDelegate(ConsumerOptions options, Consumer<BooleanSupplier> delegate) {
    options.setEndDelegate(delegate);
  }

  @Override
  public void setRevocationDelegate(ConsumerOptions options, Consumer<List<LogRange>> delegate) {
    options.setRevocationDelegate(delegate);
  }

  @Override
  public long version(NodePresence node) {
    return node.version();
  }

  @Override
  public String problem(Presence presence) {
    return presence.problem();
  }

  @Override
  public JsonObject toJson(DeviceQuery query) {
    return query.toJson();
  }

  @Override
  public Future<JsonObject> askDeviceService(JsonObject query) {
    return call(() -> network.deviceService().ask(query));
  }
}
