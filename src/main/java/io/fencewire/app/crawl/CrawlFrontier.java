package io.fencewire.app.crawl;

import io.fencewire.peer.AddressKind;
import io.fencewire.peer.Attempts;
import io.fencewire.peer.DialTarget;
import io.fencewire.peer.ListenAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that a crawl has yet to visit. None is visited twice. Sources are served
 * round-robin, so a node that returns many or fake addresses can't starve the others.
 */
final class CrawlFrontier {
  /**
   * The limit of queued addresses. Beyond it, the largest source loses its newest ones; they may be
   * added again later.
   */
  static final int WAITING_MAX = 10_000;

  /** The limit of addresses per IP address, except for loopback. */
  static final int PER_IP_MAX = 16;

  /** How often one IP address is dialled within the window, loopback excepted. */
  static final int DIALS_MAX = 8;

  /** A little over snarkOS's 10 s window, because the socket opens after the dial starts. */
  static final Duration DIALS_WINDOW = Duration.ofSeconds(12);

  private final int limit;
  private final Attempts dials = new Attempts(DIALS_MAX, DIALS_WINDOW);
  private final Set<DialTarget> known = new HashSet<>();
  private final Map<String, Integer> perIp = new HashMap<>();
  private final Queue<Deque<CrawlTarget>> queues = new ArrayDeque<>();
  private int waiting;
  private int begun;
  private long refused;

  /** Creates an empty frontier. At most {@code limit} addresses will be visited. */
  CrawlFrontier(int limit) {
    this.limit = limit;
  }

  /** Adds the operator's start addresses, without filtering. */
  void start(List<DialTarget> targets) {
    Deque<CrawlTarget> queue = new ArrayDeque<>();
    for (DialTarget target : targets) {
      if (known.add(target)) {
        queue.add(new CrawlTarget(target, null));
      }
    }
    waiting += queue.size();
    queues.add(queue);
  }

  /**
   * Adds the addresses that a node returned.
   *
   * @param source the address at which that node was visited
   * @param teller its resolved address; null if unknown
   */
  void told(DialTarget source, @Nullable ListenAddress teller, List<ListenAddress> addresses) {
    Deque<CrawlTarget> queue = new ArrayDeque<>();
    queues.add(queue);
    for (ListenAddress address : addresses) {
      if (known.contains(address)) {
        continue;
      }
      if (isUsable(teller, address) && mayHaveMore(address) && ensureCapacity(queue)) {
        known.add(address);
        perIp.merge(address.ip(), 1, Integer::sum);
        queue.add(new CrawlTarget(address, source));
        waiting++;
      } else {
        refused++;
      }
    }
    if (queue.isEmpty()) {
      queues.remove(queue);
    }
  }

  /** A host name resolved to this address. It counts as dialled, and is not visited again. */
  void reached(ListenAddress address, long now) {
    dials.take(address, now);
    if (!known.add(address)) {
      for (Deque<CrawlTarget> queue : queues) {
        waiting -= queue.removeIf(target -> target.address().equals(address)) ? 1 : 0;
      }
      queues.removeIf(Deque::isEmpty);
    }
  }

  /** Takes the next address to visit; null if none is available now. */
  @Nullable
  CrawlTarget next(long now) {
    for (int left = begun < limit ? queues.size() : 0; left > 0; left--) {
      Deque<CrawlTarget> queue = queues.remove();
      CrawlTarget target = takeFree(queue, now);
      if (!queue.isEmpty()) {
        queues.add(queue);
      }
      if (target != null) {
        waiting--;
        begun++;
        return target;
      }
    }
    return null;
  }

  /** Whether the queue is empty or the visit limit is reached. */
  boolean isExhausted() {
    return waiting == 0 || begun == limit;
  }

  /** Addresses that are known and not visited. */
  int waiting() {
    return waiting;
  }

  /** The number of addresses that were refused or evicted. */
  long refusedCount() {
    return refused;
  }

  /**
   * Whether the address is usable from here. A private or loopback address is accepted only from a
   * node in the same scope.
   */
  private static boolean isUsable(@Nullable ListenAddress teller, ListenAddress address) {
    return address.port() != 0
        && (teller == null
            ? AddressKind.of(address) == AddressKind.PUBLIC
            : AddressKind.reaches(teller, address));
  }

  private boolean mayHaveMore(ListenAddress address) {
    return AddressKind.of(address) == AddressKind.LOOPBACK
        || perIp.getOrDefault(address.ip(), 0) < PER_IP_MAX;
  }

  /** If the queue is full, evicts the newest address of the largest source. */
  private boolean ensureCapacity(Deque<CrawlTarget> queue) {
    if (waiting < WAITING_MAX) {
      return true;
    }
    Deque<CrawlTarget> longest = queue;
    for (Deque<CrawlTarget> other : queues) {
      boolean told = !other.isEmpty() && other.getLast().source() != null;
      longest = told && other.size() > longest.size() ? other : longest;
    }
    if (longest.size() <= queue.size() + 1) {
      return false;
    }
    drop(longest.removeLast());
    return true;
  }

  private void drop(CrawlTarget target) {
    known.remove(target.address());
    if (target.address() instanceof ListenAddress address) {
      perIp.computeIfPresent(address.ip(), (ip, count) -> count == 1 ? null : count - 1);
    }
    waiting--;
    refused++;
  }

  private @Nullable CrawlTarget takeFree(Deque<CrawlTarget> queue, long now) {
    for (Iterator<CrawlTarget> targets = queue.iterator(); targets.hasNext(); ) {
      CrawlTarget target = targets.next();
      if (!(target.address() instanceof ListenAddress address) || dials.take(address, now)) {
        targets.remove();
        return target;
      }
    }
    return null;
  }
}
