package io.fencewire.storage.replica;

import io.fencewire.bus.message.StoreMessage.TopicSize;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.Authorizer;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.BatchStore.Inventory;
import io.fencewire.storage.journal.BatchStore.LogSummary;
import io.fencewire.storage.journal.BatchStore.RefusedBatch;
import io.fencewire.storage.journal.BatchStore.StoredBatch;
import io.fencewire.storage.journal.BatchStore.VoidRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The index of all batches that this node has, in memory and on disk. {@link StoreWriter} adds them. */
public final class LocalStore {
  /** Logs without a batch or a listing whose end is remembered. */
  private static final int EMPTY_MAX = 65_536;

  private static final int REFUSED_MAX = 65_536;

  private final TaskScheduler clock;
  private final ReplicationPort port;
  private final GossipView gossip;
  private final PeerId self;
  private final Observer observer;
  private final StoreWriter writer;
  private final ReadCache cache;
  private final VerdictIndex verdicts;
  private final BatchAdmission backlogs;
  private final ResumeFile resumes;
  private final RevocationLedger revocations;
  private final SleepLedger sleeps;
  private final FinishedLogSweeper sweeper;
  private final Map<String, TopicIndex> topics = new LinkedHashMap<>();

  private final NavigableMap<String, TopicIndex> sortedTopics = new TreeMap<>();
  private final List<TopicCursor> patternCursors = new ArrayList<>();
  // A listing may name a wrong topic. Only a signed batch binds a log to one.
  private final Map<LogId, LogIndex> signed = new HashMap<>();
  private final Set<LogIndex> empty = new LinkedHashSet<>();
  private final ArrayDeque<RefusedBatch> refusals = new ArrayDeque<>();
  private @Nullable BatchStore disk;
  private int unstoredLogs;

  /** Follows the changes of the store. */
  public interface Observer {
    /** A log has gained batches, or lost some. */
    void changed(LogIndex log, boolean hasLost);

    /** A new batch is in the store, which was published so many milliseconds ago. */
    void added(LogIndex log, Batch batch, long age);

    /** Batches of a log are due for another validation. */
    void retry(LogIndex log);
    /** A batch that was only in memory is queued for the disk. */
    void written(LogIndex log);

    /** A log has left the index. */
    void forgotten(LogIndex log);
  }

  public LocalStore(
      TaskScheduler clock,
      ReplicationPort port,
      GossipView gossip,
      PeerId self,
      Observer observer,
      BatchAdmission backlogs) {
    this.clock = clock;
    this.port = port;
    this.gossip = gossip;
    this.self = self;
    this.observer = observer;
    this.writer = new StoreWriter(clock, this, port, gossip, observer);
    this.cache = new ReadCache(clock, this);
    this.verdicts = new VerdictIndex(clock, this);
    this.backlogs = backlogs;
    this.sweeper = new FinishedLogSweeper(clock, this);
    this.revocations = new RevocationLedger(clock, this, port);
    this.resumes = new ResumeFile(clock, this, gossip, port);
    this.sleeps = new SleepLedger(signed, port::sleptNanos);
  }

  /** The machine's sleep since each batch arrived. */
  public SleepLedger sleeps() {
    return sleeps;
  }

  /** Takes over what the directory holds. */
  public void open(BatchStore folder, Inventory inventory) {
    disk = folder;
    writer.open(folder);
    inventory.logs().forEach(summary -> addStored(summary, summary.batches()));
    inventory.refused().forEach(this::restoreVerdicts);
    inventory.lost().forEach(this::restoreLostEnd);
  }

  private void restoreLostEnd(BatchStore.LostEnd end) {
    LogIndex log = prove(end.topic(), end.log(), end.time(), end.number(), end.nextMessage());
    if (log != null) {
      touch(log);
    }
  }

  private void restoreVerdicts(RefusedBatch batch) {
    if (batch.verdicts().refusedCount() == batch.count()) {
      remember(batch, 0);
      return;
    }
    verdicts.restore(batch);
    LogIndex log = signed.get(batch.log());
    if (batch.isMixed() && log != null) {
      log.markMixed(batch.number());
    }
  }

  private void applyEnds(BatchStore folder) {
    for (LogId id : folder.takeChangedEnds()) {
      StoredBatch end = folder.end(id);
      LogIndex log = end == null ? signed.get(id) : proveEnd(end.batch(), end.age());
      long number = end == null ? 0 : end.batch().number();
      if (log != null && log.keptEnd() != number) {
        log.endKept(number);
        sweeper.changed(log);
        observer.changed(log, false);
      }
    }
  }

  /** A valid batch that is not stored shows how far its log reaches. Null if the log has another topic. */
  @Nullable
  LogIndex proveEnd(Batch batch, long age) {
    LogIndex log = prove(batch);
    if (log != null && log.highest() == batch.number()) {
      log.endProven(clock.now() - age, batch.time());
      log.holesChanged(clock.tick());
      touch(log);
    }
    return log;
  }

  private void addStored(LogSummary summary, RangeSet batches) {
    LogIndex log = prove(
        summary.topic(),
        summary.log(),
        summary.time(),
        summary.batches().last(),
        summary.nextMessage());
    if (log != null) {

      log.topic().expose(summary.lastOrder());
      log.topic().restoredOrder = Math.max(log.topic().restoredOrder, summary.lastOrder());
      update(log, false, () -> log.restored(batches, isOwn(log)));
    }
  }

  /** Batches on disk that were void are valid again. */
  void restore(LogSummary summary) {
    applyRemovals();
    RangeSet batches =
        summary.batches().intersect(Objects.requireNonNull(disk).storedBatches(summary.log()));
    if (!batches.isEmpty()) {
      addStored(summary, batches);
      revocations.restored(summary.topic(), summary.log());
      gossip.stored(summary.log());
    }
  }

  // Lookups.

  public @Nullable BatchStore disk() {
    return disk;
  }

  /** It adds new batches. */
  public StoreWriter writer() {
    return writer;
  }

  public VerdictIndex verdicts() {
    return verdicts;
  }

  public ReadCache cache() {
    return cache;
  }

  /** The rules that refuse new messages when they are full. */
  public BatchAdmission backlogs() {
    return backlogs;
  }

  /** What a resume by message id needs after a restart. */
  public ResumeFile resumes() {
    return resumes;
  }

  public RevocationLedger revocations() {
    return revocations;
  }

  public boolean isOwn(LogIndex log) {
    return log.id().author().equals(self);
  }

  public @Nullable TopicIndex findTopic(String name) {
    return topics.get(name);
  }

  public TopicIndex topic(String name) {
    TopicIndex topic = topics.get(name);
    if (topic == null) {
      topic = new TopicIndex(name);
      topic.cursors.addAll(cursors(name));
      topics.put(name, topic);
      sortedTopics.put(name, topic);
    }
    return topic;
  }

  /** The cursors that read a topic, which need not be known yet. */
  List<TopicCursor> cursors(String name) {
    TopicIndex topic = topics.get(name);
    return topic != null
        ? topic.cursors
        : patternCursors.stream().filter(cursor -> cursor.matches(name)).toList();
  }

  /** Has a cursor told of the changes of its topics. */
  public void attach(TopicCursor cursor) {
    if (TopicSelector.isPattern(cursor.topic().name)) {
      patternCursors.add(cursor);
      cursor.topic().cursors.add(cursor);
    }
    for (TopicIndex topic : selectTopics(cursor.topic().name)) {
      topic.cursors.add(cursor);
      if (topic.cursors.size() == 1) {
        writer.writeEvictedFromMemory(topic);
      }
    }
  }

  public void detach(TopicCursor cursor) {
    patternCursors.remove(cursor);
    cursor.topic().cursors.remove(cursor);
    selectTopics(cursor.topic().name).forEach(topic -> topic.cursors.remove(cursor));
  }

  private List<TopicIndex> selectTopics(String name) {
    if (!TopicSelector.isPattern(name)) {
      return Stream.ofNullable(topics.get(name)).toList();
    }
    TopicSelector pattern = TopicSelector.of(name);
    List<TopicIndex> found = new ArrayList<>();
    for (TopicIndex topic : sortedTopics.tailMap(pattern.prefix()).values()) {
      if (!topic.name.startsWith(pattern.prefix())) {
        break;
      }
      if (pattern.matches(topic.name)) {
        found.add(topic);
      }
    }
    return Collections.unmodifiableList(found);
  }

  /** The logs of a topic, or of all topics of a pattern. */
  public List<LogIndex> select(String name) {
    return selectTopics(name).stream()
        .flatMap(topic -> topic.logs.values().stream())
        .toList();
  }

  /** A copy of the list of a topic's logs. */
  public List<LogIndex> logs(String name) {
    TopicIndex topic = topics.get(name);
    return topic == null ? List.of() : List.copyOf(topic.logs.values());
  }

  /** A copy of the list of all logs. */
  public List<LogIndex> logs() {
    return logs(topic -> true);
  }

  /** The same for some topics. */
  public List<LogIndex> logs(Predicate<String> names) {
    return topics.values().stream()
        .filter(topic -> names.test(topic.name))
        .flatMap(topic -> topic.logs.values().stream())
        .toList();
  }

  /** The topics of which a batch is in memory or on disk. */
  public List<String> storedTopics() {
    return topics.values().stream()
        .filter(
            topic -> topic.logs.values().stream().anyMatch(log -> !log.stored().isEmpty()))
        .map(topic -> topic.name)
        .toList();
  }

  /** The size of a topic's batches that are only in memory. */
  public TopicSize sizeInMemory(String name) {
    long now = port.wallMillis();
    TopicSize size = TopicSize.EMPTY;
    for (LogIndex log : logs(name)) {
      if (log.onDisk().isEmpty()) { // so a node without a directory visits no batch
        size = size.plus(gossip.heldSize(log.id(), now));
        continue;
      }
      RangeSet numbers = log.stored().minus(log.onDisk());
      for (long number = numbers.next(0);
          number != RangeSet.NONE;
          number = numbers.next(number + 1)) {
        StoredBatch held = inMemory(log.id(), number);
        if (held != null) {
          long time = now - held.age();
          size = size.plus(new TopicSize(held.batch().count(), held.batch().size(), time, time));
        }
      }
    }
    return size;
  }

  /** Finds or creates a log. */
  public LogIndex log(String name, LogId id, long time) {
    TopicIndex topic = topic(name);
    LogIndex log = topic.logs.get(id);
    if (log == null) {
      log = new LogIndex(topic, id, time, clock.tick());
      log.setCreatedAt(clock.now());
      topic.add(log);
      unstoredLogs++;
    }
    return log;
  }

  /** A log of which a signed batch was here, or null. */
  public @Nullable LogIndex signedLog(LogId id) {
    return signed.get(id);
  }

  /** How many logs are in the index without a stored batch. */
  int unstoredLogs() {
    return unstoredLogs;
  }

  /** Up to this batch, a log has expired here. */
  public long floor(LogIndex log) {
    return disk == null ? log.evicted() : disk.floor(log.id());
  }

  /** The first batch from this one on that is on disk; {@link RangeSet#NONE} if there is none. */
  public long nextOnDisk(LogId id, long from) {
    LogIndex log = signed.get(id);
    return log == null ? RangeSet.NONE : log.onDisk().next(from);
  }

  /** A stream delivers a batch with this key, after others with keys up to {@code highestOrder}. */
  public void markDelivered(Batch batch, long order, long highestOrder) {
    LogIndex log = signed.get(batch.log());
    if (log != null) {
      log.resume().markDelivered(batch.number(), order, highestOrder);
      resumes.delivered(log.topic(), highestOrder == 0);
    }
  }

  /** A stream has yet to deliver this batch. It has delivered one with this order key, unless that is 0. */
  public void markOvertaken(LogId id, long order, long batch) {
    LogIndex log = signed.get(id);
    if (log != null) {
      log.resume().markOvertaken(order, batch);
    }
  }

  /** The highest batch of a log that was here and is not void; 0 if there is none. */
  public long highest(LogId id) {
    LogIndex log = signed.get(id);
    return log == null ? 0 : log.highest();
  }

  /** The numbers of an own log's messages in memory. A hole can only follow the first batch. */
  public RangeSet messagesInMemory(LogId id) {
    RangeSet numbers = new RangeSet();
    LogIndex log = signed.get(id);
    StoredBatch first = gossip.heldFrom(id, 0);
    if (log != null && first != null && first.batch().first() < log.nextMessage()) {
      numbers.add(first.batch().first(), first.batch().first() + first.batch().count() - 1);
      StoredBatch second = gossip.heldFrom(id, first.batch().number() + 1);
      if (second != null && second.batch().first() < log.nextMessage()) {
        numbers.add(second.batch().first(), log.nextMessage() - 1);
      }
    }
    return numbers;
  }

  /** The same, in memory or on disk. */
  public RangeSet messages(LogId id) {
    RangeSet numbers = messagesInMemory(id);
    if (disk != null) {
      numbers.addAll(disk.storedMessages(id));
    }
    return numbers;
  }

  /** The batch with this number if it is in memory, else null. */
  public @Nullable StoredBatch inMemory(LogId id, long number) {
    StoredBatch next = gossip.heldFrom(id, number);
    return next != null && next.batch().number() == number ? next : null;
  }

  /** Reads ranges that are on disk. What turns out to be gone has left the index by the answer. */
  void read(
      List<LogRange> ranges,
      int bytesMax,
      Consumer<List<StoredBatch>> result,
      Consumer<String> failure) {
    BatchStore folder = Objects.requireNonNull(disk);
    port.readDisk(
        () -> folder.read(ranges, bytesMax),
        batches -> {
          applyRemovals();
          Authorizer authorizer =
              gossip.authorizer(); // the policy may have changed during the read
          result.accept(batches.stream()
              .filter(one -> !authorizer.isVoid(one.batch()))
              .map(one -> new StoredBatch(verdicts.apply(one.batch()), one.age(), one.order()))
              .toList());
        },
        failure);
  }

  // Changes.

  /** Remembers the validator's verdict on a correctly signed batch. */
  public void refuse(Batch batch) {
    RefusedBatch refused = RefusedBatch.of(batch);
    if (remember(refused, batch.time()) && disk != null) {
      disk.addRefused(refused);
    }
  }

  private boolean remember(RefusedBatch batch, long time) {
    LogIndex log = prove(batch.topic(), batch.log(), time, batch.number(), batch.nextMessage());
    if (log == null || log.stored().has(batch.number()) || !log.addRefused(batch)) {
      return false;
    }
    refusals.add(batch);
    if (refusals.size() > REFUSED_MAX) {
      RefusedBatch oldest = refusals.remove();
      LogIndex itsLog = signed.get(oldest.log());
      if (itsLog != null) {
        itsLog.removeRefused(oldest.number());
        raiseFloor(itsLog, oldest.number()); // else it would be fetched and refused for ever
      }
    }
    touch(log);
    return true;
  }

  /** Keeps the background from fetching what is known of a purged log. */
  public void purge(LogIndex log) {
    cache.clear();
    if (log.highest() > 0) {
      raiseFloor(log, log.highest());
    }
    List.copyOf(log.listings())
        .forEach(listing -> log.markTooOld(listing.replica(), listing.ranges().last()));
  }

  private void raiseFloor(LogIndex log, long number) {
    if (disk != null) {
      disk.raiseFloor(log.id(), number);
    }
  }

  /** Whether it stores batches on disk. */
  public boolean hasFolder() {
    return disk != null;
  }

  /** A batch has left memory. */
  public void evict(LogId id, long number) {
    LogIndex log = signed.get(id);
    if (log != null && !log.onDisk().has(number)) {
      remove(log, number, number);
    }
  }

  /** Follows what has left the disk. */
  public void applyRemovals() {
    for (LogRange range : disk == null ? List.<LogRange>of() : disk.takeRemoved()) {
      LogIndex log = signed.get(range.log());
      if (log != null) {
        log.leftDisk(range.from(), range.to());
        remove(log, range.from(), range.to());
      }
    }
    if (disk != null) {
      for (VoidRange range : disk.takeVoided()) {
        removeVoid(range, disk);
      }
      applyEnds(disk);
    }
  }

  private void removeVoid(VoidRange range, BatchStore folder) {
    LogIndex log = signed.get(range.batches().log());
    RangeSet gone = new RangeSet();
    gone.add(range.batches().from(), range.batches().to());
    gone.removeAll(folder.storedBatches(range.batches().log())); // these have a valid copy
    gone = log == null ? new RangeSet() : gone.intersect(log.onDisk());
    if (log != null && !gone.isEmpty()) {
      gone.all().forEach(log::leftDisk);
      gossip.voided(range);
      removeVoid(log, gone);
    }
  }

  /** These batches have left memory because they are void. */
  public void removeVoid(LogId id, RangeSet numbers) {
    LogIndex log = signed.get(id);
    if (log != null) {
      removeVoid(log, numbers.minus(log.onDisk()));
    }
  }

  /** A batch that is gone can't be judged. If it may be void, it no longer proves a gap. */
  public void forgetDoubtfulEnds() {
    for (LogIndex log : logs()) {
      if (log.highest() > log.stored().last() && isDoubtful(log)) {
        removeVoid(log, new RangeSet());
      }
    }
  }

  /** Whether only a manifest can make a batch of this log valid. */
  public boolean isDoubtful(LogIndex log) {
    return log.isDoubtful(gossip.authorizer());
  }

  /** The log is as if they had never come: they raise no floor, and leave no gap at its end. */
  private void removeVoid(LogIndex log, RangeSet numbers) {
    log.holesChanged(clock.tick());
    update(log, true, () -> {
      numbers.all().forEach((from, to) -> removeUnlessHeld(log, from, to));
      StoredBatch last = inMemory(log.id(), log.stored().last());
      log.endVoided(
          last != null
              ? last.batch().first() + last.batch().count()
              : disk == null ? 1 : disk.storedMessages(log.id()).last() + 1);
    });
  }

  private void remove(LogIndex log, long from, long to) {
    log.markEvicted(to, clock.now());
    log.holesChanged(clock.tick());
    update(log, true, () -> removeUnlessHeld(log, from, to));
  }

  private void removeUnlessHeld(LogIndex log, long from, long to) {
    log.removed(from, to);
    StoredBatch held = gossip.heldFrom(log.id(), from);
    while (held != null && held.batch().number() <= to) {
      log.held(held.batch());
      held = gossip.heldFrom(log.id(), held.batch().number() + 1);
    }
  }

  /** A signed batch shows how far its log reaches. Null if the log has another topic, or is not stored. */
  @Nullable
  LogIndex prove(Batch batch) {
    LogIndex log = batch.topic().startsWith(TopicMessage.OF_NODES)
        ? null
        : prove(
            batch.topic(),
            batch.log(),
            batch.time(),
            batch.number(),
            batch.first() + batch.count());
    if (log != null && log.highest() == batch.number()) {
      log.issuerKnown(batch.issuer());
    }
    return log;
  }

  /** A signed batch shows that a log reaches this far. Null if the log has another topic. */
  private @Nullable LogIndex prove(
      String topic, LogId id, long time, long number, long nextMessage) {
    LogIndex log = signed.get(id);
    if (log == null) {
      log = log(topic, id, time);
      log.signed(time);
      log.introduced(gossip.introducerOf(id));
      signed.put(id, log);
    } else if (!log.topic().name.equals(topic)) {
      return null;
    }
    log.reached(number, nextMessage);
    return log;
  }

  /** Applies a change of the stored batches, and tells all who follow the log. */
  void update(LogIndex log, boolean hasLost, Runnable change) {
    unstoredLogs -= log.stored().isEmpty() ? 1 : 0;
    change.run();
    unstoredLogs += log.stored().isEmpty() ? 1 : 0;
    observer.changed(log, hasLost);
    touch(log);
  }

  /** What is stored or listed of a log has changed. */
  public void touch(LogIndex log) {
    if (log.topic().logs.get(log.id()) != log) {
      return; // it was forgotten while a pull was in flight
    }
    backlogs.changed(log);
    sweeper.changed(log);
    for (TopicCursor cursor : log.topic().cursors) {
      cursor.changed(log);
    }
    if (!log.stored().isEmpty() || !log.listings().isEmpty()) {
      empty.remove(log);
    } else if (log.highest() == 0 && log.sequence() == 0) {
      forget(log);
    } else if (empty.add(log) && empty.size() > EMPTY_MAX) {
      forget(empty.iterator().next());
    }
  }

  /** Drops a log without batches and listings, unless a table lists it. */
  void forget(LogIndex log) {
    empty.remove(log);
    if (log.topic().tables().stream().anyMatch(table -> !table.listed(log.id()).isEmpty())) {
      return;
    }
    if (signed.remove(log.id(), log)) {
      sleeps.forget(log.id());
    }
    log.topic().remove(log);
    unstoredLogs--;
    log.topic().cursors.forEach(cursor -> cursor.forgotten(log));
    observer.forgotten(log);
    release(log.topic());
  }

  /** Drops a topic that has neither logs nor cursors. */
  public void release(TopicIndex topic) {
    if (topic.logs.isEmpty() && !topic.hasOwnCursor()) {
      topics.remove(topic.name, topic);
      sortedTopics.remove(topic.name, topic);
    }
  }
}
