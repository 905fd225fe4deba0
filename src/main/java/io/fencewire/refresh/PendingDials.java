package io.fencewire.refresh;

import io.fencewire.peer.DialTarget;
import java.util.HashMap;
import java.util.Map;

/**
 * The dials in flight. One that succeeded counts until a snapshot is sure to show its connection.
 */
final class PendingDials {
  /** Dials at a time. */
  static final int IN_FLIGHT_MAX = 8;

  /** After this many full peers in a row, the wait before the next dials doubles. */
  static final int REFUSALS = 8;

  /** The longest wait is this, doubled so many times. */
  private static final int DOUBLINGS_MAX = 6;

  private static final long WAIT_NANOS = 1_000_000_000L;

  private final Map<DialTarget, Dial> dials = new HashMap<>();
  private long begun;
  private int refusals;
  private long refusedAt;

  void begin(DialTarget address) {
    dials.put(address, Dial.UNANSWERED);
    begun++;
  }

  /** The dial became a LIVE connection. */
  void succeeded(DialTarget address, long now) {
    dials.put(address, new Dial(true, now));
    refusals = 0;
  }

  /** The peer was full. */
  void refused(long now) {
    refusals++;
    refusedAt = now;
  }

  /** Whether the last peer that we have reached was full. */
  boolean isRefused() {
    return refusals > 0;
  }

  /** Whether to back off because the network seems full: more dials would only add load. */
  boolean mayWait(long now) {
    int doublings = Math.min(DOUBLINGS_MAX, refusals / REFUSALS);
    return doublings > 0 && now - refusedAt < WAIT_NANOS << doublings;
  }

  void failed(DialTarget address) {
    dials.remove(address);
  }

  /** Forgets the dials that succeeded before the last snapshot was asked for. */
  void seen(long askedAt) {
    dials.values().removeIf(dial -> dial.answered && askedAt - dial.at >= 0);
  }

  boolean contains(DialTarget address) {
    return dials.containsKey(address);
  }

  /** Whether another one may begin. */
  boolean hasCapacity() {
    return dials.size() < IN_FLIGHT_MAX;
  }

  /** How many new peers they may bring. */
  int unseen(ConnectedPeers peers) {
    return (int)
        dials.keySet().stream().filter(address -> !peers.isConnected(address)).count();
  }

  int size() {
    return dials.size();
  }

  /** How many there have been since the start. */
  long begunCount() {
    return begun;
  }

  /** How far a dial is; {@code at} means something only if it was answered. */
  private record Dial(boolean answered, long at) {
    private static final Dial UNANSWERED = new Dial(false, 0);
  }
}
