package io.fencewire.gossip;

import io.fencewire.gossip.BatchValidator.Attempt;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.BatchId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes incoming batches through deduplication, the signature check, the policy and the topic's validator. A
 * valid batch goes into the {@link BatchCache}.
 */
final class ValidationPipeline {
  private static final long BACKOFF_MIN_NANOS = 250_000_000L;
  private static final long BACKOFF_MAX_NANOS = 8_000_000_000L;

  /** The batches that wait for a retry. Each counts as at least {@link #RETRY_BYTES_MIN}. */
  private static final long RETRY_BYTES_MAX = 16L << 20;

  private static final int RETRY_BYTES_MIN = 4_096;

  /** What a link and its server admit together, so a slow validator gets no more load from a budget. */
  private static final int TOPIC_BYTES_MAX = 2 * GossipLink.VALIDATING_MAX;

  private final ItemFormat format;
  private final BatchValidator validator;
  private final PolicyEnforcer policy;
  private final LogRegistry logs;
  private final BatchCache cache;
  private final ItemDeduplicator items;
  private final GossipCounters counters;
  private final Predicate<Batch> isAwaited; // by a subscriber

  private final SignatureQueue signatures;
  private final FlowClassifier flows;

  // Any peer can forge a batch. So one id may have several candidates, and the real one does not
  // wait for the others.
  private final TreeMap<BatchId, List<Candidate>> candidates = new TreeMap<>();
  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>((one, other) -> Long.signum(one.at - other.at));
  private final Set<GossipLink> watched = new HashSet<>();
  private long retryBytes;

  /** One link's batches that wait for one slow validator. They take none of the link's credit. */
  static final class TopicBudget {
    private long bytes;
  }

  private record Timer(long at, LongConsumer action) {}

  ValidationPipeline(
      ItemFormat format,
      BatchValidator validator,
      PolicyEnforcer policy,
      LogRegistry logs,
      BatchCache cache,
      ItemDeduplicator items,
      GossipCounters counters,
      Predicate<Batch> isAwaited,
      long unverifiedBytesMax) {
    this.signatures = new SignatureQueue(unverifiedBytesMax);
    this.flows = new FlowClassifier(() -> !policy.authorizer().isOpen());
    this.isAwaited = isAwaited;
    this.format = format;
    this.validator = validator;
    this.policy = policy;
    this.logs = logs;
    this.cache = cache;
    this.items = items;
    this.counters = counters;
  }

  /** A batch that is being validated, and the links that have sent it. */
  private static final class Candidate {
    private final Batch batch;
    private final List<GossipLink> holders;
    private final long arrivedAt;
    private final long sleptAtArrival;

    // The wait before its last retry; 0 before the first. From then on it takes none of its link's
    // credit.
    private long backoffNanos;

    private boolean isVerified;
    private boolean isAtValidator;
    private long askedAt;
    private @Nullable TopicBudget budget;

    private Candidate(Batch batch, List<GossipLink> holders, long arrivedAt, long sleptAtArrival) {
      this.sleptAtArrival = sleptAtArrival;
      this.arrivedAt = arrivedAt;
      this.batch = batch;
      this.holders = holders;
    }

    private boolean blocksLink() {
      return isAtValidator && budget == null && backoffNanos == 0;
    }

    /** Returns its bytes to the link's credit, or to its topic's budget. */
    private void release() {
      if (budget == null) {
        first().addValidating(-batch.size());
      } else {
        budget.bytes -= batch.size();
      }
    }

    private void moveTo(TopicBudget next) {
      release();
      budget = next;
      next.bytes += batch.size();
    }

    private int retryCost() {
      return Math.max(RETRY_BYTES_MIN, batch.size());
    }

    private BatchId id() {
      return BatchId.of(batch);
    }

    private GossipLink first() {
      return holders.get(0);
    }
  }

  /** Receives the results of signature checks. */
  interface Arrivals {
    /** It is correctly signed, and this link was first. */
    void isNew(GossipLink link, Batch batch, LogState log, long now);

    /** Its author has not signed it. */
    void isForged(GossipLink link, Batch batch, long now);

    /** The policy denies it. Its number stays open, because a valid batch may have it too. */
    void isDenied(GossipLink link, Batch batch, long now);

    /** This log is muted no longer. What was dropped meanwhile is missing. */
    void isUnmuted(LogState log, long now);

    /** A batch is settled ahead of others. Their repair may have ended during its validation. */
    void hasLeftHole(GossipLink link, LogState log, long now);
  }

  /** How many more small batches of this author may come by this link, before the budget for unverified ones refuses them. */
  long room(GossipLink link, PeerId author) {
    return link.isOurs()
        ? Long.MAX_VALUE
        : signatures.room(flows.path(link, author).get(0));
  }

  /** What the unverified batches take of their budget. */
  long unverifiedBytes() {
    return signatures.bytes();
  }

  /** A batch has arrived; returns whether it is a duplicate. */
  boolean came(GossipLink link, Batch batch, Arrivals arrivals, long now) {
    LogState log = logs.get(batch.log());
    Candidate known = known(batch);
    if (log != null && log.isMuted()) {
      counters.add(GossipCounter.MUTED);
      return false;
    }
    if (known != null || (log != null && log.isSettled(batch.number()))) {
      counters.add(GossipCounter.DUPLICATES);
      CachedBatch entry = log == null ? null : log.held(batch.number());
      if (entry != null) {
        entry.alsoFrom(link);
      } else if (known != null && !known.holders.contains(link)) {
        known.holders.add(link);
      }
      return true;
    }
    if (sheds(link, batch.topic())) {
      return false;
    }
    Candidate candidate =
        new Candidate(batch, new ArrayList<>(List.of(link)), now, cache.sleeps().sleptNanos());
    candidates.computeIfAbsent(candidate.id(), none -> new ArrayList<>(1)).add(candidate);
    link.addValidating(batch.size());
    if (link.isOurs()) {
      validate(candidate, arrivals, now);
    } else {
      signatures.add(
          flows.path(link, batch.log().author()),
          batch.size(),
          done -> check(candidate, arrivals, done));
    }
    return false;
  }

  private @Nullable Candidate known(Batch batch) {
    for (Candidate one : candidates.getOrDefault(BatchId.of(batch), List.of())) {
      if (one.batch.equals(batch)) {
        return one;
      }
    }
    return null;
  }

  private void check(Candidate candidate, Arrivals arrivals, Runnable done) {
    validator.verify(candidate.batch, signatures.isAlone(), (isSigned, now) -> {
      done.run();
      if (isSigned) {
        validate(candidate, arrivals, now);
      } else {
        withdraw(candidate);
        arrivals.isForged(candidate.first(), candidate.batch, now);
      }
    });
  }

  private boolean isDenied(Candidate candidate, Arrivals arrivals, long now) {
    if (policy.admits(candidate.batch)) {
      return false;
    }
    withdraw(candidate);
    candidate.holders.forEach(link -> arrivals.isDenied(link, candidate.batch, now));
    return true;
  }

  private void validate(Candidate candidate, Arrivals arrivals, long now) {
    candidate.isVerified = true;
    if (isDenied(candidate, arrivals, now)) {
      return;
    }
    LogState log = logOf(candidate, now);
    if (log == null || sheds(candidate.first(), log.topic())) {
      withdraw(candidate);
      return;
    }
    arrivals.isNew(candidate.first(), candidate.batch, log, now);
    if (candidate.first().isOurs() && !format.needsValidation(log.topic())) {
      // The other instance has validated it for all of us.
      decide(candidate, new Attempt(candidate.batch, ValidationResult.ACCEPT, 0), arrivals, now);
    } else {
      ask(candidate, arrivals, now);
    }
  }

  private void ask(Candidate candidate, Arrivals arrivals, long now) {
    candidate.isAtValidator = true;
    candidate.askedAt = now;
    validator.validate(
        candidate.batch,
        candidate.first().peer(),
        false,
        (attempt, then) -> {
          candidate.isAtValidator = false;
          if (!isDenied(candidate, arrivals, then)) { // the policy may have changed meanwhile
            decide(candidate, attempt, arrivals, then);
          }
        },
        now);
    if (candidate.blocksLink()) {
      TopicBudget budget = candidate.first().slowTopics().get(candidate.batch.topic());
      if (budget == null) {
        watch(candidate.first(), now);
      } else {
        candidate.moveTo(budget);
      }
    }
  }

  /** Whether to drop a batch, because its topic's budget is full. A recovered validator loses its budget. */
  private boolean sheds(GossipLink link, String topic) {
    TopicBudget budget = link.slowTopics()
        .computeIfPresent(topic, (same, known) -> validator.isSlow(topic) ? known : null);
    if (budget == null || budget.bytes < TOPIC_BYTES_MAX) {
      return false;
    }
    counters.add(GossipCounter.SHED);
    return true;
  }

  private void watch(GossipLink link, long now) {
    if (link.isValidationFull() && !link.isOurs() && watched.add(link)) {
      timers.add(new Timer(now + BatchValidator.SLOW_NANOS, then -> unblock(link, then)));
    }
  }

  /** If validators have held all of a link's credit for a second, their topics get budgets. Else the server would shed every topic. */
  private void unblock(GossipLink link, long now) {
    watched.remove(link);
    List<Candidate> waiting = candidates.values().stream()
        .flatMap(List::stream)
        .filter(one -> one.first() == link && one.blocksLink())
        .toList();
    List<Batch> overdue = waiting.stream()
        .filter(one -> now - one.askedAt >= BatchValidator.SLOW_NANOS)
        .map(one -> one.batch)
        .toList();
    if (overdue.stream().mapToLong(Batch::size).sum() >= GossipLink.VALIDATING_MAX) {
      for (Batch batch : overdue) {
        validator.markSlow(batch.topic(), now);
        link.slowTopics().putIfAbsent(batch.topic(), new TopicBudget());
      }
      for (Candidate one : waiting) {
        TopicBudget budget = link.slowTopics().get(one.batch.topic());
        if (budget != null) {
          one.moveTo(budget);
        }
      }
    }
    watch(link, now);
  }

  /** Sets the timer for another attempt. A timeout gets none: more requests would slow the validator further. */
  private boolean retries(Candidate candidate, Attempt last, Arrivals arrivals, long now) {
    if (last.retryNanos() == 0 || last.worst() == ValidationResult.EXPIRED) {
      return false;
    }
    if (candidate.backoffNanos == 0) {
      if (retryBytes + candidate.retryCost() > RETRY_BYTES_MAX) {
        return false;
      }
      retryBytes += candidate.retryCost();
      candidate.release();
    }
    candidate.backoffNanos =
        Math.min(BACKOFF_MAX_NANOS, Math.max(BACKOFF_MIN_NANOS, 2 * candidate.backoffNanos));
    timers.add(new Timer(
        now + Math.min(candidate.backoffNanos, last.retryNanos()),
        then -> ask(candidate, arrivals, then)));
    return true;
  }

  private void decide(Candidate candidate, Attempt attempt, Arrivals arrivals, long now) {
    if (retries(candidate, attempt, arrivals, now)) {
      return;
    }
    long age = candidate.batch.age() + (now - candidate.arrivedAt) / 1_000_000;
    Batch batch = attempt
        .batch()
        .aged(cache.sleeps().addSleep(candidate.batch, age, candidate.sleptAtArrival));
    withdraw(candidate);
    LogState log = logOf(candidate, now);
    if (log == null || log.isSettled(batch.number())) {
      return; // another batch of this number was quicker
    }
    if (batch.number() > log.seen() + 1) {
      arrivals.hasLeftHole(candidate.first(), log, now);
    }
    validator.count(attempt);
    if (batch.verdicts().hasFailed()) {
      cache.unjudged(batch, attempt.retryNanos() == 0);
    }
    if (attempt.isRefused()) {
      cache.refuse(log, batch);
      if (attempt.worst() == ValidationResult.REJECT && log.countRejection()) {
        timers.add(new Timer(now + LogState.MUTE_NANOS, then -> {
          log.unmute();
          arrivals.isUnmuted(log, then);
        }));
      }
    } else if (batch.verdicts().failedCount() == batch.count()) {
      log.lose(batch);
    } else {
      boolean isUnvalidated = attempt.worst() == ValidationResult.UNJUDGED;
      cache.accept(
          log,
          batch,
          candidate.holders,
          isUnvalidated ? CachedBatch.Use.SUBSCRIBERS : items.use(batch),
          now);
    }
    cache.advanced(log);
  }

  /** The log of a correctly signed batch; null if the topic differs, or the batch may be stale. */
  private @Nullable LogState logOf(Candidate candidate, long now) {
    Batch batch = candidate.batch;
    LogState known = logs.get(batch.log());
    if (known != null) {
      if (!known.topic().equals(batch.topic())) {
        return null;
      }
      known.arrived(batch, now);
      return known;
    }
    if (logs.mayHaveForgotten(batch, now) && !isAwaited.test(batch)) {
      counters.add(GossipCounter.STALE);
      return null;
    }
    PeerId introducer = candidate.first().peer();
    return logs.add(batch, introducer == null ? batch.log().author() : introducer, now);
  }

  private void withdraw(Candidate candidate) {
    candidates.computeIfPresent(
        candidate.id(), (same, all) -> all.remove(candidate) && all.isEmpty() ? null : all);
    if (candidate.backoffNanos == 0) {
      candidate.release();
    } else {
      retryBytes -= candidate.retryCost();
    }
  }

  /** Runs the retries that are due, and ends muting. */
  void wake(long now) {
    while (!timers.isEmpty() && now - timers.element().at >= 0) {
      timers.remove().action.accept(now);
    }
  }

  @Nullable
  Long deadline() {
    return timers.isEmpty() ? null : timers.element().at;
  }

  /** Ends the turn: starts signature checks up to the concurrency limit. */
  void turn() {
    signatures.turn();
  }

  /** Whether a batch of this log and number is being validated. */
  boolean isValidating(LogId log, long number) {
    return candidates.containsKey(new BatchId(log, number));
  }

  /** Whether such a batch from this peer waits for its signature check. */
  boolean isVerifying(PeerId sender, LogId log, long number) {
    return candidates.getOrDefault(new BatchId(log, number), List.of()).stream()
        .anyMatch(one -> !one.isVerified && sender.equals(one.first().peer()));
  }

  /** The number of the first batch from this one on that is being validated, or null. */
  @Nullable
  Long firstValidating(LogId log, long from) {
    Map.Entry<BatchId, List<Candidate>> next = candidates.ceilingEntry(new BatchId(log, from));
    return next == null || !next.getKey().log().equals(log)
        ? null
        : next.getKey().number();
  }

  int size() {
    return candidates.size();
  }
}
