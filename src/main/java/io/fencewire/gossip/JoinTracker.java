package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.protocol.wire.LogRange;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A node that joins a network is told of old messages and of new ones, and only their age says
 * which is which. Any peer can make an age up, and would hide what is new. So ages count only while
 * the node catches up, and later for what its first peers had when it came. All else that is new to
 * it is new.
 */
final class JoinTracker {
  /** For so long after the first peer, and after each message from before it. */
  static final long QUIET_NANOS = 30_000_000_000L;

  /** Later than this, old messages prolong it no more: a peer could bring them for ever. */
  static final long LONGEST_NANOS = 120_000_000_000L;

  /** When no further peer has come for so long, the node knows what there is. */
  static final long GATHERING_NANOS = 1_000_000_000L;

  /** At the latest that is so long after the first peer. */
  static final long GATHERED_NANOS = 3_000_000_000L;

  /** Logs of which it is remembered what the first peers had. */
  private static final int NAMED_MAX = 65_536;

  private final Map<LogId, Map<GossipLink, Long>> named = new BoundedMap<>(NAMED_MAX);
  private @Nullable Long begin;
  private long lastMet;
  private long end;

  /** A peer is there. */
  void met(long now) {
    lastMet = now;
    if (begin == null) {
      begin = now;
      end = now + QUIET_NANOS;
    }
  }

  /** A peer says what it has; what it has in the first moments was published before. */
  void named(GossipLink link, LogRange range, long now) {
    if (begin != null && now - begin < QUIET_NANOS) {
      named
          .computeIfAbsent(range.log(), none -> new HashMap<>(4))
          .merge(link, range.to(), Math::max);
    }
  }

  /** The median of the peers decides: one that lies does not count, nor one that lacks much. */
  private boolean isNamed(CachedBatch entry) {
    Map<GossipLink, Long> some = named.get(entry.log().id());
    if (some == null) {
      return false;
    }
    long[] all = some.values().stream().mapToLong(Long::longValue).sorted().toArray();
    return entry.number() <= all[(all.length - 1) / 2];
  }

  /** A message has come. */
  void accepted(CachedBatch entry) {
    long now = entry.acceptedAt();
    if (begin != null
        && entry.publishedAt() - begin < 0
        && now - end < 0
        && now - begin < LONGEST_NANOS) {
      end = now + QUIET_NANOS;
    }
  }

  /** Whether a message is old for a subscriber that listens since then. */
  boolean isOld(CachedBatch entry, long since) {
    return begin != null
        && entry.publishedAt() - since < 0
        && (entry.acceptedAt() - end < 0 || isNamed(entry));
  }

  /** Whether the first peers are still coming, and may know of older messages. */
  boolean isGathering(long now) {
    return begin != null && now - begin < GATHERED_NANOS && now - lastMet < GATHERING_NANOS;
  }
}
