package io.fencewire.app.crawl;

import io.fencewire.peer.DialTarget;
import java.time.Duration;
import java.util.List;

/**
 * The options of a crawl.
 *
 * @param starts the start addresses
 * @param limit the maximum number of visits, including failed ones
 * @param time the time limit; it also ends the visits in flight
 * @param atOnce the maximum number of concurrent visits
 * @param blocks whether this network's Pings carry a block height
 */
public record CrawlOptions(
    List<DialTarget> starts, int limit, Duration time, int atOnce, boolean blocks) {
  /** The most addresses that one crawl visits. */
  public static final int LIMIT_MAX = 20_000;

  /** The most visits that are under way at once. */
  public static final int AT_ONCE_MAX = 32;

  private static final Duration TIME_MIN = Duration.ofSeconds(1);
  private static final Duration TIME_MAX = Duration.ofHours(24);

  /** Checks the ranges. */
  public CrawlOptions {
    starts = List.copyOf(starts);
    mustBe(!starts.isEmpty(), "a crawl needs a start address");
    mustBe(
        limit >= 1 && limit <= LIMIT_MAX, "--limit must be 1 to " + LIMIT_MAX + ", not " + limit);
    mustBe(
        starts.size() <= limit,
        "--limit = " + limit + " is less than the " + starts.size() + " start addresses");
    mustBe(
        time.compareTo(TIME_MIN) >= 0 && time.compareTo(TIME_MAX) <= 0,
        "--for must be 1s to 24h, not " + time.toMillis() + "ms");
    mustBe(
        atOnce >= 1 && atOnce <= AT_ONCE_MAX,
        "--at-once must be 1 to " + AT_ONCE_MAX + ", not " + atOnce);
  }

  private static void mustBe(boolean right, String problem) {
    if (!right) {
      throw new IllegalArgumentException(problem);
    }
  }
}
