package io.fencewire.storage.replica;

import io.fencewire.bus.message.SyncMessage.AgedBatch;
import io.fencewire.common.RangeMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.AddResult;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.RetentionClass;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds batches to the {@link LocalStore}. It gives each its order key, and decides whether it goes to the disk. */
public final class StoreWriter {
  /** Makes the order key of an evicted batch negative. */
  private static final long EVICTED_OFFSET = 1L << 60;

  private static final long RETRY_MILLIS = 1_000;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ReplicationPort port;
  private final GossipView gossip;
  private final LocalStore.Observer observer;
  // The logs with a batch that is only in memory, because the disk was behind.
  private final Set<LogIndex> behind = new LinkedHashSet<>();
  private final TaskScheduler.Task retry;
  private @Nullable BatchStore disk;

  StoreWriter(
      TaskScheduler clock,
      LocalStore store,
      ReplicationPort port,
      GossipView gossip,
      LocalStore.Observer observer) {
    this.clock = clock;
    this.store = store;
    this.port = port;
    this.gossip = gossip;
    this.observer = observer;
    this.retry = clock.task(this::retryBehind);
  }

  void open(BatchStore folder) {
    disk = folder;
  }

  /**
   * Gossip has accepted a batch into memory. Returns its order key.
   *
   * @param isExposed whether an application sees it without a cursor
   */
  public long addLive(Batch batch, RetentionClass ofTopic, boolean isExposed) {
    store.applyRemovals();
    LogIndex log = store.prove(batch);
    store.sleeps().arrived(batch);
    if (log == null || batch.verdicts().hasFailed()) {
      return 0;
    }
    long order = disk != null && batch.number() <= store.floor(log)
        ? writeEvicted(disk, log, batch, batch.age())
        : writeNew(log, batch, retentionClass(log, ofTopic));
    if (isExposed) {
      log.topic().expose(order);
    }
    log.arrivedLive(clock.now());
    log.holesChanged(clock.tick());
    add(log, batch, batch.age());
    gossip.added(batch, false);
    return order;
  }

  /** The retention class in which the batches of a log are stored. */
  RetentionClass retentionClass(LogIndex log) {
    return retentionClass(log, gossip.retentionClass(log.topic().name));
  }

  private RetentionClass retentionClass(LogIndex log, RetentionClass ofTopic) {
    return store.isOwn(log)
        ? Objects.requireNonNullElse(store.backlogs().outboxOf(log.topic().name), ofTopic)
        : ofTopic;
  }

  private long writeNew(LogIndex log, Batch batch, RetentionClass retentionClass) {
    long order = log.onDisk().has(batch.number())
        ? secondOrder(log, batch)
        : log.topic().nextOrder(port.wallMillis(), batch.age());
    if (store.verdicts().save(batch)
        && disk != null
        && !log.onDisk().has(batch.number())
        && store.backlogs().admit(log, batch)
        && queue(log, batch, order, retentionClass, store.isOwn(log))) {
      log.written(batch.number());
    }
    return order;
  }

  /**
   * A batch that was fetched first has another key on disk. Its key in memory must not be lower, or
   * a resume after it would skip what arrives with a key between the two.
   */
  private static long secondOrder(LogIndex log, Batch batch) {
    long order = log.topic().lastOrder();
    log.resume().markOvertaken(order, batch.number());
    return order;
  }

  /** Nobody fetches a batch that is in memory. So if the disk is behind, the write is retried. */
  private boolean queue(
      LogIndex log, Batch batch, long order, RetentionClass retentionClass, boolean isOwn) {
    boolean isQueued = Objects.requireNonNull(disk).addLive(batch, order, retentionClass, isOwn);
    if (!isQueued) {
      behind.add(log);
      retry.after(RETRY_MILLIS);
    }
    return isQueued;
  }

  /** Stops at the first log that the disk has no room for, and puts it last. */
  private void retryBehind() {
    behind.removeIf(log -> !log.equals(store.signedLog(log.id())));
    for (LogIndex log : List.copyOf(behind)) {
      behind.remove(log);
      retryWrites(log);
      if (behind.contains(log)) {
        return;
      }
    }
  }

  /**
   * After a restart, gossip takes again what the disk has evicted or purged. It is stored like a
   * fetched batch: only for a cursor, and never in place of another.
   */
  private long writeEvicted(BatchStore folder, LogIndex log, Batch batch, long age) {
    long order = publishOrder(age);
    StoredBatch stored = new StoredBatch(batch, age, order);
    AddResult result = !store.verdicts().save(batch)
        ? AddResult.TOO_OLD
        : toRestore(log).has(batch.number())
            ? restore(folder, log, stored)
            : log.topic().cursors.isEmpty()
                ? AddResult.TOO_OLD
                : folder.addIfSpare(stored, retentionClass(log));
    if (result != AddResult.STORED) {
      return order - EVICTED_OFFSET;
    }
    log.written(batch.number());
    return order;
  }

  /** The evicted batches that a consumer group needs, and that the directory would take back. */
  public RangeSet toRestore(LogIndex log) {
    RangeSet needed = store.backlogs().neededBelowFloor(log);
    if (needed.isEmpty()) {
      return needed;
    }
    RangeSet open = log.withoutExpired(needed).minus(log.onDisk()).minus(log.unjudged());
    log.refused().keySet().forEach(number -> open.remove(number, number));
    return open;
  }

  /** The first of those that memory or a replica has; {@link RangeSet#NONE} if there is none. */
  public long firstToRestore(LogIndex log) {
    RangeSet open = toRestore(log);
    return open.isEmpty()
        ? RangeSet.NONE
        : Math.min(
            open.intersect(log.listed()).next(0), open.intersect(log.stored()).next(0));
  }

  /** Such a batch is backlog again, so it waits for its rule's space like a new one. */
  private AddResult restore(BatchStore folder, LogIndex log, StoredBatch stored) {
    AddResult result = store.backlogs().admit(log, stored.batch())
        ? folder.addFetched(stored, retentionClass(log))
        : AddResult.LATER;
    if (result == AddResult.TOO_OLD) {
      markExpired(
          log, new LogRange(log.id(), stored.batch().number(), stored.batch().number()));
    }
    return result;
  }

  /** These batches are older than the age limit, so not even a group gets them stored. */
  void markExpired(LogIndex log, LogRange batches) {
    RangeSet numbers = new RangeSet();
    numbers.add(batches.from(), batches.to());
    log.markExpired(toRestore(log).intersect(numbers));
  }

  /** Nobody fetches a batch that is in memory, so it is restored from there. */
  private void restoreFromMemory(LogIndex log) {
    RangeSet open = toRestore(log).intersect(log.stored());
    for (long number = open.next(0); number != RangeSet.NONE; number = open.next(number + 1)) {
      StoredBatch held = store.inMemory(log.id(), number);
      if (disk != null && held != null) {
        writeEvicted(disk, log, held.batch(), held.age());
        if (log.onDisk().has(number)) {
          observer.written(log);
        }
      }
    }
  }

  /** Stores a topic's evicted batches that are back in memory. A cursor would not fetch them. */
  void writeEvictedFromMemory(TopicIndex topic) {
    for (LogIndex log : topic.logs.values()) {
      long floor = store.floor(log);
      RangeSet unwritten =
          disk == null || floor == 0 ? new RangeSet() : log.stored().minus(log.onDisk());
      for (long number = unwritten.next(0); number <= floor; number = unwritten.next(number + 1)) {
        StoredBatch held = store.inMemory(log.id(), number);
        if (disk != null && held != null) {
          writeEvicted(disk, log, held.batch(), held.age());
        }
      }
    }
  }

  private long publishOrder(long age) {
    return Math.max(0, port.wallMillis() - age) * BatchStore.ORDER_PER_MILLI;
  }

  private void add(LogIndex log, Batch batch, long age) {
    store.revocations().accepted(batch);
    if (log.arriving(batch, () -> store.floor(log))) {
      store.resumes().refetched(log.topic());
    }
    store.update(log, false, () -> log.added(batch));
    observer.added(log, batch, age);
  }

  /** Queues the batches that are only in memory, because the disk was behind or full when they came. */
  public void retryWrites(LogIndex log) {
    restoreFromMemory(log);
    RangeSet unwritten = log.stored().minus(log.onDisk());
    for (long number = unwritten.next(fetchFloor(log) + 1);
        disk != null && number != RangeSet.NONE;
        number = unwritten.next(number + 1)) {
      StoredBatch held = store.inMemory(log.id(), number);
      if (held != null && !store.verdicts().save(held.batch())) {
        continue;
      }
      if (held == null
          || !store.backlogs().admit(log, held.batch())
          || !queue(log, held.batch(), held.order(), retentionClass(log), false)) {
        return;
      }
      LateUploadState late = log.late();
      if (late != null) {
        late.stored(held.batch());
      }
      log.written(number);
      observer.written(log);
    }
  }

  /** The background fetches no batch up to this one. */
  long fetchFloor(LogIndex log) {
    LateUploadState late = log.late();
    return late == null || disk == null ? store.floor(log) : late.lower(disk.floorOf(log.id()));
  }

  /** The highest age of a log's batches that the directory would take now; negative if it would take none. */
  long fetchAgeMax(LogIndex log, boolean isUpload) {
    BatchStore folder = Objects.requireNonNull(disk);
    boolean lacksCopy = log.late() != null;
    return (isUpload || lacksCopy) && folder.takesUploads(retentionClass(log))
        ? folder.uploadAgeMax(lacksCopy)
        : folder.fetchAgeMax(retentionClass(log));
  }

  private AddResult addIfAdmitted(
      BatchStore folder, LogIndex log, StoredBatch stored, boolean isUpload) {
    if (isUpload && folder.takesUploads(retentionClass(log))) {
      return folder.addUpload(stored, false);
    }
    if (store.backlogs().isDeferred(log)) {
      retryWrites(log); // earlier batches go first
    }
    return store.backlogs().admit(log, stored.batch())
        ? folder.addFetched(stored, retentionClass(log))
        : AddResult.LATER;
  }

  /**
   * Stores a validated batch if there is space, and offers it to the cursors in any case.
   *
   * @param keepsHistory if not, an old batch takes only spare space, like one that the background has declined
   * @param isUpload whether it comes from an edge node
   */
  AddResult addFetched(AgedBatch fetched, boolean keepsHistory, boolean isUpload) {
    store.applyRemovals();
    Batch batch = fetched.batch();
    LogIndex log = store.prove(batch);
    if (log == null || log.stored().has(batch.number())) {
      return AddResult.STORED;
    }
    if (batch.verdicts().hasFailed()) {
      addUnjudged(batch, fetched.age(), true);
      return AddResult.STORED; // the replica and the disk are not at fault
    }
    store.sleeps().arrived(batch);
    boolean wasEvicted = batch.number() <= store.floor(log); // then it is no new arrival
    long order = wasEvicted
        ? publishOrder(fetched.age())
        : log.topic().nextOrder(port.wallMillis(), fetched.age());
    StoredBatch stored = new StoredBatch(batch, fetched.age(), order);
    LateUploadState late = log.late();
    AddResult result = !store.verdicts().save(batch) || disk == null
        ? AddResult.TOO_OLD
        : wasEvicted && toRestore(log).has(batch.number())
            ? restore(disk, log, stored)
            : late != null && late.wants(batch)
                ? disk.addUpload(stored, true)
                : wasEvicted
                        || log.isTooOld(batch.number())
                        || (!keepsHistory && disk.isHistory(stored))
                    ? disk.addIfSpare(stored, retentionClass(log))
                    : addIfAdmitted(disk, log, stored, isUpload);
    if (result == AddResult.STORED) {
      if (late != null) {
        late.stored(batch);
      }
      log.written(batch.number());
      add(log, batch, fetched.age());
      gossip.added(batch.aged(fetched.age()), true);
      log.resume().markFetched(batch.number(), order);
      gossip.fetched(batch.aged(fetched.age()), order);
    }
    // What was evicted came before all that is stored.
    StoredBatch offered = result != AddResult.STORED && wasEvicted
        ? new StoredBatch(batch, fetched.age(), order - EVICTED_OFFSET)
        : stored;
    log.topic().cursors.forEach(cursor -> cursor.offer(log, offered));
    return result;
  }

  /**
   * A message of this batch has no verdict, so nothing of it is saved.
   *
   * @param isFinal whether its retry time is over. Cursors then get it as it is, and the background tries it again later
   */
  public void addUnjudged(Batch batch, long age, boolean isFinal) {
    LogIndex log = store.prove(batch);
    if (log == null || log.stored().has(batch.number())) {
      return;
    }
    store.sleeps().arrived(batch);
    if (isFinal) {
      deferValidation(log, batch.number());
      StoredBatch offered =
          new StoredBatch(batch, age, log.topic().nextOrder(port.wallMillis(), age));
      log.topic().cursors.forEach(cursor -> cursor.offer(log, offered));
    }
    log.holesChanged(clock.tick());
    store.touch(log);
  }

  private void deferValidation(LogIndex log, long number) {
    long millis = log.deferValidation(number);
    if (millis > 0) {
      clock
          .task(() -> {
            log.retryValidation();
            observer.retry(log);
            store.touch(log);
          })
          .after(millis);
    }
  }

  /**
   * The own batches without a replica that leave the disk if so many bytes are written. Null if the
   * bytes don't fit, or would evict the last copy of an unsent batch.
   */
  public @Nullable RangeMap<LogId> planOwnWrite(RetentionClass retentionClass, long bytes) {
    store.applyRemovals();
    RangeMap<LogId> victims =
        disk == null ? new RangeMap<>() : disk.unreplicatedVictims(retentionClass, bytes);
    return victims == null
            || victims.keys().stream().anyMatch(log -> hasUnsent(log, victims.get(log)))
        ? null
        : victims;
  }

  private boolean hasUnsent(LogId id, RangeSet batches) {
    LogIndex log = store.signedLog(id);
    return log != null && !log.unsent().intersect(batches).isEmpty();
  }

  /** A batch leaves memory, and has gone to no peer. */
  public void markUnsent(LogId id, long number) {
    LogIndex log = store.signedLog(id);
    if (log != null && store.isOwn(log) && log.onDisk().has(number)) {
      log.markUnsent(number);
    }
  }
}
