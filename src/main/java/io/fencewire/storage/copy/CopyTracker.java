package io.fencewire.storage.copy;

import io.fencewire.bus.message.BlobMessage.FileCopies;
import io.fencewire.bus.message.Receipt;
import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.ContentProgress;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.bus.message.SyncMessage.UplinkChoice;
import io.fencewire.common.BoundedMap;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.policy.HubRole;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.CopyDefaults;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.replica.GossipView;
import io.fencewire.storage.replica.IncrementalFile;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicaSet;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Knows which own messages other nodes have. {@link AckClient} asks their {@link AckServer}s,
 * {@link CopyLedger} keeps the answers, and {@link CopyWaitQueue} completes publishes and flushes.
 */
public final class CopyTracker {
  /** A full rule refuses no publish for so long after its replicas were changed. Their copies may free it. */
  private static final long ASKING_MILLIS = 3_000;

  private static final int NAMED_MAX = 64;

  private final PeerId self;
  private final ReplicationPort port;
  private final CopyLedger ledger;
  private final CopyWaitQueue waiters;
  private final CopyPolicy policy;
  private final StandbyHubTracker standbys;
  private final AckClient client;
  private final TaskScheduler clock;
  private final LocalStore store;

  private final GossipView gossip;
  private final ReplicaSet replicas;
  // Each role of the policy that was named. Logs and waits share these objects.
  private final Map<String, NamedReplicas> roles = new HashMap<>();
  private final Set<NamedReplicas> namedForRules =
      Collections.newSetFromMap(new BoundedMap<>(NAMED_MAX));
  private long renamedAt = TaskScheduler.NEVER;
  private long openedAtMillis;

  public CopyTracker(PeerId self, ReplicaContext node) {
    this.self = self;
    this.port = node.port();
    this.clock = node.clock();
    this.store = node.store();
    this.gossip = node.gossip();
    this.replicas = node.replicas();
    this.ledger = new CopyLedger(node, this::lost, this::isAwaited);
    this.waiters = new CopyWaitQueue(node, ledger, this::diagnose);
    this.policy = new CopyPolicy(node, this::ofRole);
    this.standbys = new StandbyHubTracker(node);
    this.client = new AckClient(node, standbys, policy, ledger, waiters);
  }

  /** Sets what callers wait for by default. To be called before any of them waits. */
  public void setDefaults(CopyDefaults defaults) {
    policy.setDefaults(defaults);
  }

  private boolean isAwaited(OwnLogCopies log) {
    return waiters.awaits(log);
  }

  private void lost(OwnLogCopies log) {
    waiters.lost(log);
  }

  private String diagnose(Quorum quorum, Collection<OwnLogCopies> logs) {
    return client.diagnose(quorum, logs);
  }

  /** Takes over the own logs of the directory, also what the start has discarded of them, and the {@linkplain IncrementalFile#parts parts} of the {@link CopyFile}. */
  public void open(List<byte[]> parts, List<BatchStore.OwnMessages> discarded) {
    openedAtMillis = clock.now();
    CopyFile saved = new CopyFile(List.of(), Map.of());
    try {
      saved = CopyFile.decode(parts, this::ofRole);
    } catch (WireException damaged) {
      port.report("read " + CopyFile.NAME, damaged.getMessage() + "; the replicas are asked again");
    }
    ledger.open(
        saved.logs.stream().filter(log -> log.id.author().equals(self)).toList(),
        saved.fileLosses,
        discarded);
  }

  @Nullable
  OwnLogCopies find(LogId id) {
    return ledger.find(id);
  }

  /** Whether this is an own log that has its copies, and whose messages the groups have handled. */
  public boolean isFinished(LogId id) {
    OwnLogCopies log = ledger.find(id);
    return log != null && !ledger.unfinishedLogs().contains(log);
  }

  /** The other own logs. */
  List<LogId> unfinishedLogs() {
    return ledger.unfinishedLogs().stream().map(log -> log.id).toList();
  }

  /** Those of them with a message that needs another copy. */
  List<LogId> uncopiedLogs() {
    return ledger.uncopiedLogs().stream().map(log -> log.id).toList();
  }

  /** Copies at removed members no longer count. Neither may their catalogs permit an eviction. */
  public void policyChanged(boolean hasOtherReplicas) {
    ledger.saveUncopied();
    BatchStore disk = store.disk();
    if ((client.dropExpelled() || hasOtherReplicas) && disk != null) {
      for (LogIndex log : store.logs().stream().filter(store::isOwn).toList()) {
        disk.clearReplicated(log.id());
        log.listings().stream()
            .filter(one -> one.table() == null
                && !one.replica().isExpelled()
                && !one.replica().isMemoryOnly())
            .forEach(one -> disk.markReplicated(log.id(), one.ranges().copy()));
      }
    }
    hubsChanged();
  }

  /** A role may have other nodes now. The messages that wait for it are asked of them. */
  public void hubsChanged() {
    for (NamedReplicas named : List.copyOf(roles.values())) {
      if (named.update(gossip)) {
        client.renamed(ledger.replicasChanged(named));
        client.hubsChanged();
        waiters.replicasChanged();
      }
    }
  }

  private NamedReplicas ofRole(String role) {
    return roles.computeIfAbsent(role, name -> {
      NamedReplicas named = new NamedReplicas(new HubRole(name));
      named.update(gossip);
      return named;
    });
  }

  private NamedReplicas named(List<PeerId> listed, String role) {
    return role.isEmpty() ? new NamedReplicas(listed) : ofRole(role);
  }

  /** Why this role can't name replicas; null if it can, or is empty. */
  public @Nullable String refusal(String role) {
    return role.isEmpty() ? null : new HubRole(role).refusal(gossip.authorizer());
  }

  /**
   * A publish names the replicas of its whole refusing rule, before it is admitted. Otherwise the logs
   * that wait for a lost replica would keep the rule full, and so keep that publish out.
   */
  public void nameForRule(String topic, List<PeerId> listed, String role) {
    if ((listed.isEmpty() && role.isEmpty())
        || listed.contains(self)
        || !store.backlogs().refuses(topic)) {
      return;
    }
    NamedReplicas named = named(listed, role);
    RetentionClass rule = gossip.retentionClass(topic);
    List<OwnLogCopies> others = ledger.uncopiedLogs().stream()
        .filter(log -> !log.named.equals(named)
            && log.hasNamedReplicas()
            && rule.equals(gossip.retentionClass(log.topic)))
        .toList();
    if (namedForRules.add(named) && !others.isEmpty() && replicas.hasLinks()) {
      renamedAt = clock.now();
    }
    if (!others.isEmpty()) {
      others.forEach(log -> ledger.name(log, named));
      client.renamed(others);
    }
  }

  /** Whether replicas were just named that may have the messages of a full rule. */
  public boolean isAskingNewReplicas() {
    return clock.now() - renamedAt < ASKING_MILLIS;
  }

  /** Where the messages of an own log need a copy, as words that follow "copy". Empty if any node will do. */
  String describeAwaited(LogId id) {
    OwnLogCopies log = ledger.find(id);
    if (log != null && log.isInOutbox()) {
      return " at "
          + (CopyPolicy.awaitsGroupHub(log)
              ? "a hub that retains their topic and has all its consumer groups"
              : CopyPolicy.uncopied(log).isEmpty() ? "a second hub" : policy.describeHubs());
    }
    return log == null || !log.hasNamedReplicas() ? "" : " at " + log.awaitedReplicas();
  }

  /** Whether the application has named this node as a replica. */
  boolean hasNamed(PeerId peer) {
    return ledger.logs().stream()
        .map(log -> log.copies.get(peer))
        .anyMatch(copy -> copy != null && copy.wasNamed);
  }

  public AckClient client() {
    return client;
  }

  public void added(LogIndex log, Batch batch) {
    OwnLogCopies own = ledger.add(log, batch);
    own.times = Objects.requireNonNullElseGet(own.times, PublishTimes::new);
    own.times.add(batch.first(), clock.now(), () -> firstUncopied(own));
    client.written(own);
  }

  /** Those of these own messages that a refusing rule keeps for lack of a copy. */
  RangeSet withoutCopy(LogId id, RangeSet messages) {
    OwnLogCopies log = ledger.find(id);
    if (log == null) {
      return messages;
    }
    if (!log.isInBacklog) {
      log.isInBacklog = true;
      ledger.changed(log);
    }
    return messages.intersect(CopyPolicy.backlog(log));
  }

  /** For the own logs of some topics, all messages that must stay for lack of a copy. They need not be in the index. */
  Map<LogId, RangeSet> unreleased(Predicate<String> topics) {
    Map<LogId, RangeSet> all = new HashMap<>();
    ledger.uncopiedLogs().stream()
        .filter(log -> topics.test(log.topic))
        .forEach(log -> all.put(log.id, unreleased(log)));
    return all;
  }

  /** A hub declines a revoked message only until the owner approves it. */
  private RangeSet unreleased(OwnLogCopies log) {
    RangeSet kept = revokedWithoutCopy(log);
    kept.addAll(CopyPolicy.backlog(log));
    return kept;
  }

  private RangeSet revokedWithoutCopy(OwnLogCopies log) {
    RangeSet revoked = store.revocations().numbers(log.topic, log.id);
    return revoked.isEmpty() ? new RangeSet() : revoked.intersect(CopyPolicy.unsettled(log));
  }

  /** How many revoked own messages of some topics have no copy. */
  long revokedWithoutCopy(Predicate<String> topics) {
    return ledger.uncopiedLogs().stream()
        .filter(log -> topics.test(log.topic))
        .mapToLong(log -> revokedWithoutCopy(log).count())
        .sum();
  }

  /** Whether the application waits for copies of a log, or has named replicas for it. */
  boolean wantsCopies(LogId id) {
    OwnLogCopies log = ledger.find(id);
    return log != null && (isAwaited(log) || log.hasNamedReplicas());
  }

  /** The own files whose content the outbox or a refusing rule keeps for lack of a copy. */
  RangeSet keptFiles(LogId id) {
    OwnLogCopies log = ledger.find(id);
    return log == null || !(log.isInOutbox() || log.isInBacklog)
        ? new RangeSet()
        : unreleased(log)
            .intersect(log.files)
            .minus(log.lost.minus(revokedWithoutCopy(log)).minus(store.messages(id)));
  }

  /** A work queue has handled and freed these own messages. That is no loss. */
  void untrack(LogId id, RangeSet messages) {
    OwnLogCopies log = ledger.find(id);
    if (log != null && !log.tracked.intersect(messages).isEmpty()) {
      ledger.abandon(log, messages);
    }
  }

  /** Asks the peers about a log again. One that has space again sends no notice of that. */
  void askAgain(LogId id, boolean isShortOfSpace) {
    OwnLogCopies log = ledger.find(id);
    if (log != null) {
      log.asksAllHubs = isShortOfSpace && log.isInOutbox();
      client.written(log);
    }
  }

  /** Batches of a log have left the store, or the content of its files has changed. */
  public void evicted(LogId log) {
    ledger.evicted(log);
  }

  /** What other nodes have of an own file. */
  public FileCopies copiesOf(MessageId file) {
    OwnLogCopies log = ledger.find(file.log());
    long number = file.number();
    if (log == null || !log.tracked.has(number)) {
      return FileCopies.NONE;
    }
    List<ContentProgress> running = log.copies.entrySet().stream()
        .filter(one ->
            (CopyPolicy.counts(log, one.getValue()) || log.isNamed(one.getKey(), one.getValue()))
                && !one.getValue().content.has(number))
        .map(one -> one.getValue().progress)
        .toList();
    boolean isUncopied = CopyPolicy.uncopied(log).has(number) && !log.lost.has(number);
    return new FileCopies(
        (int) log.copies.values().stream()
            .filter(copy -> copy.fsynced.has(number) && copy.content.has(number))
            .count(),
        isUncopied,
        running.stream()
            .mapToLong(one -> one.partBytes().getOrDefault(number, 0L))
            .filter(bytes -> bytes > 0)
            .min()
            .orElse(0),
        !isUncopied
            ? ""
            : !replicas.hasLinks()
                ? "no gateway or hub is connected"
                : running.stream()
                    .map(ContentProgress::problem)
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse(""));
  }

  /** The refresher has chosen the hubs of this edge node. */
  public void choose(UplinkChoice choice) {
    standbys.choose(choice);
  }

  /** The hubs that have taken nothing for 20 s, while another hub has. */
  public List<PeerId> bypassedHubs() {
    return client.outbox().bypassedHubs();
  }

  /** For health: the hubs without which the outbox releases messages. */
  public List<String> findings() {
    return client.outbox().findings();
  }

  public void await(AwaitCopies given, Consumer<CopyResult> result) {
    AwaitCopies command = refusal(given.role()) == null ? policy.complete(given) : given;
    String problem = command.replicas().contains(self)
        ? "a node can't be its own replica"
        : refusal(command.role());
    if (problem != null) {
      result.accept(new CopyResult(problem, 0, 0, 0, List.of()));
      return;
    }

    NamedReplicas named = named(command.replicas(), command.role());
    ledger.expectCopies();
    if (command.messages() != null) {
      waiters.await(command, named, result);
    } else {
      client.checkFarStores(named);
      if (!command.acceptsLoss()) {
        named.nodes().forEach(id -> client.probe(id, command.topic()));
      }
      int known = ledger.forgotten().fewestCopies(command, named);
      long doubtful = ledger.forgotten().takeDoubtful(command, named);
      long lostFiles = ledger.takeFileLosses(command.topic(), command.acceptsLoss());
      waiters.await(
          command,
          named,
          rest -> result.accept(
              doubtful > 0
                  ? withLoss(
                      rest,
                      doubtful + lostFiles,
                      "up to " + doubtful
                          + " messages on idle topics were evicted here, and may lack copies")
                  : lostFiles > 0
                      ? withLoss(
                          rest,
                          lostFiles,
                          "the content of " + lostFiles
                              + " files was deleted before a hub had confirmed a copy")
                      : new CopyResult(
                          rest.problem(),
                          Math.min(known, rest.copies()),
                          rest.missing(),
                          rest.abandoned(),
                          List.of())));
    }
    client.wake();
  }

  private static CopyResult withLoss(CopyResult rest, long count, String problem) {
    return new CopyResult(
        rest.problem().isEmpty() ? problem : rest.problem() + "; " + problem,
        0,
        rest.missing() + count,
        rest.abandoned() + count,
        List.of());
  }

  /** The application has deleted a topic, so it wants no copies of it. */
  public void forget(String topic) {
    Map<OwnLogCopies, RangeSet> purged = new LinkedHashMap<>();
    ledger.logs().stream()
        .filter(log -> log.topic.equals(topic) && !log.tracked.isEmpty())
        .forEach(log -> purged.put(log, log.tracked.copy()));
    ledger.takeFileLosses(topic, true);
    waiters.abandon(purged, "were deleted by purge", true);
  }

  /** Starts or ends asking the peers whether they have received everything. */
  public void setClosing(boolean isClosing) {
    client.setClosing(isClosing);
  }

  /** Whether a connected peer may yet confirm a message that none has confirmed. */
  public boolean isAwaitingReceipts() {
    return client.isAwaitingReceipts();
  }

  /** Whether a peer is connected that acknowledges messages, as far as is known. */
  public boolean hasAcknowledgingPeer() {
    return client.hasAcknowledgingPeer();
  }

  /** What other nodes have confirmed of this own message. */
  public Receipt receipt(LogId id, long number) {
    OwnLogCopies log = ledger.find(id);
    return log == null ? Receipt.NONE : CopyPolicy.receipt(log, number);
  }

  /** For each log, the own messages that no other node has confirmed. */
  public List<String> unreceived() {
    return ledger.logs().stream()
        .filter(log -> !CopyPolicy.unreceived(log).isEmpty())
        .map(log -> log.describe(CopyPolicy.unreceived(log)))
        .toList();
  }

  /** Fails all who wait, and saves what is known. */
  public void close() {
    waiters.close();
    ledger.logLosses();
    ledger.close();
  }

  /** How many own messages in the store have no copy. */
  public long uncopiedCount() {
    return ledger.uncopiedCount();
  }

  /**
   * The age of the oldest own message in the store that has no copy; 0 if there is none. Messages
   * of earlier runs count from the start.
   */
  public long uncopiedAgeMillis() {
    long oldest = clock.now();
    for (OwnLogCopies log : ledger.uncopiedLogs()) {
      long number = firstUncopied(log);
      if (number != RangeSet.NONE) {
        PublishTimes known = log.times;
        oldest = Math.min(oldest, known == null ? openedAtMillis : known.timeOf(number));
      }
    }
    return clock.now() - oldest;
  }

  private static long firstUncopied(OwnLogCopies log) {
    return CopyPolicy.uncopied(log).minus(log.lost).next(0);
  }

  /** How many own messages are lost, until a flush accepts that. A node without an outbox may have no replica by design, so it counts none. */
  public long unacceptedLossCount() {
    return store.backlogs().hasOutbox() ? ledger.openLossCount() : 0;
  }

  /** How many own messages were evicted without a copy since the start. */
  public long lostCount() {
    return ledger.lostCount();
  }
}
