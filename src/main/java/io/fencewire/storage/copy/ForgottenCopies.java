package io.fencewire.storage.copy;

import io.fencewire.bus.message.SyncMessage.AwaitCopies;
import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A summary of the evicted logs that have left the {@link CopyLedger}. It may show too few copies,
 * but never too many. So no flush succeeds because a log was forgotten.
 */
final class ForgottenCopies {
  private static final int TOPIC_BITS = 1 << 22;
  private static final int ACCEPTED_MAX = 1_024;

  private final BitSet topicHashes = new BitSet();
  private final Set<String> accepted = Collections.newSetFromMap(new BoundedMap<>(ACCEPTED_MAX));
  private long messages;
  // What holds for each of the messages: these nodes have it, and so many that retain its topic.
  private final Set<PeerId> holders = new HashSet<>();
  private int copies;

  // Whether those copies are all at the holders.
  private boolean hasOnlyHolders;

  void add(OwnLogCopies log) {
    if (log.tracked.minus(log.handled).isEmpty()) {
      return;
    }
    Map<PeerId, StoreCopy> whole = new HashMap<>(log.copies);
    whole.values().removeIf(copy -> !log.tracked.minus(copy.stored(log)).isEmpty());
    int retained = (int)
        whole.values().stream().filter(copy -> CopyPolicy.counts(log, copy)).count();
    if (messages == 0) {
      holders.addAll(whole.keySet());
      copies = retained;
      hasOnlyHolders = true;
    }
    hasOnlyHolders &= holders.equals(whole.keySet());
    holders.retainAll(whole.keySet());
    copies = Math.min(copies, retained);
    messages += log.tracked.count();
    topicHashes.set(bit(log.topic));
    accepted.remove(log.topic);
  }

  /** A peer has lost copies. It can't be asked about these logs. */
  void doubt(PeerId peer) {
    holders.remove(peer);
    copies = Math.max(0, copies - 1);
  }

  /** A peer is no member any more. It may never have had a copy. */
  void drop(PeerId peer) {
    if (!hasOnlyHolders || holders.contains(peer)) {
      doubt(peer);
    }
  }

  /** How many messages may lack the copies of this flush. If it accepts that, later ones get 0. */
  long takeDoubtful(AwaitCopies flush, NamedReplicas named) {
    String topic = flush.topic();
    if (fewestCopies(flush, named) >= flush.minimum()) {
      return 0;
    }
    long doubtful = messages;
    if (flush.acceptsLoss() && topic != null) {
      accepted.add(topic);
    } else if (flush.acceptsLoss()) {
      messages = 0;
      topicHashes.clear();
    }
    return doubtful;
  }

  /** How many copies each of the messages of this flush is known to have, up to those that it wants. */
  int fewestCopies(AwaitCopies flush, NamedReplicas named) {
    String topic = flush.topic();
    if (messages == 0
        || (topic != null && (!topicHashes.get(bit(topic)) || accepted.contains(topic)))) {
      return flush.copies();
    }
    return (int) Math.min(
        flush.copies(),
        named.isNone() ? copies : holders.stream().filter(named::includes).count());
  }

  private static int bit(String topic) {
    return topic.hashCode() & (TOPIC_BITS - 1);
  }
}
