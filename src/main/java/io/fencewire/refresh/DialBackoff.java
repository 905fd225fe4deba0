package io.fencewire.refresh;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.DialTarget;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter for each address. After a failure the delay is random, and its
 * upper limit doubles from 1 s to 10 min. The jitter keeps nodes that lost the same peer from
 * reconnecting together.
 *
 * <p>A node without any peer waits at most 3 s for an address that failed or was full.
 */
final class DialBackoff {
  /** Addresses remembered at a time; the least recently changed is evicted first. */
  static final int SIZE_MAX = 4096;

  private static final long FIRST_NANOS = 1_000_000_000L;
  private static final long CEILING_NANOS = 600 * FIRST_NANOS;
  /** The longest backoff after a working connection broke. */
  static final long BROKEN_NANOS = 30 * FIRST_NANOS;

  private static final long SHORT_NANOS = 2 * FIRST_NANOS;
  private static final long WITHOUT_PEERS_NANOS = 3 * FIRST_NANOS;

  /** With the delay of a tick, a node that is being admitted retries within 30 s. */
  private static final long ADMISSION_NANOS = 24 * FIRST_NANOS;

  private final RandomGenerator random;
  private final BoundedMap<DialTarget, Wait> waits = new BoundedMap<>(SIZE_MAX);

  /** Creates an empty table. */
  DialBackoff(RandomGenerator random) {
    this.random = random;
  }

  /** The longest wait after this many failures in a row. */
  static long ceilingNanos(int failures) {
    int doublings = Math.min(failures - 1, 30);
    return Math.min(CEILING_NANOS, FIRST_NANOS << doublings);
  }

  /** Whether the address may be dialled now. */
  boolean isOver(DialTarget address, long now) {
    Wait wait = waits.get(address);
    return wait == null || (wait.isOver(now) && now - wait.cooldownUntil >= 0);
  }

  /** Whether the address may not be dialled now, and {@link #coolDown} is the only cause. */
  boolean isOnlyInCooldown(DialTarget address, long now) {
    Wait wait = waits.get(address);
    return wait != null && wait.isOver(now) && now - wait.cooldownUntil < 0;
  }

  /** Whether a node without any peer may dial the address now. */
  boolean isOverWithoutPeers(DialTarget address, long now) {
    Wait wait = waits.get(address);
    return wait == null || now - wait.untilWithoutPeers >= 0;
  }

  /** Whether a dial has failed since the last working connection. */
  boolean hasFailed(DialTarget address) {
    Wait wait = waits.get(address);
    return wait != null && wait.failures > 0;
  }

  /** The remaining cooldown; not positive if it has ended. */
  long cooldownNanos(DialTarget address, long now) {
    Wait wait = waits.get(address);
    return wait == null ? 0 : wait.cooldownUntil - now;
  }

  /** A dial failed, or a connection broke. */
  void failed(DialTarget address, long now) {
    failed(address, CEILING_NANOS, now);
  }

  /** The same with a lower limit. */
  void failed(DialTarget address, long ceiling, long now) {
    Wait wait = touch(address, now);
    wait.failures++;
    delay(wait, Math.min(ceilingNanos(wait.failures), ceiling), now);
  }

  /** The peer was full. The backoff grows each time, up to {@code ceiling}. */
  void refused(DialTarget address, long ceiling, long now) {
    Wait wait = touch(address, now);
    wait.refusals++;
    delay(wait, Math.min(ceilingNanos(wait.refusals), ceiling), now);
  }

  /**
   * A working connection has broken: earlier failures no longer count. The backoff grows a little
   * each time, unless a connection lasts.
   */
  void broken(DialTarget address, long now) {
    Wait wait = touch(address, now);
    wait.failures = 0;
    wait.refusals++;
    wait.until = now;
    wait.untilWithoutPeers = now;
    delay(wait, Math.min(ceilingNanos(wait.refusals), BROKEN_NANOS), now);
  }

  /** A busy peer has named the time of the next dial. Its address works, and a node without any peer waits too. */
  void busy(DialTarget address, long waitNanos, long now) {
    Wait wait = touch(address, now);
    wait.failures = 0;
    wait.until = now + waitNanos;
    wait.untilWithoutPeers = now + waitNanos;
    wait.busyUntil = now + waitNanos;
  }

  /** Ends the wait of {@link #busy}, unless something else has lengthened it. */
  void endBusyWait(DialTarget address, long now) {
    Wait wait = waits.get(address);
    if (wait != null && wait.until == wait.busyUntil && !wait.isOver(now)) {
      wait.until = now;
      wait.untilWithoutPeers = now;
    }
  }

  /** It is not known how the dial ended. */
  void unanswered(DialTarget address, long now) {
    delay(touch(address, now), SHORT_NANOS, now);
  }

  /**
   * One side does not admit the other. It takes an operator to change that, so wait 5 to 10 min.
   */
  void notAdmitted(DialTarget address, long now) {
    long until = now + CEILING_NANOS / 2 + jittered(CEILING_NANOS / 2);
    touch(address, now).atLeast(until, until);
  }

  /** One side does not admit the other, and that may change at any moment. */
  void notAdmittedYet(DialTarget address, long now) {
    denied(address, ADMISSION_NANOS, now);
  }

  /** The same for an address where a peer has authenticated: the wait doubles from 2 s to 10 min. */
  void notAdmittedByKnownPeer(DialTarget address, long now) {
    denied(address, CEILING_NANOS, now);
  }

  private void denied(DialTarget address, long longest, long now) {
    Wait wait = touch(address, now);
    long ceiling = Math.min(ceilingNanos(++wait.denials + 1), longest);
    long until = now + ceiling / 2 + jittered(ceiling / 2);
    wait.atLeast(until, until);
  }

  /** Ends the backoffs of {@link #notAdmittedYet}. */
  void retryNotAdmitted() {
    waits.values().removeIf(wait -> wait.denials > 0);
  }

  /** One side has banned the other. Then a node without any peer waits as long as others do. */
  void banned(DialTarget address, long now) {
    Wait wait = touch(address, now);
    wait.denials = 0;
    long ceiling = ceilingNanos(++wait.failures);
    long until = now + ceiling / 2 + jittered(ceiling / 2);
    wait.atLeast(until, until);
  }

  /** Starts a cooldown of exactly this length. */
  void coolDown(DialTarget address, long nanos, long now) {
    Wait wait = touch(address, now);
    wait.denials = 0;
    wait.cooldownUntil = now + nanos;
  }

  /** A connection has lasted: the next failure counts as the first. */
  void reset(DialTarget address, long now) {
    Wait wait = waits.get(address);
    if (wait != null) {
      wait.failures = 0;
      wait.refusals = 0;
      wait.denials = 0;
      if (isOver(address, now)) {
        waits.remove(address);
      }
    }
  }

  /** How many addresses were evicted. */
  long forgottenCount() {
    return waits.forgotten();
  }

  private void delay(Wait wait, long ceiling, long now) {
    long nanos = jittered(ceiling);
    wait.atLeast(now + nanos, now + Math.min(nanos, jittered(WITHOUT_PEERS_NANOS)));
  }

  private long jittered(long ceiling) {
    return random.nextLong(ceiling + 1);
  }

  private Wait touch(DialTarget address, long now) {
    Wait wait = waits.remove(address);
    if (wait == null) {
      wait = new Wait(now);
    }
    waits.put(address, wait);
    return wait;
  }

  /** What is remembered of one address. */
  private static final class Wait {
    private int failures;
    private int refusals;
    private int denials;
    private long until;
    private long untilWithoutPeers;
    private long cooldownUntil;
    private long busyUntil;

    private Wait(long now) {
      until = now;
      untilWithoutPeers = now;
      cooldownUntil = now;
    }

    private boolean isOver(long now) {
      return now - until >= 0;
    }

    private void atLeast(long deadline, long withoutPeers) {
      until = later(until, deadline);
      untilWithoutPeers = later(untilWithoutPeers, withoutPeers);
    }

    private static long later(long one, long other) {
      return other - one > 0 ? other : one;
    }
  }
}
