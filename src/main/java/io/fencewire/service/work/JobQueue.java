package io.fencewire.service.work;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues this node's requests for one service, and assigns each to a worker. While there are
 * requests, it searches for more workers.
 */
final class JobQueue {
  /** The limit of queued requests. */
  static final int QUEUE_MAX = 16_384;

  /** Requests fail when all workers are full or unreachable, and none has replied for this long. */
  static final long BUSY_TIMEOUT_NANOS = 2_000_000_000L;

  /** With this many reachable workers, searches become rare. */
  static final int ENOUGH = 16;

  /** The interval between queries to the peers, while there is work or no worker was found. */
  static final long SOON_NANOS = 1_000_000_000L;

  /** The pause before a failed search is retried, while no worker is known. */
  static final long AGAIN_NANOS = 500_000_000L;

  /**
   * After a search, late answers are awaited for so long before NO_HANDLER. A search measures only
   * its first hop, and later hops may be slower. Both together fit the default request timeout.
   */
  static final long GRACE_NANOS = 2_000_000_000L;

  /** The longest backoff between network queries. It doubles after each that finds nothing new. */
  static final long LATER_NANOS = 300_000_000_000L;

  /** The shortest delay before a hedged request. */
  private static final long HEDGE_NANOS_MIN = 500_000_000L;

  /** At most one in this many requests is hedged. */
  private static final int REQUESTS_PER_HEDGE = 10;

  /**
   * The odds of successive queries while no worker that made an offer has done any work. One in
   * 2^odds providers must reply whatever the others do, so false offers can't suppress all others.
   */
  private static final int[] ODDS = {8, 5, 2, 0};

  /** The number of offers that suppresses further ones. */
  private static final int SUPPRESSING_OFFERS = 3;

  private final WorkerPool workers;
  private final Port port;
  private final PriorityQueue<Waiting> queue = new PriorityQueue<>();

  // At most two: a full search is followed by a pause of SOON_NANOS.
  private final ArrayDeque<GracePeriod> gracePeriods = new ArrayDeque<>();
  private boolean searching;
  private boolean searched;
  private boolean isSure;
  private boolean asksEverybody;
  private long searchBegan;
  private OptionalLong fullSearchBegan = OptionalLong.empty();
  private OptionalLong confirmedSearchBegan = OptionalLong.empty();
  private boolean foundMore;
  private long searchedAt;
  private Reach reach = Reach.IF_NEEDED;
  private long networkPause = SOON_NANOS;
  private long networkAt;
  private long repliedAt;
  private long askedAt;
  private int silent;
  private long hedges;
  private long assigned;
  private boolean isClosed;

  /** The scope of a search: the peers alone, or the network too. */
  enum Reach {
    PEERS,
    /** If no peer provides the service. */
    IF_NEEDED,
    ALL
  }

  /** The effects of the queue. */
  interface Port {
    /**
     * Searches for workers; {@link JobQueue#found} may follow, and {@link JobQueue#searched} will.
     *
     * @param reach the scope of the search
     * @param odds one in 2^odds providers must reply, whatever the others do; or
     *     {@link FindProviders#FEW}, or {@link FindProviders#OTHERS}
     */
    void search(Reach reach, int odds);

    /** The peers that have left a probe unanswered. */
    default Set<PeerId> unresponsive(long now) {
      return Set.of();
    }
  }

  /**
   * A worker for a request, or the reason why there is none.
   *
   * @param begun when the request was assigned
   * @param slowNanos the delay after which the request may be hedged
   * @param isRestarting whether the worker has drained, and is not known to be back
   */
  record Choice(
      @Nullable WorkerState worker,
      long begun,
      long slowNanos,
      boolean isRestarting,
      @Nullable Failure failure,
      String why) {
    private static Choice none(Failure failure, String why) {
      return new Choice(null, 0, 0, false, failure, why);
    }
  }

  /**
   * A queued request.
   *
   * @param asked when the application made it, so that a refusal by a full worker keeps its
   *     position
   * @param until its deadline
   */
  private record Waiting(
      Consumer<Choice> callback, BooleanSupplier isCancelled, long asked, long since, long until)
      implements Comparable<Waiting> {
    @Override
    public int compareTo(Waiting other) {
      return Long.signum(asked - other.asked);
    }
  }

  /** The wait for late answers to a full search. At its end the result is confirmed. */
  private record GracePeriod(long searchBegan, long until) {}

  /** Creates a queue without workers. */
  JobQueue(Port port, long now) {
    this.port = port;
    this.workers = new WorkerPool(now);
    this.repliedAt = now - BUSY_TIMEOUT_NANOS;
    this.askedAt = now - SOON_NANOS;
  }

  /**
   * Queues a request.
   *
   * @param isCancelled checked at the head of the queue: a cancelled request takes no slot
   * @param age the time since the application made it
   * @param timeoutNanos its remaining timeout; with 0 it only learns why it has no worker
   */
  void choose(
      Consumer<Choice> callback,
      BooleanSupplier isCancelled,
      long age,
      long timeoutNanos,
      long now) {
    if (timeoutNanos <= 0) {
      callback.accept(expired(now - age));
      return;
    }
    askedAt = now;
    if (queue.size() >= QUEUE_MAX) {
      callback.accept(
          Choice.none(Failure.BUSY, "the job queue is full (limit " + QUEUE_MAX + " requests)"));
      return;
    }
    queue.add(new Waiting(callback, isCancelled, now - age, now, now + timeoutNanos));
    settle(now);
  }

  /**
   * Chooses a worker for a hedged request, without waiting.
   *
   * @param without the workers that already have it
   */
  void chooseHedge(Collection<PeerId> without, Consumer<Choice> callback, long now) {
    askedAt = now;
    Set<PeerId> excluded = new HashSet<>(without);
    excluded.addAll(port.unresponsive(now));
    WorkerState worker =
        hedges * REQUESTS_PER_HEDGE < assigned ? workers.choose(excluded, now) : null;
    hedges += worker == null ? 0 : 1;
    callback.accept(worker == null ? Choice.none(Failure.BUSY, "") : choice(worker, now));
    settle(now);
  }

  private Choice choice(WorkerState worker, long now) {
    long slow = Math.max(HEDGE_NANOS_MIN, (long) (WorkerState.SLOW * worker.usual()));
    return new Choice(worker, now, slow, workers.isRestarting(worker, now), null, "");
  }

  private static Choice noHandler() {
    return Choice.none(Failure.NO_HANDLER, "no reachable node handles this topic");
  }

  /** The request that this worker got has ended, see {@link WorkerPool#end}. */
  void ended(Choice choice, @Nullable Failure failure, long transitNanos, long now) {
    if (choice.worker != null) {
      workers.end(choice.worker, choice.begun, failure, transitNanos, now);
      if (failure == null || failure == Failure.REFUSED) {
        repliedAt = now;
      }
      settle(now);
    }
  }

  /** The worker drains, and has not begun the request. */
  void handedBack(Choice choice, long now) {
    if (choice.worker != null) {
      workers.handedBack(choice.worker, choice.begun, now);
      settle(now);
    }
  }

  /** A node has closed its connection because it stops. */
  void stopped(PeerId peer, long now) {
    workers.stopped(peer, now);
    settle(now);
  }

  /** An unresponsive peer responds again. */
  void responds(PeerId peer, long now) {
    workers.responds(peer, now);
    settle(now);
  }

  /** The first search reports old offers first, so until it ends a responsive worker may still come. */
  private Set<PeerId> avoided(long now) {
    Set<PeerId> unresponsive = port.unresponsive(now);
    return searched ? workers.avoided(unresponsive) : unresponsive;
  }

  /** A node provides the service, or may do so. */
  void found(PeerId peer, boolean isSure, long now) {
    if (workers.add(peer, isSure, now)) {
      foundMore |= isSure;
      settle(now);
    }
  }

  /**
   * The search has ended.
   *
   * @param isSure whether it reached all intended recipients, and no peer connected meanwhile
   */
  void searched(boolean isSure, long now) {
    searching = false;
    searched = true;
    searchedAt = now;
    this.isSure = isSure;
    if (isSure && asksEverybody) {
      fullSearchBegan = OptionalLong.of(searchBegan);
      gracePeriods.add(new GracePeriod(searchBegan, now + GRACE_NANOS));
    }
    if (reach != Reach.PEERS) {
      long most = workers.mayHelp() ? LATER_NANOS : SOON_NANOS;
      networkPause = foundMore || !isSure ? SOON_NANOS : Math.min(most, 2 * networkPause);
      networkAt = now;
    }
    silent = workers.size() >= SUPPRESSING_OFFERS && !workers.haveAnswered() ? silent + 1 : 0;
    settle(now);
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    settle(now);
  }

  /** This node stops: queued and later requests fail, and no search begins. */
  void close(long now) {
    isClosed = true;
    settle(now);
  }

  private void settle(long now) {
    while (isClosed && !queue.isEmpty()) {
      queue.remove().callback.accept(Choice.none(Failure.NOT_CONNECTED, "the node is stopping"));
    }
    serve(now);
    refuse(now);
    search(now);
  }

  private void serve(long now) {
    WorkerState worker = next(now);
    while (worker != null) {
      assigned++;
      queue.remove().callback.accept(choice(worker, now));
      worker = next(now);
    }
  }

  /** The worker for the first request that can still finish in time; null if there is none. */
  private @Nullable WorkerState next(long now) {
    while (!queue.isEmpty()) {
      Waiting first = queue.element();
      if (first.isCancelled.getAsBoolean()) {
        queue.remove().callback.accept(Choice.none(Failure.NOT_SENT, "the request was cancelled"));
      } else if (isTooLate(first, now)) {
        queue.remove().callback.accept(expired(first.asked));
      } else {
        return workers.choose(avoided(now), now);
      }
    }
    return null;
  }

  /**
   * Work that ends after its timeout only delays other work. Earlier jobs may have been much longer
   * than this one, so their duration counts only once it has spent half its timeout in the queue.
   */
  private boolean isTooLate(Waiting waiting, long now) {
    long left = waiting.until - now;
    return left <= 0 || (left < now - waiting.since && left < workers.usualWait());
  }

  private void refuse(long now) {
    while (!gracePeriods.isEmpty() && now - gracePeriods.element().until >= 0) {
      confirmedSearchBegan = OptionalLong.of(gracePeriods.remove().searchBegan);
    }
    while (!queue.isEmpty()) {
      long asked = queue.element().asked;
      if (hasNoHandler(confirmedSearchBegan, asked) && !workers.expectRestart(asked)) {
        queue.remove().callback.accept(noHandler());
      } else if (isOverdue(queue.element(), now)) {
        queue.remove().callback.accept(workers.areBusy() ? busy() : expired(asked));
      } else {
        return;
      }
    }
  }

  /** A search that is older than the request proves nothing: a worker may have started since. */
  private boolean hasNoHandler(OptionalLong began, long asked) {
    return !workers.mayHelp() && began.isPresent() && began.getAsLong() - asked >= 0;
  }

  /** Why a request got no worker before its timeout. */
  private Choice expired(long asked) {
    if (hasNoHandler(fullSearchBegan, asked)) {
      return noHandler();
    }
    if (!workers.mayHelp()) {
      return Choice.none(
          Failure.NOT_CONNECTED,
          "the search for a handler timed out; this node has no peers, or they refused"
              + " or were slow");
    }
    return workers.areBusy()
        ? Choice.none(Failure.BUSY, "the request timed out in the job queue")
        : unreachable();
  }

  private Choice busy() {
    return Choice.none(
        Failure.BUSY,
        workers.anyReachable()
            ? "all nodes that handle this topic are busy"
            : "the last request to a node that handles this topic timed out; it is slow or"
                + " unreachable");
  }

  private static Choice unreachable() {
    return Choice.none(
        Failure.NOT_CONNECTED,
        "the nodes that handle this topic are unreachable, or their relay is full");
  }

  private boolean isOverdue(Waiting waiting, long now) {
    return now - failsAt(waiting) >= 0;
  }

  private long failsAt(Waiting waiting) {
    if (!workers.mayHelp() || workers.mayHaveCapacity() || workers.expectRestart(waiting.asked)) {
      return waiting.until;
    }
    return (waiting.since - repliedAt > 0 ? waiting.since : repliedAt) + BUSY_TIMEOUT_NANOS;
  }

  private void search(long now) {
    if (searching || !isWanted(now) || now - searchAt() < 0) {
      return;
    }
    searching = true;
    foundMore = false;
    boolean isDue =
        !searched || now - networkAt >= networkPause || silent > 0 || !workers.mayHelp();
    reach = !isDue ? Reach.PEERS : workers.mayHelp() ? Reach.ALL : Reach.IF_NEEDED;
    int more = silent == 0 ? FindProviders.OTHERS : ODDS[Math.min(silent, ODDS.length) - 1];
    int odds = workers.haveProvider() ? more : FindProviders.FEW;
    asksEverybody = reach != Reach.PEERS && odds == FindProviders.FEW;
    searchBegan = now;
    port.search(reach, odds);
  }

  private boolean isWanted(long now) {
    return !isClosed && (!queue.isEmpty() || now - askedAt < SOON_NANOS);
  }

  private long searchAt() {
    if (!searched) {
      return askedAt;
    }
    boolean enough = workers.size() >= ENOUGH && workers.anyReachable();
    return searchedAt
        + (enough ? LATER_NANOS : isSure || workers.mayHelp() ? SOON_NANOS : AGAIN_NANOS);
  }

  /** When {@link #wake} is due; empty if no timer is needed. */
  OptionalLong deadline(long now) {
    long left = Long.MAX_VALUE;
    if (!queue.isEmpty()) {
      OptionalLong capacityAt = workers.capacityAt(avoided(now));
      left = Math.min(
          failsAt(queue.element()) - now,
          capacityAt.isPresent() ? capacityAt.getAsLong() - now : left);
      if (!gracePeriods.isEmpty()) {
        left = Math.min(left, gracePeriods.element().until - now);
      }
    }
    if (!searching && isWanted(now)) {
      left = Math.min(left, searchAt() - now);
    }
    return left == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(now + left);
  }

  /** The number of queued requests. */
  int waiting() {
    return queue.size();
  }
}
