package io.fencewire.api;

import io.fencewire.bus.NodeBus;
import io.fencewire.bus.SingleTimer;
import io.fencewire.bus.TableService;
import io.fencewire.bus.TableService.Kept;
import io.fencewire.bus.TableService.Mark;
import io.fencewire.bus.TableService.Saved;
import io.fencewire.bus.VertxInternals;
import io.fencewire.bus.message.CursorEvent.RangesCovered;
import io.fencewire.bus.message.CursorEvent.StatusChanged;
import io.fencewire.bus.message.CursorOptions.TableState;
import io.fencewire.bus.message.Delivery;
import io.fencewire.bus.message.MemberMessage.Invalidated;
import io.fencewire.bus.message.SyncMessage.FailureKind;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncFailure;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.SyncStatus;
import io.fencewire.policy.Authorizer;
import io.fencewire.policy.PolicyState;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.table.LastValueMap;
import io.fencewire.storage.table.LastValueMap.Version;
import io.fencewire.storage.table.StaleValueCheck;
import io.fencewire.storage.table.TablePolicyFilter;
import io.fencewire.storage.table.TableReplica;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A last-value table: the latest message of each key, continuously updated. Any thread may read it.
 * It is empty until its file is loaded or messages arrive; {@link #complete} waits until it has
 * caught up.
 *
 * <p>For each key, an author's last message replaces its earlier ones. Between authors, the later
 * timestamp wins by default (last-writer-wins).
 */
public final class Latest<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Latest.class);

  /** The limit in a JVM that does not run the node: the default of {@code gossip.tables}. */
  private static final long REMOTE_BYTES_MAX = 64L << 20;

  /** The table is saved after this many new bytes, or after its own size if that is more. */
  private static final long SAVED_BYTES = 16L * 1024 * 1024;

  /**
   * This many saved values are sampled, to check that the key function still gives the same keys.
   */
  private static final int SAMPLES = 20;

  /** A stale table is audited again after a pause, which doubles. */
  private static final long AUDIT_PAUSE_MILLIS = 500;

  /** A longer name may not fit into a catalog, so its table is not served. */
  private static final int SERVED_NAME_MAX = 1_024;

  /** A message of {@link Key#UNKNOWN} is the value of this and its id, so nothing replaces it. */
  static final String UNKNOWN_PREFIX = "\u0000unknown ";

  private static final long TIMER_MILLIS_MAX = 3_600_000;

  /** How often the wall clock is polled while future-dated messages wait: it may be corrected. */
  private static final long CLOCK_POLL_MILLIS = 1_000;

  private final NodeBus bus;
  private final Context context;

  private final String topic;
  private final String name;
  private final Codec<T> codec;
  private final Function<T, Key> reader;
  private final Supplier<@Nullable TableService> localNode;
  private final UndeployHook hook;
  private final LongSupplier wallMillis;
  private final TableReplica replica;
  private final TablePolicyFilter filter;
  private final Map<String, T> decoded = new HashMap<>();
  private final TableService.Holder holder = new Holder();
  private final Promise<Void> complete = Promise.promise();
  private final Promise<Void> readable = Promise.promise();
  private final Promise<Void> attached = Promise.promise();
  private final ChangeListeners<Change<T>> listeners;
  private final ChangeListeners<SyncStatus> statusListeners;
  private final List<Promise<Void>> rebuilds = new CopyOnWriteArrayList<>();
  // Raised by forget. What was read in an earlier epoch is not applied.
  private final AtomicInteger epoch = new AtomicInteger();
  // Not the table's lock: the node takes that while it holds its own.
  private final Object bindLock = new Object();
  private volatile @Nullable TableService node;
  private volatile @Nullable TableSubscription feed;
  private volatile @Nullable TableSubscription auditFeed;
  private volatile SyncStatus status = SubscriptionClient.ATTACHING;
  // For the node's loop. It must not wait for the lock, under which a codec or a rule may block.
  private volatile boolean wasComplete;
  private boolean hasCaughtUp;
  private boolean isServed;
  private boolean isServedOnlyWhole;
  private boolean hasDeniedPull; // that peer asks again only after a new listing
  private final SingleTimer auditTimer;
  private boolean isAuditPaused;
  private long auditPauseMillis = AUDIT_PAUSE_MILLIS;
  private boolean isLoaded;
  private boolean isChanged;
  private boolean hasLoggedFull;
  private boolean hasLoggedStale;
  private long sinceSaved;
  private boolean isArmed;
  private final SingleTimer timer;
  private volatile boolean over;

  /**
   * A change of a key's value.
   *
   * @param value the new value; null if the key was removed
   */
  public record Change<V>(String key, @Nullable V value) {}

  Latest(
      NodeBus bus,
      Context context,
      String topic,
      String name,
      Codec<T> codec,
      Function<T, Key> reader,
      @Nullable Comparator<Message<T>> rule,
      Supplier<@Nullable TableService> localNode,
      LongSupplier wallMillis) {
    this.bus = bus;
    this.context = context;
    this.auditTimer = new SingleTimer(context.owner());
    this.timer = new SingleTimer(context.owner());

    this.topic = topic;
    this.name = name;
    this.codec = codec;
    this.reader = reader;
    this.localNode = localNode;
    this.hook = new UndeployHook(context, () -> {
      Future<Void> ended = end();
      stopFeeds(TableSubscription::abandon);
      return ended;
    });
    this.listeners = new ChangeListeners<>(bus, context);
    this.wallMillis = wallMillis;
    this.statusListeners = new ChangeListeners<>(bus, context);
    this.replica = new TableReplica(
        REMOTE_BYTES_MAX,
        rule == null ? LastValueMap.LATER : ofMessages(rule).thenComparing(LastValueMap.LATER));
    this.filter = new TablePolicyFilter(replica);
  }

  private Comparator<Version> ofMessages(Comparator<Message<T>> rule) {
    return (one, other) -> {
      try {
        return rule.compare(message(one), message(other));
      } catch (RuntimeException undecided) { // the usual rule decides
        return 0;
      }
    };
  }

  private Message<T> message(Version version) {
    return new Message<>(
        new MessageId(version.batch().log(), version.number()),
        topic,
        Instant.ofEpochMilli(version.batch().time()),
        codec.decode(Buffer.buffer(version.body())));
  }

  /** Loads the saved table, and then subscribes to newer messages. */
  void begin() {
    if (UndeployHook.reportIfLate()) {
      end().onFailure(bus.reporter());
      return;
    }
    hook.add();
    TableService.holders(context.owner(), bus.addresses().node()).put(holder, true);
    bind();
    inTurn(() -> {
      if (node == null) {
        subscribe();
      }
    });
  }

  /** If the node has started in this JVM since the last call, starts over with its file and limit. */
  private void bind() {
    synchronized (bindLock) {
      TableService tables = node == null && !over ? localNode.get() : null;
      if (tables != null) {
        node = tables;
        inTurn(() -> stopFeeds(TableSubscription::stop));
        int readIn = epoch.get();
        tables
            .open(topic, name, holder)
            .onComplete(opened -> inTurn(() -> {
              if (node != tables) {
                return; // each start of the node begins again
              }
              if (opened.succeeded()) {
                open(withKeys(opened.result()), readIn, tables.bytesMax());
              } else {
                failOpen(opened.cause());
              }
            }));
      }
    }
  }

  private void open(@Nullable Saved saved, int readIn, long bytesMax) {
    boolean isRestored = saved != null && isSame(saved);
    Set<String> changed = keys();
    synchronized (this) {
      LastValueMap before = replica.table();
      Map<String, @Nullable Version> values = new HashMap<>();
      changed.forEach(key -> values.put(key, before.get(key)));
      isRestored &= readIn == epoch.get();
      if (isRestored && !isLoaded) {
        replica.clear(); // what came before the file may lack the file's removals
        hasCaughtUp = false;
      }
      filter.open(isRestored ? saved : null, authorizer(), bytesMax, wallMillis.getAsLong());
      filter.apply(authorizer(), wallMillis.getAsLong());
      hasCaughtUp &= !replica.progress().hasRefused();
      isLoaded = true;
      decoded.clear();
      changed.addAll(replica.table().keys());
      changed.removeIf(key -> Objects.equals(values.get(key), replica.table().get(key)));
    }
    subscribe();
    arm();
    if (isRestored) {
      readable.tryComplete();
    }
    notifyListeners(changed);
  }

  private void failOpen(Throwable problem) {
    synchronized (this) {
      hasCaughtUp = false;
      wasComplete = false;
    }
    attached.tryFail(problem);
    readable.tryFail(problem);
    if (!complete.tryFail(problem)) {
      VertxInternals.reportException(context, problem);
    }
  }

  private void inTurn(Runnable task) {
    bus.run(context, () -> {
      if (!over) {
        task.run();
      }
    });
  }

  private void subscribe() {
    int readIn = epoch.get();
    stopFeeds(TableSubscription::stop);
    feed = newFeed(this::cursor, part -> take(part, readIn));
  }

  private TableSubscription newFeed(Supplier<TableState> state, Consumer<Delivery.Part> taker) {
    return new TableSubscription(
        bus, context, topic, state, taker, () -> setStatus(SubscriptionClient.detached(status)));
  }

  private void stopFeeds(Consumer<TableSubscription> stop) {
    Stream.of(feed, auditFeed).filter(Objects::nonNull).forEach(stop);
    feed = null;
    auditFeed = null;
  }

  private synchronized TableState cursor() {
    isServed = mayServe();
    return replica.progress().cursor(name, mayList(), isWithheld());
  }

  private synchronized boolean mayServe() {
    return mayList() && !isWithheld();
  }

  private synchronized boolean isWithheld() {
    return replica.isStale() || (isServedOnlyWhole && replica.progress().hasRefused());
  }

  /** While it lacks a message for want of space, other tables don't copy it and are incomplete. */
  synchronized void serveOnlyWhole() {
    isServedOnlyWhole = true;
  }

  private synchronized boolean mayList() {
    return node != null && isLoaded && name.length() <= SERVED_NAME_MAX;
  }

  /** Whether the key function and codec still give the saved keys. If not, the table is rebuilt. */
  private boolean isSame(Saved saved) {
    List<Kept> batches = saved.batches();
    int step = Math.max(1, batches.size() / SAMPLES);
    for (int i = 0; i < batches.size(); i += step) {
      Kept kept = batches.get(i);
      for (Mark mark : kept.marks()) {
        Key key = key(kept.batch(), mark.index());
        if (key == null || !key.text().equals(mark.key()) || key.isRemoved() != mark.isRemoved()) {
          return false;
        }
      }
    }
    return true;
  }

  /** Asks this function for the keys that the function of the saved table could not tell. */
  private @Nullable Saved withKeys(@Nullable Saved saved) {
    if (saved == null) {
      return null;
    }
    List<Kept> batches = new ArrayList<>();
    for (Kept kept : saved.batches()) {
      List<Mark> marks = new ArrayList<>();
      for (Mark mark : kept.marks()) {
        if (!mark.key().startsWith(UNKNOWN_PREFIX)) {
          marks.add(mark);
          continue;
        }
        Key key = key(kept.batch(), mark.index());
        if (key != null) {
          marks.add(new Mark(mark.index(), key.text(), key.isRemoved()));
        }
      }
      batches.add(new Kept(kept.batch(), marks));
    }
    return new Saved(batches, saved.coverage());
  }

  private @Nullable Key key(Batch batch, int index) {
    try {
      Key key = reader.apply(codec.decode(Buffer.buffer(batch.message(index))));
      return key == null || !key.isUnknown()
          ? key
          : Key.of(UNKNOWN_PREFIX + batch.log().author() + " " + batch.log().run() + " "
              + (batch.first() + index));
    } catch (Throwable unreadable) { // it has no key, and is none of the table
      return null;
    }
  }

  /** Calls the application's function, so not under the lock. */
  private List<Version> versions(@Nullable Batch batch) {
    List<Version> versions = new ArrayList<>();
    for (int i = 0; batch != null && i < batch.count(); i++) {
      Key key = key(batch, i);
      if (key != null) {
        versions.add(new Version(key.text(), key.isRemoved(), batch, i));
      }
    }
    return versions;
  }

  /** Changes the table in one step, unless it was closed or forgotten meanwhile. */
  private void update(int readIn, LongFunction<Collection<String>> step) {
    Collection<String> changed;
    synchronized (this) {
      if (over || readIn != epoch.get()) {
        return;
      }
      changed = step.apply(wallMillis.getAsLong());
      changed.forEach(decoded::remove);
      isChanged |= !changed.isEmpty();
      if (replica.progress().isFull() && !hasLoggedFull) {
        hasLoggedFull = true;
        LOG.warn(
            "table '{}' of '{}' is full and incomplete; raise gossip.tables and restart",
            name,
            topic);
      }
    }
    arm();
    notifyListeners(changed);
  }

  private Authorizer authorizer() {
    PolicyState policy = bus.policy();
    return policy == null ? Authorizer.OPEN : policy.current();
  }

  /** Drops the values that a new policy makes void. Returns whether the table has subscribed anew. */
  private boolean applyPolicy(Authorizer authorizer) {
    TablePolicyFilter.Result result;
    synchronized (this) {
      result = filter.apply(authorizer, wallMillis.getAsLong());
      result.keys().forEach(decoded::remove);
      isChanged |= result.wantsMore();
      hasCaughtUp &= !result.wantsMore();
    }
    if (!result.wantsMore()) {
      return false;
    }
    if (feed != null) {
      subscribe();
    }
    if (!result.voided().isEmpty()) {
      bus.publish(
          bus.addresses().membership(),
          new Invalidated(result.voided().stream().map(LogRange::messagesOf).toList()));
    }
    arm();
    notifyListeners(result.keys());
    return true;
  }

  /** Whether a part was sent under an older policy, and must not be applied. */
  private boolean isOutdated(Delivery.Part part) {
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
    List<Version> versions = versions(part.batch());
    update(readIn, wall -> {
      hasCaughtUp |= part.equals(SubscriptionClient.CAUGHT_UP);
      isChanged |= part.batch() != null || part.event() instanceof RangesCovered;
      return replica.take(part, versions, wall);
    });
    if (part.event() instanceof StatusChanged changed) {
      setStatus(changed.status());
    }
    sinceSaved += part.batch() == null ? 0 : part.batch().size();
    if (sinceSaved >= SAVED_BYTES && sinceSaved >= replica.table().bytes()) {
      save(); // the node logs and counts a failure
    }
    settle();
  }

  private Future<Void> save() {
    sinceSaved = 0;
    TableService tables = node;
    return tables == null ? Future.succeededFuture() : tables.save(topic, name, holder);
  }

  private void setStatus(SyncStatus next) {
    if (next.replicas() > status.replicas()) {
      endAuditPause();
    }
    if (!next.equals(status) && !over) {
      status = next;
      wasComplete = isComplete();
      statusListeners.send(() -> List.of(next));
    }
  }

  /** Once it has caught up: audits stale keys, tells the node whether to serve it, and completes. */
  private void settle() {
    TableSubscription running = feed;
    if (!hasCaughtUp || running == null || over) {
      return;
    }
    if (auditFeed == null && (!rebuilds.isEmpty() || (!isAuditPaused && isStale()))) {
      audit();
    }
    if (takeListingChange()) {
      running.refresh();
    }
    if (auditFeed == null) {
      complete.tryComplete();
      readable.tryComplete();
    }
  }

  private synchronized boolean takeListingChange() {
    boolean hasChanged = isServed != mayServe() || (isServed && hasDeniedPull);
    isServed = mayServe();
    hasDeniedPull = false;
    return hasChanged;
  }

  private synchronized boolean isStale() {
    return replica.isStale();
  }

  private void audit() {
    int readIn = epoch.get();
    List<Promise<Void>> callers = List.copyOf(rebuilds);
    StaleValueCheck audit;
    synchronized (this) {
      audit = replica.audit();
    }
    auditFeed = newFeed(() -> audit.cursor(name), part -> {
      if (isOutdated(part)) {
        return;
      }
      List<Version> versions = versions(part.batch());
      if (part.equals(SubscriptionClient.CAUGHT_UP)) {
        update(readIn, wall -> replica.finish(audit, !callers.isEmpty()));
        audited(callers);
      } else {
        update(readIn, wall -> replica.recheck(audit, part, versions, wall));
      }
    });
  }

  private void audited(List<Promise<Void>> callers) {
    TableSubscription finished = auditFeed;
    auditFeed = null;
    if (finished != null) {
      finished.stop();
    }
    int stale = staleKeys().size();
    if (stale > 0 && !hasLoggedStale) {
      LOG.warn(
          "table '{}' of '{}' may have missed the removal of {} keys; see Latest.rebuild",
          name,
          topic,
          stale);
    }
    hasLoggedStale = stale > 0;
    auditPauseMillis =
        stale == 0 ? AUDIT_PAUSE_MILLIS : Math.min(2 * auditPauseMillis, TIMER_MILLIS_MAX);
    isAuditPaused = true;
    auditTimer.arm(
        auditPauseMillis,
        () -> inTurn(() -> {
          isAuditPaused = false;
          settle();
        }));
    if (!callers.isEmpty()) {
      rebuilds.removeAll(callers);
      Future<Void> result = save()
          .compose(
              saved -> stale == 0
                  ? Future.succeededFuture()
                  : Future.failedFuture(
                      new IllegalStateException(
                          "rebuild of " + label() + " left " + stale
                              + " stale keys that no reachable log or table resolves; publish their values or tombstones again")));
      callers.forEach(caller -> result.onSuccess(caller::tryComplete).onFailure(caller::tryFail));
    }
    settle();
  }

  private void endAuditPause() {
    auditTimer.disarm();
    isAuditPaused = false;
    auditPauseMillis = AUDIT_PAUSE_MILLIS;
  }

  /** Sets the timer that applies future-dated messages when they are due. */
  private void arm() {
    long next;
    long now;
    synchronized (this) {
      LastValueMap table = replica.table();
      if (table.nextDue().isEmpty() || over || isArmed) {
        return;
      }
      next = table.nextDue().getAsLong();
      now = table.now(wallMillis.getAsLong());
    }
    isArmed = true;
    long millis = Math.max(1, Math.min(CLOCK_POLL_MILLIS, next - now));
    timer.arm(
        millis,
        () -> inTurn(() -> {
          isArmed = false;
          update(epoch.get(), replica::wake);
          settle();
        }));
  }

  private void notifyListeners(Collection<String> changed) {
    wasComplete = isComplete();
    listeners.send(() -> changes(changed));
  }

  private List<Change<T>> changes(Collection<String> keys) {
    return keys.stream().map(key -> new Change<T>(key, get(key))).toList();
  }

  // Public API.

  /** The latest value of a key; null if there is none. */
  public synchronized @Nullable T get(String key) {
    Version version = replica.table().get(PeerNetwork.given(key, "key"));
    return version == null
        ? null
        : decoded.computeIfAbsent(key, none -> codec.decode(Buffer.buffer(version.body())));
  }

  /** The message that holds the value of a key; null if there is none. */
  public synchronized @Nullable Message<T> message(String key) {
    Version version = replica.table().get(PeerNetwork.given(key, "key"));
    return version == null ? null : message(version);
  }

  /** The keys that have a value, sorted. */
  public synchronized Set<String> keys() {
    return new TreeSet<>(replica.table().keys());
  }

  /** How many keys have a value. */
  public synchronized int size() {
    return replica.table().size();
  }

  /**
   * Completes when the table has caught up with all that this node and the reachable replicas
   * listed. {@link #status} says whether any replica was reachable. It fails if the table or the
   * node is closed first, or if the table's file can't be read. It does not wait for batches that
   * only tables with stale keys have; {@link #isComplete} is false then.
   */
  public Future<Void> complete() {
    return bus.toCaller(complete.future());
  }

  /** Completes when its file is loaded and the node lists it for other nodes. */
  Future<Void> attached() {
    return attached.future();
  }

  /** Completes when the saved table is loaded, or else when the table has caught up. */
  Future<Void> readable() {
    return readable.future();
  }

  /**
   * Whether the table has all that this node and the reachable replicas list. Unreachable nodes may
   * have more; see {@link #status}. False until it has caught up, while a listed batch is missing,
   * if it is full, or if it has stale keys.
   */
  public synchronized boolean isComplete() {
    return hasCaughtUp
        && status.missingBatches() == 0
        && !replica.progress().hasRefused()
        && !replica.isStale();
  }

  /** The sync status: how the table compares with the replicas. */
  public SyncStatus status() {
    return status;
  }

  /** Adds a listener for the current {@link #status} and each change, on the caller's context. */
  public Latest<T> onStatus(Consumer<SyncStatus> listener) {
    statusListeners.add(PeerNetwork.given(listener, "listener"), () -> List.of(status));
    return this;
  }

  /** The batches that neither a log nor another node's table has supplied. They apply if they turn up. */
  public synchronized List<BatchRange> uncovered() {
    return replica.progress().uncovered().stream()
        .map(hole -> new BatchRange(hole.log(), hole.from(), hole.to()))
        .toList();
  }

  /**
   * The keys whose removal the table may have missed, because a tombstone was dropped for lack of
   * space. While there are any, the table is incomplete, and other nodes can't copy it.
   */
  public synchronized Set<String> staleKeys() {
    return new TreeSet<>(replica.staleKeys());
  }

  /**
   * Removes the {@link #staleKeys} that another node's table of this name has dropped. That claim is
   * unsigned, so call this only if you trust the reachable nodes.
   *
   * @return fails with an {@link IllegalStateException} if stale keys remain
   */
  public Future<Void> rebuild() {
    return bus.call(() -> {
      Promise<Void> rebuilt = Promise.promise();
      synchronized (bindLock) {
        if (over || complete.future().failed()) {
          throw new IllegalStateException(
              "can't rebuild " + label() + ": it is closed, or failed to open");
        }
        rebuilds.add(rebuilt);
      }
      inTurn(this::settle);
      return rebuilt.future();
    });
  }

  /** Adds a listener for each current value, and then each change, on the caller's context. */
  public Latest<T> onChange(Consumer<Change<T>> listener) {
    listeners.add(PeerNetwork.given(listener, "listener"), () -> changes(keys()));
    return this;
  }

  /** Stops updating the table. Its values can still be read. */
  public Future<Void> close() {
    hook.remove();
    bus.run(context, () -> {
      timer.disarm();
      endAuditPause();
      stopFeeds(TableSubscription::stop);
    });
    return bus.toCaller(end());
  }

  private Future<Void> end() {
    synchronized (bindLock) {
      over = true;
    }
    TableService.holders(context.owner(), bus.addresses().node()).remove(holder);
    failPending(label() + " was closed before it had caught up");
    TableService tables = node;
    return tables == null ? Future.succeededFuture() : tables.close(topic, name, holder);
  }

  private String label() {
    return "table '" + name + "' of '" + topic + "'";
  }

  private void failPending(String why) {
    IllegalStateException problem = new IllegalStateException(why);
    complete.tryFail(problem);
    readable.tryFail(problem);
    attached.tryFail(problem);
    for (Promise<Void> rebuild : List.copyOf(rebuilds)) {
      rebuilds.remove(rebuild);
      rebuild.tryFail(problem);
    }
  }

  /** The node's view of the table, for saving it and serving it to other nodes. */
  private final class Holder implements TableService.Holder {
    @Override
    public boolean isComplete() {
      return wasComplete;
    }

    @Override
    public int keys() {
      return Latest.this.size();
    }

    @Override
    public long bytes() {
      synchronized (Latest.this) {
        return replica.table().bytes();
      }
    }

    @Override
    public boolean takeChanged() {
      synchronized (Latest.this) {
        boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
      }
    }

    @Override
    public Saved save() {
      synchronized (Latest.this) {
        return filter.save();
      }
    }

    @Override
    public boolean isLoaded() {
      synchronized (Latest.this) {
        return isLoaded;
      }
    }

    @Override
    public SyncReply read(PullRequest request) {
      synchronized (Latest.this) {
        hasDeniedPull |= isWithheld();
        return isWithheld() && !replica.isStale()
            ? new SyncFailure(FailureKind.NOT_SERVED, "the table is full")
            : replica.read(request);
      }
    }

    @Override
    public @Nullable List<Batch> snapshot() {
      synchronized (Latest.this) {
        return isWithheld() ? null : replica.snapshot();
      }
    }

    @Override
    public void forget() {
      synchronized (Latest.this) {
        epoch.incrementAndGet();
        Collection<String> removed = replica.table().keys();
        replica.forget();
        filter.forget();
        isChanged = false;
        decoded.clear();
        inTurn(() -> {
          if (feed != null) {
            subscribe();
          }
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
