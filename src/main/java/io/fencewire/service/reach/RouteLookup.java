package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a way to one peer. All neighbours are asked whether they are connected to it. If none
 * is, the way is tried that led there lately, or may have. If there is none, or it brings nothing,
 * one neighbour asks the whole network, and the peer's card names ways. The first way is taken at
 * once; when nothing comes of it for a while, the next one is tried as well. The first connection
 * that is LIVE ends the search.
 */
final class RouteLookup {
  /** A way that has brought no connection after this time gets company. */
  static final long PATIENCE_NANOS = 500_000_000L;

  /** How long the neighbours may take to answer. */
  static final long ANSWER_NANOS = 300_000_000L;

  /** When no card has come for so long, another neighbour asks the network. */
  static final long CARD_NANOS = 800_000_000L;

  /** The last one has more time: nobody comes after it. */
  static final long LAST_CARD_NANOS = 3_000_000_000L;

  /** How many of them do so, one after the other. */
  static final int PUBLISHERS_MAX = 2;

  private final Port port;
  private final Predicate<PeerId> isDoubtful;
  private final Set<PeerId> asked = new LinkedHashSet<>();
  private final Queue<PeerId> publishers = new ArrayDeque<>();
  private final Deque<PeerRoute> ways = new ArrayDeque<>();
  private final Set<PeerRoute> seen = new HashSet<>();
  private final Set<PeerRoute> tried = new HashSet<>();

  // Ways through a relay that is being tried. A second connection would replace the first.
  private final List<PeerRoute> deferred = new ArrayList<>();
  private @Nullable PeerRoute remembered;
  private final long answersUntil;
  private long nextWayAt;
  private long cardUntil;
  private boolean awaitsCard;
  private boolean over;

  /** What a search does. Nothing calls back in the same turn. */
  interface Port {
    /** Asks a neighbour whether it is connected to the peer; {@link RouteLookup#answered} follows. */
    void ask(PeerId neighbour);

    /** Has a neighbour ask the network; {@link RouteLookup#told} may follow. */
    void askNetwork(PeerId neighbour);

    /** Takes this way; {@link RouteLookup#found} or {@link RouteLookup#lost} follows. */
    void take(PeerRoute way);

    /** There is a connection, or there is none, and a sentence says why. */
    void end(boolean connected, String why);
  }

  /**
   * Begins.
   *
   * @param neighbours those that may pass something on, in any order
   * @param publishers those that may ask the network if no neighbour knows the peer
   * @param isDoubtful whether a neighbour has promised ways lately that led nowhere
   */
  RouteLookup(
      List<PeerId> neighbours,
      List<PeerId> publishers,
      Predicate<PeerId> isDoubtful,
      Port port,
      long now) {
    this.port = port;
    this.isDoubtful = isDoubtful;
    this.answersUntil = now + ANSWER_NANOS;
    asked.addAll(neighbours);
    publishers.stream().limit(PUBLISHERS_MAX).forEach(this.publishers::add);
    neighbours.forEach(port::ask);
    settle(now);
  }

  /**
   * A way that is known from before. Only one: if it is over, others of that time may be, too, and
   * the network knows better.
   */
  void remember(PeerRoute way) {
    remembered = way;
  }

  /** A neighbour has answered, or can't. */
  void answered(PeerId neighbour, boolean isConnected, long now) {
    asked.remove(neighbour);
    PeerRoute way = new PeerRoute(neighbour, null);
    if (isConnected && seen.add(way)) {
      if (isDoubtful.test(neighbour)) {
        ways.addLast(way);
      } else {
        ways.addFirst(way); // no way is shorter
      }
    }
    settle(now);
  }

  /** The peer's card is here. */
  void told(PeerRecord card, long now) {
    awaitsCard = false;
    card.ways().stream().filter(seen::add).forEach(ways::add);
    settle(now);
  }

  /** A way has led to the peer. */
  void found() {
    end(true, "");
  }

  /** A way has led nowhere. */
  void lost(PeerRoute way, long now) {
    tried.remove(way);
    ways.addAll(deferred);
    deferred.clear();
    settle(now);
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    settle(now);
  }

  private void settle(long now) {
    while (!over && !waits(now)) {
      if (ways.isEmpty() && remembered != null) {
        PeerRoute way = remembered;
        remembered = null;
        if (seen.add(way)) {
          ways.add(way);
        }
      } else if (!ways.isEmpty() && isRelayInUse(ways.element())) {
        deferred.add(ways.remove());
      } else if (!ways.isEmpty()) {
        PeerRoute way = ways.remove();
        tried.add(way);
        nextWayAt = now + PATIENCE_NANOS;
        port.take(way);
      } else if (!publishers.isEmpty()) {
        PeerId next = publishers.remove();
        awaitsCard = true;
        cardUntil = now + (publishers.isEmpty() ? LAST_CARD_NANOS : CARD_NANOS);
        port.askNetwork(next);
      } else if (tried.isEmpty() && asked.isEmpty()) {
        end(false, "no route was found");
      } else {
        return; // all that is under way ends by itself
      }
    }
  }

  private boolean isRelayInUse(PeerRoute way) {
    PeerId relay = way.relay();
    return relay != null && tried.stream().anyMatch(other -> relay.equals(other.relay()));
  }

  private boolean waits(long now) {
    return deadline(now).isPresent();
  }

  private void end(boolean connected, String why) {
    if (!over) {
      over = true;
      port.end(connected, why);
    }
  }

  /** When it has to look again; nothing if it waits for no time. */
  OptionalLong deadline(long now) {
    if (over) {
      return OptionalLong.empty();
    }
    LongStream.Builder times = LongStream.builder();
    if (!tried.isEmpty()) {
      times.add(nextWayAt);
    }
    if (ways.isEmpty()) {
      if (!asked.isEmpty()) {
        times.add(answersUntil);
      }
      if (awaitsCard) {
        times.add(cardUntil);
      }
    }
    return times.build().filter(time -> now - time < 0).max();
  }
}
