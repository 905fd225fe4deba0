package io.fencewire.api.table;

import io.fencewire.api.BatchRange;
import io.fencewire.api.Codec;
import io.fencewire.api.Latest;
import io.fencewire.api.Latest.Change;
import io.fencewire.api.Message;
import io.fencewire.api.client.ApiAccess;
import io.fencewire.api.client.ArgumentCheck;
import io.fencewire.api.client.ReadGuard;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TableService;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements a {@link Latest}, whose methods have the contracts. It checks the right to read before it asks its session. */
public final class TableHandle<T> {
  private final TableSession<T> session;
  private final ReadGuard guard;

  /**
   * Opens a table: it loads the saved one, and then subscribes to newer messages.
   *
   * @param lock guards the table's state
   */
  public TableHandle(
      Object lock,
      Vertx vertx,
      NodeBus bus,
      String topic,
      String name,
      Codec<T> codec,
      Function<Message<T>, @Nullable TableKey> reader,
      @Nullable Comparator<Message<T>> rule) {
    Context context = bus.loops().callerContext();
    this.guard = new ReadGuard(bus, topic);
    this.session = new TableSession<>(
        lock,
        bus,
        context,
        topic,
        name,
        new TableDecoder<>(topic, codec, reader, batch -> addAuthor(bus, batch)),
        rule,
        () -> TableService.all(vertx).get(bus.addresses().node()),
        RuntimeEnvironment.of(vertx).wallMillis());
    session.begin();
  }

  private TableValues<T> permitted() {
    guard.require();
    return session.values();
  }

  private Future<Void> ifPermitted(Supplier<Future<Void>> call) {
    String denial = guard.denial();
    return denial == null
        ? call.get()
        : Future.failedFuture(ApiAccess.get().permissionDenied(denial));
  }

  /** While it lacks a message for want of space, other tables don't copy it and are incomplete. */
  void serveOnlyWhole() {
    session.serveOnlyWhole();
  }

  /** Tells other nodes' tables that this JSON field is the key. */
  public void setKeyField(String field) {
    session.setKeyField(field);
  }

  public @Nullable T get(String key) {
    return permitted().get(ArgumentCheck.given(key, "key"));
  }

  public @Nullable Message<T> message(String key) {
    return permitted().message(ArgumentCheck.given(key, "key"));
  }

  public Set<String> keys() {
    return permitted().keys();
  }

  /** The next key that has a value; null after the last. */
  public @Nullable String keyAfter(String key) {
    return permitted().keyAfter(key);
  }

  public int size() {
    return permitted().size();
  }

  public Future<Void> complete() {
    return ifPermitted(session::complete);
  }

  /** Completes when its file is loaded and the node lists it for other nodes. */
  Future<Void> attached() {
    return session.attached();
  }

  /** Completes when the saved table is loaded, or else when the table has caught up. */
  public Future<Void> readable() {
    return ifPermitted(session::readable);
  }

  public boolean isComplete() {
    return guard.denial() == null && session.isComplete();
  }

  public MissingValueCounts missingValues() {
    return session.missingValues();
  }

  public Future<Void> dismissMissing() {
    return session.dismissMissing();
  }

  public SyncStatus status() {
    return session.status();
  }

  public void onStatus(Consumer<SyncStatus> listener) {
    session.onStatus(ArgumentCheck.given(listener, "listener"));
  }

  public List<BatchRange> uncovered() {
    return session.values().uncovered();
  }

  public Set<String> staleKeys() {
    return session.values().staleKeys();
  }

  public Future<Void> rebuild() {
    return ifPermitted(session::rebuild);
  }

  public void onChange(Consumer<Change<T>> listener) {
    session.onChange(ArgumentCheck.given(listener, "listener"));
  }

  public Future<Void> close() {
    return session.close();
  }

  /** Only scoped tokens use it, so it gets a part of their share of the heap. */
  public void setScoped() {
    session.setScoped();
  }

  /** A saved value may be all that this node has of its author, whose name the application may ask for. */
  private static void addAuthor(NodeBus bus, Batch batch) {
    PolicyState policy = bus.policy();
    if (policy != null) {
      policy.addAuthor(batch.log().author(), batch.issuer());
    }
  }
}
