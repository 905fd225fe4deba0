package io.fencewire.service.work;

import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import org.jspecify.annotations.Nullable;

/**
 * A node that provides a service, with the time that it has spent on requests of this node. All times
 * are in nanoseconds.
 */
final class WorkerState {
  private static final double SECOND = 1e9;

  /** One that takes so many times as long as usual may have gone. */
  static final int SLOW = 4;

  /** A failed handler costs as much as so many answers, and a second at least. */
  private static final double FAILURE_ANSWERS = 10;

  /** A connection has room for so many at a time. */
  private static final double ROOM_MAX = 64;

  /** One that has refused nothing for so long gets one more, however long its jobs take. */
  private static final double QUIET = SECOND / 5;

  /** After each refusal it is tried half as often, up to this. */
  private static final double QUIET_MAX = 60 * SECOND;

  /** One that is full with jobs of other callers is retried after this at the latest. */
  private static final double RETRY_MAX = SECOND / 2;

  /** For so long after a drain it is expected to come back. */
  private static final double RESTART = 30 * SECOND;

  private final PeerId peer;
  private boolean hasSaidSo;
  private boolean isSure;
  private double spent;
  private double usual;
  private double withWay;
  private double lastWithWay;
  private boolean hasAnswered;

  // What is open: how many, and the sum of the times at which they began.
  private int open;
  private double begun;

  // How many it may have: one more after each answer, and after a refusal slowly.
  private double room = 1;
  private double refusedAt = -1;
  private double quiet = QUIET;
  private double moreAt;
  private boolean hasRefused;

  // It gets nothing until then; and whether it was lost, or has only no room.
  private double restsUntil = -1;
  private boolean isAway;
  private boolean isSilent;
  private int failures;

  private double answeredAt = Double.NEGATIVE_INFINITY;

  // When it was last seen to drain; never, if it has answered a later request.
  private double drainedAt = Double.NEGATIVE_INFINITY;

  WorkerState(PeerId peer, boolean isSure, double spent) {
    this.peer = peer;
    this.isSure = isSure;
    this.hasSaidSo = isSure;
    this.spent = spent;
  }

  PeerId peer() {
    return peer;
  }

  /** Whether it has said that it provides the service, and has not denied it since. */
  boolean isSure() {
    return isSure;
  }

  /** Whether it has said so, or shown it by answering. */
  boolean isProvider() {
    return isSure || (hasAnswered && failures == 0);
  }

  /** Whether it is known to take no further request now. */
  boolean isFull() {
    return hasRefused || open >= ROOM_MAX;
  }

  void saysSo() {
    isSure = true;
    hasSaidSo = true;
  }

  /** How long it takes for an answer; 0 if that is not known. */
  double usual() {
    return usual;
  }

  /** The same with the round trip, but no more than the last answer took. */
  double withWay() {
    return Math.min(withWay, lastWithWay);
  }

  boolean hasAnswered() {
    return hasAnswered;
  }

  boolean isAway() {
    return isAway;
  }

  /** Whether it is away because it did not answer in time. */
  boolean isSilent() {
    return isSilent;
  }

  /** Whether it has drained lately, and is not known to be back. */
  boolean isRestarting(double time) {
    return time - drainedAt < RESTART;
  }

  /** Until when it gets nothing; negative if it does. */
  double restsUntil() {
    return restsUntil;
  }

  boolean isIdle() {
    return open == 0;
  }

  boolean hasRoom() {
    return restsUntil < 0 && open < (int) room;
  }

  /** When it may have room for one more than it is known to have; never, if that is negative. */
  double moreAt() {
    return restsUntil < 0 && open < ROOM_MAX ? moreAt : -1;
  }

  /** With what is open now: each counts as usual, and more once it takes longer. */
  double spent(double time) {
    return spent + Math.max(open * usual, open * time - begun);
  }

  /** Half of what the others have spent more is forgotten after a while. */
  void forget(double most, double kept) {
    spent = most - (most - spent) * kept;
  }

  /** It has rested, and has no lead over the others. */
  void comeBack(double least) {
    restsUntil = -1;
    isAway = false;
    isSilent = false;
    spent = Math.max(spent, least);
  }

  /** It gets a request. */
  void begin(double time) {
    hasRefused = false;
    open++;
    begun += time;
    room = Math.max(room, open);
    moreAt = time + quiet;
  }

  /** It drains, and has not begun this request. */
  void handedBack(double began, double time) {
    open--;
    begun -= began;
    drains(time);
  }

  /** A request tries it twice a second, until it is back. */
  void drains(double time) {
    drainedAt = time;
    room = 1;
    moreAt = time + RETRY_MAX;
    refusedAt = -1;
    quiet = QUIET;
    leave(time, RETRY_MAX, RETRY_MAX);
  }

  /**
   * A request has ended.
   *
   * @param failure null if it was answered
   * @param took how long the node was at work on it
   * @param usualOfAll how long an answer takes, on the average of all workers
   */
  void end(double began, @Nullable Failure failure, double took, double usualOfAll, double time) {
    open--;
    begun -= began;
    hasRefused = failure == Failure.BUSY;
    if (failure == null) {
      spent += took;
      usual += (took - usual) / (usual == 0 ? 1 : 8);
      lastWithWay = time - began;
      withWay += (lastWithWay - withWay) / (withWay == 0 ? 1 : 8);
      if (began > drainedAt) { // else it is a job that the drain has finished
        drainedAt = Double.NEGATIVE_INFINITY;
        room = Math.min(ROOM_MAX, room + (refusedAt >= 0 ? 1 / room : 1));
      }
      failures = 0;
      hasAnswered = true;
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
        if (began >= refusedAt) { // those that left before say the same once more
          room = Math.max(1, open);
          refusedAt = time;
          quiet = Math.min(QUIET_MAX, Math.max(SECOND, 2 * quiet));
          moreAt = time + quiet;
        }
        if (open == 0) { // others have it
          restsUntil = time + Math.min(RETRY_MAX, Math.max(SECOND / 100, usualOfAll));
        }
      }
      case NO_HANDLER, UNSUPPORTED -> {
        isSure = false;
        if (time - answeredAt < RESTART && !isRestarting(time)) { // it drained between two jobs
          drains(time);
        }
        leave(time, hasAnswered || hasSaidSo ? SECOND : 600 * SECOND, 600 * SECOND);
      }
      case NOT_CONNECTED, PEER_GONE -> leave(time, SECOND / 2, 600 * SECOND);
      case NOT_SENT -> restsUntil = Math.max(restsUntil, time + SECOND / 100);
      case TIMEOUT -> {
        spent += took;
        if (usual == 0 || took > SLOW * usual) { // else the caller had no time left
          room = 1;
          isSilent = true;
          leave(time, 2 * SECOND, 60 * SECOND);
        }
      }
    }
  }

  /** Each failure in a row doubles the pause; what fails together is one. */
  private void leave(double time, double shortest, double longest) {
    if (!isAway && !isSilent && isRestarting(time)) {
      restsUntil = time + RETRY_MAX;
      isAway = true;
    } else if (!isAway) {
      restsUntil = time + Math.min(longest, shortest * Math.pow(2, failures));
      failures = Math.min(30, failures + 1);
      isAway = true;
    }
  }
}
