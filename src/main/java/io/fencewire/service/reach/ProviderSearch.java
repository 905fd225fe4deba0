package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;

/**
 * Looks for nodes that provide a service. The neighbours are asked, a few at a time, until one of
 * them does. If none does, or more are wanted, one neighbour asks the whole network.
 */
final class ProviderSearch {
  /** Neighbours that are asked together. */
  static final int AT_ONCE = 8;

  /** After so long the next ones are asked, too. */
  static final long STEP_NANOS = 100_000_000L;

  /** How long the last ones may take before the network is asked. */
  static final long ANSWER_NANOS = 200_000_000L;

  /** How long the answers of the network are waited for, plus two round trips. */
  static final long NETWORK_NANOS = 1_200_000_000L;

  /** Longer than the timeout of a question to a neighbour. */
  private static final long TIMEOUT_NANOS = 2_500_000_000L;

  private final boolean needsNetwork;
  private final boolean isThorough;
  private final Port port;
  private final Queue<PeerId> neighbours;
  private final Queue<PeerId> publishers;
  private final Set<PeerId> asked = new HashSet<>();
  private long until;
  private boolean awaitsNetwork;
  private long networkAskedAt;
  private boolean reachedNetwork;
  private int unanswered;
  private boolean found;
  private boolean over;

  /** What a search does. Nothing calls back in the same turn. */
  interface Port {
    /** Asks a neighbour whether it provides the service; {@link #answered} or {@link #failed} follows. */
    void ask(PeerId neighbour);

    /** Has a neighbour ask the network; {@link #published} or {@link #refused} follows. */
    void askNetwork(PeerId neighbour);

    /**
     * The search is over.
     *
     * @param isSure false if a timeout or a refusal may be why it found nobody
     */
    void end(boolean isSure);
  }

  /**
   * Begins.
   *
   * @param publishers those that may ask the network, one after the other if they refuse
   * @param isThorough whether the network is asked also if a neighbour provides the service
   */
  ProviderSearch(
      List<PeerId> neighbours, List<PeerId> publishers, boolean isThorough, Port port, long now) {
    this.neighbours = new ArrayDeque<>(neighbours);
    this.publishers = new ArrayDeque<>(publishers);
    this.isThorough = isThorough;
    this.needsNetwork = !publishers.isEmpty();
    this.unanswered = neighbours.size();
    this.port = port;
    this.until = now;
    settle(now);
  }

  /** A neighbour has answered. */
  void answered(PeerId neighbour, boolean provides, long now) {
    asked.remove(neighbour);
    unanswered--;
    found |= provides;
    settle(now);
  }

  /** The question to a neighbour has failed. */
  void failed(PeerId neighbour, long now) {
    asked.remove(neighbour);
    settle(now);
  }

  /** The question is on its way through the network. Slow links get more time for the answers. */
  void published(long now) {
    reachedNetwork = true;
    until = now + NETWORK_NANOS + 2 * (now - networkAskedAt);
  }

  /** The neighbour does not ask the network. */
  void refused(long now) {
    if (awaitsNetwork) {
      awaitsNetwork = false;
      until = now;
      settle(now);
    }
  }

  /** The time of {@link #deadline} has come. */
  void wake(long now) {
    settle(now);
  }

  private void settle(long now) {
    while (!over && (now - until >= 0 || (asked.isEmpty() && !awaitsNetwork))) {
      if (found && !isThorough) {
        end();
      } else if (!neighbours.isEmpty()) {
        for (int i = 0; i < AT_ONCE && !neighbours.isEmpty(); i++) {
          PeerId next = neighbours.remove();
          asked.add(next);
          port.ask(next);
        }
        long last = needsNetwork ? ANSWER_NANOS : TIMEOUT_NANOS;
        until = now + (neighbours.isEmpty() ? last : STEP_NANOS);
      } else if (!publishers.isEmpty() && !awaitsNetwork) {
        awaitsNetwork = true;
        networkAskedAt = now;
        until = now + TIMEOUT_NANOS;
        port.askNetwork(publishers.remove());
      } else {
        end();
      }
    }
    if (found && !isThorough) {
      end();
    }
  }

  private void end() {
    if (!over) {
      over = true;
      port.end(found || (needsNetwork ? reachedNetwork : unanswered == 0));
    }
  }

  /** When it has to look again; nothing if it is over. */
  OptionalLong deadline() {
    return over ? OptionalLong.empty() : OptionalLong.of(until);
  }
}
