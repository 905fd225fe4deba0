package io.fencewire.api;

import io.fencewire.api.Table.Version;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.Tables;
import io.fencewire.bus.Tables.Kept;
import io.fencewire.bus.Tables.Mark;
import io.fencewire.bus.Tables.Saved;
import io.fencewire.message.Delivery.Position;
import io.fencewire.peer.Gap;
import io.fencewire.peer.MessageId;
import io.fencewire.wire.Batch;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.ContextInternal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest message of each key, kept up to date. It can be read at once, from any thread; {@link
 * #complete} says when it has all there is. Of each author only the last message for a key counts.
 * Between authors the later time wins.
 */
public final class Latest<T> {
  private static final Logger LOG = LoggerFactory.getLogger(Latest.class);

  /** The limit in a JVM that does not run the node: the default of {@code gossip.tables}. */
  private static final long REMOTE_BYTES_MAX = 64L << 20;

  /** It is saved when so many bytes have come since the last time, or as many as it has. */
  private static final long SAVED_BYTES = 16L * 1024 * 1024;

  /** So many values are looked at to see whether the function still finds the keys that were saved. */
  private static final int SAMPLES = 20;

  private static final int REPLAY_ATTEMPTS = 3;
  private static final long RETRY_MILLIS = 500;
  private static final long TIMER_MILLIS_MAX = 3_600_000;

  private final NodeBus bus;
  private final ContextInternal context;
  private final PeerNetwork network;
  private final String topic;
  private final String name;
  private final Codec<T> codec;
  private final Function<T, Key> reader;
  private final Supplier<@Nullable Tables> localNode;
  private final UndeployHook hook;
  private final LongSupplier wallMillis;
  private final Table table;
  private final TableProgress progress = new TableProgress();
  private final Map<String, T> decoded = new HashMap<>();
  private final Tables.Holder holder = new Holder();
  private final Promise<Void> complete = Promise.promise();
  private final Promise<Void> readable = Promise.promise();
  private final ChangeListeners<Change<T>> listeners;
  private final List<MessageStream<?>> streams = new CopyOnWriteArrayList<>();
  // Raised by forget. What was read in an earlier epoch is not applied.
  private final AtomicInteger epoch = new AtomicInteger();
  // Not the table's lock: the node takes that while it holds its own.
  private final Object bindLock = new Object();
  private volatile @Nullable Tables node;
  private volatile boolean hasRead; // all that is before the offsets
  private volatile boolean hasCaughtUp; // and no error since
  private volatile boolean isRereading; // what it had refused
  private boolean isLoaded;
  private boolean hasLoggedFull;
  private boolean hasLoggedGap;
  private long sinceSaved;
  private long timer = -1;
  private volatile boolean over;

  /**
   * The value of a key has changed.
   *
   * @param value null if it was removed
   */
  public record Change<V>(String key, @Nullable V value) {}

  Latest(
      NodeBus bus,
      ContextInternal context,
      PeerNetwork network,
      String topic,
      String name,
      Codec<T> codec,
      Function<T, Key> reader,
      @Nullable Comparator<Message<T>> rule,
      Supplier<@Nullable Tables> localNode,
      LongSupplier wallMillis) {
    this.bus = bus;
    this.context = context;
    this.network = network;
    this.topic = topic;
    this.name = name;
    this.codec = codec;
    this.reader = reader;
    this.localNode = localNode;
    this.hook = new UndeployHook(context, this::end);
    this.listeners = new ChangeListeners<>(bus, context);
    this.wallMillis = wallMillis;
    this.table = new Table(
        REMOTE_BYTES_MAX,
        rule == null ? Table.LATER : ofMessages(rule).thenComparing(Table.LATER),
        progress);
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

  /** What was saved is there at once; what has come since then is read from its places on. */
  void begin() {
    hook.add();
    Tables.holders(context.owner(), bus.addresses().node()).put(holder, true);
    bind();
    inTurn(() -> {
      if (node == null) {
        then(replay(List.of()), all -> hasAll());
      }
    });
  }

  /** If the node has started in this JVM since the last call, starts over with its file and limit. */
  private void bind() {
    synchronized (bindLock) {
      Tables tables = node == null && !over ? localNode.get() : null;
      if (tables != null) {
        node = tables;
        inTurn(this::cancelStreams);
        int readIn = epoch.get();
        then(tables.open(topic, name, holder), saved -> opened(tables, saved, readIn));
      }
    }
  }

  private void opened(Tables tables, @Nullable Saved saved, int readIn) {
    boolean isRestored = saved != null && isSame(saved);
    List<Position> offsets = restore(isRestored ? saved : null, readIn, tables.bytesMax());
    if (isRestored || hasRead) {
      if (readable.tryComplete()) {
        tell(keys());
      }
    }
    then(replay(offsets), all -> hasAll());
  }

  /** Continues on the table's context. A failure is the failure of {@link #complete}. */
  private <R extends @Nullable Object> void then(Future<R> step, Consumer<R> next) {
    Tables bound = node;
    step.onComplete(result -> inTurn(() -> {
      if (node != bound) {
        return; // each start of the node begins again
      }
      if (result.succeeded()) {
        next.accept(result.result());
      } else {
        hasCaughtUp = false;
        readable.tryFail(result.cause());
        if (!complete.tryFail(result.cause())) {
          context.reportException(result.cause());
        }
      }
    }));
  }

  private void hasAll() {
    hasRead = true;
    hasCaughtUp = true;
    isRereading = false;
    complete.tryComplete();
    readable.tryComplete();
  }

  private void inTurn(Runnable task) {
    bus.run(context, () -> {
      if (!over) {
        task.run();
      }
    });
  }

  private void cancelStreams() {
    streams.forEach(stream -> stream.cancel().onFailure(context::reportException));
    streams.clear();
  }

  private MessageStream<Buffer> stream(@Nullable From from) {
    MessageStream<Buffer> stream = network.stream(topic, from, PeerNetwork.BYTES);
    streams.add(stream);
    return stream.inBatches(this::take).gapHandler(this::logGap);
  }

  private void logGap(Gap gap) {
    if (!hasLoggedGap) {
      hasLoggedGap = true;
      LOG.warn("table '{}' of '{}' may lack values; its first gap is {}", name, topic, gap);
    }
  }

  private Future<Void> replay(Collection<Position> offsets) {
    Promise<Void> all = Promise.promise();
    replay(offsets, 1, all);
    return all.future();
  }

  /** Starts over after an error. The last attempt fails the promise, and stays open for news. */
  private void replay(Collection<Position> offsets, int attempt, Promise<Void> all) {
    Tables bound = node;
    MessageStream<Buffer> stream = stream(From.beginning());
    stream.goTo(offsets);
    stream.caughtUpHandler(all::tryComplete).exceptionHandler(problem -> {
      hasRead = false; // the offsets may have passed what is missing, so they are not saved
      if (all.future().isComplete()) {
        hasCaughtUp = false;
      } else if (attempt == REPLAY_ATTEMPTS) {
        all.fail(problem);
      } else {
        streams.remove(stream);
        stream.cancel().onFailure(context::reportException);
        context
            .owner()
            .setTimer(
                RETRY_MILLIS,
                due -> inTurn(() -> {
                  if (node == bound) {
                    replay(offsets, attempt + 1, all);
                  }
                }));
      }
    });
  }

  /** Another function, or another codec, finds other keys: then the table is made anew. */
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

  /** Loads all that was saved, also beyond the limit; returns where the replay continues. */
  private synchronized List<Position> restore(@Nullable Saved saved, int readIn, long bytesMax) {
    if (saved != null && readIn == epoch.get()) {
      long now = wallMillis.getAsLong();
      table.limit(Long.MAX_VALUE);
      for (Kept kept : saved.batches()) {
        for (Mark mark : kept.marks()) {
          table.apply(new Version(mark.key(), mark.isRemoved(), kept.batch(), mark.index()), now);
        }
      }
      decoded.clear();
      progress.restore(saved.places());
      hasRead = true;
      arm();
    }
    table.limit(bytesMax);
    progress.reopen();
    isRereading |= progress.hasRefused();
    isLoaded = true;
    return progress.offsets();
  }

  private @Nullable Key key(Batch batch, int index) {
    try {
      return reader.apply(codec.decode(Buffer.buffer(batch.message(index))));
    } catch (Throwable unreadable) { // it has no key, and is none of the table
      return null;
    }
  }

  /** A batch has come in its place; what other nodes have in their tables comes in any order. */
  private void take(Batch batch) {
    if (over) {
      return;
    }
    apply(batch);
    synchronized (this) {
      progress.advance(
          new Position(batch.log(), batch.number() + 1, batch.first() + batch.count()));
    }
  }

  private void apply(Batch batch) {
    int readIn = epoch.get();
    List<String> changed = new ArrayList<>();
    for (int i = 0; i < batch.count(); i++) {
      Key key = key(batch, i);
      if (key != null) {
        synchronized (this) {
          Version version = new Version(key.text(), key.isRemoved(), batch, i);
          if (readIn == epoch.get() && table.apply(version, wallMillis.getAsLong())) {
            decoded.remove(key.text());
            changed.add(key.text());
          }
        }
      }
    }
    applied(batch);
    sinceSaved += batch.size();
    arm();
    tell(changed);
    Tables tables = node;
    if (tables != null && sinceSaved >= Math.max(SAVED_BYTES, table.bytes())) {
      sinceSaved = 0;
      tables.save(topic, name, holder); // the node logs and counts a failure
    }
  }

  private synchronized void applied(Batch batch) {
    progress.applied(batch);
    if (progress.isFull() && !hasLoggedFull) {
      hasLoggedFull = true;
      LOG.warn(
          "table '{}' of '{}' is full and incomplete; raise gossip.tables and restart",
          name,
          topic);
    }
  }

  /** Messages that were ahead of their time count when that comes. */
  private void arm() {
    long next;
    long now;
    synchronized (this) {
      if (table.nextDue().isEmpty() || over) {
        return;
      }
      next = table.nextDue().getAsLong();
      now = table.now(wallMillis.getAsLong());
    }
    context.owner().cancelTimer(timer);
    long millis = Math.max(1, Math.min(TIMER_MILLIS_MAX, next - now));
    timer = context
        .owner()
        .setTimer(
            millis,
            due -> inTurn(() -> {
              Collection<String> changed;
              synchronized (this) {
                changed = List.copyOf(table.wake(wallMillis.getAsLong()));
                changed.forEach(decoded::remove);
              }
              arm();
              tell(changed);
            }));
  }

  private void tell(Collection<String> changed) {
    listeners.send(() -> changes(changed));
  }

  private List<Change<T>> changes(Collection<String> keys) {
    return keys.stream().map(key -> new Change<T>(key, get(key))).toList();
  }

  // What an application reads.

  /** The latest value of a key; null if there is none. */
  public synchronized @Nullable T get(String key) {
    Version version = table.get(PeerNetwork.given(key, "key"));
    return version == null
        ? null
        : decoded.computeIfAbsent(key, none -> codec.decode(Buffer.buffer(version.body())));
  }

  /** The message that has the value of a key; null if there is none. */
  public synchronized @Nullable Message<T> message(String key) {
    Version version = table.get(PeerNetwork.given(key, "key"));
    return version == null ? null : message(version);
  }

  /** The keys that have a value, in their order. */
  public synchronized Set<String> keys() {
    return new TreeSet<>(table.keys());
  }

  /** How many keys have a value. */
  public synchronized int size() {
    return table.size();
  }

  /**
   * Done when the table has all that this node and the nodes that it has asked had. It fails if the
   * table is closed before that, or the node, or if the table's file or messages can't be read.
   */
  public Future<Void> complete() {
    return complete.future();
  }

  /** Done when there is something to read: what the node had saved, or all there is. */
  Future<Void> readable() {
    return readable.future();
  }

  /** Whether it has all there is: it does not yet, or has found no room for all. */
  public synchronized boolean isComplete() {
    return hasCaughtUp && !isRereading && !progress.hasRefused();
  }

  /** Is told of each value that the table has, and then of each change, on the caller's context. */
  public Latest<T> onChange(Consumer<Change<T>> listener) {
    listeners.add(PeerNetwork.given(listener, "listener"), () -> changes(keys()));
    return this;
  }

  /** Is kept up to date no more; what it has can still be read. */
  public Future<Void> close() {
    hook.remove();
    bus.run(context, () -> {
      context.owner().cancelTimer(timer);
      cancelStreams();
    });
    return end();
  }

  /** On undeploy, streams and timers end by themselves. */
  private Future<Void> end() {
    synchronized (bindLock) {
      over = true;
    }
    Tables.holders(context.owner(), bus.addresses().node()).remove(holder);
    giveUp("the table was closed before it had all there is");
    Tables tables = node;
    return tables == null ? Future.succeededFuture() : tables.close(topic, name, holder);
  }

  private void giveUp(String why) {
    IllegalStateException problem = new IllegalStateException(why);
    complete.tryFail(problem);
    readable.tryFail(problem);
  }

  /** What the node keeps of the table, and gives to other nodes. */
  private final class Holder implements Tables.Holder {
    @Override
    public boolean isComplete() {
      return Latest.this.isComplete();
    }

    @Override
    public Saved save() {
      synchronized (Latest.this) {
        Map<Batch, List<Mark>> marks = new LinkedHashMap<>();
        for (Version version : table.versions()) {
          marks
              .computeIfAbsent(version.batch(), none -> new ArrayList<>())
              .add(new Mark(version.index(), version.key(), version.isRemoved()));
        }
        List<Kept> kept = new ArrayList<>(marks.size());
        marks.forEach((batch, some) -> kept.add(new Kept(batch, some)));
        return new Saved(kept, progress.save(hasRead));
      }
    }

    @Override
    public boolean isLoaded() {
      synchronized (Latest.this) {
        return isLoaded;
      }
    }

    @Override
    public boolean hasDroppedTombstones() {
      synchronized (Latest.this) {
        return progress.hasDroppedTombstones();
      }
    }

    @Override
    public void forget() {
      synchronized (Latest.this) {
        streams.forEach(MessageStream::discardInFlight);
        epoch.incrementAndGet();
        Collection<String> removed = table.keys();
        table.clear();
        decoded.clear();
        progress.forget();
        inTurn(() -> tell(removed));
      }
    }

    @Override
    public void nodeHasStarted() {
      bind();
    }

    @Override
    public void nodeHasEnded() {
      node = null;
      giveUp("the node has ended before the table had all there is");
    }
  }
}
