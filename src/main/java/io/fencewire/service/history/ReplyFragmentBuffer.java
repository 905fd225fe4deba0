package io.fencewire.service.history;

import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Bytes;
import io.fencewire.service.history.SyncCodec.Fragment;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds long replies until their fragments are fetched. Times are in milliseconds. */
final class ReplyFragmentBuffer {
  static final int FRAGMENT_BYTES = 64 * 1024;
  static final int REPLY_MAX = 8 * 1024 * 1024;
  static final int BYTES_MAX = 32 * 1024 * 1024;

  /** The smallest pull may need this many fragments. Such a reply waits for the slowest link. */
  private static final int FRAGMENTS_MIN = 3;

  /** Longer than the usual timeout of one fragment. */
  static final long IDLE_MILLIS = 70_000;

  /** Two of the longest frames take this long at the minimum rate. */
  static final long SLOWEST_MILLIS = 20 * 60_000;

  private final Map<Key, Reply> replies = new LinkedHashMap<>();

  private record Key(PeerId peer, long id) {}

  private static final class Reply {
    private final Bytes bytes;
    private final BitSet fetched = new BitSet();
    private final BooleanSupplier isPermitted;
    private long usedAt;

    Reply(Bytes bytes, BooleanSupplier isPermitted) {
      this.isPermitted = isPermitted;
      this.bytes = bytes;
    }
  }

  /** The number of fragments of a reply of this size. */
  static int count(int bytes) {
    return (bytes + FRAGMENT_BYTES - 1) / FRAGMENT_BYTES;
  }

  /** Adds a reply and takes its first fragment; null if it is too long. The largest holder pays. */
  @Nullable
  Fragment add(PeerId peer, long id, Bytes reply, BooleanSupplier isPermitted, long now) {
    if (reply.size() > REPLY_MAX) {
      return null;
    }
    while (bytes(key -> key.peer.equals(peer)) + reply.size() > REPLY_MAX) {
      evictOldest(peer);
    }
    while (bytes(any -> true) + reply.size() > BYTES_MAX) {
      Map<PeerId, Integer> held = new LinkedHashMap<>();
      replies.forEach((key, one) -> held.merge(key.peer, one.bytes.size(), Integer::sum));
      evictOldest(Collections.max(held.entrySet(), Map.Entry.comparingByValue()).getKey());
    }
    replies.put(new Key(peer, id), new Reply(reply, isPermitted));
    return take(peer, id, 0, now);
  }

  /** How long the next reply should be at most. Replies shrink before they would evict others. */
  int replyBytes() {
    return (int) Math.max(FRAGMENT_BYTES, (BYTES_MAX - bytes(any -> true)) / 16);
  }

  private void evictOldest(PeerId peer) {
    replies.remove(replies.keySet().stream()
        .filter(key -> key.peer.equals(peer))
        .findFirst()
        .orElseThrow());
  }

  private long bytes(Predicate<Key> filter) {
    return replies.entrySet().stream()
        .filter(one -> filter.test(one.getKey()))
        .mapToLong(one -> one.getValue().bytes.size())
        .sum();
  }

  boolean has(PeerId peer, long id) {
    return replies.containsKey(new Key(peer, id));
  }

  /** A fragment; null if there is none. A reply is dropped once all were taken, or its peer has lost a right. */
  @Nullable
  Fragment take(PeerId peer, long id, int index, long now) {
    Key key = new Key(peer, id);
    Reply reply = replies.computeIfPresent(
        key, (same, held) -> held.isPermitted.getAsBoolean() ? held : null);
    if (reply == null || index >= count(reply.bytes.size())) {
      return null;
    }
    int total = reply.bytes.size();
    if (!reply.fetched.get(index)) { // repeats must not keep it for ever
      reply.fetched.set(index);
      reply.usedAt = now;
    }
    if (reply.fetched.cardinality() == count(total)) {
      replies.remove(key);
    }
    int from = index * FRAGMENT_BYTES;
    return new Fragment(id, total, reply.bytes.slice(from, Math.min(total, from + FRAGMENT_BYTES)));
  }

  void expire(long now) {
    replies
        .values()
        .removeIf(reply -> now - reply.usedAt
            >= (count(reply.bytes.size()) <= FRAGMENTS_MIN ? SLOWEST_MILLIS : IDLE_MILLIS));
  }

  int size() {
    return replies.size();
  }
}
