package io.fencewire.api.table;

import io.fencewire.api.Latest;
import io.fencewire.api.Latest.Change;
import io.fencewire.api.Message;
import io.fencewire.api.PermissionDeniedException;
import io.fencewire.api.client.UndeployHook;
import io.fencewire.api.subscription.SubscriptionClient;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RevocationRecorder;
import io.fencewire.bus.RevocationRecorder.RevokedRange;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.TableService;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.CursorEvent.StatusChanged;
import io.fencewire.bus.message.CursorEvent.SummaryDue;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.MemberMessage.Invalidated;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.storage.table.LastValueMap;
import io.fencewire.storage.table.LastValueMap.Version;
import io.fencewire.storage.table.TablePolicyFilter;
import io.fencewire.storage.table.TableReplica;
import io.fencewire.storage.table.TableServer;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open table: it loads the file, applies what its cursor delivers, and is saved and served by
 * the node. It runs on its context. Other threads read the table under the lock.
 */
final class TableSession<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Latest.class);

  /** The limit in a JVM that does not run the node: the default of {@code tables.maxBytes}. */
  private static final long REMOTE_BYTES_MAX = 64L << 20;

  /** The table is saved after this many new bytes, or after its own size if that is more. */
  private static final long SAVED_BYTES = 16L * 1024 * 1024;

  private final Object lock;
  private final NodeBus bus;
  private final Context context;

  private final String topic;
  private final String name;
  private final TableDecoder<T> decoder;
  private final Supplier<@Nullable TableService> localNode;
  private final UndeployHook hook;
  private final LongSupplier wallMillis;
  private final TableReplica replica;
  private final TableValues<T> values;
  private final TablePolicyFilter filter;
  private final TableServer server;
  private final TableAuditor auditor;
  private final MissingValueMonitor missing;
  private final DeferredMessageTimer deferred;
  private final TableHeapBudget heap;
  private final TableService.Holder holder = new Holder();
  // A denial fails these two, and replaces them: the right may come later.
  private volatile Promise<Void> complete = Promise.promise();
  private volatile Promise<Void> readable = Promise.promise();
  private final Promise<Void> attached = Promise.promise();
  private final ChangeListeners<Change<T>> listeners;
  private final ChangeListeners<SyncStatus> statusListeners;
  // Atomic, because closing must not wait for the lock.
  private final AtomicReference<TableSessionState> state =
      new AtomicReference<>(TableSessionState.SYNCING);
  // Raised by forget. What was read in an earlier epoch is not applied.
  private final AtomicInteger epoch = new AtomicInteger();
  // Not the table's lock: the node takes that while it holds its own.
  private final Object bindLock = new Object();
  private volatile @Nullable TableService node;
  private volatile @Nullable TableSubscription feed;
  private volatile SyncStatus status = SubscriptionClient.ATTACHING;
  // For the node's loop. It must not wait for the lock, under which a codec or a rule may block.
  private volatile boolean wasComplete;
  private volatile boolean hasFailedToOpen;
  private boolean isLoaded;
  private boolean isChanged;
  private boolean hasLoggedFull;
  private long sinceSaved;

  TableSession(
      Object lock,
      NodeBus bus,
      Context context,
      String topic,
      String name,
      TableDecoder<T> decoder,
      @Nullable Comparator<Message<T>> rule,
      Supplier<@Nullable TableService> localNode,
      LongSupplier wallMillis) {
    this.lock = lock;
    this.bus = bus;
    this.context = context;

    this.topic = topic;
    this.name = name;
    this.decoder = decoder;
    this.localNode = localNode;
    this.hook = new UndeployHook(context, () -> {
      Future<Void> ended = end();
      stopFeeds(TableSubscription::abandon);
      return ended;
    });
    this.listeners = new ChangeListeners<>(bus, context, topic, Change::key);
    this.wallMillis = wallMillis;
    this.statusListeners = new ChangeListeners<>(bus, context, topic, any -> "");
    this.replica = new TableReplica(REMOTE_BYTES_MAX, decoder.order(rule));
    this.values = new TableValues<>(lock, replica, decoder);
    this.server = new TableServer(name, replica);
    this.auditor =
        new TableAuditor(this, lock, name, replica, decoder, new SingleTimer(context.owner()));
    this.missing =
        new MissingValueMonitor(this, lock, replica, decoder, new SingleTimer(context.owner()));
    this.deferred =
        new DeferredMessageTimer(this, lock, replica, wallMillis, new SingleTimer(context.owner()));
    this.heap = TableHeapBudget.of(context.owner());
    this.filter = new TablePolicyFilter(replica);
  }

  /** Loads the saved table, and then subscribes to newer messages. */
  void begin() {
    if (UndeployHook.reportIfLate()) {
      end().onFailure(bus.reporter());
      return;
    }
    hook.add();
    heap.open(this);
    TableService.holders(context.owner(), bus.addresses().node()).put(holder, true);
    bind();
    inTurn(() -> {
      if (node == null) {
        subscribe();
      }
    });
  }

  /** If the node has started in this JVM since the last call, starts over with its file and limit. */
  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private void bind() {
    synchronized (bindLock) {
      TableService tables = node == null && !isClosed() ? localNode.get() : null;
      if (tables != null) {
        node = tables;
        hasFailedToOpen = false;
        inTurn(() -> stopFeeds(TableSubscription::stop));
        int readIn = epoch.get();
        tables
            .open(topic, name, holder)
            .onComplete(opened -> inTurn(() -> {
              if (node != tables) {
                return; // each start of the node begins again
              }
              if (opened.succeeded()) {
                open(
                    restore(opened.result(), tables.configuredKey(topic, name)),
                    readIn,
                    tables.bytesMax());
              } else {
                failOpen(opened.cause());
              }
            }));
      }
    }
  }

  /** Beside a configured table of its name, it has no file of its own. */
  private @Nullable Saved restore(@Nullable Saved saved, @Nullable String configuredKey) {
    long wall = wallMillis.getAsLong();
    Saved same = decoder.restore(saved, wall);
    if (same != null
        || saved == null
        || saved.coverage() == null
        || configuredKey == null
        || server.hasKeyField(configuredKey)) {
      return same;
    }
    return decoder.adopt(saved, saved.coverage().inherited(wall), configuredKey);
  }

  private void open(@Nullable Saved saved, int readIn, long bytesMax) {
    boolean isRestored = saved != null;
    Set<String> changed = values.keys();
    synchronized (lock) {
      LastValueMap before = replica.table();
      Map<String, @Nullable Version> versions = new HashMap<>();
      changed.forEach(key -> versions.put(key, before.get(key)));
      isRestored &= readIn == epoch.get();
      if (isRestored && !isLoaded) {
        replica.clear(); // what came before the file may lack the file's removals
        fallBehind();
      }
      filter.open(isRestored ? saved : null, authorizer(), bytesMax, wallMillis.getAsLong());
      filter.apply(authorizer(), wallMillis.getAsLong());
      if (replica.progress().hasRefused()) {
        fallBehind();
      }
      isLoaded = true;
      shareHeap();
      values.invalidateAll();
      changed.addAll(replica.table().keys());
      changed.removeIf(key -> Objects.equals(versions.get(key), replica.table().get(key)));
    }
    subscribe();
    arm();
    if (isRestored) {
      readable.tryComplete();
    }
    notifyListeners(changed);
  }

  private void failOpen(Throwable problem) {
    synchronized (bindLock) {
      hasFailedToOpen = true;
    }
    auditor.failRebuilds(problem);
    synchronized (lock) {
      fallBehind();
      wasComplete = false;
    }
    attached.tryFail(problem);
    readable.tryFail(problem);
    if (!complete.tryFail(problem)) {
      VertxInternals.reportException(context, problem);
    }
  }

  /** The node may not read the topic. It still starts, or it could never get the right. */
  private void deny(PermissionDeniedException problem) {
    synchronized (lock) {
      fallBehind();
      wasComplete = false;
    }
    List<Promise<Void>> waiting = List.of(complete, readable);
    synchronized (bindLock) {
      if (!isClosed()) {
        complete = Promise.promise();
        readable = Promise.promise();
      }
    }
    waiting.forEach(one -> one.tryFail(problem));
    auditor.failRebuilds(problem);
    attached.tryComplete();
    LOG.warn("{} is stopped: {}", label(), problem.getMessage());
  }

  void inTurn(Runnable task) {
    bus.run(context, () -> {
      if (!isClosed()) {
        task.run();
      }
    });
  }

  private void subscribe() {
    int readIn = epoch.get();
    stopFeeds(TableSubscription::stop);
    feed = newFeed(this::cursor, part -> take(part, readIn));
  }

  /** Asks again for what is not applied, unless the file is still being loaded. */
  void resubscribe() {
    if (feed != null) {
      subscribe();
    }
  }

  TableSubscription newFeed(Supplier<TableState> state, Consumer<Delivery.Part> taker) {
    return new TableSubscription(
        bus,
        context,
        topic,
        state,
        taker,
        () -> setStatus(SubscriptionClient.detached(status)),
        this::deny);
  }

  private void stopFeeds(Consumer<TableSubscription> stop) {
    TableSubscription running = feed;
    if (running != null) {
      stop.accept(running);
    }
    feed = null;
    auditor.stop(stop);
  }

  private TableState cursor() {
    synchronized (lock) {
      return server.cursor(isBound());
    }
  }

  void setScoped() {
    heap.setScoped(this);
  }

  void serveOnlyWhole() {
    synchronized (lock) {
      server.serveOnlyWhole();
    }
  }

  void setKeyField(String field) {
    synchronized (lock) {
      server.setKeyField(field);
    }
  }

  private boolean isBound() {
    return node != null && isLoaded;
  }

  boolean isClosed() {
    return !state().isOpen();
  }

  private TableSessionState state() {
    return Objects.requireNonNull(state.get());
  }

  private void fallBehind() {
    state.updateAndGet(TableSessionState::fellBehind);
  }

  int epoch() {
    return epoch.get();
  }

  /** Changes the table in one step, unless it was closed or forgotten meanwhile. */
  void update(int readIn, LongFunction<Collection<String>> step) {
    Collection<String> changed;
    synchronized (lock) {
      if (isClosed() || readIn != epoch.get()) {
        return;
      }
      shareHeap();
      changed = step.apply(wallMillis.getAsLong());
      shareHeap();
      values.invalidate(changed);
      isChanged |= !changed.isEmpty();
      if (replica.progress().isFull() && !hasLoggedFull) {
        hasLoggedFull = true;
        LOG.warn(
            "table '{}' of '{}' is full and incomplete; raise {} and restart",
            name,
            topic,
            replica.table().isHeapScarcer() ? "the heap (-Xmx)" : "tables.maxBytes");
      }
    }
    arm();
    notifyListeners(changed);
  }

  private void shareHeap() {
    replica.table().limitHeap(heap.report(this, replica.table().heapBytes()));
  }

  private Authorizer authorizer() {
    PolicyState policy = bus.policy();
    return policy == null ? Authorizer.OPEN : policy.current();
  }

  private void reportRevoked(List<RevokedRange> ranges) {
    Runnable report = () -> bus.publish(
        bus.addresses().membership(),
        new Invalidated(ranges.stream().map(RevokedRange::messages).toList()));
    if (ReaderOffsets.all(context.owner()).get(bus.addresses().node())
        instanceof RevocationRecorder readers) {
      readers.recordRevoked(ranges, report).onFailure(bus.reporter());
    } else {
      report.run();
    }
  }

  /** Drops the values that a new policy makes void. Returns whether the table has resubscribed. */
  private boolean applyPolicy(Authorizer authorizer) {
    TablePolicyFilter.Result result;
    synchronized (lock) {
      result = filter.apply(authorizer, wallMillis.getAsLong());
      values.invalidate(result.keys());
      isChanged |= result.wantsMore();
      if (result.wantsMore()) {
        fallBehind();
      }
    }
    if (!result.wantsMore()) {
      return false;
    }
    resubscribe();
    if (!result.voided().isEmpty()) {
      reportRevoked(result.voided().stream().map(RevokedRange::of).toList());
    }
    arm();
    notifyListeners(result.keys());
    return true;
  }

  /** Whether a part was sent under an older policy, and must not be applied. */
  boolean isOutdated(Delivery.Part part) {
    Authorizer authorizer = authorizer();
    if (applyPolicy(authorizer)) {
      return true;
    }
    boolean isVoid = part.batch() != null && authorizer.isVoid(part.batch());
    if (isVoid) {
      subscribe(); // the cursor takes its number for applied
    }
    return isVoid;
  }

  /** The node logs an error part, and retries. */
  private void take(Delivery.Part part, int readIn) {
    attached.tryComplete();
    if (isOutdated(part)) {
      return;
    }
    TableSubscription running = feed;
    if (part.event() instanceof SummaryDue due && running != null) {
      synchronized (lock) {
        running.answer(due, replica.summarize(due.tick()));
      }
    }
    List<Version> versions = decoder.versions(part.batch());
    missing.compareKeys(part, versions);
    update(readIn, wall -> {
      if (part.kind() == Delivery.Part.Kind.CAUGHT_UP) {
        state.updateAndGet(TableSessionState::caughtUp);
      }
      isChanged |= part.batch() != null || part.event() instanceof RangesCovered;
      return replica.take(part, versions, wall);
    });
    if (part.event() instanceof StatusChanged changed) {
      setStatus(changed.status());
    }
    sinceSaved += part.batch() == null ? 0 : part.batch().size();
    if ((sinceSaved > 0 && part.kind() == Delivery.Part.Kind.CAUGHT_UP)
        || (sinceSaved >= SAVED_BYTES && sinceSaved >= replica.table().bytes())) {
      sinceSaved = 0;
      save(); // the node logs and counts a failure
    }
    settle();
  }

  Future<Void> save() {
    TableService tables = node;
    return tables == null ? Future.succeededFuture() : tables.save(topic, name, holder);
  }

  private void setStatus(SyncStatus next) {
    if (next.replicas() > status.replicas()) {
      auditor.endPause();
    }
    if (!next.equals(status) && !isClosed()) {
      status = next;
      wasComplete = isComplete();
      statusListeners.send(() -> List.of(next));
    }
  }

  /** Once it has caught up: audits stale keys, tells the node whether to serve it, and completes. */
  void settle() {
    TableSubscription running = feed;
    if (state() != TableSessionState.CURRENT || running == null) {
      return;
    }
    auditor.startIfDue();
    if (takeListingChange()) {
      running.refresh();
    }
    if (!auditor.isRunning()) {
      complete.tryComplete();
      readable.tryComplete();
    }
  }

  private boolean takeListingChange() {
    synchronized (lock) {
      return server.takeListingChange(isBound());
    }
  }

  /** Sets the timers for undecodable and future-dated messages. */
  private void arm() {
    missing.watch();
    deferred.arm();
  }

  private void notifyListeners(Collection<String> changed) {
    wasComplete = isComplete();
    listeners.send(() -> values.changes(changed));
  }

  // Called by TableHandle, on any thread.

  TableValues<T> values() {
    return values;
  }

  Future<Void> complete() {
    return bus.toCaller(complete.future());
  }

  Future<Void> attached() {
    return attached.future();
  }

  Future<Void> readable() {
    return bus.toCaller(readable.future());
  }

  boolean isComplete() {
    synchronized (lock) {
      return state().hasCaughtUp()
          && status.missingBatches() == 0
          && !replica.progress().hasRefused()
          && !replica.lacksValues()
          && !replica.isStale();
    }
  }

  SyncStatus status() {
    return status;
  }

  void onStatus(Consumer<SyncStatus> listener) {
    statusListeners.add(listener, () -> List.of(status));
  }

  MissingValueCounts missingValues() {
    return missing.values();
  }

  Future<Void> dismissMissing() {
    return bus.call(() -> {
      synchronized (lock) {
        if (isClosed()) {
          throw new IllegalStateException("can't dismiss values of " + label() + ": it is closed");
        }
        replica.dismissMissing();
        isChanged = true;
        wasComplete = isComplete();
      }
      inTurn(this::settle);
      return save();
    });
  }

  Future<Void> rebuild() {
    return bus.call(() -> {
      Promise<Void> rebuilt = Promise.promise();
      synchronized (bindLock) {
        if (isClosed() || hasFailedToOpen || (node == null && complete.future().failed())) {
          throw new IllegalStateException(
              "can't rebuild " + label() + ": it is closed, or failed to open");
        }
        auditor.addRebuild(rebuilt);
      }
      inTurn(() -> missing.retry(Integer.MAX_VALUE)); // and then audits

      return rebuilt.future();
    });
  }

  void onChange(Consumer<Change<T>> listener) {
    listeners.add(listener, () -> values.changes(values.keys()));
  }

  Future<Void> close() {
    hook.remove();
    bus.run(context, () -> {
      deferred.stop();
      missing.stop();
      auditor.endPause();
      stopFeeds(TableSubscription::stop);
    });
    return bus.toCaller(end());
  }

  private Future<Void> end() {
    synchronized (bindLock) {
      state.updateAndGet(TableSessionState::closed);
    }
    TableService.holders(context.owner(), bus.addresses().node()).remove(holder);
    heap.close(this);
    failPending(label() + " was closed before it had caught up");
    TableService tables = node;
    return tables == null ? Future.succeededFuture() : tables.close(topic, name, holder);
  }

  String label() {
    return "table '" + name + "' of '" + topic + "'";
  }

  private void failPending(String why) {
    IllegalStateException problem = new IllegalStateException(why);
    complete.tryFail(problem);
    readable.tryFail(problem);
    attached.tryFail(problem);
    auditor.failRebuilds(problem);
  }

  /** The node's view of the table, for saving it and serving it to other nodes. */
  private final class Holder implements TableService.Holder {
    @Override
    public boolean isComplete() {
      return wasComplete;
    }

    @Override
    public int keys() {
      return values.size();
    }

    @Override
    public long bytes() {
      synchronized (lock) {
        return replica.table().bytes();
      }
    }

    @Override
    public boolean takeChanged() {
      synchronized (lock) {
        boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
      }
    }

    @Override
    public Saved save() {
      synchronized (lock) {
        return filter.save();
      }
    }

    @Override
    public boolean isLoaded() {
      synchronized (lock) {
        return isLoaded;
      }
    }

    @Override
    public SyncReply read(PullRequest request) {
      synchronized (lock) {
        return server.read(request);
      }
    }

    @Override
    public void forget() {
      synchronized (lock) {
        epoch.incrementAndGet();
        Collection<String> removed = replica.table().keys();
        replica.forget();
        filter.forget();
        isChanged = false;
        values.invalidateAll();
        inTurn(() -> {
          resubscribe();
          notifyListeners(removed);
        });
      }
    }

    @Override
    public void nodeHasStarted() {
      bind();
    }

    @Override
    public void policyChanged() {
      inTurn(() -> applyPolicy(authorizer()));
    }

    @Override
    public void nodeHasEnded() {
      node = null;
      failPending("the node stopped before " + label() + " had caught up");
    }
  }
}
