package io.fencewire.storage.copy;

import io.fencewire.bus.message.Delivery.Position;
import io.fencewire.bus.message.RuleStatus;
import io.fencewire.bus.message.SyncMessage;
import io.fencewire.bus.message.SyncMessage.AckQuery;
import io.fencewire.bus.message.SyncMessage.GroupsReply;
import io.fencewire.bus.message.SyncMessage.LogAck;
import io.fencewire.bus.message.SyncMessage.OffsetRequest;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.bus.message.SyncMessage.SendRequest;
import io.fencewire.bus.message.SyncMessage.SyncReply;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.protocol.wire.WireException;
import io.fencewire.storage.journal.Backpressure;
import io.fencewire.storage.journal.BatchStore;
import io.fencewire.storage.journal.JournalOptions;
import io.fencewire.storage.journal.LogBacklog;
import io.fencewire.storage.journal.RetentionClass;
import io.fencewire.storage.journal.StorageRules;
import io.fencewire.storage.replica.BatchAdmission;
import io.fencewire.storage.replica.IncrementalFile;
import io.fencewire.storage.replica.LocalStore;
import io.fencewire.storage.replica.LogIndex;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.ReplicationPort;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Backpressure: the {@link RuleBacklog} of each refusing rule, and the {@link OffsetServer} for those
 * of other nodes.
 */
public final class BacklogRegistry implements BatchAdmission {
  /** The name of its file in the directory. */
  public static final String FILE = "backlog.state";

  private static final long SAVE_MILLIS = 5_000;

  private final PeerId self;
  private final TaskScheduler clock;
  private final Supplier<LocalStore> store;
  private final ReplicationPort port;
  private final OffsetServer server;
  private final TaskScheduler.Task save;
  private final IncrementalFile<LogId> file;
  private final Map<RetentionClass, RuleBacklog> backlogs = new LinkedHashMap<>();
  // The topics of the groups that wait for a silent hub.
  private final Map<String, TopicSelector> awaitedHubs = new HashMap<>();
  private StorageRules rules = StorageRules.NONE;
  private @Nullable HubGroupTracker hubGroups;
  private Function<LogId, RangeSet> keptFiles = log -> new RangeSet();
  private @Nullable LogRange published;
  private boolean isDirty;
  private long saveAt;

  /** The store is created later, because it asks this class before each write. */
  public BacklogRegistry(
      PeerId self, TaskScheduler clock, Supplier<LocalStore> store, ReplicationPort port) {
    this.self = self;
    this.clock = clock;
    this.store = store;
    this.port = port;
    this.server = new OffsetServer(store, port);
    this.save = clock.task(this::save);
    this.file = new IncrementalFile<>(
        FILE,
        port,
        () -> encode(client -> client.reports.values()),
        logs -> encode(client ->
            logs.stream().map(client.reports::get).filter(Objects::nonNull).toList()));
  }

  /** Starts the refusing rules, with the {@linkplain IncrementalFile#parts parts} of {@link #FILE}. */
  public void open(
      ReplicaContext node, CopyTracker copies, JournalOptions options, List<byte[]> parts) {
    rules = options.rules();
    keptFiles = copies::keptFiles;
    hubGroups = rules.retainsAll() ? new HubGroupTracker(node, rules, this::changed) : null;
    for (RetentionClass one : rules.retentionClasses()) {
      if (one.refuses()) {
        backlogs.put(
            one,
            new RuleBacklog(
                self, node, copies, one, options, offsetPort(one), this::reportChanged));
      }
    }

    if (parts.isEmpty()) {
      return;
    }
    try {
      restore(BacklogFile.decode(parts));
    } catch (WireException damaged) {
      port.report("read " + FILE, damaged.getMessage() + "; the readers are asked again");
    }
  }

  private void restore(BacklogFile saved) {
    server.rules().putAll(saved.rules());
    if (hubGroups != null) {
      hubGroups.restore(saved);
    }
    for (OffsetClient client : clients()) {
      saved.readers().getOrDefault(client.reader.key(), List.of()).forEach(client::restore);
    }
    remoteCoverage()
        .forEach((key, coverage) -> saved
            .coverage()
            .getOrDefault(key, List.of())
            .forEach(one -> coverage.answered(one.node(), one.selectors(), one.seenMillis())));
    for (RuleBacklog rule : backlogs.values()) {
      // The only reader of a rule holds all its topics anyway.
      for (OffsetClient one : rule.readers.size() > 1 ? rule.readers : List.<OffsetClient>of()) {
        saved
            .coverage()
            .getOrDefault(
                new BacklogFile.RuleReader(rule.pattern(), one.reader.key()).ofUnstarted(),
                List.of())
            .forEach(one.coverage::restoreUnstarted);
      }
    }
  }

  /** See {@link RuleBacklog#onNeeded}. To be called after {@link #open}. */
  public void onNeeded(Consumer<LogIndex> listener) {
    backlogs.values().forEach(rule -> rule.onNeeded(listener));
  }

  private List<OffsetClient> clients() {
    return backlogs.values().stream().flatMap(one -> one.readers.stream()).toList();
  }

  /** That of this node's readers is not saved, because a restart is when it changes. */
  private Map<BacklogFile.RuleReader, ReaderCoverage> remoteCoverage() {
    Map<BacklogFile.RuleReader, ReaderCoverage> all = new LinkedHashMap<>();
    backlogs
        .values()
        .forEach(rule -> rule.readers.stream()
            .filter(one -> !one.reader.node().isEmpty())
            .forEach(one -> all.put(
                new BacklogFile.RuleReader(rule.pattern(), one.reader.key()), one.coverage)));
    return all;
  }

  private @Nullable RuleBacklog of(String topic) {
    return backlogs.isEmpty() ? null : backlogs.get(rules.retentionClass(topic));
  }

  private @Nullable RuleBacklog of(LogIndex log) {
    return store.get().isOwn(log) ? ofOwn(log.topic().name) : of(log.topic().name);
  }

  private @Nullable RuleBacklog ofOwn(String topic) {
    return backlogs.isEmpty() ? null : backlogs.get(rules.retentionClass(topic, true));
  }

  // Publishes.

  @Override
  public boolean hasOutbox() {
    return rules.hasOutbox();
  }

  @Override
  public @Nullable RetentionClass outboxOf(String topic) {
    RetentionClass own = hasOutbox() ? rules.retentionClass(topic, true) : null;
    return own != null && own.origin() == RetentionClass.Origin.OUTBOX ? own : null;
  }

  /** Whether so many bytes of own messages have space. */
  public boolean fitsOwn(String topic, long bytes) {
    RuleBacklog backlog = ofOwn(topic);
    return backlog == null || backlog.fitsOwn(bytes);
  }

  /** Why they don't fit; null until a later turn, while space is being freed. */
  public @Nullable String refusal(String topic, long bytes) {
    return Objects.requireNonNull(ofOwn(topic)).refusal(bytes);
  }

  /** This batch comes next, and was admitted before it was signed. */
  public void published(Batch batch) {
    published = LogRange.of(batch);
  }

  // Batches.

  @Override
  public boolean admit(LogIndex log, Batch batch) {
    RuleBacklog backlog = of(log);
    if (backlog != null && LogRange.of(batch).equals(published)) {
      backlog.add(batch);
      return true;
    }
    return backlog == null || backlog.admit(log, batch);
  }

  @Override
  public boolean mayFetch(LogIndex log, long number) {
    RuleBacklog backlog = of(log);
    return backlog == null || backlog.mayFetch(log, number);
  }

  @Override
  public boolean refuses(String topic) {
    return of(topic) != null;
  }

  @Override
  public void changed(LogIndex log) {
    backlogs.values().forEach(rule -> rule.changed(log));
  }

  /** A log has left the index. */
  public void forgotten(LogIndex log) {
    backlogs.values().forEach(rule -> rule.forgotten(log));
  }

  @Override
  public boolean waitsFor(LogIndex log) {
    RuleBacklog backlog = of(log.topic().name);
    return backlog != null && !backlog.isFinished(log);
  }

  @Override
  public boolean isDeferred(LogIndex log) {
    RuleBacklog backlog = of(log);
    return backlog != null && backlog.isDeferred(log);
  }

  @Override
  public RangeSet neededBelowFloor(LogIndex log) {
    return neededBelowFloor(log.topic().name, log.id());
  }

  RangeSet neededBelowFloor(String topic, LogId log) {
    RuleBacklog backlog = of(topic);
    return backlog == null ? new RangeSet() : backlog.neededBelowFloor(topic, log);
  }

  /** Whether a topic's rule keeps only own messages, so that this node is no replica of it. */
  boolean keepsOnlyOwn(String topic) {
    RuleBacklog backlog = of(topic);
    return backlog != null && backlog.readers.isEmpty();
  }

  /**
   * Adds to an acknowledgement what was freed because the readers had handled it. An author that
   * was away meanwhile would otherwise keep it for ever.
   */
  LogAck withFreed(AckQuery query, LogAck ack) {
    RuleBacklog backlog = of(query.topic());
    if (backlog == null
        || backlog.readers.isEmpty()
        || query.isConfirmation()
        || query.messages().isEmpty()
        || Objects.requireNonNull(store.get().disk()).floorOf(query.log()).message()
            < query.messages().get(0).from()) {
      return ack;
    }
    RangeSet handled = backlog.handled(query.topic(), query.log());
    if (handled == null) {
      return new LogAck(ack.keepsTopic(), false, ack.received(), ack.fsynced());
    }
    return new LogAck(
        ack.keepsTopic(),
        ack.isFinal() && !isNeededByGroup(query, backlog),
        union(query, ack.received(), handled),
        union(query, ack.fsynced(), handled));
  }

  /**
   * A hub may have evicted messages before it got their group. The author must keep those until the group has passed them.
   * What it has passed as a gap is among the batches of {@link #neededBelowFloor}.
   */
  private boolean isNeededByGroup(AckQuery query, RuleBacklog backlog) {
    BatchStore disk = Objects.requireNonNull(store.get().disk());
    RangeSet absent = MessageRanges.toSet(query.messages()).minus(disk.storedMessages(query.log()));
    return isOfGroups(query.topic())
        && absent.next(backlog.firstUnread(query.topic(), query.log()))
            <= disk.floorOf(query.log()).message();
  }

  private boolean isOfGroups(String topic) {
    RetentionClass rule = rules.retentionClass(topic);
    return rule != null && rule.origin() == RetentionClass.Origin.GROUPS;
  }

  private static List<LogRange> union(AckQuery query, List<LogRange> ranges, RangeSet more) {
    RangeSet all = MessageRanges.toSet(ranges);
    all.addAll(more);
    return MessageRanges.toList(query.log(), all, query.messages().get(0).from());
  }

  // The groups of hubs.

  /** The reply to another hub. */
  public GroupsReply groups() {
    return new GroupsReply(rules.groupSelectors());
  }

  /** See {@link HubGroupTracker#hubsNeeding}. */
  public List<PeerId> hubsNeeding(String topic, PeerId asker) {
    return hubGroups == null ? List.of() : hubGroups.hubsNeeding(topic, asker);
  }

  public void hubsChanged() {
    if (hubGroups != null) {
      hubGroups.askAgain();
    }
  }

  // Offsets.

  public void connected(PeerId peer) {
    clients().forEach(client -> client.connected(peer));
    if (hubGroups != null) {
      hubGroups.connected(peer);
    }
  }

  /** The rule of groups asks only this node. The server need not remember it, because each start derives it again. */
  private OffsetClient.OffsetPort offsetPort(RetentionClass rule) {
    return rule.origin() == RetentionClass.Origin.GROUPS
        ? (to, request, reply) -> server.answer(request, reply)
        : this::send;
  }

  private void send(PeerId to, OffsetRequest request, Consumer<SyncReply> reply) {
    if (to.equals(self)) {
      serve(request, reply);
    } else {
      port.send(new SendRequest(new ReplicaAddress(to, ""), 0, request), reply);
    }
  }

  public void serve(OffsetRequest request, Consumer<SyncReply> reply) {
    if (server.serve(request, reply)) {
      changed();
    }
  }

  /** See {@link SyncMessage.AwaitedHub}. */
  public void awaitHub(String group, @Nullable String selector) {
    awaitedHubs.compute(
        group, (same, before) -> selector == null ? null : TopicSelector.of(selector));
  }

  @Override
  public boolean isExpected(LogIndex log, long batch) {
    return server.isExpected(log, batch)
        || (((isOfGroups(log.topic().name) && !server.isGone(log, batch))
                || awaitedHubs.values().stream().anyMatch(group -> group.matches(log.topic().name)))
            && !isHistory(log, batch));
  }

  /**
   * Whether this hub has evicted a batch, or another of its readers has passed it. A new or rewound group does not wait for a silent hub or author to bring that back, because it would hold up the others. It gets the batch late if that happens.
   */
  private boolean isHistory(LogIndex log, long batch) {
    RuleBacklog rule = of(log.topic().name);
    return batch <= store.get().floor(log)
        || (rule != null
            && rule.readers.stream()
                .anyMatch(one -> one.report(log.id()).offset().batch() > batch));
  }

  private void changed() {
    isDirty = store.get().hasFolder();
    save.at(saveAt);
  }

  /** A reader has another report about this log, or with null reads other topics. */
  private void reportChanged(@Nullable LogId log) {
    if (log != null) {
      file.changed(log);
    }
    changed();
  }

  private void save() {
    if (isDirty) {
      isDirty = false;
      saveAt = clock.now() + SAVE_MILLIS + file.save() / 100;
    }
  }

  /** Leaves all in the file that older releases read. */
  public void close() {
    if (isDirty || file.hasDelta()) {
      isDirty = false;
      file.saveWhole();
    }
  }

  private byte[] encode(Function<OffsetClient, Collection<OffsetClient.NodeReport>> reports) {
    Map<Backpressure.AwaitedReader, List<OffsetClient.NodeReport>> readers = new LinkedHashMap<>();
    clients()
        .forEach(client -> readers
            .computeIfAbsent(client.reader.key(), none -> new ArrayList<>())
            .addAll(reports.apply(client)));
    Map<BacklogFile.RuleReader, List<ReaderCoverage.NodeAnswer>> answers = new LinkedHashMap<>();
    remoteCoverage().forEach((key, coverage) -> {
      answers.put(key, coverage.answers());
      List<ReaderCoverage.NodeAnswer> unstarted = coverage.unstartedAsAnswers();
      if (!unstarted.isEmpty()) {
        answers.put(key.ofUnstarted(), unstarted);
      }
    });
    if (hubGroups != null) {
      hubGroups.saveTo(answers);
    }
    return new BacklogFile(server.rules(), readers, answers).encode();
  }

  /** Adds the gauges of each rule and reader. */
  public void addGauges(Map<String, Long> gauges) {
    backlogs.values().forEach(backlog -> backlog.addGauges(gauges));
  }

  /** Those of these messages that a rule must keep. It frees the others only when it needs their space. */
  public List<Position> needed(List<Position> messages) {
    Map<LogId, Optional<LogBacklog>> byLog = new HashMap<>();
    Map<LogId, RangeSet> files = new HashMap<>();
    return messages.stream()
        .filter(one -> byLog
                .computeIfAbsent(one.log(), this::backlogOf)
                .filter(backlog -> backlog.has(one))
                .isPresent()
            || files.computeIfAbsent(one.log(), keptFiles).has(one.message()))
        .toList();
  }

  /** Whether all readers of a rule are known to have handled a message that it has freed. */
  public boolean isHandled(String topic, MessageId message) {
    return handledAndFreed(topic, message.log()).has(message.number());
  }

  /** All such messages of a log. */
  RangeSet handledAndFreed(String topic, LogId log) {
    RuleBacklog rule = of(topic);
    RangeSet handled = rule == null || rule.readers.isEmpty() ? null : rule.handled(topic, log);
    return handled == null ? new RangeSet() : handled;
  }

  /** The first message of a log that a reader of its refusing rule has yet to pass; {@link RangeSet#NONE} without such a reader. */
  long firstUnread(String topic, LogId log) {
    RuleBacklog rule = of(topic);
    return rule == null ? RangeSet.NONE : rule.firstUnread(topic, log);
  }

  /** The names of this node's consumer groups that read a topic. */
  List<String> groupsOf(String topic) {
    return backlogs.isEmpty()
        ? List.of()
        : rules.groupSelectors().entrySet().stream()
            .filter(group -> TopicSelector.of(group.getValue()).matches(topic))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
  }

  private Optional<LogBacklog> backlogOf(LogId id) {
    LogIndex log = store.get().signedLog(id);
    RuleBacklog rule = log == null ? null : of(log);
    return log == null || rule == null ? Optional.empty() : Optional.of(rule.backlog(log));
  }

  /** What each rule waits for. */
  public List<RuleStatus> statuses() {
    return backlogs.values().stream().map(RuleBacklog::status).toList();
  }
}
