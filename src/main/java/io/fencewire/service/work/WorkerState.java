package io.fencewire.service.work;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * One worker's load, latency, concurrency limit and backoff, as this node sees them. All times are
 * in nanoseconds.
 */
final class WorkerState {
  private static final double SECOND = 1e9;

  /** A worker that takes this many times its usual duration may be down. */
  static final int SLOW = 4;

  /** A failed handler costs as much as this many replies, and at least a second. */
  private static final double FAILURE_ANSWERS = 10;

  /** The limit of concurrent requests on a connection. */
  private static final double LIMIT_MAX = 64;

  /**
   * After this long without a refusal, a worker gets one more request, however long its jobs take.
   */
  private static final double QUIET = SECOND / 5;

  /** That interval doubles after each refusal, up to this. */
  private static final double QUIET_MAX = 60 * SECOND;

  /** The longest backoff of a worker that is full with the jobs of other callers. */
  private static final double RETRY_MAX = SECOND / 2;

  /** How long after a drain a worker is expected to come back. */
  private static final double RESTART = 30 * SECOND;

  private final PeerId peer;
  private boolean hasOffered;
  private boolean isSure;
  private double spent;
  private double usual;
  private double latency;
  private double lastLatency;
  private boolean hasAnswered;
  private boolean hasNoHandler;

  // The requests in flight: their number, and the sum of their start times.
  private int open;
  private double begun;

  // The concurrency limit. It grows by one with each reply, and slowly after a refusal.
  private double limit = 1;
  private double refusedAt = -1;
  private double quiet = QUIET;
  private double moreAt;
  private boolean hasRefused;

  // The end of its backoff, and whether it is unreachable or only full.
  private double backoffUntil = -1;
  private boolean isAway;
  private boolean isSilent;
  private int failures;
  private double awaySince;

  private double answeredAt = Double.NEGATIVE_INFINITY;

  // When it was last seen to drain; never, if it has answered a later request.
  private double drainedAt = Double.NEGATIVE_INFINITY;

  WorkerState(PeerId peer, boolean isSure, double spent) {
    this.peer = peer;
    this.isSure = isSure;
    this.hasOffered = isSure;
    this.spent = spent;
  }

  PeerId peer() {
    return peer;
  }

  /** Whether it has offered the service, and has not denied it since. */
  boolean isSure() {
    return isSure;
  }

  /** Whether it has offered the service, or has proved it with its last reply. */
  boolean isProvider() {
    return isSure || (hasAnswered && failures == 0 && !hasNoHandler);
  }

  /** Whether it is known to take no further request now. */
  boolean isFull() {
    return hasRefused || open >= LIMIT_MAX;
  }

  void markOffered() {
    isSure = true;
    hasOffered = true;
  }

  /** The moving average of its processing time; 0 if unknown. */
  double usual() {
    return usual;
  }

  /** The same including the round trip, but no more than the last request took. */
  double latency() {
    return Math.min(latency, lastLatency);
  }

  boolean hasAnswered() {
    return hasAnswered;
  }

  boolean isAway() {
    return isAway;
  }

  /** Whether it is backed off because a request timed out. */
  boolean isSilent() {
    return isSilent;
  }

  /** Whether it has drained lately, and is not known to be back. */
  boolean isRestarting(double time) {
    return time - drainedAt < RESTART;
  }

  /** The end of its backoff; negative if it has none. */
  double backoffUntil() {
    return backoffUntil;
  }

  boolean isIdle() {
    return open == 0;
  }

  boolean hasCapacity() {
    return backoffUntil < 0 && open < (int) limit;
  }

  /** When it may get one request above its concurrency limit; negative for never. */
  double moreAt() {
    return backoffUntil < 0 && open < LIMIT_MAX ? moreAt : -1;
  }

  /**
   * The time spent. A request in flight counts as the usual duration, or more once it takes longer.
   */
  double spent(double time) {
    return spent + Math.max(open * usual, open * time - begun);
  }

  /** Shrinks the difference to the busiest worker by this factor. */
  void decay(double most, double factor) {
    spent = most - (most - spent) * factor;
  }

  /** Ends its backoff, without a lead over the other workers. */
  void endBackoff(double least) {
    backoffUntil = -1;
    isAway = false;
    isSilent = false;
    spent = Math.max(spent, least);
  }

  /** Its link is back. The time that requests have waited for that does not count. */
  void rejoin(double least) {
    endBackoff(least);
    spent = least;
  }

  /** Whether it is backed off, though it has not denied the service. */
  boolean isMissed() {
    return isAway && (isSure || (hasAnswered && !hasNoHandler));
  }

  double awaySince() {
    return awaySince;
  }

  /** Ends its backoff by this time. */
  void retryBy(double time) {
    backoffUntil = Math.min(backoffUntil, time);
  }

  /** It gets a request. */
  void begin(double time) {
    hasRefused = false;
    open++;
    begun += time;
    limit = Math.max(limit, open);
    moreAt = time + quiet;
  }

  /** It drains, and has not begun this request. */
  void handedBack(double began, double time) {
    open--;
    begun -= began;
    drains(time);
  }

  /** It drains. It is retried twice a second until it is back. */
  void drains(double time) {
    drainedAt = time;
    limit = 1;
    moreAt = time + RETRY_MAX;
    refusedAt = -1;
    quiet = QUIET;
    backOff(time, RETRY_MAX, RETRY_MAX);
  }

  /**
   * A request has ended.
   *
   * @param failure null if it got a reply
   * @param took the worker's processing time
   * @param usualOfAll the mean processing time of all workers
   */
  void end(double began, @Nullable Failure failure, double took, double usualOfAll, double time) {
    open--;
    begun -= began;
    hasRefused = failure == Failure.BUSY;
    if (failure == null) {
      spent += took;
      usual += (took - usual) / (usual == 0 ? 1 : 8);
      lastLatency = time - began;
      latency += (lastLatency - latency) / (latency == 0 ? 1 : 8);
      if (began > drainedAt) { // else it is a job that the drain has finished
        if (isRestarting(time)) { // it is back, whatever earlier requests were told
          isSure = true;
          isAway = false;
          backoffUntil = -1;
        }
        drainedAt = Double.NEGATIVE_INFINITY;
        limit = Math.min(LIMIT_MAX, limit + (refusedAt >= 0 ? 1 / limit : 1));
      }
      failures = 0;
      hasAnswered = true;
      hasNoHandler = false;
      answeredAt = time;
      return;
    }
    switch (failure) {
      case REFUSED, TOO_LARGE -> {
        spent += Math.max(SECOND, FAILURE_ANSWERS * usualOfAll);
        hasAnswered = true;
        drainedAt = began > drainedAt ? Double.NEGATIVE_INFINITY : drainedAt;
      }
      case BUSY -> {
        if (began >= refusedAt) { // refusals of earlier requests add no information
          limit = Math.max(1, open);
          refusedAt = time;
          quiet = Math.min(QUIET_MAX, Math.max(SECOND, 2 * quiet));
          moreAt = time + quiet;
        }
        if (open == 0) { // it is full with the jobs of other callers
          backoffUntil = time + Math.min(RETRY_MAX, Math.max(SECOND / 100, usualOfAll));
        }
      }
      case NO_HANDLER, UNSUPPORTED -> {
        isSure = false;
        hasNoHandler = true;
        if (time - answeredAt < RESTART && !isRestarting(time)) { // it drained between two jobs
          drains(time);
        }
        backOff(time, hasAnswered || hasOffered ? SECOND : 600 * SECOND, 600 * SECOND);
      }
      case NOT_CONNECTED, PEER_GONE -> backOff(time, SECOND / 2, 600 * SECOND);
      case NOT_SENT -> backoffUntil = Math.max(backoffUntil, time + SECOND / 100);
      case TIMEOUT -> {
        spent += took;
        if (usual == 0 || took > SLOW * usual) { // else the caller had no time left
          limit = 1;
          isSilent = true;
          backOff(time, 2 * SECOND, 60 * SECOND);
        }
      }
    }
  }

  /** Backs off. Each consecutive failure doubles the delay; concurrent failures count as one. */
  private void backOff(double time, double shortest, double longest) {
    awaySince = isAway ? awaySince : time;
    if (!isAway && !isSilent && isRestarting(time)) {
      backoffUntil = time + RETRY_MAX;
      isAway = true;
    } else if (!isAway) {
      backoffUntil = time + Math.min(longest, shortest * Math.pow(2, failures));
      failures = Math.min(30, failures + 1);
      isAway = true;
    }
  }
}
