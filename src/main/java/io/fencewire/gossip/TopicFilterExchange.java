package io.fencewire.gossip;

import io.fencewire.bus.message.Holding;
import io.fencewire.peer.RoleInstance;
import io.fencewire.protocol.wire.TopicFilter;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges topic filters with the links: sends ours if this is an edge node, and announces to an
 * edge peer the logs that it has begun to want. Both are paced, because both grow with the topics.
 */
final class TopicFilterExchange {
  private static final long PAUSE_NANOS = 10_000_000L;
  private static final long NANOS_PER_TOPIC = 200_000L;
  private static final long NANOS_PER_LOG = 10_000L;

  /** A filter may be this late: an outage of the default {@code server.silence}, and a resend. */
  private static final long LATE_NANOS = 90_000_000_000L;

  private final WantedTopics wanted;
  private final Collection<GossipLink> links;
  private final LogRegistry logs;

  /** For each link whose filter has changed, its filters since the last announcement. */
  private final Map<GossipLink, List<TopicFilter>> unannounced = new LinkedHashMap<>();

  // The links that have sent a filter. Of those that have since changed it, the one before.
  private final Set<GossipLink> filtered = new HashSet<>();
  private final Map<GossipLink, TopicFilter> beforeChange = new HashMap<>();

  private long sendAt;
  private long announceAt;

  TopicFilterExchange(
      WantedTopics wanted, Collection<GossipLink> links, LogRegistry logs, long now) {
    this.wanted = wanted;
    this.links = links;
    this.logs = logs;
    this.sendAt = now;
    this.announceAt = now;
  }

  /** Sends our filter, if this is an edge node. */
  void send(GossipLink link) {
    if (wanted.isEdge() && link.takesFilters()) {
      link.hand(link.isOurs() ? wanted.own() : wanted.ofNode());
    }
  }

  /** Repairs a lost filter, in either direction, from a server's snapshot. */
  void reconcile(GossipLink link, Holding holding) {
    TopicFilter theirs = holding.peerTopics();
    if (theirs != null) {
      received(link, theirs);
    }
    TopicFilter sent = Objects.requireNonNullElse(holding.ownTopics(), TopicFilter.ALL);
    if (link.isLive() && link.takesFilters() && !sent.equals(wanted.ofNode())) {
      link.hand(wanted.ofNode());
    }
  }

  /** The other end of a link wants these topics. */
  void received(GossipLink link, TopicFilter filter) {
    RoleInstance instance = link.instance();
    TopicFilter before = Objects.requireNonNullElse(link.filter(), TopicFilter.ALL);
    boolean isFirst = filtered.add(link);
    if (instance != null) {
      wanted.setSibling(instance, filter);
    } else if (link.filter() == null || !filter.equals(before)) {
      link.setFilter(filter);
      if (!isFirst) {
        beforeChange.putIfAbsent(link, before);
      }
      unannounced.merge(
          link,
          List.of(before),
          (earlier, next) -> earlier.size() < 4
              ? Stream.concat(earlier.stream(), next.stream()).toList()
              : List.of(TopicFilter.NONE));
    }
  }

  void left(GossipLink link) {
    unannounced.remove(link);
    beforeChange.remove(link);
    filtered.remove(link);
    RoleInstance instance = link.instance();
    if (instance != null) {
      wanted.setSibling(instance, null);
    }
  }

  void turn(long now) {
    if (wanted.hasChanged() && now - sendAt >= 0) {
      wanted.markSent();
      links.forEach(this::send);
      sendAt = now + PAUSE_NANOS + NANOS_PER_TOPIC * wanted.ofNode().topics().size();
    }
    if (!unannounced.isEmpty() && now - announceAt >= 0) {
      announceAt = now + PAUSE_NANOS + NANOS_PER_LOG * logs.size() * unannounced.size() / 8;
      unannounced.forEach((link, earlier) -> announceNew(link, earlier, now));
      unannounced.clear();
      beforeChange.clear();
    }
  }

  /**
   * The history of a topic that is added later is left to replication. Gossip would send all of it,
   * and ahead of the live messages.
   */
  private void announceNew(GossipLink link, List<TopicFilter> earlier, long now) {
    List<LogState> added = logs.held()
        .filter(log -> link.wants(log.topic()))
        .filter(log -> !earlier.stream().allMatch(one -> one.matches(log.topic())))
        .toList();
    TopicFilter before = beforeChange.getOrDefault(link, TopicFilter.ALL);
    added.stream()
        .filter(log -> !before.matches(log.topic()))
        .forEach(log -> link.hideBefore(log, now - LATE_NANOS));
    link.announce(added.stream(), now);
  }

  /** When {@link #turn} has something to do; null if it has not. */
  @Nullable
  Long deadline() {
    if (wanted.hasChanged() && (unannounced.isEmpty() || sendAt - announceAt < 0)) {
      return sendAt;
    }
    return unannounced.isEmpty() ? null : Long.valueOf(announceAt);
  }
}
