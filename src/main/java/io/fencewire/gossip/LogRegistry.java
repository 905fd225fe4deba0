package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.LogRunNumber;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicSelector;
import io.fencewire.storage.journal.LogInventory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logs that are known here. The cache bounds those with cached batches. The others are idle,
 * and have a limit of their own: beyond it, the longest idle log of the peer that introduced the
 * most is evicted.
 */
final class LogRegistry {
  /** How many idle logs there may be. */
  static final int IDLE_MAX = 65_536;

  /** The same for the logs that this instance writes, besides those with a subscriber. */
  static final int OWN_IDLE_MAX = 4_096;

  /** How many of an author's logs {@link #earlierStart} searches. */
  private static final int EARLIER_MAX = 64;

  /** By author, and then in the order in which the author wrote them. */
  private static final Comparator<LogState> ORDER = Comparator.<LogState, PeerId>comparing(
          log -> log.id().author())
      .thenComparing((one, other) ->
          LogRunNumber.compare(one.id(), one.firstTime(), other.id(), other.firstTime()));

  private final Map<LogId, LogState> all = new HashMap<>();
  private final NavigableMap<String, NavigableSet<LogState>> byTopic = new TreeMap<>();
  private final IdleLogQueue idle = new IdleLogQueue(IdleLogQueue.LARGEST_FIRST);
  private final Set<LogState> ownIdle = new LinkedHashSet<>();
  private final AnnouncementSchedule repeats = new AnnouncementSchedule();
  private final List<LogState> emptied = new ArrayList<>();

  // When the last of each author's evicted logs was active.
  private final Map<PeerId, Long> forgotten = new BoundedMap<>(IDLE_MAX);

  @Nullable
  LogState get(LogId id) {
    return all.get(id);
  }

  Collection<LogState> all() {
    return all.values();
  }

  /** The logs with cached batches. */
  Stream<LogState> held() {
    return all.values().stream().filter(LogState::isHeld);
  }

  /** The logs with cached batches that are to be announced again now. */
  List<LogState> takeDueForRepeat(long now) {
    return repeats.takeDue(now);
  }

  /** Those that a link wants. The logs of other topics are not visited. */
  Stream<LogState> heldFor(GossipLink link) {
    TopicFilter filter = link.filter();
    return (filter == null ? byTopic.keySet().stream() : filter.select(byTopic.navigableKeySet()))
        .filter(link::wants)
        .flatMap(topic -> of(topic).stream())
        .filter(LogState::isHeld);
  }

  /** Those of one topic, in the order in which each author has written them. */
  NavigableSet<LogState> of(String topic) {
    return byTopic.getOrDefault(topic, Collections.emptyNavigableSet());
  }

  /** Those of a topic, or of all topics of a pattern. */
  Collection<LogState> select(String name) {
    if (!TopicSelector.isPattern(name)) {
      return of(name);
    }
    return byTopic.keySet().stream()
        .filter(TopicSelector.of(name)::matches)
        .flatMap(topic -> of(topic).stream())
        .toList();
  }

  /** The author's previous log on the same topic; null if none is known. */
  @Nullable
  LogState before(LogState log) {
    return sameAuthor(log, of(log.topic()).lower(log));
  }

  /** The author's next log on the same topic; null if none is known. */
  @Nullable
  LogState after(LogState log) {
    return sameAuthor(log, of(log.topic()).higher(log));
  }

  /** The first batch of the nearest log, on any topic, that this run of the author began earlier. */
  LogState.@Nullable Arrival earlierStart(LogId log) {
    for (int back = 1; back <= EARLIER_MAX; back++) {
      LogState other = all.get(new LogId(log.author(), log.run() - back));
      LogState.Arrival lowest = other == null ? null : other.lowest();
      if (lowest != null && lowest.batch() == 1) {
        return lowest;
      }
    }
    return null;
  }

  private static @Nullable LogState sameAuthor(LogState log, @Nullable LogState other) {
    return other != null && other.id().author().equals(log.id().author()) ? other : null;
  }

  int size() {
    return all.size();
  }

  /**
   * Whether this batch's log may have been evicted, so that it would be delivered twice. Its age
   * decides, because the clocks of authors may be wrong.
   */
  boolean mayHaveForgotten(Batch batch, long now) {
    Long last = forgotten.get(batch.log().author());
    return last != null && now - batch.age() * 1_000_000 - last <= 0;
  }

  /** Adds the new log of a peer's batch. It is idle until a batch is accepted. */
  LogState add(Batch batch, PeerId introducer, long now) {
    LogState log = add(new LogState(batch, introducer, now));
    becomesIdle(log);
    return log;
  }

  /** Replication has stored a batch. Logs that only it has brought share this node's quota. */
  void fetched(Batch batch, PeerId self, long now) {
    LogState known = all.get(batch.log());
    LogState log = known != null ? known : add(batch, self, now);
    log.arrived(batch, now);
    log.uncached(batch, now);
  }

  /** A log that this node has known before it started. */
  void restore(LogId id, LogInventory.Part known, long now) {
    becomesIdle(add(new LogState(id, known, now)));
  }

  /** The log of a batch that we have written. */
  LogState ours(Batch batch, long now) {
    LogState known = all.get(batch.log());
    return known != null ? known : add(new LogState(batch, null, now));
  }

  private LogState add(LogState log) {
    all.put(log.id(), log);
    byTopic.computeIfAbsent(log.topic(), none -> new TreeSet<>(ORDER)).add(log);
    return log;
  }

  /** The cache holds no batch of it any more. */
  void emptied(LogState log) {
    emptied.add(log);
  }

  /** The cache has got a batch of this log, and may have evicted batches of others for it. */
  void accepted(LogState log, Predicate<String> isSubscribed) {
    becomesActive(log);
    repeats.accepted(log);
    emptied.stream().filter(other -> !other.isHeld()).forEach(this::becomesIdle);
    // Two for each new one, so that the queue moves past those that stay.
    for (int left = 2 * emptied.size(); left > 0 && ownIdle.size() > OWN_IDLE_MAX; left--) {
      LogState oldest = ownIdle.iterator().next();
      ownIdle.remove(oldest);
      // A slow subscriber is still owed its end, or a gap. But a pattern has any number of topics.
      if (ownIdle.size() < IDLE_MAX && isSubscribed.test(oldest.topic())) {
        ownIdle.add(oldest);
      } else {
        forget(oldest);
      }
    }
    emptied.clear();
  }

  private void becomesIdle(LogState log) {
    PeerId introducer = log.introducer();
    if (introducer == null) {
      ownIdle.add(log);
      return;
    }
    idle.add(introducer, log.id());
    if (idle.size() > IDLE_MAX) {
      forget(Objects.requireNonNull(all.get(idle.first())));
    }
  }

  private void forget(LogState log) {
    all.remove(log.id());
    repeats.remove(log);
    byTopic.computeIfPresent(
        log.topic(), (topic, logs) -> logs.remove(log) && logs.isEmpty() ? null : logs);
    becomesActive(log);
    forgotten.merge(
        log.id().author(), log.activeAt(), (one, other) -> one - other > 0 ? one : other);
  }

  private void becomesActive(LogState log) {
    PeerId introducer = log.introducer();
    if (introducer != null) {
      idle.remove(introducer, log.id());
    } else {
      ownIdle.remove(log);
    }
  }
}
