package io.fencewire.gossip;

import io.fencewire.bus.message.ApplicationQuestion.Judge;
import io.fencewire.peer.LogId;
import io.fencewire.peer.PeerId;
import io.fencewire.protocol.wire.Message;
import java.util.List;

/**
 * Transactions and solutions of peers without extensions, as those of snarkOS. They belong to no
 * log. So what is good goes into one of ours, and on from there as all else does.
 */
final class PlainItems {
  private final ItemForm form;
  private final PeerId self;
  private final GossipPort port;
  private final Items items;
  private final Publishing publishing;
  private final Tally tally;
  private final long startedAt;
  private final long startedAtWall;

  /**
   * Nothing has come yet.
   *
   * @param wall the wall clock, in milliseconds since 1970
   */
  PlainItems(
      ItemForm form,
      PeerId self,
      GossipPort port,
      Items items,
      Publishing publishing,
      Tally tally,
      long wall,
      long now) {
    this.form = form;
    this.self = self;
    this.port = port;
    this.items = items;
    this.publishing = publishing;
    this.tally = tally;
    this.startedAtWall = wall;
    this.startedAt = now;
  }

  /** A message has come that is none of gossip's own. */
  void came(Link link, Message message) {
    Item item = form.received(message);
    tally.add(Count.RECEIVED);
    if (item == null) {
      tally.add(Count.UNFIT);
    } else if (!item.genuine()) {
      tally.add(Count.FORGED);
    } else if (items.isKnown(item.key())) {
      tally.add(Count.DUPLICATES);
      items.alsoFrom(item.key(), link);
    } else {
      items.propose(item.key(), link);
      link.judging(item.body().size());
      LogId nobody = new LogId(link.peer() == null ? self : link.peer(), 0);
      Judge question = new Judge(item.topic(), List.of(item.body()), nobody, 1, 0, link.peer());
      port.judge(question, (ruling, then) -> decide(item, ruling, then));
    }
  }

  private void decide(Item item, Ruling ruling, long now) {
    boolean known = items.isSettled(item.key()); // it has come in another node's log meanwhile
    boolean good = ruling == Ruling.ACCEPT || ruling == Ruling.UNJUDGED;
    boolean fits = !good || publishing.mayRelay(now); // else it may come again, or by another node
    List<Link> holders = items.decided(item.key(), fits ? ruling : Ruling.IGNORE);
    holders.stream().limit(1).forEach(first -> first.judging(-item.body().size()));
    if (known) {
      tally.add(Count.DUPLICATES);
    } else if (good && fits) {
      Entry.Use use = ruling == Ruling.ACCEPT ? Entry.Use.ALL : Entry.Use.SUBSCRIBERS;
      long time = startedAtWall + (now - startedAt) / 1_000_000; // the item has none
      publishing.relay(item, holders, use, time, now);
    } else {
      tally.add(ruling == Ruling.REJECT ? Count.REJECTED : Count.IGNORED);
    }
  }
}
