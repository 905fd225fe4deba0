package io.fencewire.gossip;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.TopicFilterIndex;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The live links, and which of them take part in a turn. A link to an edge node does so only after an
 * event, a batch or a deadline that concerns it. So a turn costs a hub the same with any fleet.
 */
final class LinkScheduler {
  private static final Comparator<GossipLink> OLDEST_FIRST =
      Comparator.comparingLong(GossipLink::number);

  private final Set<GossipLink> all = new LinkedHashSet<>();
  private final Set<GossipLink> unfiltered = new LinkedHashSet<>();
  private final TopicFilterIndex<GossipLink> edges = new TopicFilterIndex<>();
  private final Set<GossipLink> edgesWithLookups = new LinkedHashSet<>();
  private final Map<LogId, Set<GossipLink>> byLog = new HashMap<>();
  private final Set<GossipLink> awake = new LinkedHashSet<>();
  private final Map<GossipLink, Timer> timerOf = new HashMap<>();
  private final TreeSet<Timer> timers = new TreeSet<>((one, other) ->
      Long.signum(one.at == other.at ? one.number - other.number : one.at - other.at));
  private long timerCount;
  private long linkCount;

  private record Timer(long at, long number, GossipLink link) {}

  /** All live links, the oldest first. */
  Set<GossipLink> all() {
    return all;
  }

  /** Those that are sent every topic. */
  Set<GossipLink> unfiltered() {
    return unfiltered;
  }

  /** Those that have a state for this log, the oldest first. No other link can offer it. */
  Set<GossipLink> knowing(LogId log) {
    return byLog.getOrDefault(log, Set.of());
  }

  /** A live link has got a state for this log. */
  void addLog(GossipLink link, LogId log) {
    byLog.computeIfAbsent(log, none -> new TreeSet<>(OLDEST_FIRST)).add(link);
  }

  /** It has dropped that state. */
  void removeLog(GossipLink link, LogId log) {
    byLog.computeIfPresent(
        log, (same, links) -> links.remove(link) && links.isEmpty() ? null : links);
  }

  /** The number of a link that becomes live. */
  long nextNumber() {
    return ++linkCount;
  }

  /** Those that are sent this topic. */
  Stream<GossipLink> wanting(String topic) {
    return Stream.concat(unfiltered.stream(), edgesWanting(topic).stream());
  }

  private Set<GossipLink> edgesWanting(String topic) {
    return TopicMessage.isInternal(topic) ? edgesWithLookups : edges.matching(topic);
  }

  /** A link has become live, has a new filter, or has entered or left the reserve. */
  void put(GossipLink link) {
    TopicFilter filter = link.filter();
    all.add(link);
    link.sender().setFiltered(filter != null);
    edgesWithLookups.remove(link);
    if (filter == null) {
      edges.remove(link);
      awake.remove(link);
      setTimer(link, null);
      unfiltered.add(link);
      return;
    }
    unfiltered.remove(link);
    edges.put(link, filter);
    if (link.wants(TopicMessage.OF_NODES)) {
      edgesWithLookups.add(link);
    }
    wake(link);
  }

  /** Returns whether the link was live. */
  boolean remove(GossipLink link) {
    unfiltered.remove(link);
    edges.remove(link);
    edgesWithLookups.remove(link);
    awake.remove(link);
    setTimer(link, null);
    return all.remove(link);
  }

  /** The link may have work. */
  void wake(GossipLink link) {
    if (link.filter() != null && link.isLive()) {
      awake.add(link);
    }
  }

  /** The cache has a new batch. */
  void accepted(CachedBatch entry) {
    for (GossipLink link : edgesWanting(entry.log().topic())) {
      link.sender().include(entry.position());
      awake.add(link);
    }
  }

  void turn(long now) {
    unfiltered.forEach(link -> link.turn(now));
    while (!timers.isEmpty() && now - timers.first().at >= 0) {
      GossipLink due = timers.first().link;
      setTimer(due, null);
      wake(due);
    }
    for (Iterator<GossipLink> each = awake.iterator(); each.hasNext(); ) {
      GossipLink link = each.next();
      link.turn(now);
      setTimer(link, link.deadline());
      if (link.sender().isIdle()) {
        each.remove();
      }
    }
  }

  private void setTimer(GossipLink link, @Nullable Long at) {
    Timer old = timerOf.remove(link);
    if (old != null) {
      timers.remove(old);
    }
    if (at != null) {
      Timer next = new Timer(at, ++timerCount, link);
      timerOf.put(link, next);
      timers.add(next);
    }
  }

  /** When {@link #turn} is due next; null if nothing is scheduled. */
  @Nullable
  Long deadline() {
    Long next = timers.isEmpty() ? null : Long.valueOf(timers.first().at);
    for (GossipLink link : unfiltered) {
      Long at = link.deadline();
      next = next == null || (at != null && at - next < 0) ? at : next;
    }
    return next;
  }
}
