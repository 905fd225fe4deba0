package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.WireMessage;
import java.util.List;

/**
 * Relays transactions and solutions from peers without extensions, such as snarkOS nodes. These
 * items belong to no log. So valid ones are written into one of ours, and forwarded from there.
 */
final class AleoItemRelay {
  private final ItemFormat format;
  private final PeerId self;
  private final GossipPort port;
  private final ItemDeduplicator items;
  private final PublishPipeline publishing;
  private final GossipCounters counters;
  private final long startedAt;
  private final long startedAtWall;

  /**
   * Creates the relay.
   *
   * @param wall the wall clock, in milliseconds since 1970
   */
  AleoItemRelay(
      ItemFormat format,
      PeerId self,
      GossipPort port,
      ItemDeduplicator items,
      PublishPipeline publishing,
      GossipCounters counters,
      long wall,
      long now) {
    this.format = format;
    this.self = self;
    this.port = port;
    this.items = items;
    this.publishing = publishing;
    this.counters = counters;
    this.startedAtWall = wall;
    this.startedAt = now;
  }

  /** Handles a message that is no batch and no control message. */
  void came(GossipLink link, WireMessage message) {
    AleoGossipItem item = format.received(message);
    counters.add(GossipCounter.RECEIVED);
    if (item == null) {
      counters.add(GossipCounter.UNFIT);
    } else if (!item.hasValidId()) {
      counters.add(GossipCounter.FORGED);
    } else if (items.isKnown(item.key())) {
      counters.add(GossipCounter.DUPLICATES);
      items.alsoFrom(item.key(), link);
    } else {
      items.propose(item.key(), link);
      link.addValidating(item.body().size());
      LogId nobody = new LogId(link.peer() == null ? self : link.peer(), 0);
      Judge question = new Judge(item.topic(), List.of(item.body()), nobody, 1, 0, link.peer());
      port.validate(question, (results, then) -> decide(item, results.get(0), then));
    }
  }

  private void decide(AleoGossipItem item, ValidationResult result, long now) {
    boolean known = items.isSettled(item.key()); // it has come in another node's log meanwhile
    boolean good = result.isAccepted();
    boolean fits = !good || publishing.mayRelay(now); // else it may come again, or by another node
    List<GossipLink> holders = items.decided(item.key(), fits ? result : ValidationResult.IGNORE);
    holders.stream().limit(1).forEach(first -> first.addValidating(-item.body().size()));
    if (known) {
      counters.add(GossipCounter.DUPLICATES);
    } else if (good && fits) {
      CachedBatch.Use use =
          result == ValidationResult.ACCEPT ? CachedBatch.Use.ALL : CachedBatch.Use.SUBSCRIBERS;
      long time = startedAtWall + (now - startedAt) / 1_000_000; // the item has none
      publishing.relay(item, holders, use, time, now);
    } else {
      counters.add(
          result == ValidationResult.REJECT ? GossipCounter.REJECTED : GossipCounter.IGNORED);
    }
  }
}
