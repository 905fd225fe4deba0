package io.fencewire.gossip;

import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Idle logs in the order of their eviction: the oldest of the peer that introduced the most. */
final class IdleLogQueue {
  /** The peer with most logs comes first. Of equal ones, the one that has had some for longest. */
  static final Comparator<PeerShare> LARGEST_FIRST = Comparator.<PeerShare>comparingInt(
          share -> -share.logs.size())
      .thenComparingLong(share -> share.number);

  private final Map<PeerId, PeerShare> byPeer = new HashMap<>();

  // Sorted, because each departed author may be the introducer of its own log.
  private final TreeSet<PeerShare> shares;
  private long created;
  private int size;

  /** The idle logs that one peer has introduced, oldest first. */
  static final class PeerShare {
    private final long number;
    private final Set<LogId> logs = new LinkedHashSet<>(2);

    private PeerShare(long number) {
      this.number = number;
    }
  }

  IdleLogQueue(Comparator<PeerShare> order) {
    shares = new TreeSet<>(order);
  }

  int size() {
    return size;
  }

  void add(PeerId introducer, LogId log) {
    PeerShare share = byPeer.computeIfAbsent(introducer, none -> new PeerShare(++created));
    shares.remove(share);
    size += share.logs.add(log) ? 1 : 0;
    shares.add(share);
  }

  void remove(PeerId introducer, LogId log) {
    PeerShare share = byPeer.get(introducer);
    if (share == null || !share.logs.contains(log)) {
      return;
    }
    shares.remove(share);
    share.logs.remove(log);
    size--;
    if (share.logs.isEmpty()) {
      byPeer.remove(introducer);
    } else {
      shares.add(share);
    }
  }

  /** The log to evict next. There must be one. */
  LogId first() {
    return shares.first().logs.iterator().next();
  }
}
