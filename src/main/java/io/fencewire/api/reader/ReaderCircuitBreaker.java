package io.fencewire.api.reader;

import io.fencewire.bus.message.AuthorKey;
import io.fencewire.bus.message.AuthorTopic;
import io.fencewire.common.BoundedMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells an outage of a reader's handler from bad messages. It opens when many calls in a row have failed, for more than
 * one key. While it is open, the reader only probes with single messages. Any success closes it. Times are in nanoseconds.
 */
final class ReaderCircuitBreaker {
  /** More than the halving of the largest batch takes. */
  private static final int FAILURES_TO_OPEN = 16;

  /** With fewer failed probes, the cause may have been a few bad messages in large batches. */
  private static final int PROBES_OF_OUTAGE = 3;

  private static final long PROBE_NANOS = 125_000_000;
  private static final int REMEMBERED_MAX = 16_384;
  private static final long UNTRIED = Long.MAX_VALUE;

  /** The multiples of the golden ratio spread evenly, however many there are. */
  private static final double PROBE_STEP = 0.618_033_988_749_895;

  // When each key and each author has last failed, since the last success.
  private final Map<AuthorKey, Long> keys = new BoundedMap<>(REMEMBERED_MAX, true);
  private final Map<AuthorTopic, Long> authors = new BoundedMap<>(REMEMBERED_MAX, true);
  private long failures;
  private long choices;
  private long failedProbes;
  private long failingSince;
  private long probeAt;

  boolean isOpen() {
    return failures >= FAILURES_TO_OPEN && keys.size() > 1;
  }

  /** A call that begins with a message of this key has failed. */
  void failed(AuthorKey key, boolean isProbe, long now) {
    if (failures++ == 0) {
      failingSince = now;
      probeAt = now;
    }
    failedProbes += isProbe && isOpen() ? 1 : 0;
    keys.put(key, now);
    authors.put(key.author(), now);
  }

  /** A call has succeeded. Returns whether that ends an outage, whose failures say nothing about their messages. */
  boolean succeeded() {
    boolean wasOutage = failedProbes >= PROBES_OF_OUTAGE;
    if (failures > 0) {
      keys.clear();
      authors.clear();
      failures = 0;
      choices = 0;
      failedProbes = 0;
    }
    return wasOutage;
  }

  /** A probe has not reached the handler, so the next need not wait. */
  void skipped(long now) {
    probeAt = now;
  }

  /** Whether an author has failed in the present outage. */
  boolean holdsBack(AuthorTopic author) {
    return isOpen() && authors.containsKey(author);
  }

  /** How long all calls have failed; 0 if it is closed. */
  long outageNanos(long now) {
    return isOpen() ? now - failingSince : 0;
  }

  long nanosUntilProbe(long now) {
    return Math.max(0, probeAt - now);
  }

  /**
   * Chooses the next probe among some items, oldest first: in turns the key and the author that has not failed for longest.
   * Among equals it begins with the newest and then spreads out, because bad messages tend to be neighbours.
   */
  <B> ReaderItem<B> probe(List<ReaderItem<B>> ready, long now) {
    List<ReaderItem<B>> best = new ArrayList<>();
    long[] bestRank = {-1, -1};
    for (ReaderItem<B> item : ready) {
      long key = item.attempts > 0 ? now - item.takenNanos : since(keys.get(item.authorKey()), now);
      long author = since(authors.get(item.author), now);
      long[] rank = choices % 2 == 0 ? new long[] {key, author} : new long[] {author, key};
      int order = Arrays.compare(rank, bestRank);
      if (order > 0) {
        best.clear();
        bestRank = rank;
      }
      if (order >= 0) {
        best.add(item);
      }
    }
    beginProbe(now);
    return best.get(best.size() - 1 - (int) (((choices++ * PROBE_STEP) % 1) * best.size()));
  }

  /** A probe begins, which may be the retry of a dead letter. */
  void beginProbe(long now) {
    probeAt = now + PROBE_NANOS;
  }

  private static long since(@Nullable Long failedAt, long now) {
    return failedAt == null ? UNTRIED : now - failedAt;
  }
}
