package io.fencewire.service.work;

import io.fencewire.bus.message.DirectMessage.FindProviders;
import io.fencewire.peer.Failure;
import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests of this node for one service: each gets a worker, or waits in line for one. While
 * there is work, further workers are looked for.
 */
final class JobQueue {
  /** So many may wait in line. */
  static final int LINE_MAX = 16_384;

  /** When all workers are full or away, and none has answered for so long, requests fail. */
  static final long BUSY_TIMEOUT_NANOS = 2_000_000_000L;

  /** With so many workers no more are looked for. */
  static final int ENOUGH = 16;

  /** While there is work, the peers are asked so often; and after no node was found. */
  static final long SOON_NANOS = 1_000_000_000L;

  /** The pause before a failed search is retried, while no worker is known. */
  static final long AGAIN_NANOS = 500_000_000L;

  /**
   * After a search, late answers are awaited for so long before NO_HANDLER. A search measures only
   * its first hop, and later hops may be slower. Both together fit the default request timeout.
   */
  static final long GRACE_NANOS = 2_000_000_000L;

  /** The network is asked after twice the pause each time that this brings nothing, up to this. */
  static final long LATER_NANOS = 300_000_000_000L;

  /** A slow worker gets company, and never before half a second. */
  private static final long SLOW_NANOS_MIN = 500_000_000L;

  /** Of so many requests, one may have a second worker. */
  private static final int SECONDS_EACH = 10;

  /**
   * What a question says when none of those that answered has done any work: one of so many, as a
   * power of two, is to answer it whatever the others do. So liars can't silence all others.
   */
  private static final int[] ODDS = {8, 5, 2, 0};

  /** So many answers keep others from answering. */
  private static final int SILENCERS = 3;

  private final WorkerPool workers;
  private final Port port;
  private final PriorityQueue<Waiting> line = new PriorityQueue<>();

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
  private long heardAt;
  private long askedAt;
  private int silent;
  private long seconds;
  private long given;

  /** Whether the network is asked, too, and not only the peers. */
  enum Reach {
    PEERS,
    /** If no peer provides the service. */
    IF_NEEDED,
    ALL
  }

  /** What it has done. */
  interface Port {
    /**
     * Looks for workers; {@link JobQueue#found} may follow, and {@link JobQueue#searched} will.
     *
     * @param reach how far it goes
     * @param odds one of 2^odds is to answer, whatever the others do; or {@link FindProviders#FEW}, or
     *     {@link FindProviders#OTHERS}
     */
    void search(Reach reach, int odds);
  }

  /**
   * A worker for a request, or the reason why there is none.
   *
   * @param begun when it got the request
   * @param slowNanos after so long, another one may be asked as well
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
   * A request in line.
   *
   * @param asked when the application has made it: a worker without room must not cost it its place
   * @param until when its time is over
   */
  private record Waiting(Consumer<Choice> taker, long asked, long since, long until)
      implements Comparable<Waiting> {
    @Override
    public int compareTo(Waiting other) {
      return Long.signum(asked - other.asked);
    }
  }

  /** The wait for late answers to a full search. At its end the result is confirmed. */
  private record GracePeriod(long searchBegan, long until) {}

  /** Nobody is known yet. */
  JobQueue(Port port, long now) {
    this.port = port;
    this.workers = new WorkerPool(now);
    this.heardAt = now - BUSY_TIMEOUT_NANOS;
    this.askedAt = now - SOON_NANOS;
  }

  /**
   * A request wants a worker.
   *
   * @param age how long ago the application has made it
   * @param timeoutNanos how long it still waits for an answer; with 0 it only learns why it has no worker
   */
  void choose(Consumer<Choice> taker, long age, long timeoutNanos, long now) {
    if (timeoutNanos <= 0) {
      taker.accept(expired(now - age));
      return;
    }
    askedAt = now;
    if (line.size() >= LINE_MAX) {
      taker.accept(Choice.none(Failure.BUSY, "the job queue is full (limit " + LINE_MAX + " requests)"));
      return;
    }
    line.add(new Waiting(taker, now - age, now, now + timeoutNanos));
    settle(now);
  }

  /**
   * A request is slow and may be repeated: is there another worker for it, at once?
   *
   * @param without those that have it
   */
  void chooseSecond(Collection<PeerId> without, Consumer<Choice> taker, long now) {
    askedAt = now;
    WorkerState worker = seconds * SECONDS_EACH < given ? workers.choose(without, now) : null;
    seconds += worker == null ? 0 : 1;
    taker.accept(worker == null ? Choice.none(Failure.BUSY, "") : choice(worker, now));
    settle(now);
  }

  private Choice choice(WorkerState worker, long now) {
    long slow = Math.max(SLOW_NANOS_MIN, (long) (WorkerState.SLOW * worker.usual()));
    return new Choice(worker, now, slow, workers.isRestarting(worker, now), null, "");
  }

  private static Choice nobody() {
    return Choice.none(Failure.NO_HANDLER, "no reachable node handles this topic");
  }

  /** The request that this worker got has ended, see {@link WorkerPool#end}. */
  void ended(Choice choice, @Nullable Failure failure, long way, long now) {
    if (choice.worker != null) {
      workers.end(choice.worker, choice.begun, failure, way, now);
      if (failure == null || failure == Failure.REFUSED) {
        heardAt = now;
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

  /** A node provides the service, or may do so. */
  void found(PeerId peer, boolean isSure, long now) {
    if (workers.add(peer, isSure, now)) {
      foundMore |= isSure;
      settle(now);
    }
  }

  /**
   * The search is over.
   *
   * @param isSure whether it reached all that it was to ask, and no new peer came meanwhile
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
    silent = workers.size() >= SILENCERS && !workers.haveAnswered() ? silent + 1 : 0;
    settle(now);
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    settle(now);
  }

  private void settle(long now) {
    serve(now);
    refuse(now);
    search(now);
  }

  private void serve(long now) {
    WorkerState worker = next(now);
    while (worker != null) {
      given++;
      line.remove().taker.accept(choice(worker, now));
      worker = next(now);
    }
  }

  /** The worker for the first in line that it can help; null if there is none. */
  private @Nullable WorkerState next(long now) {
    while (!line.isEmpty() && isTooLate(line.element(), now)) {
      Waiting late = line.remove();
      late.taker.accept(expired(late.asked));
    }
    return line.isEmpty() ? null : workers.choose(List.of(), now);
  }

  /**
   * Work that ends after its timeout only delays other work. Earlier jobs may have been much longer
   * than this one, so their duration counts only once it has spent half its time in line.
   */
  private boolean isTooLate(Waiting waiting, long now) {
    long left = waiting.until - now;
    return left <= 0 || (left < now - waiting.since && left < workers.usualWait());
  }

  private void refuse(long now) {
    while (!gracePeriods.isEmpty() && now - gracePeriods.element().until >= 0) {
      confirmedSearchBegan = OptionalLong.of(gracePeriods.remove().searchBegan);
    }
    while (!line.isEmpty()) {
      long asked = line.element().asked;
      if (hasNoHandler(confirmedSearchBegan, asked) && !workers.expectRestart(asked)) {
        line.remove().taker.accept(nobody());
      } else if (isTired(line.element(), now)) {
        line.remove().taker.accept(workers.areBusy() ? busy() : expired(asked));
      } else {
        return;
      }
    }
  }

  /** A search that is older than the request proves nothing: a worker may have started since. */
  private boolean hasNoHandler(OptionalLong began, long asked) {
    return !workers.mayHelp() && began.isPresent() && began.getAsLong() - asked >= 0;
  }

  /** Why a request got no worker in its time. */
  private Choice expired(long asked) {
    if (hasNoHandler(fullSearchBegan, asked)) {
      return nobody();
    }
    if (!workers.mayHelp()) {
      return Choice.none(
          Failure.NOT_CONNECTED,
          "the search for a handler timed out; this node has no peers, or they refused"
              + " or were slow");
    }
    return workers.areBusy() ? Choice.none(Failure.BUSY, "the request timed out in the job queue") : away();
  }

  private static Choice busy() {
    return Choice.none(Failure.BUSY, "all nodes that handle this topic are busy");
  }

  private static Choice away() {
    return Choice.none(Failure.NOT_CONNECTED, "the nodes that handle this topic are unreachable");
  }

  private boolean isTired(Waiting waiting, long now) {
    return now - tiredAt(waiting) >= 0;
  }

  private long tiredAt(Waiting waiting) {
    if (!workers.mayHelp() || workers.mayHaveRoom() || workers.expectRestart(waiting.asked)) {
      return waiting.until;
    }
    return (waiting.since - heardAt > 0 ? waiting.since : heardAt) + BUSY_TIMEOUT_NANOS;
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
    return !line.isEmpty() || now - askedAt < SOON_NANOS;
  }

  private long searchAt() {
    if (!searched) {
      return askedAt;
    }
    boolean enough = workers.size() >= ENOUGH && workers.areThere();
    return searchedAt
        + (enough ? LATER_NANOS : isSure || workers.mayHelp() ? SOON_NANOS : AGAIN_NANOS);
  }

  /** When it has to look again; nothing if it waits for no time. */
  OptionalLong deadline(long now) {
    long left = Long.MAX_VALUE;
    if (!line.isEmpty()) {
      OptionalLong room = workers.roomAt();
      left =
          Math.min(tiredAt(line.element()) - now, room.isPresent() ? room.getAsLong() - now : left);
      if (!gracePeriods.isEmpty()) {
        left = Math.min(left, gracePeriods.element().until - now);
      }
    }
    if (!searching && isWanted(now)) {
      left = Math.min(left, searchAt() - now);
    }
    return left == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(now + left);
  }

  /** Requests that wait in line. */
  int waiting() {
    return line.size();
  }
}
