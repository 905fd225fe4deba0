package io.fencewire.app.devnet;

import java.util.BitSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the network has formed: every node has enough peers, and there is no partition. Only
 * connections that are LIVE at both ends count. The report shows the state when the network formed,
 * or at the deadline.
 */
final class ConnectivityCheck {
  /** The upper bound of the deadline, regardless of machine lag. */
  private static final long LONGEST_NANOS = 60_000_000_000L;

  private final int peersMin;
  private final long timeoutNanos;
  private final ThreadLagMonitor lateness;
  private final int[][] connections;
  private final BitSet[] peers;
  private boolean begun;
  private long begunAt;
  private @Nullable Double seconds;
  private @Nullable Connectivity reported;
  private double reportedAfter;

  /**
   * Creates the check.
   *
   * @param peersMin how many peers are enough
   * @param timeoutNanos the time limit, excluding machine lag
   */
  ConnectivityCheck(int nodes, int peersMin, long timeoutNanos, ThreadLagMonitor lateness) {
    this.peersMin = peersMin;
    this.timeoutNanos = timeoutNanos;
    this.lateness = lateness;
    this.connections = new int[nodes][nodes];
    this.peers = Stream.generate(() -> new BitSet(nodes)).limit(nodes).toArray(BitSet[]::new);
  }

  /** The connectivity at one time. {@code belowMin} includes the nodes without peers. */
  record Connectivity(int alone, int belowMin, boolean oneNetwork) {
    boolean isFormed() {
      return belowMin == 0 && oneNetwork;
    }
  }

  /** The last node has started: the time begins. */
  void begins(long now) {
    begun = true;
    begunAt = now;
    evaluate(now);
  }

  /** A connection of these two has become LIVE at both ends. */
  void connected(int one, int other, long now) {
    change(one, other, 1, now);
  }

  /** Such a connection has closed. */
  void disconnected(int one, int other, long now) {
    change(one, other, -1, now);
  }

  private void change(int one, int other, int difference, long now) {
    evaluate(now); // the deadline may have passed since the last change
    connections[one][other] += difference;
    connections[other][one] += difference;
    peers[one].set(other, connections[one][other] > 0);
    peers[other].set(one, connections[other][one] > 0);
    evaluate(now);
  }

  /** Whether the result is final. Poll it, so that the deadline is noticed. */
  boolean isDecided(long now) {
    evaluate(now);
    return reported != null;
  }

  private void evaluate(long now) {
    if (!begun || seconds != null) {
      return;
    }
    Connectivity connectivity = connectivity();
    long taken = now - begunAt;
    if (connectivity.isFormed()) {
      seconds = Math.round(taken / 1e6) / 1e3;
    }
    boolean isOver = taken - lateness.within(begunAt, now) >= timeoutNanos;
    if (reported == null && (connectivity.isFormed() || isOver || taken >= LONGEST_NANOS)) {
      reported = connectivity;
      reportedAfter = Math.round(taken / 1e6) / 1e3;
    }
  }

  /** The current connectivity. */
  Connectivity connectivity() {
    int alone = 0;
    int belowMin = 0;
    for (BitSet known : peers) {
      alone += known.isEmpty() ? 1 : 0;
      belowMin += known.cardinality() < peersMin ? 1 : 0;
    }
    return new Connectivity(alone, belowMin, isOneNetwork());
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
    Connectivity connectivity = reported == null ? connectivity() : reported;
    return new DevnetReport.Formed(
        seconds,
        reportedAfter,
        connectivity.alone,
        connectivity.belowMin,
        connectivity.oneNetwork,
        peersMin);
  }
}
