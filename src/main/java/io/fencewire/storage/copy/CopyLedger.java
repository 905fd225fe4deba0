package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AckDetails;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.AckReply;
import io.fencewire.bus.message.SyncMessage.AckRequest;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.storage.journal.BatchStore.OwnMessages;
import io.fencewire.storage.journal.ContentIndex;
import io.fencewire.storage.replica.IncrementalFile;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The logs of this node, and which of their messages other nodes have. */
final class CopyLedger {
  /** How long the acknowledgement of an evicted message may still be in flight. */
  private static final long GRACE_MILLIS = 5_000;

  private static final long GRACE_ALONE_MILLIS = 100;

  /** A crash loses the last acknowledgements. The replicas get this long to repeat them. */
  private static final long RECOVERY_MILLIS = 60_000;

  private static final long SAVE_MILLIS = 10_000;
  private static final long LOG_MILLIS = 10_000;
  private static final int LOGS_PER_LINE = 20;

  /** Logs of earlier runs that are remembered only for a loss that no flush has reported. */
  private static final int EVICTED_LOGS_MAX = 1_024;

  /** Beyond so many logs without a stored message, the oldest are only summarized. */
  static final int EMPTY_LOGS_MAX = 4_096;

  private static final int PEERS_MAX = 4_096;
  private static final int FILE_RANGES_MAX = 4_096;

  private final TaskScheduler clock;
  private final LocalStore store;
  private final ContentIndex contents;
  private final ReplicaSet replicas;
  private final ReplicationPort port;
  private final Consumer<OwnLogCopies> onLoss;
  private final Map<LogId, OwnLogCopies> logs = new LinkedHashMap<>();
  private final Set<OwnLogCopies> uncopied = new LinkedHashSet<>();
  // All but the logs that have their copies, and whose messages the groups have handled.
  private final Set<OwnLogCopies> unfinished = new LinkedHashSet<>();
  // The peers whose present check leaves out finished logs.
  private final Set<PeerId> partlyChecked = new HashSet<>();
  // The peers that have lost something, and have not confirmed all logs since.
  private final Set<PeerId> restored = new HashSet<>();
  private final IncrementalFile<OwnLogCopies> file;
  private final Set<OwnLogCopies> evicting = new LinkedHashSet<>();
  private final Set<OwnLogCopies> empty = new LinkedHashSet<>();
  private final ForgottenCopies forgotten = new ForgottenCopies();
  private final Predicate<OwnLogCopies> isAwaited;
  private final Map<PeerId, Long> stores = new BoundedMap<>(PEERS_MAX, true);
  private final Map<PeerId, Map<OwnLogCopies, StoreCopy>> suspended = new HashMap<>();
  private final TaskScheduler.Task evictionCheck;
  private final TaskScheduler.Task save;
  private final TaskScheduler.Task lossLog;
  private final Map<OwnLogCopies, RangeSet> unlogged = new LinkedHashMap<>();
  private long loggedAt = TaskScheduler.NEVER;
  private Set<OwnLogCopies> recovering = Set.of();
  private long recoveredAt;
  // The number of lost files whose messages are not known, by topic.
  private final Map<String, Long> fileLosses = new LinkedHashMap<>();

  private boolean isDirty;
  private boolean expectsCopies;
  private long lostCount;

  /** {@code onLoss} gets a log of which messages were evicted without a copy. */
  CopyLedger(
      ReplicaContext node, Consumer<OwnLogCopies> onLoss, Predicate<OwnLogCopies> isAwaited) {
    this.isAwaited = isAwaited;
    this.clock = node.clock();
    this.store = node.store();
    this.contents = node.contents();
    this.replicas = node.replicas();
    this.port = node.port();
    this.onLoss = onLoss;
    this.evictionCheck = clock.task(this::checkEvictions);
    this.lossLog = clock.task(this::logLosses);
    this.save = clock.task(this::save);
    this.file = new IncrementalFile<>(
        CopyFile.NAME,
        port,
        () -> new CopyFile(logs.values(), fileLosses).encode(),
        some -> new CopyFile(some.stream().filter(this::has).toList(), fileLosses).encode());
  }

  private boolean has(OwnLogCopies log) {
    return log.equals(logs.get(log.id));
  }

  /**
   * Takes over the own logs of the directory, and what was saved of their copies. After a crash,
   * only {@code discarded} may tell of the messages that have expired while the node was down.
   */
  void open(
      List<OwnLogCopies> saved, Map<String, Long> savedFileLosses, List<OwnMessages> discarded) {
    expectsCopies = true;
    Map<LogId, RangeSet> discardedByLog =
        discarded.stream().collect(Collectors.toMap(OwnMessages::log, OwnMessages::numbers));
    int evictedLogs = 0;
    for (int i = saved.size() - 1; i >= 0; i--) {
      OwnLogCopies log = saved.get(i);
      if (store.signedLog(log.id) != null
          || discardedByLog.containsKey(log.id)
          || hasOwnContent(log)
          || (!CopyPolicy.uncopied(log).isEmpty() && evictedLogs++ < EVICTED_LOGS_MAX)) {
        logs.put(log.id, log);
        log.copies.forEach((peer, copy) -> stores.put(peer, copy.store));
      }
    }
    for (LogIndex index : store.logs()) {
      if (store.isOwn(index)) {
        OwnLogCopies log = obtain(index);
        log.tracked.addAll(store.messages(log.id).minus(log.abandoned));
      }
    }
    for (OwnMessages own : discarded) {
      OwnLogCopies log = obtain(own.log(), own.topic(), own.lastBatch());
      RangeSet unsaved = own.numbers().minus(log.abandoned).minus(log.tracked);
      if (!unsaved.isEmpty()) {
        log.tracked.addAll(unsaved);
        isDirty = true;
        save.soon(); // the next start may find no trace of them
      }
    }
    fileLosses.putAll(savedFileLosses);
    logs.values().forEach(this::addSavedFiles);
    for (OwnLogCopies log : logs.values()) {
      log.evicted = log.tracked.minus(held(log));
      RangeSet lost = log.evicted.intersect(CopyPolicy.uncopied(log)).minus(log.lost);
      if (!lost.isEmpty() && !mayHaveUnsavedCopies(log)) {
        recordLoss(log, lost);
      } else if (!lost.isEmpty()) {
        if (freesOnlyCopied(log)) {
          log.freedBeforeCrash = lost.minus(discardedByLog.getOrDefault(log.id, new RangeSet()));
        }
        evicted(log.id);
      }
      update(log);
    }
    recovering = uncopied.stream().filter(this::mayHaveUnsavedCopies).collect(Collectors.toSet());
    recoveredAt = clock.now() + RECOVERY_MILLIS;
  }

  /** An outbox or a refusing rule frees a message for its copy, even if the crash came before any acknowledgement was saved. */
  private boolean mayHaveUnsavedCopies(OwnLogCopies log) {
    return !stores.isEmpty() || freesOnlyCopied(log);
  }

  private boolean freesOnlyCopied(OwnLogCopies log) {
    return log.isInOutbox() || store.backlogs().refuses(log.topic);
  }

  /** A crash may have lost the latest marks of files. */
  private void addSavedFiles(OwnLogCopies log) {
    RangeSet unmarked =
        contents.marked(log.id, ContentIndex.ContentMark.PUBLISHED).minus(log.files);
    log.files.addAll(unmarked);
    log.copies.values().forEach(copy -> copy.relied.removeAll(unmarked.minus(copy.content)));
  }

  private OwnLogCopies obtain(LogIndex index) {
    return obtain(index.id(), index.topic().name, index.highest());
  }

  private OwnLogCopies obtain(LogId id, String topic, long lastBatch) {
    OwnLogCopies log = logs.computeIfAbsent(id, none -> new OwnLogCopies(id, topic));
    CopyPolicy.Protection protection = store.backlogs().outboxOf(log.topic) != null
        ? CopyPolicy.Protection.OUTBOX
        : store.backlogs().refuses(log.topic)
            ? CopyPolicy.Protection.RULE
            : CopyPolicy.Protection.NONE;
    if (protection == CopyPolicy.Protection.OUTBOX && !log.isInOutbox()) {
      // What was evicted with a neighbour's copy was no loss, and does not become one.
      log.tracked.removeAll(log.tracked.minus(held(log)).minus(CopyPolicy.uncopied(log)));
    }
    log.protection = protection;
    log.lastBatch = Math.max(log.lastBatch, lastBatch);
    return log;
  }

  /** The messages that this node can still deliver. Of a file, it needs the content, and the message unless a node that keeps the topic has that. */
  RangeSet held(OwnLogCopies log) {
    RangeSet held = store.messages(log.id).minus(contents.removed(log.id));
    RangeSet onlyContent =
        log.files.isEmpty() ? log.files : contents.whole(log.id).minus(held);
    if (!onlyContent.isEmpty()) {
      log.copies.values().stream()
          .filter(copy -> CopyPolicy.counts(log, copy))
          .forEach(copy -> held.addAll(onlyContent.intersect(copy.fsynced)));
    }
    return held;
  }

  /** The files whose content no running JVM of this node has. After a restore, their messages may return from other nodes. */
  RangeSet withoutContent(OwnLogCopies log) {
    return contents.port().knowsAllOwnFiles()
        ? log.files
            .minus(contents.whole(log.id))
            .minus(contents.marked(log.id, ContentIndex.ContentMark.AT_SIBLING))
        : new RangeSet();
  }

  /** Records a store's answer about one log. */
  void acknowledge(OwnLogCopies log, PeerId peer, StoreCopy copy, LogAck ack) {
    RangeSet before = copy.content.copy();
    copy.acknowledge(log, ack, clock.now());
    if (copy.content.count() > before.count()) {
      contents.port().addHolder(peer, log.id, copy.content.minus(before));
    }
    if (takeDetails(log, peer, copy, ack)) {
      copiesLost(log, peer);
    }
    if (!log.freedBeforeCrash.isEmpty()
        && (CopyPolicy.counts(log, copy) || log.isNamed(peer, copy))) {
      log.evicted.removeAll(log.freedBeforeCrash); // their grace period begins now
      log.freedBeforeCrash = new RangeSet();
      evicted(log.id);
    }
  }

  /** Returns whether the store has lost content. */
  private boolean takeDetails(OwnLogCopies log, PeerId peer, StoreCopy copy, LogAck ack) {
    AckDetails details = ack.details();
    if (details == null) {
      return false;
    }
    RangeSet handled = MessageRanges.toSet(details.handled()).intersect(log.tracked);
    if (!details.evictedContent().isEmpty()) { // the hubs that had them have been replaced
      handled.addAll(
          MessageRanges.toSet(details.evictedContent()).intersect(CopyPolicy.uncopied(log)));
    }
    if (ack.keepsTopic()
        && CopyPolicy.knowsGroups(log, peer, copy)
        && !handled.minus(log.handled).isEmpty()) {
      log.handled.addAll(handled);
      changed(log);
    }
    return copy.dropContent(MessageRanges.toSet(details.lackedContent()));
  }

  private void copiesLost(OwnLogCopies log, PeerId peer) {
    forgotten.doubt(peer);
    log.forgetDeclinedFiles();
    changed(log);
    evicted(log.id);
  }

  /** How many files without a known message are lost on a topic, or with null on all. If that is accepted, later calls get 0. */
  long takeFileLosses(@Nullable String topic, boolean isAccepted) {
    Predicate<String> isAsked = one -> topic == null || one.equals(topic);
    long count = fileLosses.entrySet().stream()
        .filter(one -> isAsked.test(one.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
    if (isAccepted && fileLosses.keySet().removeIf(isAsked)) {
      isDirty = true;
      save.soon();
    }
    return count;
  }

  /** An own batch has entered the store. */
  OwnLogCopies add(LogIndex index, Batch batch) {
    OwnLogCopies log = obtain(index);
    log.tracked.add(batch.first(), batch.first() + batch.count() - 1);
    // A stop saves it, because the disk may evict what the cache still has.
    isDirty |= store.disk() != null;
    log.files.addAll(contents.port().ownFiles(batch));
    if (log.files.rangeCount() > FILE_RANGES_MAX) {
      joinOldestFiles(log);
    }
    file.changed(log);
    unfinished.add(log);
    uncopied.add(log);
    empty.remove(log);
    return log;
  }

  /** The plain messages between the two oldest files count as files from now on, if they have left. That may forget a copy, and invents none. */
  private void joinOldestFiles(OwnLogCopies log) {
    RangeSet between = new RangeSet();
    long from = log.files.nextAbsent(log.files.next(0));
    between.add(from, log.files.next(from) - 1);
    if (between.last() < store.messages(log.id).next(0)) {
      log.files.addAll(between);
      log.copies.values().forEach(copy -> copy.content.addAll(between.intersect(copy.fsynced)));
    }
  }

  ForgottenCopies forgotten() {
    return forgotten;
  }

  @Nullable
  OwnLogCopies find(LogId id) {
    return logs.get(id);
  }

  Collection<OwnLogCopies> logs() {
    return logs.values();
  }

  /** The logs with a message that needs another copy, or that a group may not have handled. No flush waits for the others. */
  Set<OwnLogCopies> unfinishedLogs() {
    return unfinished;
  }

  /** The logs with a message that needs another copy. */
  Set<OwnLogCopies> uncopiedLogs() {
    return uncopied;
  }

  /** The application has asked for copies. From now on a loss is worth a warning. */
  void expectCopies() {
    expectsCopies = true;
  }

  /** Whether this peer has acknowledged anything. */
  boolean knows(PeerId peer) {
    return stores.containsKey(peer);
  }

  /**
   * A peer's copies count for no caller until it confirms them. Of the finished logs it confirms only the latest run's,
   * which a restored backup would lack first. The others follow if it has lost anything.
   */
  void suspend(PeerId peer) {
    suspend(peer, unfinished);
    List<OwnLogCopies> finished = finishedLogsAt(peer);
    if (restored.contains(peer)) {
      suspend(peer, finished);
      return;
    }
    long lastRun =
        finished.stream().mapToLong(log -> LogRunNumber.start(log.id)).max().orElse(0);
    suspend(
        peer,
        finished.stream()
            .filter(log -> LogRunNumber.start(log.id) == lastRun)
            .sorted(Comparator.comparingLong((OwnLogCopies log) -> log.id.run()).reversed())
            .limit(AckRequest.LOGS_MAX)
            .toList());
    if (!finished.isEmpty()) {
      partlyChecked.add(peer);
    }
  }

  private List<OwnLogCopies> finishedLogsAt(PeerId peer) {
    return logs.values().stream()
        .filter(log -> !unfinished.contains(log) && log.copies.containsKey(peer))
        .toList();
  }

  /** The newest logs come first. */
  private void suspend(PeerId peer, Collection<OwnLogCopies> some) {
    List<OwnLogCopies> all = new ArrayList<>(some);
    Collections.reverse(all);
    for (OwnLogCopies log : all) {
      StoreCopy copy = log.copies.get(peer);
      if (copy != null && !copy.fsynced.isEmpty()) {
        suspend(peer, log, copy);
      }
    }
  }

  private void suspend(PeerId peer, OwnLogCopies log, StoreCopy copy) {
    copy.unconfirmedFrom = 1;
    copy.unconfirmedContent.addAll(
        copy.content.intersect(contents.whole(log.id))); // only those can be repaired
    suspended.computeIfAbsent(peer, none -> new LinkedHashMap<>()).put(log, copy);
  }

  /** The same for one log of a topic, or of any. Returns whether that has changed anything. */
  boolean suspendOne(PeerId peer, @Nullable String topic) {
    for (OwnLogCopies log : unfinished) {
      StoreCopy copy = log.copies.get(peer);
      if (copy != null
          && (topic == null || log.topic.equals(topic))
          && !copy.fsynced.intersect(log.tracked).minus(log.handled).isEmpty()) {
        if (copy.isSuspended()) {
          return false;
        }
        suspend(peer, log, copy);
        return true;
      }
    }
    return false;
  }

  boolean isSuspended(PeerId peer) {
    return suspended.containsKey(peer);
  }

  /** The next queries. They name batch 1, so "final" says whether the peer has had the log's start. */
  List<AckQuery> toConfirm(PeerId peer) {
    return suspended.getOrDefault(peer, Map.of()).entrySet().stream()
        .limit(AckRequest.LOGS_MAX)
        .map(one -> new AckQuery(
            one.getKey().topic,
            one.getKey().id,
            1,
            List.of(new LogRange(
                one.getKey().id, one.getValue().unconfirmedFrom, LogRange.NUMBER_MAX))))
        .toList();
  }

  /** Takes the answers to those. Returns the logs that may have more copies now. */
  List<OwnLogCopies> confirm(PeerId peer, List<AckQuery> queries, AckReply reply) {
    Map<OwnLogCopies, StoreCopy> open = suspended.getOrDefault(peer, new HashMap<>());
    List<OwnLogCopies> done = new ArrayList<>();
    boolean hasLostAny = false;
    for (int i = 0; i < queries.size(); i++) {
      OwnLogCopies log = logs.get(queries.get(i).log());
      StoreCopy copy = open.get(log);
      if (log == null || copy == null) {
        continue;
      }
      LogAck ack = reply.logs().get(i);
      boolean hasLost = copy.confirm(ack);
      if (takeDetails(log, peer, copy, ack) || hasLost) {
        hasLostAny = true;
        copiesLost(log, peer);
      }
      if (!copy.isSuspended()) {
        open.remove(log);
        done.add(log);
      }
    }
    if (hasLostAny && partlyChecked.remove(peer)) {
      restored.add(peer);
      suspend(peer, finishedLogsAt(peer));
    }
    if (open.isEmpty()) {
      suspended.remove(peer);
      partlyChecked.remove(peer);
      restored.remove(peer);
    }
    return done;
  }

  /** The peer can't be asked, so its last answers count. Returns their logs. */
  Set<OwnLogCopies> resume(PeerId peer) {
    partlyChecked.remove(peer);
    Map<OwnLogCopies, StoreCopy> open =
        Objects.requireNonNullElse(suspended.remove(peer), Map.of());
    for (StoreCopy copy : open.values()) {
      copy.unconfirmedFrom = 0;
      copy.unconfirmedContent.removeAll(copy.content);
      copy.isAssumed = !copy.fsynced.isEmpty();
    }
    return open.keySet();
  }

  /** This store answers for a peer now. What its previous one acknowledged may be gone. */
  void setStore(PeerId peer, long number) {
    if (knows(peer)) {
      recoveredAt = Math.min(recoveredAt, clock.now() + GRACE_MILLIS);
    }
    if (!Objects.equals(stores.put(peer, number), number)) {
      for (OwnLogCopies log : logs.values()) {
        StoreCopy copy = log.copies.get(peer);
        if (copy != null && copy.store != number) {
          if (!copy.fsynced.isEmpty()) {
            forgotten.doubt(peer);
          }
          log.copies.remove(peer);
          log.forgetDeclinedFiles();
          changed(log);
          evicted(log.id);
        }
      }
    }
  }

  /** The peers that have answered. */
  List<PeerId> peers() {
    return List.copyOf(stores.keySet());
  }

  /** Forgets all that a peer has acknowledged. */
  void drop(PeerId peer) {
    stores.remove(peer);
    partlyChecked.remove(peer);
    restored.remove(peer);
    suspended.remove(peer);
    forgotten.drop(peer);
    for (OwnLogCopies log : logs.values()) {
      if (log.copies.remove(peer) != null) {
        log.forgetDeclinedFiles();
        changed(log);
        evicted(log.id);
      }
    }
  }

  /** The acknowledgements of a log have changed. */
  void changed(OwnLogCopies log) {
    expectsCopies |= log.copies.values().stream().anyMatch(one -> CopyPolicy.counts(log, one));
    update(log);
    if (store.disk() != null) {
      isDirty = true;
      file.changed(log);
      save.after(SAVE_MILLIS + unfinished.size());
    }
  }

  /** A caller has named its replicas. The copies that have counted so far still count. */
  void name(OwnLogCopies log, NamedReplicas named) {
    if (named.isNone() || named.equals(log.named)) {
      return;
    }
    log.copies.forEach(
        (peer, copy) -> copy.wasNamed |= log.named.includes(peer) || named.lists(peer));
    log.named = named;
    changed(log);
    if (named.role() != null && store.backlogs().refuses(log.topic)) {
      save.after(unfinished.size()); // after a crash, any other node's copy would free the backlog
    }
  }

  /** A role has other nodes now. Returns the logs that name it. */
  List<OwnLogCopies> replicasChanged(NamedReplicas named) {
    List<OwnLogCopies> affected =
        logs.values().stream().filter(log -> log.named.equals(named)).toList();
    affected.forEach(this::update);
    return affected;
  }

  /** A named replica has answered. If a crash lost that, any other node's copy would free a backlog. */
  void markNamed(OwnLogCopies log, StoreCopy copy) {
    if (!copy.wasNamed && store.backlogs().refuses(log.topic)) {
      save.after(unfinished.size());
    }
    copy.wasNamed = true;
  }

  private void update(OwnLogCopies log) {
    boolean needsCopy = has(log) && !CopyPolicy.unsettled(log).isEmpty();
    setMember(uncopied, log, needsCopy);
    setMember(
        unfinished,
        log,
        needsCopy
            || (has(log)
                && !(log.reported.isEmpty() && log.tracked.minus(log.handled).isEmpty())));
  }

  private static void setMember(Set<OwnLogCopies> logs, OwnLogCopies log, boolean isMember) {
    if (isMember) {
      logs.add(log);
    } else {
      logs.remove(log);
    }
  }

  /** No flush waits for these messages any more. */
  void abandon(OwnLogCopies log, RangeSet messages) {
    RangeSet lacking = log.files.isEmpty() ? log.files : messages.intersect(withoutContent(log));
    if (!lacking.isEmpty()) {
      contents.port().giveUp(log.id, lacking);
    }
    log.abandoned.addAll(messages);
    log.tracked.removeAll(messages);
    log.reported.removeAll(messages);
    changed(log);
    save.soon(); // else a crash would bring back a loss that was accepted
  }

  /** Batches of an own log, or the content of its files, may have left this node. */
  void evicted(LogId id) {
    OwnLogCopies log = logs.get(id);
    if (log != null && evicting.add(log)) {
      scheduleCheck();
    }
  }

  private void scheduleCheck() {
    evictionCheck.after(replicas.hasLinks() ? GRACE_MILLIS : GRACE_ALONE_MILLIS);
  }

  /** A message is lost if it has no copy one grace period after it was seen to be evicted. */
  private void checkEvictions() {
    recovering = clock.now() < recoveredAt ? recovering : Set.of();
    for (OwnLogCopies log :
        evicting.stream().filter(one -> !recovering.contains(one)).toList()) {
      RangeSet evicted = log.tracked.minus(held(log));
      file.changed(log);
      log.lost.removeAll(log.files.minus(evicted)); // the same content was published again
      RangeSet unsafe =
          evicted.intersect(CopyPolicy.uncopied(log)).minus(log.lost).minus(log.freedBeforeCrash);
      RangeSet lost = unsafe.intersect(log.evicted);
      log.evicted = evicted;
      if (unsafe.minus(lost).isEmpty()) {
        evicting.remove(log);
        if (evicted.count() == log.tracked.count() && store.messages(log.id).isEmpty()) {
          empty.add(log);
        }
      }
      if (!lost.isEmpty()) {
        recordLoss(log, lost);
        onLoss.accept(log);
      }
    }
    forgetOldest();
    if (!evicting.isEmpty()) {
      scheduleCheck();
    }
  }

  private void forgetOldest() {
    for (Iterator<OwnLogCopies> all = empty.iterator();
        all.hasNext() && empty.size() > EMPTY_LOGS_MAX; ) {
      OwnLogCopies log = all.next();
      // The summary is not saved, so it would hide a loss from a flush after a restart.
      boolean isKeptLoss =
          uncopied.contains(log) && (uncopied.size() <= EVICTED_LOGS_MAX || hasOwnContent(log));
      if (!isKeptLoss && !isAwaited.test(log) && !evicting.contains(log)) {
        all.remove();
        logs.remove(log.id);
        file.removed(log);
        suspended.values().forEach(open -> open.remove(log));
        forgotten.add(log);
        changed(log);
      }
    }
  }

  private void recordLoss(OwnLogCopies log, RangeSet lost) {
    if (log.lost.isEmpty() && store.disk() != null) {
      save.soon(); // a crash may cost later losses of this log, but the next flush still fails
    }
    log.lost.addAll(lost);
    lostCount += lost.count();
    file.needsWhole(); // without it a flush would succeed, after a rollback or a restore
    changed(log);
    if (expectsCopies) {
      unlogged.computeIfAbsent(log, none -> new RangeSet()).addAll(lost);
      lossLog.at(loggedAt + LOG_MILLIS);
    }
  }

  /** Logs the losses since the last line. Revoked messages have their own warning, and may become valid again. */
  void logLosses() {
    unlogged.forEach((log, lost) -> lost.removeAll(store.revocations().numbers(log.topic, log.id)));
    unlogged.values().removeIf(RangeSet::isEmpty);
    if (!unlogged.isEmpty()) {
      int more = unlogged.size() - LOGS_PER_LINE;
      port.reportLoss(unlogged.entrySet().stream()
          .limit(LOGS_PER_LINE)
          .map(one -> one.getKey().describe(one.getValue()))
          .collect(Collectors.joining(
              "; ", "", more > 0 ? "; and some of " + more + " more logs" : "")));
      unlogged.clear();
      loggedAt = clock.now();
    }
  }

  /** Writes the file if it is outdated. An old one is safe: the peers are asked again. */
  private void save() {
    if (isDirty) {
      isDirty = false;
      // What the outbox has released of these changes without an answer.
      uncopied.forEach(file::changed);
      file.save();
    }
  }

  /** Leaves all in the whole file, and no delta. */
  void close() {
    if (isDirty || file.hasDelta()) {
      isDirty = false;
      file.saveWhole();
    }
  }

  /** The next start finds no revoked message in the index, so only the file can tell that it lacks a copy. */
  void saveUncopied() {
    if (store.disk() != null && !uncopied.isEmpty()) {
      isDirty = true;
      save.soon();
    }
  }

  /** How many stored messages have no copy. */
  long uncopiedCount() {
    return uncopied.stream()
        .mapToLong(log -> CopyPolicy.uncopied(log).minus(log.lost).count())
        .sum();
  }

  /** How many evicted messages still have no copy, and were not given up. Revoked ones may become valid again. */
  long openLossCount() {
    return uncopied.stream()
        .filter(log -> !log.lost.isEmpty())
        .mapToLong(log -> CopyPolicy.uncopied(log)
            .intersect(log.lost)
            .minus(store.revocations().numbers(log.topic, log.id))
            .count())
        .sum();
  }

  /** How many messages were evicted without a copy since the start. */
  long lostCount() {
    return lostCount;
  }

  /** A file's message may leave before its content has a copy. Only this log then keeps the content. */
  private boolean hasOwnContent(OwnLogCopies log) {
    return !contents
        .marked(log.id, ContentIndex.ContentMark.PUBLISHED)
        .intersect(contents.whole(log.id))
        .isEmpty();
  }
}
