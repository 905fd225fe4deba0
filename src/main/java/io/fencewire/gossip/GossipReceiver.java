package io.fencewire.gossip;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchesGoneMessage;
import io.fencewire.protocol.wire.EnvelopeFormat;
import io.fencewire.protocol.wire.HaveBatchesMessage;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.StopPushMessage;
import io.fencewire.protocol.wire.TopicFilter;
import io.fencewire.protocol.wire.WantBatchesMessage;
import io.fencewire.protocol.wire.WireMessage;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Takes each message from a link to the stages of gossip that it concerns. */
final class GossipReceiver {
  /** Announcements and snapshots cause turns more often. So a longer pause was one of the process. */
  private static final long FROZEN_NANOS = 6_000_000_000L;

  /** After that, the sockets are read within this time. */
  private static final long DRAIN_NANOS = 3_000_000_000L;

  private final Collection<GossipLink> links;
  private final LogRegistry logs;
  private final MissingBatchIndex missing;
  private final ValidationPipeline validation;
  private final RepairScheduler repair;
  private final SourceSelector sources;
  private final SingleCopyScheduler singleCopies;
  private final TopicFilterExchange filters;
  private final WantedTopics wanted;
  private final JoinBacklogDetector joinTracker;
  private final AleoItemRelay plain;
  private final BatchWriter writer;
  private final PolicyEnforcer policy;
  private final GossipCounters counters;
  private @Nullable Long resumedAt;

  GossipReceiver(
      Collection<GossipLink> links,
      LogRegistry logs,
      MissingBatchIndex missing,
      ValidationPipeline validation,
      RepairScheduler repair,
      SourceSelector sources,
      SingleCopyScheduler singleCopies,
      TopicFilterExchange filters,
      WantedTopics wanted,
      JoinBacklogDetector joinTracker,
      AleoItemRelay plain,
      BatchWriter writer,
      PolicyEnforcer policy,
      GossipCounters counters) {
    this.policy = policy;
    this.links = links;
    this.logs = logs;
    this.missing = missing;
    this.validation = validation;
    this.repair = repair;
    this.sources = sources;
    this.singleCopies = singleCopies;
    this.filters = filters;
    this.wanted = wanted;
    this.joinTracker = joinTracker;
    this.plain = plain;
    this.writer = writer;
    this.counters = counters;
  }

  void turnBegan(long pauseNanos, long now) {
    if (pauseNanos > FROZEN_NANOS) {
      resumedAt = now;
    }
  }

  void received(GossipLink link, WireMessage message, long now) {
    link.heard(now);
    switch (message) {
      case Batch batch -> came(link, batch, now);
      case HaveBatchesMessage have -> {
        List<LogRange> ranges = link.scope().isAll()
            ? have.ranges()
            : have.ranges().stream().filter(range -> !isHidden(link, range)).toList();
        ranges.forEach(range -> announced(link, range, ranges.size() == 1, now));
        link.confirm(ranges.stream().filter(range -> isRepeat(range, now)).toList());
      }
      case TopicFilter filter -> filters.received(link, filter);
      case WantBatchesMessage want ->
        want.ranges().forEach(range -> wanted(link, range, want.follow(), now));
      case StopPushMessage stop -> stop.logs().forEach(log -> stopped(link, log, now));
      case BatchesGoneMessage gone -> gone.ranges().forEach(range -> repair.gone(link, range, now));
      default -> plain.came(link, message);
    }
  }

  /** Whether we know this log, and the peer may not read it. */
  private boolean isHidden(GossipLink link, LogRange range) {
    LogState log = logs.get(range.log());
    return log != null && !link.mayRead(log);
  }

  private void stopped(GossipLink link, LogId id, long now) {
    link.stop(id);
    LogState log = logs.get(id);
    if (log != null && id.author().equals(link.peer())) {
      log.appointCarrier(now);
    }
  }

  /** Whether we hold these announced batches, and have for long. */
  private boolean isRepeat(LogRange range, long now) {
    LogState log = logs.get(range.log());
    return log != null
        && now - log.activeAt() > GossipControlQueue.FLOWING_NANOS
        && log.holdsAll(range);
  }

  private void came(GossipLink link, Batch batch, long now) {
    counters.add(GossipCounter.RECEIVED);
    singleCopies.has(link, batch.log(), batch.number());
    if (!link.isOurs()
        && !wanted.isDevice(link)
        && !wanted.has(batch.topic())) { // it was sent before our filter arrived
      link.broughtUnwanted(batch);
      repair.skipped(link, batch.log(), now);
      sources.second(null, link, batch);
      return;
    }
    if (needsFreshAge(link, batch, now)) {
      announced(link, LogRange.of(batch), true, now); // so it is requested
      return;
    }
    if (lacksRoom(link, batch)) {
      counters.add(GossipCounter.SHED);
      link.has(LogRange.of(batch));
      repair.shed(link, batch.log(), batch.number(), now);
      return;
    }
    boolean isCopy = validation.came(link, batch, new Arrived(), now);
    if (isCopy) {
      link.brought(batch.log(), batch.number());
      LogState log = logs.get(batch.log());
      if (log != null && isHandedBack(log) && !wanted.isDownlink(link)) {
        log.source().set(link, now);
      }
      sources.second(log, link, batch);
    }
  }

  /** After one batch of a log was dropped, so are the pushes behind it. They would take the room that its repair needs. */
  private boolean lacksRoom(GossipLink link, Batch batch) {
    LogId id = batch.log();
    boolean isFull = validation.room(link, id.author()) == 0;
    if (!isFull && (batch.number() - 1 <= repair.askedAfterShedding(link, id) || link.isOurs())) {
      return false;
    }
    LogState log = logs.get(id);
    return !missing.isThere(log, id, batch.number())
        && (isFull || !missing.isThere(log, id, batch.number() - 1));
  }

  /** Whether a device has given this gateway another author's log, as after a failover. What follows comes from the hub. */
  private boolean isHandedBack(LogState log) {
    GossipLink source = log.source().link();
    return source != null && wanted.isDevice(source) && !log.id().author().equals(source.peer());
  }

  /** Whether a push with a time to live may have waited in the socket. Its age lacks that time. */
  private boolean needsFreshAge(GossipLink link, Batch batch, long now) {
    return resumedAt != null
        && now - resumedAt < DRAIN_NANOS
        && batch.number() > link.mayHaveTo(batch.log())
        && !link.isOurs()
        && batch.messages().stream()
            .anyMatch(body ->
                EnvelopeFormat.read(body.unwrap()).get(EnvelopeFormat.TIME_TO_LIVE) != null);
  }

  /** Handles a new batch after its signature check. */
  private final class Arrived implements ValidationPipeline.Arrivals {
    @Override
    public void isNew(GossipLink link, Batch batch, LogState log, long now) {
      link.brought(batch.log(), batch.number());
      writer.observe(batch.log());
      boolean begins = log.seen() == 0;
      if (batch.number() > log.settled() + 1) { // it may be ahead of a backlog
        // Replication may have moved the subscribers past it since the request.
        long offset = Math.max(repair.resumedAt(log.id()), missing.offset(log.id()));
        log.resumeAt(Math.min(offset, batch.number()));
      }
      boolean asked = repair.came(link, batch.log(), batch.number(), now);
      if (!asked || begins) { // an answer does not show which link is first
        log.source().brought(link, now);
      }
      if (batch.number() > log.seen() + 1) {
        repair.suspect(link, batch.log(), begins ? 0 : RepairScheduler.PUSH_TIMEOUT_NANOS, now);
      }
    }

    @Override
    public void hasLeftHole(GossipLink link, LogState log, long now) {
      if (!repair.isSearching(log.id())) {
        repair.suspect(link, log.id(), RepairScheduler.PUSH_TIMEOUT_NANOS, now);
      }
    }

    @Override
    public void isUnmuted(LogState log, long now) {
      links.stream()
          .filter(link -> !link.isPlain())
          .findFirst()
          .ifPresent(link -> repair.suspect(link, log.id(), 0, now));
    }

    @Override
    public void isForged(GossipLink link, Batch batch, long now) {
      repair.gone(link, new LogRange(batch.log(), batch.number(), batch.number()), now);
      repair.suspect(link, batch.log(), 0, now); // the true one may still be missing
    }

    @Override
    public void isDenied(GossipLink link, Batch batch, long now) {
      isForged(link, batch, now);
      if (link.isLive()) {
        policy.denied(link, new LogRange(batch.log(), batch.number(), batch.number()));
      }
    }
  }

  /** The policy has changed: asks again for what it denied. */
  void retryDenied(long now) {
    policy.takeDenied((link, range) -> announced(link, range, true, now));
  }

  private void announced(GossipLink link, LogRange range, boolean isAlone, long now) {
    LogState log = logs.get(range.log());
    link.has(range);
    singleCopies.has(link, range.log(), range.to());
    joinTracker.named(link, range, now);
    if ((log != null && log.isMuted()) || link.isUnwanted(range.log())) {
      return;
    }
    boolean lacks = !missing.isThere(log, range.log(), range.to());
    if (log != null && lacks && log.source().link() == link) {
      log.source().set(null, now); // it tells and does not send: it has to be asked to
    }
    if (log != null) {
      sources.told(log, link, range.to(), isAlone, now);
    }
    if (lacks || log == null || log.settled() < log.seen()) {
      boolean comes = log != null && log.source().link() != null;
      repair.suspect(link, range.log(), comes ? RepairScheduler.PUSH_TIMEOUT_NANOS : 0, now);
    }
  }

  private void wanted(GossipLink link, LogRange range, boolean follow, long now) {
    LogState log = isHidden(link, range) ? null : logs.get(range.log());
    link.sender().wants(range, log, follow, now);
    CachedBatch first = log == null ? null : link.sender().offeredFrom(log, range.from());
    if (first != null && first.wasWithheldFrom(link) && !first.withheldFrom().contains(link)) {
      singleCopies.asked(link);
    }
    long seen = log == null || log.seen() == 0 ? Long.MAX_VALUE : log.seen();
    long last = Math.min(range.to(), first == null ? seen : first.number() - 1);
    Long pending = validation.firstValidating(range.log(), range.from());
    if (pending != null) { // this one may still come
      last = Math.min(last, pending - 1);
    }
    // These peers may have no other source, and after a Gone they wait only 5 s for our repair.
    if (last >= range.from() && (link.filter() != null || filters.servesFailover())) {
      last = Math.min(last, repair.firstOffered(range.log(), range.from()) - 1);
    }
    if (last >= range.from()) {
      link.hand(new BatchesGoneMessage(List.of(new LogRange(range.log(), range.from(), last))));
    }
  }
}
