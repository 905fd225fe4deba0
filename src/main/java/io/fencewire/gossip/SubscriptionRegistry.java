package io.fencewire.gossip;

import io.fencewire.bus.message.GossipCommand.Subscribe;
import io.fencewire.bus.message.GossipCommand.Took;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.engine.ReplicationEngine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The live subscribers of this node. Each gets the logs of its topic. An author's log after a
 * restart is delivered only when nothing more will arrive of the previous one.
 */
final class SubscriptionRegistry {
  /** The poll interval while a log waits for an earlier one, or at a hole. */
  private static final long POLL_NANOS = 100_000_000L;

  private final LogRegistry logs;
  private final BatchCache cache;
  private final RepairScheduler repair;
  private final JoinBacklogDetector joinTracker;
  private final TopicUsageTracker usage;
  private final GossipPort port;
  private final ReplicationEngine replication;
  private final Map<Long, LiveSubscription> all = new LinkedHashMap<>();
  private final Map<String, List<LiveSubscription>> byTopic = new HashMap<>();
  private final Map<LiveSubscription, TopicSelector> patterns = new LinkedHashMap<>();
  private final Set<LiveSubscription> unflushed = new LinkedHashSet<>();
  private final Set<LiveSubscription> waiting = new LinkedHashSet<>();
  private @Nullable Long pollAt;

  SubscriptionRegistry(
      LogRegistry logs,
      BatchCache cache,
      RepairScheduler repair,
      JoinBacklogDetector joinTracker,
      TopicUsageTracker usage,
      GossipPort port,
      ReplicationEngine replication) {
    this.replication = replication;
    this.logs = logs;
    this.cache = cache;
    this.repair = repair;
    this.joinTracker = joinTracker;
    this.usage = usage;
    this.port = port;
  }

  /** Adds or renews a subscription. */
  void subscribe(Subscribe asked, long now) {
    LiveSubscription known = all.get(asked.id());
    if (known != null && known.asked().attempt() >= asked.attempt()) {
      return; // this command is stale, or a duplicate
    }
    unsubscribe(asked.id());
    use(asked, now);
    LiveSubscription one = new LiveSubscription(
        asked,
        cache,
        logs.select(asked.topic()),
        port,
        joinTracker,
        replication,
        this::stored,
        unflushed::add,
        now);
    all.put(asked.id(), one);
    if (TopicSelector.isPattern(asked.topic())) {
      patterns.put(one, TopicSelector.of(asked.topic()));
    }
    byTopic.computeIfAbsent(asked.topic(), none -> new ArrayList<>()).add(one);
    readAll(one, now);
  }

  private void use(Subscribe asked, long now) {
    if (asked.reservesQuota()) {
      usage.use(asked.topic(), now);
    }
  }

  void unsubscribe(long id) {
    LiveSubscription gone = all.remove(id);
    if (gone != null) {
      gone.markOvertaken();
      gone.disk().close();
      patterns.remove(gone);
      unflushed.remove(gone);
      waiting.remove(gone);
      byTopic.computeIfPresent(
          gone.topic(), (topic, some) -> some.remove(gone) && some.isEmpty() ? null : some);
    }
  }

  /** More of a log can be read from disk. */
  void stored(LogId id) {
    LogState log = logs.get(id);
    if (log != null) {
      cache.advanced(log);
    }
  }

  /** A batch is new in the store. */
  void added(Batch batch, long now) {
    for (LiveSubscription one : of(batch.topic())) {
      one.expect(batch.log(), new LogState.Arrival(batch, now));
    }
  }

  /** Whether a subscriber has yet to get this batch. */
  boolean awaits(Batch batch, long now) {
    return of(batch.topic()).stream().anyMatch(one -> one.awaits(batch, now));
  }

  /** See {@link LiveStateView#reportUplinkDenials}. */
  void reportUplinkDenials(
      Function<TopicSelector, @Nullable String> causeOf, long graceNanos, long now) {
    for (LiveSubscription one : List.copyOf(all.values())) {
      one.setUplinkDenial(causeOf.apply(TopicSelector.of(one.topic())), graceNanos, now);
    }
  }

  void markOvertaken(String topic) {
    of(topic).forEach(LiveSubscription::markOvertaken);
  }

  boolean has(String topic) {
    return !of(topic).isEmpty();
  }

  /** The subscribers of a topic, by its name or by a pattern. */
  private List<LiveSubscription> of(String topic) {
    List<LiveSubscription> byName = byTopic.getOrDefault(topic, List.of());
    if (patterns.isEmpty()) {
      return byName;
    }
    List<LiveSubscription> found = new ArrayList<>(byName);
    patterns.forEach((one, pattern) -> {
      if (pattern.matches(topic)) {
        found.add(one);
      }
    });
    return found;
  }

  /** What was read ahead of a purged topic is not delivered. */
  void forget(String topic) {
    of(topic).forEach(one -> one.disk().clear());
  }

  /** What was read ahead may be void. */
  void dropReadAhead() {
    all.values().forEach(one -> one.disk().clear());
  }

  /** Removes the subscribers of all JVMs but these. */
  void unsubscribeAllBut(Collection<String> jvms) {
    List.copyOf(all.values()).stream()
        .filter(one -> !jvms.contains(one.asked().jvm()))
        .forEach(one -> unsubscribe(one.asked().id()));
  }

  /** Grants credit for what a subscriber has consumed; false if there is no such subscriber. */
  boolean taken(Took took, long now) {
    LiveSubscription one = all.get(took.id());
    if (one == null || one.asked().attempt() != took.attempt()) {
      return false;
    }
    boolean waited = !one.hasCredit();
    one.taken(took.bytes());
    if (waited) {
      readAll(one, now);
    }
    return true;
  }

  private void readAll(LiveSubscription one, long now) {
    for (LogState log : logs.select(one.topic())) {
      if (isDue(one, log, now)) {
        read(one, log, now);
      }
    }
  }

  private void read(LiveSubscription one, LogState log, long now) {
    if (!one.hasBegun(log)) {
      one.begin(log, logs.before(log));
      one.expectStart(log, logs);
    }
    one.read(log);
    if (one.isAtHole(log)) {
      if (!repair.isPending(log.id(), one.neededFrom(log.id()))) {
        one.awaitHole(log, now);
      }
      poll(one, now);
    }
  }

  private void poll(LiveSubscription one, long now) {
    waiting.add(one);
    pollAt = pollAt == null ? Long.valueOf(now + POLL_NANOS) : pollAt;
  }

  /** Ends the turn: delivers what is new in these logs. */
  void turn(List<LogState> advanced, long now) {
    for (LogState log : advanced) {
      for (LiveSubscription one : of(log.topic())) {
        use(one.asked(), now);
        readOn(one, log, now);
      }
    }
    if (pollAt != null && now - pollAt >= 0) {
      pollAt = null;
      List<LiveSubscription> due = List.copyOf(waiting);
      waiting.clear();
      due.forEach(one -> readAll(one, now));
    }
    unflushed.forEach(LiveSubscription::flush);
    unflushed.clear();
  }

  /** Reads a log, but first what is left of those before it, and at its end those after it. */
  private void readOn(LiveSubscription one, LogState log, long now) {
    LogState next = log;
    LogState before = logs.before(next);
    while (before != null && !one.hasBegun(next) && !one.isFresh(next) && !one.isAtEnd(before)) {
      next = before;
      before = logs.before(next);
    }
    while (next != null && isDue(one, next, now)) {
      read(one, next, now);
      next = one.isAtEnd(next) ? logs.after(next) : null;
    }
  }

  /** Whether nothing more will arrive of the author's earlier logs. */
  private boolean isDue(LiveSubscription one, LogState log, long now) {
    if (one.hasBegun(log)) {
      return true;
    }
    LogState before = one.isFresh(log) ? null : logs.before(log);
    if (before != null && repair.isAwaited(before, log, now)) {
      poll(one, now);
      return false;
    }
    return before == null || one.isAtEnd(before);
  }

  /** The first batch of a log that a subscriber may need; 1 if the topic has none. */
  long neededFrom(LogId id) {
    LogState log = logs.get(id);
    if (log != null) {
      return neededFrom(id, of(log.topic()));
    }
    // Its topic is unknown, but only subscribers of that topic have an offset in it.
    return !patterns.isEmpty()
        ? all.values().stream()
            .mapToLong(one -> one.neededFrom(id))
            .filter(batch -> batch > 1)
            .min()
            .orElse(1)
        : byTopic.values().stream()
            .mapToLong(some -> neededFrom(id, some))
            .max()
            .orElse(1);
  }

  private static long neededFrom(LogId log, List<LiveSubscription> subscribers) {
    return subscribers.stream().mapToLong(one -> one.neededFrom(log)).min().orElse(1);
  }

  /** When the next poll is due; null if no log waits. */
  @Nullable
  Long deadline() {
    return pollAt;
  }

  int size() {
    return all.size();
  }
}
