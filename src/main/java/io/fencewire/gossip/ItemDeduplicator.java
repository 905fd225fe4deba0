package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Deduplicates transactions and solutions by content, as peers without extensions do. Several nodes
 * may write the same item into their logs; only the first is delivered here.
 */
final class ItemDeduplicator {
  /** Items that are remembered; the oldest is evicted first. */
  static final int KNOWN_MAX = 131_072;

  private final ItemFormat format;
  private final boolean isEnabled;
  private final GossipPort port;
  private final GossipCounters counters;

  // The links that have sent an item that no author has vouched for. With an empty list, the item
  // may have been forwarded.
  private final Map<ItemKey, List<GossipLink>> known = new BoundedMap<>(KNOWN_MAX);
  private final Map<ItemKey, List<GossipLink>> candidates = new HashMap<>();

  ItemDeduplicator(GossipOptions options, GossipPort port, GossipCounters counters) {
    this.format = options.form();
    this.isEnabled = options.deduplicates();
    this.port = port;
    this.counters = counters;
  }

  /**
   * Who gets a batch: subscribers don't get an item twice. But an author that publishes one vouches
   * for it, and peers may get it from then on.
   */
  CachedBatch.Use use(Batch batch) {
    if (!format.isItem(batch.topic())) {
      return CachedBatch.Use.ALL;
    }
    boolean news = false;
    boolean vouched = false;
    for (int i = 0; i < batch.count(); i++) {
      if (!batch.verdicts().isAccepted(i)) {
        news |= batch.verdicts().isFailed(i); // subscribers get its gap
        continue;
      }
      Bytes body = Bytes.wrap(batch.message(i));
      List<GossipLink> senders = known.put(format.published(batch.topic(), body).key(), List.of());
      news |= senders == null;
      vouched |= senders != null && !senders.isEmpty();
    }
    if (news || !isEnabled) {
      return CachedBatch.Use.ALL;
    }
    dropped(batch.topic(), batch.count() - batch.verdicts().refusedCount());
    return vouched ? CachedBatch.Use.VOUCHED : CachedBatch.Use.PEERS;
  }

  /** Messages were not delivered for their bodies. In an Aleo network that is expected. */
  void dropped(String topic, int count) {
    if (format != ItemFormat.ALEO) {
      counters.add(GossipCounter.DEDUPLICATED, count);
      port.deduplicated(topic);
    }
  }

  /**
   * The links that have sent this batch's item, and so don't need it, if it is not validated yet.
   */
  List<GossipLink> senders(Batch batch) {
    if (!format.isItem(batch.topic()) || batch.count() > 1) {
      return List.of();
    }
    ItemKey key = format.published(batch.topic(), batch.messages().get(0)).key();
    return candidates.getOrDefault(key, known.getOrDefault(key, List.of()));
  }

  boolean isKnown(ItemKey key) {
    return known.containsKey(key) || candidates.containsKey(key);
  }

  /** Whether it was delivered, or rejected, by now. */
  boolean isSettled(ItemKey key) {
    return known.containsKey(key);
  }

  /** An item has arrived, and is being validated. */
  void propose(ItemKey key, GossipLink from) {
    candidates.put(key, new ArrayList<>(List.of(from)));
  }

  /** A duplicate has arrived. */
  void alsoFrom(ItemKey key, GossipLink link) {
    List<GossipLink> holders = candidates.get(key);
    if (holders != null) {
      holders.add(link);
    }
  }

  /** Records the validation result; returns the links that have sent the item. */
  List<GossipLink> decided(ItemKey key, ValidationResult result) {
    List<GossipLink> holders = candidates.remove(key);
    List<GossipLink> senders = holders == null ? List.of() : holders;
    if (result != ValidationResult.IGNORE && !result.isOpen()) {
      known.putIfAbsent(key, result == ValidationResult.UNJUDGED ? senders : List.of());
    }
    return senders;
  }

  /** How many items are being validated. */
  int pending() {
    return candidates.size();
  }
}
