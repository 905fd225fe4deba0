package io.fencewire.service.history.legacy;

import io.fencewire.peer.Service;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the searches for nodes of the second release, which can be found only by topic. While
 * none was seen, only a sample of the topics is searched promptly. Times are in milliseconds.
 */
public final class LegacyDiscovery {
  /** The searches that a caller waits for while no released node was seen. */
  static final int SAMPLE = 2;

  /** A topic is not searched again within this time, unless connections have changed. */
  private static final long VALID_MILLIS = 300_000;

  /** The whole network starts about one search of low priority in this time. */
  private static final long SLOW_MILLIS = 30_000;

  private static final long SEEN_MILLIS = 3_600_000;
  private static final int RETRIES = 4;
  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  /** Network queries, whose rate limit is shared with other searches. */
  public interface Port {
    /** When the next query may be sent. */
    long freeAt(boolean isBackground);

    /** Asks the network. The result is false after a refusal or timeout. */
    void search(Service service, long now, Consumer<Boolean> result);
  }

  private final Port port;
  private final LongSupplier clock;
  private final LongSupplier jitter;
  private final Runnable onProgress;

  /** The services in use, and when each was last searched; the oldest search first. */
  private final Map<Service, Long> searchedAt = new LinkedHashMap<>();

  private final Set<Service> unsearched = new LinkedHashSet<>();
  private final Set<Service> awaited = new LinkedHashSet<>();
  private final Set<Service> awaitedIfSeen = new LinkedHashSet<>();
  private final Set<Service> running = new HashSet<>();
  private long seenAt = LONG_AGO;
  private long changedAt = LONG_AGO;
  private long slowAt = LONG_AGO;
  private long started;
  private int failures;

  public LegacyDiscovery(Port port, LongSupplier clock, LongSupplier jitter, Runnable onProgress) {

    this.port = port;
    this.clock = clock;
    this.jitter = jitter;
    this.onProgress = onProgress;
  }

  public void useTopic(String topic, boolean isUsed) {
    use(LegacyCodec.logService(topic), isUsed);
  }

  public void useTable(String topic, boolean isOpen) {
    use(LegacyCodec.tableService(topic), isOpen);
  }

  private void use(Service service, boolean isUsed) {
    if (!isUsed) {
      unsearched.remove(service);
      searchedAt.remove(service);
    } else if (!searchedAt.containsKey(service)) {
      unsearched.add(service);
    }
  }

  private boolean isUsed(Service service) {
    return unsearched.contains(service) || searchedAt.containsKey(service);
  }

  /** A caller waits for these topics, or else for a sample of those that were never searched. */
  public void require(List<String> topics) {
    long validFrom = Math.max(changedAt, clock.getAsLong() - VALID_MILLIS);
    for (String topic : topics) {
      Service table = LegacyCodec.tableService(topic);
      Stream.concat(Stream.of(LegacyCodec.logService(topic)), Stream.of(table).filter(this::isUsed))
          .filter(service -> searchedAt.getOrDefault(service, LONG_AGO) < validFrom)
          .forEach(awaitedIfSeen::add);
    }
    (topics.isEmpty() ? unsearched : awaitedIfSeen).stream().limit(SAMPLE).forEach(awaited::add);
    failures = 0;
  }

  /** No caller waits any more. */
  public void release() {
    awaited.clear();
    awaitedIfSeen.clear();
  }

  public boolean isAwaited() {
    return !awaited.isEmpty() || (wasSeen() && !awaitedIfSeen.isEmpty());
  }

  /** Searches that have failed in a row. */
  public int failures() {
    return failures;
  }

  public void changed() {
    changedAt = clock.getAsLong();
  }

  public void overheard() {
    slowAt = clock.getAsLong() + SLOW_MILLIS + jitter.getAsLong();
  }

  public void sawNode() {
    seenAt = clock.getAsLong();
  }

  private boolean wasSeen() {
    return clock.getAsLong() - seenAt < SEEN_MILLIS;
  }

  /** Whether this node needs the offer. Either its author or the asker is a released node. */
  public boolean offered(Service service) {
    sawNode();
    return isUsed(service) || running.contains(service);
  }

  /** Starts the searches that are due. Returns when the next one is. */
  public long advance() {
    long now = clock.getAsLong();
    while (true) {
      Service next = firstIdle(awaited);
      next = next == null && wasSeen() ? firstIdle(awaitedIfSeen) : next;
      long dueAt = port.freeAt(next == null);
      if (next == null) {
        next = firstIdle(unsearched);
        boolean isPrompt =
            next != null && failures < RETRIES && (wasSeen() || started < SAMPLE + failures);
        dueAt = isPrompt ? dueAt : Math.max(dueAt, slowAt);
      }
      if (next == null) {
        next = firstIdle(searchedAt.keySet());
        if (next == null || (!wasSeen() && searchedAt.getOrDefault(next, LONG_AGO) >= changedAt)) {
          return Long.MAX_VALUE;
        }
      }
      if (dueAt > now) {
        return dueAt;
      }
      search(next, now);
    }
  }

  private @Nullable Service firstIdle(Set<Service> services) {
    return services.stream().filter(one -> !running.contains(one)).findFirst().orElse(null);
  }

  private void search(Service service, long now) {
    running.add(service);
    started++;
    overheard();
    port.search(service, now, isSure -> {
      running.remove(service);
      failures = isSure ? 0 : failures + 1;
      if (isSure) {
        awaited.remove(service);
        awaitedIfSeen.remove(service);
        if (unsearched.remove(service) || searchedAt.remove(service) != null) {
          searchedAt.put(service, now);
        }
      }
      onProgress.run();
    });
  }
}
