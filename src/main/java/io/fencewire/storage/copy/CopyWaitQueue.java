package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.bus.message.SyncMessage.CopyResult;
import io.fencewire.bus.message.SyncMessage.ReplicaAddress;
import io.fencewire.common.RangeSet;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The publishes and flushes that wait for copies. */
final class CopyWaitQueue {
  private static final int FLUSHES_MAX = 4_096;

  /**
   * A replica that was not asked before has this long to acknowledge a message that counts as lost.
   */
  private static final long LOST_MILLIS = 3_000;

  /** A replica that stores nothing for so long after a caller has its minimum is taken to be down. */
  private static final long DOWN_MILLIS = 3_000;

  private final TaskScheduler clock;

  private final CopyLedger ledger;
  private final Predicate<PeerId> isReachable;
  private final BiFunction<Quorum, Collection<OwnLogCopies>, String> diagnosis;
  private final Map<OwnLogCopies, Map<Quorum, Demand>> demands = new LinkedHashMap<>();
  private Set<Demand> added = new LinkedHashSet<>();
  private final Set<Waiter> flushes = new LinkedHashSet<>();
  private final ReplicaOutages outages = new ReplicaOutages();

  /** The ranges of one log that wait for one quorum. */
  static final class Demand {
    final OwnLogCopies log;
    final Quorum quorum;
    private final TreeSet<Part> parts =
        new TreeSet<>(Comparator.comparingLong(Part::from).thenComparingLong(Part::tick));

    private Demand(OwnLogCopies log, Quorum quorum) {
      this.log = log;
      this.quorum = quorum;
    }

    /** The messages to ask for. */
    RangeSet lacking() {
      RangeSet lacking = log.tracked.minus(replicated(log, quorum));
      lacking.remove(0, parts.first().from - 1);
      return lacking;
    }

    private List<Part> within(RangeSet messages) {
      List<Part> covered = new ArrayList<>();
      messages
          .all()
          .forEach((from, to) ->
              parts.subSet(new Part(from, 0, 0, null), new Part(to + 1, 0, 0, null)).stream()
                  .filter(part -> part.to <= to)
                  .forEach(covered::add));
      return covered;
    }

    /** When the first of them began to wait. */
    long since() {
      return Objects.requireNonNull(parts.first().waiter).since;
    }
  }

  private record Part(
      long from, long tick, long to, @Nullable Waiter waiter) {}

  private final class Waiter {
    private final AwaitCopies command;
    private final Quorum quorum;
    private final Consumer<CopyResult> result;
    private final long since = clock.now();
    private final TaskScheduler.Task timeout = clock.task(() -> timeOut(this));
    private final Map<OwnLogCopies, List<Part>> open = new LinkedHashMap<>(2);

    private long hasMinimumSince = TaskScheduler.NEVER;
    // Open logs that lacked their minimum at the last look at all of them.
    private final ArrayDeque<OwnLogCopies> belowMinimum = new ArrayDeque<>(0);
    // Whether its timer will end it with its minimum. Further answers can only put that off.
    private boolean isTimingMinimum;

    private Waiter(AwaitCopies command, NamedReplicas named, Consumer<CopyResult> result) {
      this.command = command;
      this.quorum = new Quorum(
          command.copies(),
          command.minimum(),
          named,
          isFlush() && !command.acceptsLoss() && !named.isNone(),
          isFlush() ? CopyPolicy.Purpose.FLUSH : CopyPolicy.Purpose.PUBLISH);
      this.result = result;
    }

    private boolean isFlush() {
      return command.messages() == null;
    }

    private boolean covers(OwnLogCopies log) {
      return command.topic() == null || log.topic.equals(command.topic());
    }

    private RangeSet awaited(OwnLogCopies log) {
      RangeSet numbers = new RangeSet();
      open.getOrDefault(log, List.of()).forEach(part -> numbers.add(part.from, part.to));
      return numbers;
    }

    private RangeSet lacking(OwnLogCopies log) {
      return awaited(log).minus(replicated(log, quorum));
    }

    /** The timeout of a wait for files counts from the last progress of their content. */
    private long deadline() {
      long advancedAt = since;
      for (OwnLogCopies log : open.keySet()) {
        if (!log.files.isEmpty() && !lacking(log).intersect(log.files).isEmpty()) {
          for (Map.Entry<PeerId, StoreCopy> one : log.copies.entrySet()) {
            if (CopyPolicy.counts(log, quorum, one.getKey(), one.getValue())) {
              advancedAt = Math.max(advancedAt, one.getValue().contentGrewAt);
            }
          }
        }
      }
      return advancedAt + command.timeoutMillis();
    }

    /** It looks at all logs only when those that lacked it have it, so a flush of many logs is not quadratic. */
    private boolean hasMinimum() {
      if (quorum.minimum() >= quorum.copies()) {
        return false;
      }
      while (!belowMinimum.isEmpty() && hasMinimum(belowMinimum.element())) {
        belowMinimum.remove();
      }
      if (belowMinimum.isEmpty()) {
        open.keySet().stream().filter(log -> !hasMinimum(log)).forEach(belowMinimum::add);
      }
      return belowMinimum.isEmpty();
    }

    private boolean hasMinimum(OwnLogCopies log) {
      return awaited(log).minus(acceptable(log, quorum)).isEmpty();
    }
  }

  /** {@code diagnosis} says why the peers give no more copies. */
  CopyWaitQueue(
      ReplicaContext node,
      CopyLedger ledger,
      BiFunction<Quorum, Collection<OwnLogCopies>, String> diagnosis) {
    this.clock = node.clock();

    this.ledger = ledger;
    this.isReachable = peer ->
        !node.replicas().hasLinks() || node.replicas().isConnected(new ReplicaAddress(peer, ""));
    this.diagnosis = diagnosis;
  }

  private static RangeSet replicated(OwnLogCopies log, Quorum quorum) {
    return CopyPolicy.satisfied(log, quorum, quorum.copies(), false);
  }

  private static RangeSet acceptable(OwnLogCopies log, Quorum quorum) {
    return CopyPolicy.satisfied(log, quorum, quorum.minimum(), false);
  }

  void await(AwaitCopies command, NamedReplicas named, Consumer<CopyResult> result) {
    Waiter waiter = new Waiter(command, named, result);
    LogRange messages = command.messages();
    if (messages == null) {
      flushes.add(waiter);
      for (OwnLogCopies log : List.copyOf(ledger.unfinishedLogs())) {
        if (waiter.covers(log)) {
          if (command.acceptsLoss() && !log.reported.isEmpty()) {
            ledger.abandon(log, log.reported.copy());
          }
          if (named.role() != null
              || log.named.role() != null) { // else they are marked when they answer
            ledger.name(log, named);
          }
          add(waiter, log, log.tracked);
        }
      }
    } else {
      OwnLogCopies log = ledger.find(messages.log());
      if (log == null) {
        result.accept(new CopyResult("its topic is not stored", 0, 0, 0, List.of()));
        return;
      }
      ledger.name(log, named);
      add(waiter, log, MessageRanges.toSet(List.of(messages)));
    }
    if (waiter.open.isEmpty()) {
      succeed(waiter);
    } else if (waiter.isFlush() && flushes.size() > FLUSHES_MAX) {
      fail(waiter, "the limit of " + FLUSHES_MAX + " concurrent flushes is reached", 0);
    } else {
      waiter.timeout.after(command.timeoutMillis());
      shortenIfLost(waiter);
      acceptMinimum(waiter);
    }
  }

  /** A peer must confirm its copies. The flushes that have counted them wait for them again. */
  void suspended() {
    for (Waiter flush : flushes) {
      for (OwnLogCopies log : List.copyOf(ledger.unfinishedLogs())) {
        if (flush.covers(log)) {
          add(
              flush,
              log,
              log.tracked
                  .intersect(CopyPolicy.satisfied(log, flush.quorum, flush.quorum.copies(), true))
                  .minus(flush.awaited(log)));
        }
      }
    }
  }

  private void add(Waiter waiter, OwnLogCopies log, RangeSet messages) {
    messages.minus(replicated(log, waiter.quorum)).all().forEach((from, to) -> {
      Part part = new Part(from, clock.tick(), to, waiter);
      waiter.open.computeIfAbsent(log, none -> new ArrayList<>(1)).add(part);
      Demand demand = demands
          .computeIfAbsent(log, none -> new LinkedHashMap<>())
          .computeIfAbsent(waiter.quorum, quorum -> new Demand(log, quorum));
      demand.parts.add(part);
      added.add(demand);
    });
  }

  /** All demands, or only those that have got a new range since the last call. */
  List<Demand> takeDemands(boolean all) {
    List<Demand> taken = all
        ? demands.values().stream().flatMap(some -> some.values().stream()).toList()
        : added.stream().filter(demand -> !demand.parts.isEmpty()).toList();
    added = new LinkedHashSet<>(); // clearing would cost its largest size each time
    return taken;
  }

  /** A peer has acknowledged more of a log. */
  void acknowledged(OwnLogCopies log) {
    List<Part> done = new ArrayList<>();
    for (Demand demand : demands.getOrDefault(log, Map.of()).values()) {
      done.addAll(demand.within(replicated(log, demand.quorum)));
    }
    for (Part part : done) {
      Waiter waiter = Objects.requireNonNull(part.waiter);
      remove(waiter, log, part);
      if (waiter.open.isEmpty()) {
        succeed(waiter);
      }
    }
    Set<Waiter> partial = new LinkedHashSet<>();
    for (Demand demand : demands.getOrDefault(log, Map.of()).values()) {
      if (demand.quorum.minimum() < demand.quorum.copies()) {
        demand
            .within(acceptable(log, demand.quorum))
            .forEach(part -> partial.add(Objects.requireNonNull(part.waiter)));
      }
    }
    partial.removeIf(waiter -> waiter.isTimingMinimum && !hasOutage(waiter.quorum));
    partial.forEach(this::acceptMinimum);
  }

  /** The nodes of a role have changed, so other copies may count. */
  void replicasChanged() {
    List.copyOf(demands.keySet()).forEach(this::acknowledged);
  }

  /** A node has connected, or has given a copy. Callers wait for it again. */
  void heardFrom(PeerId node) {
    outages.heardFrom(node);
  }

  /** Whether callers don't wait for more than this quorum's minimum at present. */
  boolean hasOutage(Quorum quorum) {
    return outages.has(quorum, clock.now());
  }

  /** Ends a wait that has its minimum, unless another replica may still give a copy. Returns whether it has. */
  private boolean acceptMinimum(Waiter waiter) {
    waiter.isTimingMinimum = false;
    if (!waiter.hasMinimum()) {
      return false;
    }
    if (waiter.hasMinimumSince == TaskScheduler.NEVER) {
      waiter.hasMinimumSince = clock.now();
    }
    Set<PeerId> working = new HashSet<>();
    long activeAt = waiter.hasMinimumSince;
    for (OwnLogCopies log : waiter.open.keySet()) {
      RangeSet awaited = waiter.awaited(log);
      for (Map.Entry<PeerId, StoreCopy> one : log.copies.entrySet()) {
        StoreCopy copy = one.getValue();
        if (awaited.minus(copy.stored(log)).isEmpty()
            && awaited.intersect(copy.unconfirmedContent).isEmpty()
            && !waiter.quorum.awaitsConfirmation(copy)) {
          working.add(one.getKey());
        } else if (CopyPolicy.counts(log, waiter.quorum, one.getKey(), copy)) {
          activeAt = Math.max(activeAt, copy.grewAt);
        }
      }
    }
    long endAt = Math.min(activeAt + DOWN_MILLIS, waiter.deadline());
    if (clock.now() < endAt && !hasOutage(waiter.quorum)) {
      waiter.timeout.at(endAt);
      waiter.isTimingMinimum = true;
      return false;
    }
    outages.accepted(waiter.quorum, working, clock.now());
    finish(waiter, outcome(waiter, "", 0));
    return true;
  }

  private void remove(Waiter waiter, OwnLogCopies log, Part part) {
    waiter.open.computeIfPresent(log, (same, parts) -> {
      parts.remove(part);
      return parts.isEmpty() ? null : parts;
    });
    demands.computeIfPresent(log, (same, ofLog) -> {
      ofLog.computeIfPresent(waiter.quorum, (quorum, demand) -> {
        demand.parts.remove(part);
        return demand.parts.isEmpty() ? null : demand;
      });
      return ofLog.isEmpty() ? null : ofLog;
    });
  }

  boolean awaits(OwnLogCopies log) {
    return demands.containsKey(log);
  }

  private Set<Waiter> waitersOf(OwnLogCopies log) {
    return demands.getOrDefault(log, Map.of()).values().stream()
        .flatMap(demand -> demand.parts.stream())
        .map(part -> Objects.requireNonNull(part.waiter))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Messages of a log were evicted without a copy. */
  void lost(OwnLogCopies log) {
    waitersOf(log).forEach(this::shortenIfLost);
  }

  private void shortenIfLost(Waiter waiter) {
    if (waiter.isFlush()
        && !waiter.open.isEmpty()
        && waiter.open.keySet().stream().anyMatch(log -> !lost(waiter, log).isEmpty())) {
      waiter.timeout.after(LOST_MILLIS);
    }
  }

  private static RangeSet lost(Waiter waiter, OwnLogCopies log) {
    return waiter.lacking(log).intersect(log.lost).intersect(CopyPolicy.uncopied(log));
  }

  private void timeOut(Waiter waiter) {
    if (acceptMinimum(waiter)) {
      return;
    }
    long left = waiter.deadline() - clock.now();
    if (left > 0
        && waiter.open.keySet().stream().allMatch(log -> lost(waiter, log).isEmpty())) {
      waiter.timeout.after(left);
      return;
    }
    Map<OwnLogCopies, RangeSet> hopeless = new LinkedHashMap<>();
    for (OwnLogCopies log : waiter.isFlush() ? waiter.open.keySet() : Set.<OwnLogCopies>of()) {
      RangeSet some = left > 0 ? lost(waiter, log) : hopeless(waiter, log);
      if (!some.isEmpty()) {
        hopeless.put(log, some);
      }
    }
    if (hopeless.isEmpty()) {
      fail(
          waiter,
          "timed out after " + waiter.command.timeoutMillis() + " ms ("
              + diagnosis.apply(waiter.quorum, waiter.open.keySet()) + "); "
              + (awaitsOnlyConfirmation(waiter)
                  ? "each message was acknowledged earlier, but the replicas have not confirmed that they still have it"
                  : "replication continues"),
          0);
    } else {
      boolean lacksContent = hopeless.entrySet().stream()
          .anyMatch(one ->
              !ledger.withoutContent(one.getKey()).intersect(one.getValue()).isEmpty());
      abandon(
          hopeless,
          "were evicted here, revoked, or declined by the replicas"
              + (lacksContent ? ", or no running JVM of the node has their content" : ""),
          waiter.command.acceptsLoss());
    }
  }

  private static boolean awaitsOnlyConfirmation(Waiter waiter) {
    return waiter.open.keySet().stream()
        .allMatch(log -> waiter
            .awaited(log)
            .minus(CopyPolicy.satisfied(log, waiter.quorum, waiter.quorum.minimum(), true))
            .isEmpty());
  }

  /** What this node no longer has, or too many of the replicas will not take. */
  private RangeSet hopeless(Waiter waiter, OwnLogCopies log) {
    Quorum quorum = waiter.quorum;
    List<RangeSet> declined = log.copies.entrySet().stream()
        .filter(one -> CopyPolicy.counts(log, quorum, one.getKey(), one.getValue()))
        .map(one -> one.getValue().declined.minus(CopyPolicy.acknowledged(log, one.getValue())))
        .toList();
    int replicas =
        quorum.replicas().isNone() ? declined.size() : quorum.replicas().nodes().size();
    RangeSet lacking =
        waiter.awaited(log).minus(CopyPolicy.satisfied(log, quorum, quorum.minimum(), true));
    RangeSet hopeless = lacking
        .minus(ledger.held(log).minus(ledger.withoutContent(log)))
        .minus(CopyPolicy.inTransit(log, isReachable));
    hopeless.addAll(lacking.intersect(log.undeliverable));
    if (replicas >= quorum.minimum()) {
      hopeless.addAll(
          lacking.intersect(CopyPolicy.inAtLeast(replicas - quorum.minimum() + 1, declined)));
    }
    return hopeless;
  }

  /** Fails all who wait for these messages. Once the loss is accepted, flushes leave them out. */
  void abandon(Map<OwnLogCopies, RangeSet> messages, String why, boolean isAccepted) {
    Map<Waiter, Long> affected = new LinkedHashMap<>();
    messages.forEach((log, numbers) -> waitersOf(log)
        .forEach(waiter ->
            affected.merge(waiter, waiter.lacking(log).intersect(numbers).count(), Long::sum)));
    String cause = messages.entrySet().stream()
        .limit(3)
        .map(one -> one.getKey().describe(one.getValue()))
        .collect(Collectors.joining("; ", "messages ", messages.size() > 3 ? " and others " : " "));
    affected.forEach((waiter, count) -> {
      if (count > 0) {
        String advice = isAccepted || !waiter.isFlush()
            ? ""
            : ". Later flushes fail too, until one accepts the loss with acceptLoss or --accept-loss";
        fail(waiter, cause + why + advice, count);
      }
    });
    messages.forEach(isAccepted ? ledger::abandon : (log, some) -> log.reported.addAll(some));
  }

  /** Fails all. */
  void close() {
    List.copyOf(demands.keySet())
        .forEach(log -> waitersOf(log).forEach(one -> fail(one, "the node has closed", 0)));
  }

  private void succeed(Waiter waiter) {
    finish(waiter, new CopyResult("", waiter.quorum.copies(), 0, 0, List.of()));
  }

  private void fail(Waiter waiter, String problem, long abandoned) {
    finish(waiter, outcome(waiter, problem, abandoned));
  }

  /** That of a wait which lacks copies. */
  private static CopyResult outcome(Waiter waiter, String problem, long abandoned) {
    int copies = waiter.quorum.copies() - 1;
    long missing = 0;
    List<LogRange> acknowledged = new ArrayList<>();
    for (OwnLogCopies log : waiter.open.keySet()) {
      RangeSet lacking = waiter.lacking(log);
      List<RangeSet> fsynced = CopyPolicy.copies(log, waiter.quorum, false);
      missing += lacking.minus(acceptable(log, waiter.quorum)).count();
      while (copies > 0 && !lacking.minus(CopyPolicy.inAtLeast(copies, fsynced)).isEmpty()) {
        copies--;
      }
      LogRange asked = waiter.command.messages();
      if (asked != null) {
        fsynced.forEach(one -> one.intersect(MessageRanges.toSet(List.of(asked)))
            .all()
            .forEach((from, to) -> acknowledged.add(new LogRange(log.id, from, to))));
      }
    }
    return new CopyResult(problem, copies, missing, abandoned, acknowledged);
  }

  private void finish(Waiter waiter, CopyResult result) {
    new LinkedHashMap<>(waiter.open)
        .forEach((log, parts) -> List.copyOf(parts).forEach(part -> remove(waiter, log, part)));
    waiter.timeout.cancel();
    flushes.remove(waiter);
    waiter.result.accept(result);
  }
}
