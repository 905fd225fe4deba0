package io.fencewire.gossip;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.WantBatchesMessage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Fetches missing batches: requests them from one link after the other that has announced them, and
 * gives up what none has any more. The oldest come first, in parts. If all subscribers are past the
 * oldest, as after a restart of their node, what they need comes before that backlog.
 */
final class RepairScheduler {
  /** Batches of one log per request: at a high RTT this limits the throughput. */
  static final int ASKED_MAX = LogState.WINDOW / 2;

  /** The smallest request for a backlog: peers limit the rate of requests. */
  private static final int BACKLOG_MIN = 16;

  /** The batches that all repairs request at a time, so that a fleet's backlog does not arrive at once. Each gets a few. */
  private static final int ASKED_TOTAL_MAX = 64 * ASKED_MAX;

  private static final int SHARE_MIN = 4;

  /** Logs with something missing; further ones have to be announced again. */
  static final int LOGS_MAX = 16_384;

  /** How many of them may be logs without a correctly signed batch: they may be fake. */
  static final int NAMED_MAX = 4_096;

  /** How long to wait for a batch that should be pushed. */
  static final long PUSH_TIMEOUT_NANOS = 150_000_000L;

  /** The timeout of a silent link, besides its RTT; then the next one is asked. */
  static final long ANSWER_NANOS = 500_000_000L;

  /** An overloaded node reads its sockets late, so it adds this to the timeout of an answer. */
  private static final long UNREAD_NANOS = 2_000_000_000L;

  /** Missing batches are lost when no link has sent any for this long. */
  static final long LOST_NANOS = 5_000_000_000L;

  /** The same while a link says that it has it: it may be slow. */
  static final long SLOW_NANOS = 30_000_000_000L;

  /** The same while a slow link answers our other requests. A second request would double it. */
  static final long QUEUED_NANOS = 120_000_000_000L;

  /** Above this RTT, the answer to a request may still be queued behind the peer's other data. */
  private static final long NEAR_NANOS = 10_000_000L;

  /** How long a new link's backlog may pause. A request can't be cancelled, so a second one doubles it. */
  private static final long BACKLOG_NANOS = 10_000_000_000L;

  /**
   * After such a pause the same link is asked once more: the request or its answer may have been shed.
   * It does not repeat what is queued or in flight.
   */
  private static final long BACKLOG_RETRY_NANOS = 1_000_000_000L;

  private final Missing missing;
  private final LinkScheduler links;
  private final GossipCounters counters;
  private final Map<LogId, Search> searches = new LinkedHashMap<>();
  private final TreeSet<Search> due = new TreeSet<>(Search::compareTime);
  private final Map<GossipLink, Integer> begun = new HashMap<>();
  private long begunCount;

  RepairScheduler(Missing missing, LinkScheduler links, GossipCounters counters) {
    this.missing = missing;
    this.links = links;
    this.counters = counters;
  }

  /** The scheduler's view of the rest of gossip. */
  interface Missing {
    /**
     * The first batches from one number up to another that are neither here nor given up, or null.
     */
    @Nullable
    LogRange of(LogId log, long from, long to);

    /** Whether a batch of this log, from this one on, is being validated. */
    boolean isValidating(LogId log, long from);

    /** The batch to fetch first, if subscribers are past some that are missing; else 1. */
    default long offset(LogId log) {
      return 1;
    }

    /** The highest number that is sure to exist. */
    long seen(LogId log);

    /** Makes this link the log's source if it has none; returns whether to tell the link. */
    boolean follow(LogId log, GossipLink link, long now);

    /** Whether the log's source seems to be in the middle of pushing its next batch. */
    default boolean isBeingPushed(LogId log, long now) {
      return false;
    }

    /** How many more batches of this log the budget for unverified ones would take from this link. */
    default long room(LogId log, GossipLink link) {
      return Long.MAX_VALUE;
    }

    /** How long to wait for batches that no link has: one that has them may connect. */
    default long lossTimeout(LogId log) {
      return LOST_NANOS;
    }

    /** Gives up the missing batches; returns their number. */
    long giveUp(LogId log);
  }

  /** The repair of one log. */
  private static final class Search {
    private final LogId log;
    private final long number;
    private final GossipLink begunBy;
    private final long begunAt;
    private final Set<GossipLink> tried = new HashSet<>();
    private @Nullable GossipLink asked;
    private long askedFrom;
    private long askedTo;
    private long askedAt;
    private boolean isBacklog;
    private boolean isRetried;
    // The links whose batches have found no room. Those are unverified, so they say nothing of
    // other links.
    private final Set<GossipLink> shed = new HashSet<>();
    private long cameAt;
    private long resumedAt = 1;
    private long progressAt;
    private long dueAt;

    private Search(LogId log, long number, GossipLink by, long now, long dueAt) {
      this.log = log;
      this.number = number;
      this.begunBy = by;
      this.begunAt = now;
      this.progressAt = now;
      this.cameAt = now;
      this.dueAt = dueAt;
    }

    private static int compareTime(Search one, Search other) {
      int order = Long.signum(one.dueAt - other.dueAt);
      return order != 0 ? order : Long.compare(one.number, other.number);
    }
  }

  /**
   * This link suggests that batches of this log are missing; they may still be pushed within the
   * timeout. Each link has a quota of logs that may be fake.
   */
  void suspect(GossipLink link, LogId log, long timeout, long now) {
    Search known = searches.get(log);
    if (known != null) {
      if (known.asked == null && now + timeout - known.dueAt < 0) {
        schedule(known, now + timeout);
      }
    } else if (missing.seen(log) > 0
        ? searches.size() < LOGS_MAX
        : searches.size() < NAMED_MAX / 2
            || begun.getOrDefault(link, 0) < NAMED_MAX / Math.max(1, links.all().size())) {
      begun.merge(link, 1, Integer::sum);
      Search search = new Search(log, ++begunCount, link, now, now + timeout);
      search.isBacklog = timeout == 0 && !link.isOurs() && now - link.liveAt() < BACKLOG_NANOS;
      searches.put(log, search);
      due.add(search);
    }
  }

  private void schedule(Search search, long time) {
    due.remove(search);
    search.dueAt = time;
    due.add(search);
  }

  private void end(Search search) {
    searches.remove(search.log);
    due.remove(search);
    begun.computeIfPresent(search.begunBy, (link, count) -> count == 1 ? null : count - 1);
  }

  /** A batch of this log has arrived; returns whether it was requested from this link. */
  boolean came(GossipLink link, LogId log, long number, long now) {
    Search search = searches.get(log);
    if (search == null || search.asked == null || number > search.askedTo) {
      return false;
    }
    boolean answers = search.asked == link;
    boolean all = number == search.askedTo;
    if (answers) {
      link.repaired(now);
      search.isRetried = false;
    }
    search.progressAt = now;
    search.cameAt = now;
    search.tried.remove(link); // a link that was asked in vain is not asked again before the others
    search.asked = all ? null : search.asked;
    schedule(search, all ? now : now + ANSWER_NANOS);
    return answers;
  }

  /** A batch from this link was dropped, because too many wait for their signature check. It is requested when there is room. */
  void shed(GossipLink link, LogId log, long number, long now) {
    suspect(link, log, PUSH_TIMEOUT_NANOS, now);
    Search search = searches.get(log);
    if (search != null) {
      waitForRoom(search, link, now);
      search.tried.remove(link);
      if (search.asked == link && number <= search.askedTo) { // else the answer is still to come
        search.asked = null;
        schedule(search, now + PUSH_TIMEOUT_NANOS);
      }
    }
  }

  /** This node's own load loses nothing. But a peer may only claim the batches, so the wait has a limit. */
  private static void waitForRoom(Search search, GossipLink link, long now) {
    search.shed.add(link);
    if (now - search.cameAt < QUEUED_NANOS) {
      search.progressAt = now;
    }
  }

  /** Whether this peer's batches of a log were dropped for lack of room, and are being requested. */
  boolean hasShed(PeerId sender, LogId log) {
    Search search = searches.get(log);
    return search != null && search.shed.stream().anyMatch(link -> sender.equals(link.peer()));
  }

  /** The last batch that was requested, if this link's batches of the log were dropped. Else the highest number. */
  long askedAfterShedding(GossipLink link, LogId log) {
    Search search = searches.get(log);
    return search == null || !search.shed.contains(link)
        ? Long.MAX_VALUE
        : search.asked == null ? 0 : search.askedTo;
  }

  /** The link that was asked does not have it. */
  void gone(GossipLink link, LogRange range, long now) {
    link.lacks(range, missing);
    skipped(link, range.log(), now);
  }

  /** The link's answer is not awaited any more. */
  void skipped(GossipLink link, LogId log, long now) {
    Search search = searches.get(log);
    if (search != null && search.asked == link) {
      search.asked = null;
      schedule(search, now);
    }
  }

  /** A link has ended. */
  void left(GossipLink link, long now) {
    for (Search search : searches.values()) {
      search.tried.remove(link);
      search.shed.remove(link);
      if (search.asked == link) {
        search.asked = null;
        schedule(search, now);
      }
    }
  }

  /** Runs all repairs that are due. */
  void wake(long now) {
    while (!due.isEmpty() && now - due.first().dueAt >= 0) {
      step(due.first(), now); // which ends it, or puts it off
    }
  }

  /** A link replies in its own order: as long as it sends anything, the reply is in flight. */
  private boolean isInFlight(Search search, long now) {
    GossipLink asked = search.asked;
    if (asked != null && search.isBacklog) {
      search.isBacklog =
          now - asked.repairedAt() < BACKLOG_NANOS && now - search.progressAt < 2 * SLOW_NANOS;
      if (search.isBacklog) {
        return true;
      }
    }
    long waited = now - search.progressAt;
    if (asked == null) {
      return waited < SLOW_NANOS && missing.isBeingPushed(search.log, now);
    }
    boolean isBusy = asked.isSendingSlowly(now)
        || (asked.rttNanos() > NEAR_NANOS
            && asked.repairedAt() - search.askedAt > 0
            && now - asked.repairedAt() < asked.answerNanos());
    boolean isQueued = isBusy && now - asked.repairedAt() < SLOW_NANOS;
    long timeout = isQueued ? QUEUED_NANOS : isBusy ? SLOW_NANOS : LOST_NANOS;
    long extension = search.shed.contains(asked) ? UNREAD_NANOS : 0;
    return now - search.askedAt < asked.answerNanos() + extension
        || (asked.isSending(now) && waited < timeout);
  }

  /** Requests the rest of a paused backlog again, once for each pause. */
  private void retryBacklog(Search search, long now) {
    GossipLink link = search.asked;
    if (link == null
        || !search.isBacklog
        || search.isRetried
        || link.isSendingSlowly(now)
        || Math.min(now - link.repairedAt(), now - search.askedAt)
            < Math.max(BACKLOG_RETRY_NANOS, link.answerNanos())) {
      return;
    }
    search.isRetried = true;
    LogRange rest = link.offers(search.log, search.askedFrom, missing);
    if (rest != null && rest.from() <= search.askedTo) {
      long to = Math.min(rest.to(), search.askedTo);
      ask(link, new LogRange(search.log, rest.from(), to), search, now);
    }
  }

  private void step(Search search, long now) {
    if (isInFlight(search, now)) {
      retryBacklog(search, now);
      schedule(search, now + (search.asked == null ? PUSH_TIMEOUT_NANOS : ANSWER_NANOS));
      return;
    }
    LogId log = search.log;
    long offset = missing.offset(log);
    if (offset > 1 && askFrom(offset, search, now)) {
      return;
    }
    GossipLink best = null;
    LogRange oldest = null;
    long seen = missing.seen(log);
    long named = seen;
    boolean claimed = false;
    for (GossipLink link : links.knowing(log)) {
      named = Math.max(named, link.mayHaveTo(log));
      LogRange offer = link.isLive() ? link.offers(log, 1, missing) : null;
      claimed |= (offer != null && offer.from() <= seen)
          || (link.mayWithhold(log) && missing.of(log, link.mayHaveTo(log) + 1, seen) != null);
      boolean asks = !search.tried.contains(link);
      if (offer != null && asks && (oldest == null || offer.from() < oldest.from())) {
        best = link;
        oldest = offer;
      }
    }
    if (best != null && oldest != null) {
      ask(best, offset > 1 ? backlogShare(oldest) : oldest, search, now);
    } else if (missing.of(log, 1, named) == null) {
      end(search);
    } else if (now - search.progressAt < (claimed ? SLOW_NANOS : missing.lossTimeout(log))) {
      search.tried.clear();
      schedule(search, now + PUSH_TIMEOUT_NANOS); // a link may still come that has it
    } else {
      counters.add(GossipCounter.LOST, missing.giveUp(log));
      end(search);
    }
  }

  /** Asks for the oldest batches from an offset on; false if no link offers any. */
  private boolean askFrom(long offset, Search search, long now) {
    GossipLink best = null;
    LogRange oldest = null;
    for (GossipLink link : links.knowing(search.log)) {
      boolean asks = link.isLive() && !search.tried.contains(link);
      LogRange offer = asks ? link.offers(search.log, offset, missing) : null;
      if (offer != null && (oldest == null || offer.from() < oldest.from())) {
        best = link;
        oldest = offer;
      }
    }
    if (best == null || oldest == null) {
      return false;
    }
    search.resumedAt = offset;
    ask(best, oldest, search, now);
    return true;
  }

  /** New batches queue behind requested ones, so all backlogs share the size of one request. */
  private LogRange backlogShare(LogRange all) {
    int share = Math.max(BACKLOG_MIN, ASKED_MAX / searches.size());
    return new LogRange(all.log(), all.from(), Math.min(all.to(), all.from() + share - 1));
  }

  /** The offset from which batches were requested ahead of a backlog; 1 if none were. */
  long resumedAt(LogId log) {
    Search search = searches.get(log);
    return search == null ? 1 : search.resumedAt;
  }

  private void ask(GossipLink link, LogRange all, Search search, long now) {
    long room = missing.room(all.log(), link);
    if (room == 0) {
      waitForRoom(search, link, now);
      search.tried.add(link); // another one may have room
      search.asked = null;
      schedule(search, now + ANSWER_NANOS);
      return;
    }
    long share = Math.min(room, Math.max(SHARE_MIN, ASKED_TOTAL_MAX / searches.size()));
    long to = Math.min(all.to(), all.from() + Math.min(share, ASKED_MAX) - 1);
    // What follows must not leap over what is still missing; but a link that is too slow for that
    // has to.
    boolean near = link.mayHaveTo(all.log()) - all.from() < ASKED_MAX;
    boolean follow =
        (near || now - search.begunAt > SLOW_NANOS) && missing.follow(all.log(), link, now);
    if (follow) {
      link.resumed(all.log());
    }
    link.hand(new WantBatchesMessage(List.of(new LogRange(all.log(), all.from(), to)), follow));
    counters.add(GossipCounter.ASKED, to - all.from() + 1);
    search.isBacklog &= to > all.from();
    search.tried.add(link);
    search.asked = link;
    search.askedFrom = all.from();
    search.askedTo = to;
    search.askedAt = now;
    schedule(search, now + ANSWER_NANOS);
  }

  /**
   * Whether more may arrive of an author's earlier log. Batches that are sure to exist are awaited
   * until their repair ends. Those that a peer merely claims, or that have no repair, are awaited
   * as long as something arrives.
   */
  boolean isAwaited(LogState earlier, LogState later, long now) {
    long since = later.firstAt() - earlier.activeAt() > 0 ? later.firstAt() : earlier.activeAt();
    LogId log = earlier.id();
    long offset = missing.offset(log);
    boolean lacksSome = Math.max(offset - 1, earlier.settledFrom(offset)) < earlier.seen();
    boolean isSearched = searches.containsKey(log)
        && (offset == 1
            || lacksSome
            || links.knowing(log).stream()
                .anyMatch(link -> link.offers(log, offset, missing) != null));
    return missing.isValidating(log, offset)
        || (lacksSome && isSearched)
        || ((lacksSome || isSearched) && now - since < LOST_NANOS);
  }

  /** Whether gossip may yet settle batches of this log, from this one on. */
  boolean isPending(LogId log, long from) {
    return isSearching(log) || missing.isValidating(log, from);
  }

  /** Whether this log is being repaired. */
  boolean isSearching(LogId log) {
    return searches.containsKey(log);
  }

  /** The first missing batch from this one on that a link offers, and will be asked for. */
  long firstOffered(LogId log, long from) {
    long first = RangeSet.NONE;
    for (GossipLink link : isSearching(log) ? links.knowing(log) : Set.<GossipLink>of()) {
      LogRange offer = link.offers(log, from, missing);
      first = offer == null ? first : Math.min(first, offer.from());
    }
    return first;
  }

  /** Whether some repair has run since that time or longer. */
  boolean hasBegunBy(long time) {
    return !searches.isEmpty() && searches.values().iterator().next().begunAt - time <= 0;
  }

  /** When the next repair step is due. */
  OptionalLong deadline() {
    return due.isEmpty() ? OptionalLong.empty() : OptionalLong.of(due.first().dueAt);
  }

  int size() {
    return searches.size();
  }
}
