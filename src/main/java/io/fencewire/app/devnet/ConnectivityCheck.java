package io.fencewire.app.devnet;

import java.util.BitSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the nodes have found each other: each has enough peers, and all of them are one
 * network. Only connections that are LIVE at both ends count. What is reported is how it was when
 * the network had formed, or at the deadline if it had not by then.
 */
final class ConnectivityCheck {
  /** However late the machine is, the deadline comes by then, in nanoseconds. */
  private static final long LONGEST_NANOS = 60_000_000_000L;

  private final int peersMin;
  private final long patienceNanos;
  private final ThreadLagMonitor lateness;
  private final int[][] connections;
  private final BitSet[] peers;
  private boolean begun;
  private long begunAt;
  private @Nullable Double seconds;
  private @Nullable Census reported;
  private double reportedAfter;

  /**
   * A network that has not begun.
   *
   * @param peersMin how many peers are enough
   * @param patienceNanos how long it may take, not counting the time in which the machine was late
   */
  ConnectivityCheck(int nodes, int peersMin, long patienceNanos, ThreadLagMonitor lateness) {
    this.peersMin = peersMin;
    this.patienceNanos = patienceNanos;
    this.lateness = lateness;
    this.connections = new int[nodes][nodes];
    this.peers = Stream.generate(() -> new BitSet(nodes)).limit(nodes).toArray(BitSet[]::new);
  }

  /** How the nodes are connected at one time; those that are alone have too few peers as well. */
  record Census(int alone, int belowMin, boolean oneNetwork) {
    boolean isFormed() {
      return belowMin == 0 && oneNetwork;
    }
  }

  /** The last node has started: the time begins. */
  void begins(long now) {
    begun = true;
    begunAt = now;
    look(now);
  }

  /** A connection of these two has become LIVE at both ends. */
  void connected(int one, int other, long now) {
    change(one, other, 1, now);
  }

  /** One that was, is no more. */
  void disconnected(int one, int other, long now) {
    change(one, other, -1, now);
  }

  private void change(int one, int other, int difference, long now) {
    look(now); // the deadline may have passed since the last change
    connections[one][other] += difference;
    connections[other][one] += difference;
    peers[one].set(other, connections[one][other] > 0);
    peers[other].set(one, connections[other][one] > 0);
    look(now);
  }

  /** Whether it is known what to report; to be asked now and then, for the deadline's sake. */
  boolean isDecided(long now) {
    look(now);
    return reported != null;
  }

  private void look(long now) {
    if (!begun || seconds != null) {
      return;
    }
    Census census = census();
    long taken = now - begunAt;
    if (census.isFormed()) {
      seconds = Math.round(taken / 1e6) / 1e3;
    }
    boolean isOver = taken - lateness.within(begunAt, now) >= patienceNanos;
    if (reported == null && (census.isFormed() || isOver || taken >= LONGEST_NANOS)) {
      reported = census;
      reportedAfter = Math.round(taken / 1e6) / 1e3;
    }
  }

  /** How it is now. */
  Census census() {
    int alone = 0;
    int belowMin = 0;
    for (BitSet known : peers) {
      alone += known.isEmpty() ? 1 : 0;
      belowMin += known.cardinality() < peersMin ? 1 : 0;
    }
    return new Census(alone, belowMin, isOneNetwork());
  }

  private boolean isOneNetwork() {
    BitSet reached = new BitSet(peers.length);
    BitSet open = new BitSet(peers.length);
    open.set(0);
    while (!open.isEmpty()) {
      int node = open.nextSetBit(0);
      reached.set(node);
      open.or(peers[node]);
      open.andNot(reached);
    }
    return reached.cardinality() == peers.length;
  }

  /** What the report says of it. */
  DevnetReport.Formed report() {
    Census census = reported == null ? census() : reported;
    return new DevnetReport.Formed(
        seconds, reportedAfter, census.alone, census.belowMin, census.oneNetwork, peersMin);
  }
}
