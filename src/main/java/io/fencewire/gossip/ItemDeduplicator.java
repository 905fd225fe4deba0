package io.fencewire.gossip;

import io.fencewire.common.BoundedMap;
import io.fencewire.protocol.wire.Batch;
import io.fencewire.protocol.wire.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Transactions and solutions, which peers without extensions know by what is in them. Several nodes
 * may bring the same one into logs of their own, so it is delivered here for the first of them
 * alone.
 */
final class ItemDeduplicator {
  /** Items that are remembered; the oldest is forgotten first. */
  static final int KNOWN_MAX = 131_072;

  private final ItemFormat form;

  // The links that have sent what no author has vouched for. Where there is none, the item may have
  // been passed on.
  private final Map<ItemKey, List<GossipLink>> known = new BoundedMap<>(KNOWN_MAX);
  private final Map<ItemKey, List<GossipLink>> candidates = new HashMap<>();

  ItemDeduplicator(ItemFormat form) {
    this.form = form;
  }

  /**
   * What a batch is good for: subscribers don't want an item again that was here before. But an
   * author that publishes one vouches for it, and peers may get it from then on.
   */
  CachedBatch.Use use(Batch batch) {
    if (!form.isItem(batch.topic())) {
      return CachedBatch.Use.ALL;
    }
    boolean news = false;
    boolean vouched = false;
    for (Bytes body : batch.messages()) {
      List<GossipLink> senders = known.put(form.published(batch.topic(), body).key(), List.of());
      news |= senders == null;
      vouched |= senders != null && !senders.isEmpty();
    }
    if (news) {
      return CachedBatch.Use.ALL;
    }
    return vouched ? CachedBatch.Use.VOUCHED : CachedBatch.Use.PEERS;
  }

  /** The links that have sent the item of this batch, and so need not get it, if it is not judged yet. */
  List<GossipLink> senders(Batch batch) {
    if (!form.isItem(batch.topic()) || batch.count() > 1) {
      return List.of();
    }
    ItemKey key = form.published(batch.topic(), batch.messages().get(0)).key();
    return candidates.getOrDefault(key, known.getOrDefault(key, List.of()));
  }

  boolean isKnown(ItemKey key) {
    return known.containsKey(key) || candidates.containsKey(key);
  }

  /** Whether it was delivered, or rejected, by now. */
  boolean isSettled(ItemKey key) {
    return known.containsKey(key);
  }

  /** An item has come, and is being judged. */
  void propose(ItemKey key, GossipLink from) {
    candidates.put(key, new ArrayList<>(List.of(from)));
  }

  /** It has come again. */
  void alsoFrom(ItemKey key, GossipLink link) {
    List<GossipLink> holders = candidates.get(key);
    if (holders != null) {
      holders.add(link);
    }
  }

  /** It is judged; answers who has sent it. */
  List<GossipLink> decided(ItemKey key, ValidationResult ruling) {
    List<GossipLink> holders = candidates.remove(key);
    List<GossipLink> senders = holders == null ? List.of() : holders;
    if (ruling != ValidationResult.IGNORE && ruling != ValidationResult.EXPIRED) {
      known.putIfAbsent(key, ruling == ValidationResult.UNJUDGED ? senders : List.of());
    }
    return senders;
  }

  /** How many are being judged. */
  int pending() {
    return candidates.size();
  }
}
