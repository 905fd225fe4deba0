package io.fencewire.api.json;

import io.fencewire.api.ConsumerOptions;
import io.fencewire.api.DeviceQuery;
import io.fencewire.api.Envelope;
import io.fencewire.api.NodePresence;
import io.fencewire.api.Presence;
import io.fencewire.api.PublishOptions;
import io.fencewire.api.ReaderAdmin;
import io.fencewire.api.ReaderOptions;
import io.fencewire.api.client.NetworkPort;
import io.fencewire.api.file.FileStoreClient;
import io.fencewire.api.reader.ReaderSettings;
import io.fencewire.api.reader.RetryPolicy;
import io.fencewire.api.subscription.SubscriptionFactory;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.protocol.wire.LogRange;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What JSON commands need of the API beyond its public members. */
public interface JsonPort extends NetworkPort {

  SubscriptionFactory subscriptions();

  FileStoreClient fileStores();

  /** What a publish with these options waits for; null for no copies. */
  @Nullable
  AwaitCopies copies(PublishOptions options);

  RetryPolicy retryPolicy(ReaderOptions options);

  /** How many unhandled messages the last successful seek of this object has skipped. */
  int skippedBySeek(ReaderAdmin reader);

  /** Sets {@link ReaderSettings#voidDelegate}. */
  void setVoidDelegate(ReaderOptions options, Consumer<BooleanSupplier> delegate);

  /** Sets {@link ReaderSettings#expiryDelegate}. */
  void setExpiryDelegate(ReaderOptions options, Consumer<Predicate<Envelope<?>>> delegate);

  /** Before each call, the delegate gets the check whether that call has timed out or lost its session. */
  void setEndDelegate(ConsumerOptions options, Consumer<BooleanSupplier> delegate);

  /** The delegate gets the numbers of the group's revoked messages. */
  void setRevocationDelegate(ConsumerOptions options, Consumer<List<LogRange>> delegate);

  /** The number of the node's last change among all changes of its watcher. */
  long version(NodePresence node);

  /** Why no witness answers. */
  String problem(Presence presence);

  JsonObject toJson(DeviceQuery query);

  /** Sends a query to the node's device service. */
  Future<JsonObject> askDeviceService(JsonObject query);
}
