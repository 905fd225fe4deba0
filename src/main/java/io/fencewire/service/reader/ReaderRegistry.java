package io.fencewire.service.reader;

import io.fencewire.bus.DeadLetterFilter;
import io.fencewire.bus.DeadLetterSource;
import io.fencewire.bus.DiskCondition;
import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.EventLoopRegistry;
import io.fencewire.bus.JobRegistry;
import io.fencewire.bus.NodeBus;
import io.fencewire.bus.ReaderOffsets;
import io.fencewire.bus.RevocationRecorder;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.ShortWriteExecutor;
import io.fencewire.bus.message.Attempts;
import io.fencewire.bus.message.BusRecord;
import io.fencewire.bus.message.CursorOptions.StartTime;
import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.Letter;
import io.fencewire.bus.message.ReaderMessage;
import io.fencewire.bus.message.ReaderMessage.KnownReader;
import io.fencewire.bus.message.ReaderMessage.KnownReaders;
import io.fencewire.bus.message.ReaderMessage.ReaderCall;
import io.fencewire.bus.message.ReaderMessage.ReaderProgress;
import io.fencewire.bus.message.ReaderMessage.ReaderStart;
import io.fencewire.bus.message.ReaderMessage.Refusal;
import io.fencewire.bus.message.RoleQuestion.AskStats;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.Gap;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.WriteMonitor;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.ReaderName;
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
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The durable readers that this JVM knows, and which of them run.
 * {@link ReaderCommands} executes commands for them, and {@link ReaderSync} replicates them between
 * the JVMs of the node.
 */
public final class ReaderRegistry implements ReaderOffsets, DeadLetterSource, RevocationRecorder {
  private static final Logger LOG = LoggerFactory.getLogger(ReaderRegistry.class);

  /** The lag metric is updated so often. */
  private static final int LAG_SECONDS = 15;

  /** A reader in a JVM without the node counts as running for this long after its last commit. */
  private static final int REMOTE_LEASE_SECONDS = 5;

  private static final int DELETED_MAX = 4_096;

  private final Vertx vertx;
  private final DiskExecutor diskThreads;
  private final ShortWriteExecutor offsetThread;
  private final Context context;
  private final NodeBus bus;
  private final @Nullable ReaderDirectory folder;
  private final FailureLog failures;
  private final Function<String, Future<List<Position>>> ends;
  private final Function<String, Future<List<Position>>> deliverableEnds;
  private final LongSupplier steadyMillis;
  private final Map<Key, ReaderStore> all =
      new ConcurrentSkipListMap<>(Comparator.comparing(Key::topic).thenComparing(Key::name));
  // The readers that are being saved, and since when.
  private final Map<ReaderStore, Long> saving = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  // For each deleted reader, its successor's generation. That beats the offsets of an absent JVM.
  private final Map<Key, Long> nextGenerations =
      Collections.synchronizedMap(new BoundedMap<>(DELETED_MAX));
  private final AtomicLong skipped = new AtomicLong();
  private final DeadLetterFilter filter;
  private final ReaderSync sync;
  private final AttemptWriter attempts;
  private final ReaderCommands commands;
  private final Map<Key, Long> remoteUntil = new ConcurrentHashMap<>();
  // The topic or pattern of each consumer group.
  private final Map<String, String> groups = new ConcurrentHashMap<>();
  private final Set<String> groupsWithStandbys = ConcurrentHashMap.newKeySet();
  private final LocalMap<Key, ReaderLease> running; // shared with the next start of the node
  private volatile boolean isClosed;
  private volatile long seconds;
  private volatile long lag;

  record Key(String topic, String name) implements Shareable {}

  /**
   * Loads the readers of a directory. Blocks.
   *
   * @param folder null for memory
   * @param ends where the logs of a topic end that this node knows
   * @param deliverableEnds the same before the refused batches at their ends, for the lag
   */
  public ReaderRegistry(
      Vertx vertx,
      NodeBus bus,
      @Nullable ReaderDirectory folder,
      FailureLog failures,
      Function<String, Future<List<Position>>> ends,
      Function<String, Future<List<Position>>> deliverableEnds)
      throws IOException {
    this.vertx = vertx;
    this.diskThreads = new DiskExecutor(vertx);
    this.offsetThread = new ShortWriteExecutor(vertx);
    this.context = vertx.getOrCreateContext();
    this.bus = bus;
    this.folder = folder;
    this.ends = ends;
    this.deliverableEnds = deliverableEnds;
    this.failures = failures;
    this.filter = new DeadLetterFilter(bus.policy());
    RuntimeEnvironment environment = RuntimeEnvironment.of(vertx);
    this.nanoTime = environment.nanoTime();
    SteadyClock clock = new SteadyClock();
    this.steadyMillis = () -> clock.millis(
        environment.wallMillis().getAsLong(), environment.nanoTime().getAsLong());
    this.sync = new ReaderSync(bus, this, failures, steadyMillis);
    Context lasting =
        EventLoopRegistry.of(vertx).newInternalContext(); // a lease may outlive the node
    this.attempts = new AttemptWriter(this::flushAttempts, sync, task -> bus.run(lasting, task));
    this.commands = new ReaderCommands(vertx, bus, this, sync, attempts, ends, steadyMillis);
    this.running =
        vertx.sharedData().getLocalMap("fencewire.readers." + bus.addresses().node());
    try {
      if (folder != null) {
        for (String file : folder.offsetFiles()) {
          ReaderName reader = folder.identify(file);
          if (reader != null) {
            load(folder, reader);
          }
        }
      }
      for (ReaderLease lease : running.values()) {
        lease.moveTo(this);
      }
    } catch (IOException problem) {
      close();
      throw problem;
    }
  }

  /** A read error fails the start: a reader that started over could skip messages. */
  private ReaderStore load(ReaderDirectory disk, ReaderName name) throws IOException {
    ReaderStore store =
        ReaderStore.load(disk, name, newOrigin(), failures, RuntimeEnvironment.of(vertx));
    // In a cluster, another JVM may have found the start.
    if (bus.isClustered() || store.query(state -> state.startsAfter(steadyMillis.getAsLong()))) {
      store.dropSavedAge();
    }
    store.setFilter(filter);
    all.put(new Key(store.topic(), store.name()), store);
    disk.markNamed(name); // only now, or a concurrent call would create a new one
    return store;
  }

  /** Gives the dead letters of earlier releases their proofs. The next start retries a failure. Blocks. */
  public ReaderRegistry withProofsFrom(@Nullable BatchStore journal) {
    if (journal != null && filter.isPrivate()) {
      for (ReaderStore store : all.values()) {
        try {
          new LetterProofReader(journal, filter).addProofs(store);
        } catch (IOException problem) {
          failures.report("read the batches of dead letters", problem);
        }
      }
    }
    return this;
  }

  @Override
  public void forEachLetter(BiConsumer<Letter, String> visitor) {
    for (ReaderStore store : all.values()) {
      store
          .withLetters(DeadLetterQueue::letters)
          .forEach(letter -> visitor.accept(letter, store.topicOf(letter)));
    }
  }

  @Override
  public Future<?> recordRevoked(List<RevokedRange> ranges, Runnable report) {
    List<ReaderStore> affected = stores().stream()
        .filter(store -> ranges.stream().anyMatch(range -> store.reads(range.topic())))
        .toList();
    affected.forEach(store -> revoke(store, ranges));
    return Future.join(affected.stream().map(this::flush).toList()).transform(saved -> {
      if (!isClosed) {
        if (saved.failed()) {
          failures.report("save a reader's revoked messages", saved.cause());
        }
        report.run();
        // If they were redelivered during the save, the application undoes that delivery too.
        affected.forEach(store -> revoke(store, ranges));
        affected.forEach(this::changed);
      }
      return Future.succeededFuture();
    });
  }

  private void revoke(ReaderStore store, List<RevokedRange> ranges) {
    store.revoke(ranges, remoteUntil.containsKey(new Key(store.topic(), store.name())));
  }

  private long newOrigin() {
    return RuntimeEnvironment.of(vertx).random().nextLong();
  }

  /** Listens to the other JVMs, until the calling verticle ends. */
  public Future<Void> start() {
    return bus.listen(bus.addresses().readers(bus.jvm()), this::heard).completion();
  }

  @Override
  public Future<@Nullable Bookmark> open(
      String topic, String name, boolean isFromNow, long timeoutMillis) {
    return ReaderOffsets.lock(vertx, bus, topic, name, timeoutMillis)
        .compose(
            lock -> begin(new Key(topic, name), isFromNow, lock).andThen(opened -> {
              if (opened.result() == null) {
                lock.release();
              }
            }),
            busy -> Future.succeededFuture());
  }

  private Future<@Nullable Bookmark> begin(Key key, boolean isFromNow, Lock lock) {
    return isClosed // the node has stopped meanwhile; its next start has the offsets
        ? Future.succeededFuture()
        : findOrCreate(key.topic, key.name, isFromNow).map(store -> {
          if (!isGroup(store)) {
            store.setRole(ReaderRole.PLAIN);
          }
          return new ReaderLease(this, key, store, lock);
        });
  }

  /** A reader, with all that the other JVMs know of it. */
  Future<ReaderStore> findOrCreate(String topic, String name, boolean isFromNow) {
    return loadIfUnnamed(topic, name).compose(loaded -> fetchOrCreate(topic, name, isFromNow));
  }

  /** Loads a reader whose damaged files did not name it at the start. It keeps its own start and offsets. */
  Future<?> loadIfUnnamed(String topic, String name) {
    return folder != null && folder.isUnnamed(new ReaderName(topic, name))
        ? diskThreads.executeBlocking(
            () -> create(ReaderProgress.startingAt(topic, name, 0, null, List.of())))
        : Future.succeededFuture();
  }

  private Future<ReaderStore> fetchOrCreate(String topic, String name, boolean isFromNow) {
    return sync.fetch(topic, name).transform(asked -> {
      ReaderStore known = find(topic, name);
      if (known != null) {
        return Future.succeededFuture(known);
      }

      if (asked.failed() && isFromNow) { // a later start than another JVM's would skip messages
        return Future.failedFuture(new IllegalStateException(
            "the state of reader '" + name + "' could not be fetched from another JVM; try again",
            asked.cause()));
      }
      ReaderStart start = isFromNow ? new ReaderStart(steadyMillis.getAsLong(), 0) : null;
      Future<List<Position>> starts =
          isFromNow ? ends.apply(topic) : Future.succeededFuture(List.of());
      long generation = nextGenerations.getOrDefault(new Key(topic, name), 0L);
      return starts.compose(
          some -> merge(ReaderProgress.startingAt(topic, name, generation, start, some)));
    });
  }

  @Nullable
  ReaderStore find(String topic, String name) {
    return all.get(new Key(topic, name));
  }

  /** The topic of each stored reader. */
  public List<String> topics() {
    return stores().stream().map(ReaderStore::topic).toList();
  }

  Collection<ReaderStore> stores() {
    return all.values();
  }

  /** The readers that a rule means by this name. What an earlier configuration of a group has left is none of them. */
  List<ReaderStore> named(String name) {
    return stores().stream()
        .filter(one -> one.name().equals(name))
        .filter(one -> !groups.containsKey(name) || isGroup(one) || isRunning(one))
        .toList();
  }

  void markGroup(String selector, String name) {
    groups.put(name, selector);
  }

  boolean isGroup(ReaderStore store) {
    return store.topic().equals(groups.get(store.name()));
  }

  void markStandbys(String group) {
    groupsWithStandbys.add(group);
  }

  /** Whether other hubs share the state of this group. */
  boolean hasStandbys(String group) {
    return groupsWithStandbys.contains(group);
  }

  /** Whether it is the reader of such a group. */
  boolean hasStandbys(ReaderStore store) {
    return isGroup(store) && hasStandbys(store.name());
  }

  /** Takes in the whole state of a reader. */
  Future<ReaderStore> merge(ReaderProgress progress) {
    ReaderStore known = find(progress.topic(), progress.name());
    Future<ReaderStore> found = known != null
        ? Future.succeededFuture(known)
        : diskThreads.executeBlocking(() -> create(progress));
    return found.map(store -> {
      store.merge(progress, steadyMillis.getAsLong());
      changed(store);
      return store;
    });
  }

  /** Tells the reader, if it runs here, that it may have been moved or have a retry. */
  void changed(ReaderStore store) {
    ReaderLease lease = running.get(new Key(store.topic(), store.name()));
    if (lease != null) {
      lease.changed();
    }
  }

  /** Creates a reader, or loads one whose files had lost its name, unless another thread has just done so. */
  synchronized ReaderStore create(ReaderProgress first) throws IOException {
    Key key = new Key(first.topic(), first.name());
    ReaderStore store = all.get(key);
    if (store == null) {
      if (isClosed) {
        throw new IllegalStateException("the node has stopped");
      }
      ReaderName reader = new ReaderName(key.topic, key.name);
      if (folder != null && folder.isUnnamed(reader)) {
        return load(folder, reader);
      }
      if (first.generation() < nextGenerations.getOrDefault(key, 0L)) {
        LOG.warn(
            "{}: reader '{}' of '{}' is back from a JVM that missed its deletion; it may have its old offsets",
            bus.addresses().node(),
            key.name,
            TopicSelector.text(key.topic));
      }
      store = ReaderStore.create(
          folder,
          first,
          key.topic.equals(groups.get(key.name)) ? ReaderRole.GROUP : ReaderRole.PLAIN,
          newOrigin(),
          steadyMillis.getAsLong(),
          failures,
          RuntimeEnvironment.of(vertx));
      store.setFilter(filter);
      all.put(key, store);
    }
    return store;
  }

  void addLease(Key key, ReaderLease lease) {
    running.put(key, lease);
  }

  void removeLease(Key key, ReaderLease lease) {
    running.remove(key, lease);
  }

  long steadyMillis() {
    return steadyMillis.getAsLong();
  }

  AttemptWriter attempts() {
    return attempts;
  }

  ReaderCommands commands() {
    return commands;
  }

  /** Runs a task on the node's context. */
  void runLater(Runnable task) {
    bus.run(context, task);
  }

  /** Whether the node's first second has not been counted yet. */
  boolean isStarting() {
    return seconds == 0;
  }

  boolean isClosed() {
    return isClosed;
  }

  /** In a cluster, other JVMs may serve a reader that outlives the node here. */
  boolean isNodeDown() {
    JobRegistry jobs = JobRegistry.find(vertx, bus.addresses().node());
    return (jobs != null && jobs.isClosing()) || (isClosed && bus.members().size() <= 1);
  }

  private Future<?> flushAttempts(ReaderStore store) {
    return folder == null
        ? Future.succeededFuture()
        : flush(store).onFailure(problem -> {
          if (!isClosed) {
            failures.report("save a reader's attempts", problem);
          }
        });
  }

  void logSkip(ReaderStore store, String messages) {
    failures.report(
        "deliver to a reader",
        "reader '" + store.name() + "' of '" + TopicSelector.text(store.topic()) + "' skips "
            + messages);
  }

  /** A reader has passed these gaps. Unreadable messages are dead letters, and don't count. */
  void skip(ReaderStore store, long generation, List<Gap> gaps, List<LogRange> missed) {
    store.skip(generation, gaps, missed).stream()
        .filter(gap -> gap.reason() != Gap.Reason.UNREADABLE)
        .forEach(gap -> skipped.addAndGet(gap.to() - gap.from() + 1));
  }

  /** The messages that readers have missed since the node's start. */
  public long skipped() {
    return skipped.get();
  }

  /** A reader in a JVM without the node runs, or has stopped. */
  void setRunsRemotely(ReaderStore store, boolean isRunning) {
    remoteUntil.compute(
        new Key(store.topic(), store.name()),
        (key, before) -> isRunning ? seconds + REMOTE_LEASE_SECONDS : null);
  }

  boolean isRunning(ReaderStore store) {
    return isRunning(new Key(store.topic(), store.name()));
  }

  private boolean isRunning(Key key) {
    return running.containsKey(key) || remoteUntil.containsKey(key);
  }

  @Override
  public Future<ReaderMessage> call(ReaderCall call) {
    return commands.execute(call);
  }

  Future<List<KnownReader>> list() {
    return list(key -> true);
  }

  private Future<List<KnownReader>> list(Predicate<Key> filter) {
    Map<String, Future<List<Position>>> byTopic = new HashMap<>();
    List<Future<KnownReader>> known = new ArrayList<>();
    all.forEach((key, store) -> {
      if (filter.test(key)) {
        known.add(byTopic
            .computeIfAbsent(key.topic, deliverableEnds)
            .map(last -> new KnownReader(
                key.topic,
                key.name,
                store.query(state -> state.lag(last)),
                store.letterCount(),
                isRunning(key))));
      }
    });
    return Future.all(known).map(done -> done.list());
  }

  /** Deletes a reader in this JVM. */
  Future<Void> delete(String topic, String name) {
    Key key = new Key(topic, name);
    if (isRunning(key)) {
      return Future.failedFuture(new IllegalStateException("reader '" + key.name + "' of topic '"
          + TopicSelector.text(key.topic) + "' is running; cancel that first"));
    }
    ReaderStore store = all.remove(key);
    if (store != null && bus.isClustered()) {
      nextGenerations.put(key, store.query(ReaderState::generation) + 1);
    }
    return diskThreads.executeBlocking(() -> {
      if (store != null) {
        store.close(false);
      }
      if (folder != null) {
        folder.delete(new ReaderName(key.topic, key.name));
      }
      return null;
    });
  }

  /** See {@link ReaderStore#handOver}. */
  Future<Void> handOver(ReaderStore old, ReaderStore successor) {
    return diskThreads.executeBlocking(() -> {
      old.handOver(successor::reads);
      return null;
    });
  }

  /** Throws if a purge would delete dead letters that other hubs share. Their removal would reach those hubs too. */
  public void checkPurge(String topic) {
    for (ReaderStore store : all.values()) {
      if (hasStandbys(store)
          && store.withLetters(DeadLetterQueue::valid).stream()
              .anyMatch(one -> store.topicOf(one).equals(topic))) {
        throw new IllegalStateException("can't purge '" + topic + "': group '" + store.name()
            + "' has dead letters of it, which all its hubs share; retry or discard them first");
      }
    }
  }

  /**
   * Deletes the dead letters of a topic, and those whose topic is unknown. Blocks.
   *
   * @param ends where its logs ended before the purge
   */
  public synchronized void purge(String topic, List<Position> ends) throws IOException {

    for (ReaderStore store : all.values()) {
      if (store.reads(topic)) {
        store.purge(topic, ends);
      }
    }
    if (folder != null) {
      folder.purge(topic, all.values().stream().map(ReaderStore::reader).toList());
    }
  }

  /** The lag of those that read here now, as counted a little while ago. */
  public long lag() {
    return lag;
  }

  /** How many read here now. */
  public long reading() {
    return (long) running.size() + remoteUntil.size();
  }

  @Override
  public long deadLetters() {
    return all.values().stream().mapToLong(ReaderStore::letterCount).sum();
  }

  /** Whether the saves of a reader fail or hang. */
  public boolean isFailing() {
    return all.values().stream().anyMatch(ReaderStore::isFailing);
  }

  /** Whether offsets can be saved. A hub that gets no message writes nothing else. */
  public DiskCondition diskCondition() {
    long now = nanoTime.getAsLong();
    return DiskCondition.of(
        all.values().stream().anyMatch(ReaderStore::isStalled),
        saving.values().stream().anyMatch(since -> now - since >= WriteMonitor.STALLED_NANOS));
  }

  /** Sends the changes to the other JVMs, and fsyncs them. */
  public void everySecond(LagCounter lags) {
    long second = seconds;
    seconds = second + 1;
    remoteUntil.values().removeIf(until -> until < second);
    if (second % LAG_SECONDS == 0) {
      all.values().stream().filter(ReaderStore::isArchiveFull).forEach(this::trim);
      lags.count(all.entrySet().stream()
              .filter(one -> isRunning(one.getKey()))
              .map(Map.Entry::getValue)
              .toList())
          .onSuccess(sum -> lag = sum)
          .onFailure(problem -> failures.report("count the lag of readers", problem));
    }
    long setBackMillis =
        steadyMillis.getAsLong() - RuntimeEnvironment.of(vertx).wallMillis().getAsLong();
    if (setBackMillis > StartTime.TOLERANCE_MILLIS) {
      all.values().forEach(ReaderStore::dropSavedAge);
    }
    if (filter.takeChange()) {
      all.values().forEach(this::policyChanged);
    }
    sync.everySecond(second);
    all.values().forEach(store -> store.checkFinished(second));
    all.values().forEach(this::save);
  }

  /** A letter that is valid again may wait for its retry. */
  private void policyChanged(ReaderStore store) {
    int hidden = store.withLetters(letters -> letters.size() - letters.valid().size());
    if (hidden > 0) {
      LOG.warn(
          "{}: reader '{}' of '{}' has {} revoked dead letters, which are neither listed nor retried",
          bus.addresses().node(),
          store.name(),
          TopicSelector.text(store.topic()),
          hidden);
    }
    if (store.letterCount() > 0) {
      changed(store);
    }
  }

  /** A log that the node still knows keeps its offset. Else each start would repeat it. */
  private void trim(ReaderStore store) {
    ends.apply(store.topic())
        .compose(known -> diskThreads.executeBlocking(
            () -> {
              store.trim(known, steadyMillis.getAsLong());
              return store;
            },
            false))
        .onFailure(problem -> failures.report("compact a reader's offsets", problem));
  }

  /** Completes, on any thread, when a reader's queued offsets would survive a crash of the process. */
  Future<?> writeOffsets(ReaderStore store) {
    return folder == null ? Future.succeededFuture() : offsetThread.execute(store::writeOffsets);
  }

  /** Completes when all changes of a reader are durable. */
  Future<Void> flush(ReaderStore store) {
    return diskThreads.executeBlocking(
        () -> {
          store.save();
          if (isClosed) {
            throw new IllegalStateException("the node has stopped");
          }
          return null;
        },
        false);
  }

  /** After a failure, the next second retries. */
  void save(ReaderStore store) {
    if ((store.isDirty() || store.isFailing())
        && saving.putIfAbsent(store, nanoTime.getAsLong()) == null) {
      bus.run(
          context,
          () -> diskThreads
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
                } else if (store.holdsOffsets()) {
                  save(store);
                }
              }));
    }
  }

  private void heard(Message<BusRecord> message) {
    if (message.body() instanceof ReaderMessage request) {
      bus.call(() -> request instanceof ReaderCall call ? call(call) : sync.handle(request))
          .otherwise(problem -> new Refusal(
              problem instanceof IllegalArgumentException, String.valueOf(problem.getMessage())))
          .onSuccess(reply -> NodeBus.answer(message, reply));
    } else if (message.body() instanceof AskStats) { // for the metrics: no other JVM is asked
      list()
          .onSuccess(known -> NodeBus.answer(message, new KnownReaders(known)))
          .onFailure(problem -> NodeBus.fail(message, 0, problem.toString()));
    }
  }

  /** The node ends. Blocks. */
  public synchronized void close() {
    isClosed = true;
    running.values().forEach(ReaderLease::nodeStops);
    for (ReaderStore store : all.values()) {
      if (remoteUntil.containsKey(new Key(store.topic(), store.name()))) {
        store.changeAttempts(store.query(ReaderState::generation), Attempts::stopped);
      }
      try {
        store.close(true);
      } catch (IOException problem) {
        failures.report(ReaderStore.SAVE, problem);
      }
    }
  }
}
