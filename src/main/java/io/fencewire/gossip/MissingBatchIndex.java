package io.fencewire.gossip;

import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.protocol.wire.TopicMessage;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Tells {@link RepairScheduler} which batches this node lacks, and how to ask for them. */
final class MissingBatchIndex implements RepairScheduler.Missing {
  private final LogRegistry logs;
  private final BatchCache cache;
  private final ValidationPipeline validation;
  private final long lostNanos;
  private final ToLongFunction<LogId> neededFrom;

  MissingBatchIndex(
      LogRegistry logs,
      BatchCache cache,
      ValidationPipeline validation,
      boolean prefersGateway,
      ToLongFunction<LogId> neededFrom) {
    // A gateway that has just taken over may still be fetching what the device has missed.
    this.lostNanos = prefersGateway ? RepairScheduler.SLOW_NANOS : RepairScheduler.LOST_NANOS;
    this.logs = logs;
    this.cache = cache;
    this.validation = validation;
    this.neededFrom = neededFrom;
  }

  /** Whether this batch is settled, or being validated. */
  boolean isThere(@Nullable LogState log, LogId id, long number) {
    return (log != null && log.isSettled(number)) || validation.isValidating(id, number);
  }

  @Override
  public @Nullable LogRange of(LogId id, long first, long last) {
    LogState log = logs.get(id);
    long from = Math.max(first, log == null ? 1 : log.settled() + 1);
    while (from <= last && isThere(log, id, from)) {
      from = Math.max(from, log == null ? 0 : log.settledFrom(from)) + 1;
    }
    if (from > last) {
      return null;
    }
    long to = from;
    while (to < last && to - from + 1 < RepairScheduler.ASKED_MAX && !isThere(log, id, to + 1)) {
      to++;
    }
    return new LogRange(id, from, to);
  }

  @Override
  public boolean isValidating(LogId id, long from) {
    return validation.firstValidating(id, from) != null;
  }

  @Override
  public long offset(LogId id) {
    LogState log = logs.get(id);
    long needed = neededFrom.applyAsLong(id);
    return log == null || needed > Math.max(log.settled() + 1, log.backlogEnd()) ? needed : 1;
  }

  @Override
  public long seen(LogId id) {
    LogState log = logs.get(id);
    return log == null ? 0 : log.seen();
  }

  @Override
  public boolean follow(LogId id, GossipLink link, long now) {
    LogState log = logs.get(id);
    boolean follows = log == null || log.source().isSilent(now);
    if (log != null && follows) {
      log.source().set(link, now);
    }
    return follows;
  }

  @Override
  public boolean isBeingPushed(LogId id, long now) {
    LogState log = logs.get(id);
    GossipLink source =
        log == null || log.settled() < log.seen() ? null : log.source().link();
    return source != null && source.isSendingSlowly(now);
  }

  @Override
  public long room(LogId id, GossipLink link) {
    return validation.room(link, id.author());
  }

  /** The messages of node lookups are independent of each other, so the timeout is short. */
  @Override
  public long lossTimeout(LogId id) {
    LogState log = logs.get(id);
    boolean isOfNodes = log != null && log.topic().startsWith(TopicMessage.OF_NODES);
    return isOfNodes ? RepairScheduler.PUSH_TIMEOUT_NANOS : lostNanos;
  }

  @Override
  public long giveUp(LogId id) {
    LogState log = logs.get(id);
    if (log == null) {
      return 0;
    }
    log.trimBacklog();
    cache.advanced(log);
    long lostCount = 0;
    LogRange lost = of(id, 1, log.seen()); // except what is being validated
    while (lost != null) {
      for (long number = lost.from(); number <= lost.to(); number++) {
        log.giveUp(number);
        lostCount++;
      }
      lost = of(id, lost.to() + 1, log.seen());
    }
    return lostCount;
  }
}
