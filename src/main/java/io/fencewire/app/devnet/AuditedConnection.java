package io.fencewire.app.devnet;

import io.fencewire.peer.CloseOrigin;
import io.fencewire.peer.CloseReason;
import io.fencewire.peer.PeerConnection;
import io.fencewire.peer.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The auditor's record of one connection, as reported by both ends. */
final class AuditedConnection {
  private final long number;
  private final List<End> ends = new ArrayList<>(2);
  private boolean judged;

  /** Creates an empty record. */
  AuditedConnection(long number) {
    this.number = number;
  }

  /** The end at this node; empty if two other nodes are the ends. */
  Optional<End> at(int node, PeerId self, PeerId peer) {
    for (End end : ends) {
      if (end.node == node) {
        return Optional.of(end);
      }
    }
    if (ends.size() == 2) {
      return Optional.empty();
    }
    End end = new End(node, self, peer);
    ends.add(end);
    return Optional.of(end);
  }

  /** One or two ends, in the order of their first events. */
  List<End> ends() {
    return ends;
  }

  /** Whether both ends are LIVE. */
  boolean isLive() {
    return ends.size() == 2 && ends.stream().allMatch(End::isLive);
  }

  /** Whether any end was ever LIVE. */
  boolean wasLive() {
    return ends.stream().anyMatch(end -> end.connection != null);
  }

  /** The close of the end that initiated it; the earlier one if both did. */
  Optional<Close> closed() {
    Close chosen = null;
    for (End end : ends) {
      Close close = end.close;
      if (close != null && (chosen == null || close.comesBefore(chosen))) {
        chosen = close;
      }
    }
    return Optional.ofNullable(chosen);
  }

  /** Whether these two may have existed side by side, give or take this much. */
  boolean overlaps(AuditedConnection other, long slackNanos) {
    return first() - other.last() <= slackNanos && other.first() - last() <= slackNanos;
  }

  /** Whether it connects the same two nodes as the other one. */
  boolean hasPairOf(AuditedConnection other) {
    return ends.get(0).pair().equals(other.ends.get(0).pair());
  }

  /** Whether it was relayed over the other connection. */
  boolean runsOver(AuditedConnection other) {
    Set<PeerId> link = other.ends.get(0).pair();
    return isRelayed()
        && link.stream().anyMatch(ends.get(0).pair()::contains)
        && link.stream().anyMatch(this::runsThrough);
  }

  private boolean runsThrough(PeerId node) {
    return ends.stream()
        .anyMatch(end -> end.connection != null && end.connection.address().isThrough(node));
  }

  /** When each end reported it as LIVE. */
  LongStream liveTimes() {
    return ends.stream().filter(end -> end.connection != null).mapToLong(end -> end.liveAt);
  }

  /** Whether it was relayed. Only a connection that was LIVE reports its route. */
  boolean isRelayed() {
    return ends.stream()
        .anyMatch(end -> end.connection != null && end.connection.address().isThrough());
  }

  /** Whether the ends agree on the pair of nodes and on who dialled. */
  boolean endsAgree() {
    if (ends.size() < 2) {
      return true;
    }
    PeerConnection one = ends.get(0).connection;
    PeerConnection other = ends.get(1).connection;
    return ends.get(0).pair().equals(ends.get(1).pair())
        && (one == null || other == null || one.direction() != other.direction());
  }

  private long first() {
    return ends.stream().mapToLong(End::first).min().orElseThrow();
  }

  private long last() {
    return ends.stream().mapToLong(End::last).max().orElseThrow();
  }

  /** Marks it as checked; true the first time. */
  boolean judge() {
    boolean before = judged;
    judged = true;
    return !before;
  }

  /** Whether it was checked. */
  boolean isJudged() {
    return judged;
  }

  /** What both ends say, for people. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("session ").append(Long.toHexString(number));
    for (End end : ends) {
      text.append(end == ends.get(0) ? ": " : ", ").append(end);
    }
    return text.toString();
  }

  /**
   * How an end was closed.
   *
   * @param at when the auditor heard of it
   */
  record Close(CloseReason reason, CloseOrigin origin, long at) {
    /** Whether this end initiated the close. */
    boolean isOwn() {
      return origin == CloseOrigin.COMMAND || origin == CloseOrigin.SERVER;
    }

    private boolean comesBefore(Close other) {
      return isOwn() == other.isOwn() ? at - other.at < 0 : isOwn();
    }
  }

  /** The connection as one node reported it. */
  static final class End {
    private final int node;
    private final PeerId self;
    private final PeerId peer;
    private @Nullable PeerConnection connection;
    private long liveAt;
    private @Nullable Close close;

    private End(int node, PeerId self, PeerId peer) {
      this.node = node;
      this.self = self;
      this.peer = peer;
    }

    /** The number of the node. */
    int node() {
      return node;
    }

    /** Records that it is LIVE. */
    void live(PeerConnection told, long now) {
      connection = told;
      liveAt = now;
    }

    /** Records the close. */
    void close(Close told) {
      close = told;
    }

    /** What it said when it was LIVE, or null if it never was. */
    @Nullable
    PeerConnection connection() {
      return connection;
    }

    /** How it ended, or null if it has not. */
    @Nullable
    Close close() {
      return close;
    }

    /** Whether it is LIVE now. */
    boolean isLive() {
      return connection != null && close == null;
    }

    private Set<PeerId> pair() {
      return self.equals(peer) ? Set.of(self) : Set.of(self, peer);
    }

    private long first() {
      return connection == null ? last() : liveAt;
    }

    private long last() {
      return close == null ? Long.MAX_VALUE / 2 : close.at;
    }

    @Override
    public String toString() {
      String end = close == null ? "LIVE" : close.reason + " by " + close.origin;
      return "node " + node + " says " + end + (connection == null ? " before LIVE" : "");
    }
  }
}
