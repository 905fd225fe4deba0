package io.fencewire.service.reach;

import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;

/**
 * The state machine of one search for the providers of a service. It queries the neighbours, a few
 * at a time, until one provides it. If none does, or more are wanted, one neighbour publishes the
 * query to the network.
 */
final class ProviderSearch {
  /** How many neighbours are queried concurrently. */
  static final int CONCURRENCY = 8;

  /** The delay before the next group is queried as well. */
  static final long STEP_NANOS = 100_000_000L;

  /** How long the last group may take before the network is queried. */
  static final long ANSWER_NANOS = 200_000_000L;

  /** The wait for replies from the network, plus two round trips. */
  static final long NETWORK_NANOS = 1_200_000_000L;

  /** Longer than the timeout of a request to a neighbour. */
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

  /** The effects of a search. None calls back synchronously. */
  interface Port {
    /**
     * Asks a neighbour whether it provides the service; {@link #answered} or {@link #failed}
     * follows.
     */
    void ask(PeerId neighbour);

    /** Has a neighbour publish the query; {@link #published} or {@link #refused} follows. */
    void askNetwork(PeerId neighbour);

    /** What a slow link adds to the timeout of a request. */
    default long allowanceNanos() {
      return 0;
    }

    /**
     * Reports the end of the search.
     *
     * @param isSure false if a timeout or a refusal may explain an empty result
     */
    void end(boolean isSure);
  }

  /**
   * Starts the search.
   *
   * @param publishers the peers that may publish the query, tried in order
   * @param isThorough whether to query the network even if a neighbour provides the service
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

  /** A neighbour has replied. */
  void answered(PeerId neighbour, boolean provides, long now) {
    asked.remove(neighbour);
    unanswered--;
    found |= provides;
    settle(now);
  }

  /** The request to a neighbour has failed. */
  void failed(PeerId neighbour, long now) {
    asked.remove(neighbour);
    settle(now);
  }

  /** The query was published. Slow links get more time for the replies. */
  void published(long now) {
    reachedNetwork = true;
    until = now + NETWORK_NANOS + 2 * (now - networkAskedAt);
  }

  /** The neighbour has refused to publish the query. */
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
        for (int i = 0; i < CONCURRENCY && !neighbours.isEmpty(); i++) {
          PeerId next = neighbours.remove();
          asked.add(next);
          port.ask(next);
        }
        long last = needsNetwork
            ? ANSWER_NANOS + port.allowanceNanos() / 4
            : TIMEOUT_NANOS + port.allowanceNanos();
        until = now + (neighbours.isEmpty() ? last : STEP_NANOS);
      } else if (!publishers.isEmpty() && !awaitsNetwork) {
        awaitsNetwork = true;
        networkAskedAt = now;
        until = now + TIMEOUT_NANOS + port.allowanceNanos();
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

  /** When {@link #wake} is due; empty after the end. */
  OptionalLong deadline() {
    return over ? OptionalLong.empty() : OptionalLong.of(until);
  }
}
