package io.fencewire.history;

import io.fencewire.bus.Bookmarks;
import io.fencewire.bus.Environment;
import io.fencewire.bus.NodeBus;
import io.fencewire.journal.BookmarkFile;
import io.fencewire.journal.Disk;
import io.fencewire.journal.FailureLog;
import io.fencewire.message.BusRecord;
import io.fencewire.message.CursorOptions;
import io.fencewire.message.Delivery.Position;
import io.fencewire.message.ReaderMessage;
import io.fencewire.message.ReaderMessage.AskReaders;
import io.fencewire.message.ReaderMessage.DeleteReader;
import io.fencewire.message.ReaderMessage.ReaderList;
import io.fencewire.message.ReaderMessage.ReaderProgress;
import io.fencewire.message.ReaderMessage.ReaderStart;
import io.fencewire.peer.Gap;
import io.fencewire.wire.WireException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.eventbus.Message;
import io.vertx.core.shareddata.LocalMap;
import io.vertx.core.shareddata.Lock;
import io.vertx.core.shareddata.Shareable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The named readers that this JVM knows. The other JVMs of the node get their changes every second,
 * and ask for the whole state when they join and when they take a name.
 */
final class Readers implements Bookmarks {
  private static final Logger LOG = LoggerFactory.getLogger(Readers.class);

  /** The lag metric is updated so often. */
  private static final int LAG_SECONDS = 15;

  private static final long TIMEOUT_MILLIS = 2_000;
  private static final long DELETE_TIMEOUT_MILLIS = 30_000;

  private final Vertx vertx;
  private final Context context;
  private final NodeBus bus;
  private final @Nullable Disk folder;
  private final FailureLog failures;
  private final Function<String, Future<List<Position>>> ends;
  private final LongSupplier wallMillis;
  private final Map<Key, ReaderStore> all =
      new ConcurrentSkipListMap<>(Comparator.comparing(Key::topic).thenComparing(Key::name));
  private final Set<ReaderStore> saving = ConcurrentHashMap.newKeySet();
  private final Set<String> askedJvms = new HashSet<>();
  private final LocalMap<Key, Lease> running; // shared with the next start of the node
  private volatile boolean isClosed;
  private long seconds;
  private volatile long lag;

  private record Key(String topic, String name) implements Shareable {}

  /**
   * Loads the readers of a folder. Blocks.
   *
   * @param folder null for memory
   * @param ends where the logs of a topic end that this node knows
   */
  Readers(
      Vertx vertx,
      NodeBus bus,
      @Nullable Disk folder,
      FailureLog failures,
      Function<String, Future<List<Position>>> ends)
      throws IOException {
    this.vertx = vertx;
    this.context = vertx.getOrCreateContext();
    this.bus = bus;
    this.folder = folder;
    this.ends = ends;
    this.failures = failures;
    this.wallMillis = Environment.of(vertx).wallMillis();
    this.running =
        vertx.sharedData().getLocalMap("fencewire.readers." + bus.addresses().node());
    try {
      if (folder != null) {
        for (String name : folder.names()) {
          if (name.endsWith(BookmarkFile.ENDING)) {
            load(folder, name);
          }
        }
      }
      for (Lease lease : running.values()) {
        lease.moveTo(this);
      }
    } catch (IOException problem) {
      close();
      throw problem;
    }
  }

  /** A read error fails the start: a reader that started over could skip messages. */
  private void load(Disk disk, String name) throws IOException {
    try {
      ReaderStore store = ReaderStore.load(disk, name, failures);
      all.put(new Key(store.topic(), store.name()), store);
    } catch (WireException damaged) {
      LOG.warn(
          "{}: {} is damaged, so its reader starts over: {}", disk, name, damaged.getMessage());
    }
  }

  /** Listens to the other JVMs, until the calling verticle ends. */
  Future<Void> start() {
    return bus.listen(bus.addresses().readers(bus.jvm()), this::heard).completion();
  }

  @Override
  public Future<@Nullable Bookmark> open(
      String topic, String name, boolean isFromNow, long timeoutMillis) {
    return lock(topic, name, timeoutMillis)
        .compose(
            lock -> begin(new Key(topic, name), isFromNow, lock).andThen(opened -> {
              if (opened.result() == null) {
                lock.release();
              }
            }),
            busy -> Future.succeededFuture());
  }

  private Future<Lock> lock(String topic, String name, long timeoutMillis) {
    return vertx
        .sharedData()
        .getLockWithTimeout(
            "fencewire." + bus.addresses().node() + ".reader." + topic + "\0" + name,
            timeoutMillis);
  }

  private Future<@Nullable Bookmark> begin(Key key, boolean isFromNow, Lock lock) {
    if (isClosed) { // the node has stopped meanwhile; its next start has the offsets
      return Future.succeededFuture();
    }
    return Future.join(otherJvms().stream()
            .map(jvm -> fetch(jvm, new AskReaders(key.topic, key.name)))
            .toList())
        .transform(asked -> {
          ReaderStore known = all.get(key);
          if (known != null) {
            return Future.succeededFuture(new Lease(this, key, known, lock));
          }
          if (asked.failed() && isFromNow) { // a later start than another JVM's would skip messages
            return Future.failedFuture(new IllegalStateException(
                "another JVM may know reader '" + key.name + "', and could not be asked; try again",
                asked.cause()));
          }
          ReaderStart start = isFromNow ? new ReaderStart(wallMillis.getAsLong(), 0) : null;
          Future<List<Position>> starts =
              isFromNow ? ends.apply(key.topic) : Future.succeededFuture(List.of());
          return starts
              .compose(some ->
                  merge(new ReaderProgress(key.topic, key.name, start, some, List.of(), List.of())))
              .map(store -> new Lease(this, key, store, lock));
        });
  }

  private Future<ReaderStore> merge(ReaderProgress progress) {
    ReaderStore known = all.get(new Key(progress.topic(), progress.name()));
    Future<ReaderStore> found = known != null
        ? Future.succeededFuture(known)
        : vertx.executeBlocking(() -> create(progress));
    return found.map(store -> {
      store.merge(progress, wallMillis.getAsLong());
      return store;
    });
  }

  /** Creates a reader, unless another thread has just done so. */
  private synchronized ReaderStore create(ReaderProgress first) throws IOException {
    Key key = new Key(first.topic(), first.name());
    ReaderStore store = all.get(key);
    if (store == null) {
      if (isClosed) {
        throw new IllegalStateException("the node has stopped");
      }
      store = ReaderStore.create(folder, first, wallMillis.getAsLong(), failures);
      all.put(key, store);
    }
    return store;
  }

  /** The hold of a running reader on its name. It may outlive the node, and go on with its next start. */
  private static final class Lease implements Bookmark, Shareable {
    private final Key key;
    private final Lock lock;
    private Readers readers;
    private ReaderStore store;

    private Lease(Readers readers, Key key, ReaderStore store, Lock lock) {
      this.readers = readers;
      this.key = key;
      this.store = store;
      this.lock = lock;
      readers.running.put(key, this);
    }

    private synchronized void moveTo(Readers restarted) throws IOException {
      long now = restarted.wallMillis.getAsLong();
      ReaderProgress progress = store.progress(now);
      store = restarted.create(progress);
      store.merge(progress, now);
      readers = restarted;
    }

    @Override
    public synchronized CursorOptions start() {
      return store.query(state -> state.start(readers.wallMillis.getAsLong()));
    }

    @Override
    public synchronized void moveStart(Position start) {
      store.moveStart(start);
    }

    @Override
    public synchronized Collection<Position> places() {
      return store.query(ReaderState::offsets);
    }

    @Override
    public synchronized void put(Position place) {
      store.put(place);
    }

    @Override
    public synchronized void skip(Gap gap) {
      store.skip(gap);
      readers.save(store);
    }

    @Override
    public synchronized void logSkip(String messages) {
      readers.failures.report(
          "deliver to a reader",
          new IOException("reader '" + key.name + "' of '" + key.topic + "' skips " + messages));
    }

    @Override
    public synchronized void close() {
      readers.running.remove(key, this);
      lock.release();
    }
  }

  @Override
  public Future<List<Known>> list() {
    return list(key -> true);
  }

  private Future<List<Known>> list(Predicate<Key> filter) {
    Map<String, Future<List<Position>>> byTopic = new HashMap<>();
    List<Future<Known>> known = new ArrayList<>();
    all.forEach((key, store) -> {
      if (filter.test(key)) {
        known.add(byTopic
            .computeIfAbsent(key.topic, ends)
            .map(last -> new Known(
                key.topic,
                key.name,
                store.query(state -> state.lag(last)),
                running.containsKey(key))));
      }
    });
    return Future.all(known).map(done -> done.list());
  }

  @Override
  public Future<List<Gap>> skipped(String topic, String name) {
    ReaderStore store = all.get(new Key(topic, name));
    return store == null
        ? Future.failedFuture(
            new IllegalArgumentException("topic '" + topic + "' has no reader '" + name + "'"))
        : Future.succeededFuture(store.query(state -> state.skipped().all()));
  }

  @Override
  public Future<Void> delete(String topic, String name) {
    return deleteHere(new Key(topic, name))
        .compose(deleted -> Future.all(otherJvms().stream()
                .map(jvm -> ask(jvm, new DeleteReader(topic, name), DELETE_TIMEOUT_MILLIS))
                .toList())
            .recover(problem -> Future.failedFuture(new IllegalStateException(
                "another JVM has not deleted the reader: " + problem.getMessage(), problem))))
        .mapEmpty();
  }

  private Future<Void> deleteHere(Key key) {
    if (running.containsKey(key)) {
      return Future.failedFuture(new IllegalStateException(
          "somebody reads '" + key.topic + "' as '" + key.name + "' now; cancel that first"));
    }
    ReaderStore store = all.remove(key);
    return vertx.executeBlocking(() -> {
      if (store != null) {
        store.close(false);
      }
      if (folder != null) {
        ReaderStore.delete(folder, key.topic, key.name);
      }
      return null;
    });
  }

  /** The lag of those that read here now, as counted a little while ago. */
  long lag() {
    return lag;
  }

  /** How many read here now. */
  long reading() {
    return running.size();
  }

  /** Sends the changes to the other JVMs, and fsyncs them. */
  void everySecond() {
    if (seconds++ % LAG_SECONDS == 0) {
      list(running::containsKey)
          .onSuccess(known -> lag = known.stream().mapToLong(Known::lag).sum())
          .onFailure(problem -> failures.report("count the lag of readers", problem));
    }
    List<String> others = otherJvms();
    askedJvms.retainAll(others);
    for (String jvm : others) {
      if (askedJvms.add(jvm)) {
        fetch(jvm, new AskReaders("", "")).onFailure(problem -> askedJvms.remove(jvm));
      }
    }
    for (ReaderStore store : all.values()) {
      ReaderProgress changes = store.takeChanges(wallMillis.getAsLong());
      if (changes != null) {
        others.forEach(jvm -> bus.tell(listener(jvm), changes));
      }
      save(store);
    }
  }

  /** After a failure, the next second retries. */
  private void save(ReaderStore store) {
    if (store.isDirty() && saving.add(store)) {
      bus.run(
          context,
          () -> vertx
              .executeBlocking(
                  () -> {
                    store.save();
                    return store;
                  },
                  false)
              .onComplete(saved -> {
                saving.remove(store);
                if (saved.failed()) {
                  failures.report(ReaderStore.SAVE, saved.cause());
                } else if (store.hasUnsavedGaps()) {
                  save(store);
                }
              }));
    }
  }

  private List<String> otherJvms() {
    return bus.members().stream().filter(jvm -> !jvm.equals(bus.jvm())).sorted().toList();
  }

  private NodeBus.RemoteListener listener(String jvm) {
    return new NodeBus.RemoteListener(jvm, bus.addresses().readers(jvm));
  }

  /** A JVM that does not run the node has no readers. */
  private Future<ReaderList> ask(String jvm, ReaderMessage question, long timeoutMillis) {
    return bus.ask(listener(jvm), question, timeoutMillis, ReaderList.class)
        .recover(problem -> NodeBus.isAbsence(problem)
            ? Future.succeededFuture(new ReaderList(List.of()))
            : Future.failedFuture(problem));
  }

  private Future<?> fetch(String jvm, AskReaders question) {
    return ask(jvm, question, TIMEOUT_MILLIS)
        .compose(list -> Future.all(list.readers().stream().map(this::merge).toList())
            .onFailure(problem -> failures.report(ReaderStore.SAVE, problem)));
  }

  private void heard(Message<BusRecord> message) {
    if (message.body() instanceof ReaderProgress progress) {
      merge(progress).onFailure(problem -> failures.report(ReaderStore.SAVE, problem));
    } else if (message.body() instanceof AskReaders ask) {
      Stream<ReaderStore> some = ask.name().isEmpty()
          ? all.values().stream()
          : Stream.ofNullable(all.get(new Key(ask.topic(), ask.name())));
      NodeBus.answer(
          message,
          new ReaderList(
              some.map(store -> store.progress(wallMillis.getAsLong())).toList()));
    } else if (message.body() instanceof DeleteReader delete) {
      deleteHere(new Key(delete.topic(), delete.name()))
          .onSuccess(deleted -> NodeBus.answer(message, new ReaderList(List.of())))
          .onFailure(problem -> message.fail(0, problem.getMessage()));
    }
  }

  /** The node ends. Blocks. */
  synchronized void close() {
    isClosed = true;
    for (ReaderStore store : all.values()) {
      try {
        store.close(true);
      } catch (IOException problem) {
        failures.report(ReaderStore.SAVE, problem);
      }
    }
  }
}
