package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.LogRange;
import io.fencewire.storage.replica.CompletenessPolicy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells old messages from new ones while a node joins a network. Only their age shows which is
 * which, but a peer could fake an age to hide a new message. So ages count only while the node
 * catches up, and later for what its first peers had when it joined. Anything else that the node
 * has not seen is new.
 */
final class JoinBacklogDetector {
  /** Catching up lasts this long after the first peer, and after each message from before it. */
  static final long QUIET_NANOS = 30_000_000_000L;

  /** After this time, old messages don't extend it: a peer could send them forever. */
  static final long LONGEST_NANOS = 120_000_000_000L;

  /** A batch that arrives later was in a backlog. */
  private static final long DELAY_NANOS = 2_000_000_000L;

  private static final long MILLI = 1_000_000;

  /** For how many logs the announcements of the first peers are kept. */
  private static final int NAMED_MAX = 65_536;

  private final Map<LogId, Map<GossipLink, Long>> named = new BoundedMap<>(NAMED_MAX);
  // When each author published its last batch that arrived late.
  private final Map<PeerId, Long> delayed = new BoundedMap<>(NAMED_MAX);
  private @Nullable Long begin;
  private long lastMet;
  private long end;
  private boolean isAlone;
  private @Nullable Long reconnectedAt;

  /** A peer has connected. */
  void met(long now) {
    lastMet = now;
    if (isAlone) {
      isAlone = false;
      reconnectedAt = now;
    }
    if (begin == null) {
      begin = now;
      end = now + QUIET_NANOS;
    }
  }

  /** The last peer has left. */
  void lostAllPeers() {
    isAlone = true;
  }

  /** Whether the node has come back from an outage since that time. */
  boolean hasReconnectedSince(long time) {
    return reconnectedAt != null && reconnectedAt - time > 0;
  }

  /** Whether a batch from after that time has arrived late, as after an outage of its author. */
  boolean wasDelayedSince(PeerId author, long time) {
    Long last = delayed.get(author);
    return last != null && last - time > 0;
  }

  /** An edge node wants a new topic. Its old messages arrive as they do after a start. */
  void rejoin(long now) {
    if (begin != null) {
      begin = now;
      end = now + QUIET_NANOS;
    }
  }

  /** A peer announces batches; those of the first moments were published before the join. */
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

  /** A batch was accepted. */
  void accepted(CachedBatch entry) {
    long now = entry.acceptedAt();
    if (now - entry.publishedAt() > DELAY_NANOS) {
      delayed.merge(
          entry.log().id().author(),
          entry.publishedAt(),
          (one, other) -> one - other > 0 ? one : other);
    }
    if (begin != null
        && entry.publishedAt() - begin < 0
        && now - end < 0
        && now - begin < LONGEST_NANOS) {
      end = now + QUIET_NANOS;
    }
  }

  /** Whether a message is old for a subscriber that started at that time. */
  boolean isOld(CachedBatch entry, long since) {
    return begin != null
        && entry.publishedAt() - since < 0
        && (entry.acceptedAt() - end < 0 || isNamed(entry));
  }

  /** Whether the first peers are still connecting, and may know of older messages. */
  boolean isGathering(long now) {
    return begin != null
        && CompletenessPolicy.gatheredAt((begin - now) / MILLI, (lastMet - now) / MILLI) > 0;
  }
}
