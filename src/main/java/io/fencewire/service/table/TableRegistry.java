package io.fencewire.service.table;

import io.fencewire.bus.DiskExecutor;
import io.fencewire.bus.RuntimeEnvironment;
import io.fencewire.bus.TableService;
import io.fencewire.bus.message.StoreMessage.TableList;
import io.fencewire.bus.message.StoreMessage.TableSummary;
import io.fencewire.bus.message.SyncMessage.PullReply;
import io.fencewire.bus.message.SyncMessage.PullRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.bus.message.SyncMessage.TableName;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.service.table.TableStore.StoredTable;
import io.fencewire.storage.file.FailureLog;
import io.fencewire.storage.file.WriteMonitor;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.RetentionClass;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Registers the open tables of this JVM, saves them, and reads them for other nodes. */
public final class TableRegistry implements TableService {
  /** The pause after a background save: this, plus a second per {@link #SAVE_BYTES_PER_SECOND}. */
  private static final long SAVE_PAUSE_SECONDS = 10;

  private static final long SAVE_BYTES_PER_SECOND = 64 * 1024;

  private final Vertx vertx;
  private final DiskExecutor diskThreads;
  private final Consumer<Boolean> onHasTables;
  private final @Nullable TableStore store;
  private final FailureLog failures;
  private final WriteMonitor monitor;
  private final JournalOptions options;

  private final Map<Key, Holder> holders = new LinkedHashMap<>();
  private final Map<Holder, Key> keys = new LinkedHashMap<>(); // also those that share a name
  // Only the one running background save uses these two.
  private final Map<Key, JournalTime> pausedUntil = new LinkedHashMap<>();
  private final Set<Key> failedSaves = new LinkedHashSet<>();
  private final Set<Key> unchanged = ConcurrentHashMap.newKeySet(); // since takeChangedTopics
  private long seconds;
  private boolean isSaving;
  private boolean hasEnded;

  /** The seconds since the start, and the bytes that the journal has taken in them. */
  private record JournalTime(long seconds, long bytes) {}

  private record Key(String topic, String name) {}

  /**
   * Creates an empty registry.
   *
   * @param onHasTables told of the first open table, and when the last has closed; on any thread, in order
   */
  public TableRegistry(
      Vertx vertx,
      @Nullable TableStore store,
      FailureLog failures,
      JournalOptions options,
      Consumer<Boolean> onHasTables) {
    this.vertx = vertx;
    this.diskThreads = new DiskExecutor(vertx);
    this.onHasTables = onHasTables;
    this.store = store;
    this.failures = failures;
    this.monitor = new WriteMonitor(RuntimeEnvironment.of(vertx).nanoTime());
    this.options = options;
  }

  @Override
  public @Nullable String configuredKey(String topic, String name) {
    return options.rules().tables().stream()
        .filter(spec -> spec.topic().equals(topic) && spec.name().equals(name))
        .map(spec -> spec.key())
        .findFirst()
        .orElse(null);
  }

  @Override
  public long bytesMax() {
    return options.tableBytes();
  }

  @Override
  public Future<@Nullable Saved> open(String topic, String name, Holder holder) {
    Key key = new Key(topic, name);
    Holder owner;
    synchronized (this) {
      if (keys.isEmpty()) {
        onHasTables.accept(true);
      }
      keys.put(holder, key);
      owner = holders.putIfAbsent(key, holder);
      if (owner == null && store == null) {
        return Future.succeededFuture(null);
      }
    }
    return diskThreads
        .<@Nullable Saved>executeBlocking(() -> load(key, owner), false)
        .andThen(loaded -> {
          synchronized (this) {
            if (loaded.failed()) {
              remove(key, holder);
              failures.report("read a table", loaded.cause());
            }
          }
        });
  }

  /**
   * An open table of that name is newer than the file, as during a redeploy. Its key
   * function may have skipped messages.
   */
  private @Nullable Saved load(Key key, @Nullable Holder owner) throws IOException {
    long wall = RuntimeEnvironment.of(vertx).wallMillis().getAsLong();
    Saved saved = owner != null && owner.isLoaded()
        ? owner.save()
        : store == null ? null : store.load(key.topic, key.name, wall);
    Coverage coverage = saved == null ? null : saved.coverage();
    return saved == null || coverage == null || owner == null
        ? saved
        : new Saved(saved.batches(), coverage.inherited(wall));
  }

  /** The oldest other table of that name takes over the file. */
  private synchronized void remove(Key key, Holder holder) {
    if (keys.remove(holder) != null && keys.isEmpty()) {
      onHasTables.accept(false);
    }
    if (holders.remove(key, holder)) {
      keys.forEach((other, itsKey) -> holders.putIfAbsent(itsKey, other));
    }
  }

  /** Empties the open tables of a topic, and deletes its table files. Blocks. */
  public void forget(String topic) throws IOException {
    List<Holder> open;
    synchronized (this) {
      open = keys.entrySet().stream()
          .filter(one -> one.getValue().topic.equals(topic))
          .map(Map.Entry::getKey)
          .toList();
    }
    open.forEach(Holder::forget);
    if (store != null) {
      store.delete(topic);
    }
  }

  /** The topics of the table files. Blocks. */
  public Set<String> storedTopics() throws IOException {
    return store == null ? Set.of() : store.topics();
  }

  /** The open, configured and stored tables. Blocks. */
  public TableList list() throws IOException {
    List<StoredTable> files = new ArrayList<>(store == null ? List.of() : store.list());
    Map<Key, Holder> open;
    synchronized (this) {
      open = new LinkedHashMap<>(holders);
    }
    Set<Key> configured = new LinkedHashSet<>();
    options.rules().tables().forEach(spec -> configured.add(new Key(spec.topic(), spec.name())));
    Set<Key> known = new LinkedHashSet<>(open.keySet());
    known.addAll(configured);
    List<TableSummary> tables = new ArrayList<>();
    for (Key key : known) {
      List<StoredTable> own =
          files.stream().filter(file -> file.isOf(key.topic, key.name)).toList();
      files.removeAll(own);
      Holder holder = open.get(key);
      Holder loaded = holder != null && holder.isLoaded() ? holder : null;
      tables.add(new TableSummary(
          key.topic,
          key.name,
          loaded == null ? null : (long) loaded.keys(),
          loaded == null ? own.stream().mapToLong(StoredTable::bytes).sum() : loaded.bytes(),
          holder != null,
          loaded != null && loaded.isComplete(),
          configured.contains(key)));
    }
    files.forEach(file -> tables.add(
        new TableSummary(file.topic(), file.name(), null, file.bytes(), false, false, false)));
    tables.sort(Comparator.comparing(TableSummary::topic)
        .thenComparing(table -> Objects.requireNonNullElse(table.name(), "")));
    return new TableList(tables);
  }

  /** Reads the files that no open table has loaded, one at a time. Blocks. */
  public void readClosed(Consumer<List<Batch>> taker) throws IOException {
    readClosed(
        topic -> true,
        loadedHolders(),
        table -> taker.accept(table.stream().map(Kept::batch).toList()));
  }

  private void readClosed(
      Predicate<String> topics, Map<Key, Holder> open, Consumer<List<Kept>> taker)
      throws IOException {
    if (store == null) {
      return;
    }
    for (StoredTable file : store.list()) {
      if (topics.test(file.topic())
          && open.keySet().stream().noneMatch(key -> file.isOf(key.topic, key.name))) {
        taker.accept(store.batches(file));
      }
    }
  }

  private Map<Key, Holder> loadedHolders() {
    Map<Key, Holder> open;
    synchronized (this) {
      open = new LinkedHashMap<>(holders);
    }
    open.values().removeIf(holder -> !holder.isLoaded());
    return open;
  }

  @Override
  public void forEachBatch(Predicate<String> topics, boolean readsClosed, Consumer<Kept> visitor)
      throws IOException {
    Map<Key, Holder> open = loadedHolders();
    open.forEach((key, holder) -> {
      if (topics.test(key.topic)) {
        holder.save().batches().forEach(visitor);
      }
    });
    if (readsClosed) {
      readClosed(topics, open, table -> table.forEach(visitor));
    }
  }

  @Override
  public Set<String> takeChangedTopics() {
    Set<Key> open = loadedHolders().keySet();
    unchanged.retainAll(open);
    return open.stream().filter(unchanged::add).map(Key::topic).collect(Collectors.toSet());
  }

  @Override
  public Future<Void> save(String topic, String name, Holder holder) {
    return save(topic, name, holder, false);
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private Future<Void> save(String topic, String name, Holder holder, boolean isLast) {
    Key key = new Key(topic, name);
    TableStore files = store;
    boolean isLoaded = holder.isLoaded();
    synchronized (this) {
      if (files == null || holders.get(key) != holder || !isLoaded) {
        return Future.succeededFuture();
      }
    }
    return diskThreads
        .<Void>executeBlocking(
            () -> {
              if (isLast) {
                files.save(topic, name, holder::save);
              } else {
                saveChanges(files, key, holder);
              }
              return null;
            },
            false)
        .onFailure(problem -> failures.report("save a table", problem));
  }

  @SuppressWarnings("ReferenceEquality") // only the same instance counts
  private void saveChanges(TableStore files, Key key, Holder holder) throws IOException {
    synchronized (files) {
      if (runningHolder(key) == holder) { // else its last save has it all
        files.saveChanges(key.topic, key.name, holder::save);
      }
    }
  }

  @Override
  public Future<Void> close(String topic, String name, Holder holder) {
    return save(topic, name, holder, true)
        .onComplete(saved -> remove(new Key(topic, name), holder));
  }

  /**
   * Saves the changed tables, one at a time. After a crash, the journal may lack their messages.
   */
  public synchronized void everySecond(long journalBytes) {
    TableStore files = store;
    JournalTime now = new JournalTime(++seconds, journalBytes);
    if (files != null && !isSaving && !holders.isEmpty()) {
      List<Key> all = List.copyOf(holders.keySet());
      isSaving = true;
      monitor.begin();
      diskThreads
          .executeBlocking(
              () -> {
                pausedUntil
                    .values()
                    .removeIf(until -> until.seconds <= now.seconds || until.bytes <= now.bytes);
                all.forEach(key -> saveIfDue(files, key, now));
                return all.stream().noneMatch(failedSaves::contains);
              },
              false)
          .onFailure(problem -> failures.report("save a table", problem))
          .onComplete(done -> {
            synchronized (this) {
              isSaving = false;
              monitor.end(done.succeeded() && done.result());
            }
          });
    }
  }

  /** Whether the background saves of an open table fail or hang. */
  public synchronized boolean isFailing() {
    return !holders.isEmpty() && monitor.isFailing();
  }

  private void saveIfDue(TableStore files, Key key, JournalTime now) {
    synchronized (files) { // so no save follows the table's or the node's last one
      Holder holder = pausedUntil.containsKey(key) ? null : runningHolder(key);
      if (holder != null
          && holder.isLoaded()
          && (failedSaves.remove(key) || holder.takeChanged())) {
        unchanged.remove(key);
        long bytes = 0;
        try {
          bytes = files.saveChanges(key.topic, key.name, holder::save);
        } catch (IOException problem) {
          failedSaves.add(key);
          failures.report("save a table", problem);
        }
        pausedUntil.put(key, pauseEnd(key.topic, now, bytes));
      }
    }
  }

  /** A pause ends early, before the journal expires or evicts what came during it. */
  private JournalTime pauseEnd(String topic, JournalTime now, long fileBytes) {
    RetentionClass row =
        Objects.requireNonNullElse(options.rules().retentionClass(topic), RetentionClass.WANTED);
    long pause = SAVE_PAUSE_SECONDS + fileBytes / SAVE_BYTES_PER_SECOND;
    return new JournalTime(
        now.seconds + Math.min(pause, options.keepMillis(row) / 2_000),
        now.bytes + Math.max(fileBytes, options.keepBytes(row) / 4));
  }

  private synchronized @Nullable Holder runningHolder(Key key) {
    return hasEnded ? null : holders.get(key);
  }

  /** The node stops: each table is saved for the next start. */
  public void end() {
    Map<Key, Holder> all;
    List<Holder> open;
    synchronized (this) {
      hasEnded = true;
      all = new LinkedHashMap<>(holders);
      open = List.copyOf(keys.keySet());
    }
    open.forEach(Holder::nodeHasEnded);
    for (Map.Entry<Key, Holder> one : all.entrySet()) {
      try {
        if (store != null && one.getValue().isLoaded()) {
          store.save(one.getKey().topic, one.getKey().name, one.getValue()::save);
        }
      } catch (IOException problem) {
        failures.report("save a table", problem);
      }
    }
  }

  /** The gauges: how many tables are open, and which share of them is incomplete or full. */
  public synchronized Map<String, Long> gauges() {
    long incomplete =
        holders.values().stream().filter(holder -> !holder.isComplete()).count();
    return Map.of("tables", (long) holders.size(), "tables_incomplete", incomplete);
  }

  /** Answers another node's pull from the table that it names. */
  public SyncReply read(PullRequest request) {
    TableName table = request.table();
    Holder holder;
    synchronized (this) {
      holder = table == null ? null : holders.get(new Key(table.topic(), table.name()));
    }
    return holder == null
        ? new PullReply(List.of(), request.ranges(), List.of(), null)
        : holder.read(request);
  }
}
