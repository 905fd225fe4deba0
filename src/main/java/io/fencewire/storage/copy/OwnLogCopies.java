package io.fencewire.storage.copy;

import io.fencewire.common.RangeSet;
import io.fencewire.peer.LogId;
import io.fencewire.peer.MessageId;
import io.fencewire.peer.PeerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One log of this node, and what other nodes have acknowledged of it. These are facts;
 * {@link CopyPolicy} decides what they are worth. All numbers are messages.
 */
final class OwnLogCopies {
  private static final int PEERS_MAX = 64;

  final LogId id;
  final String topic;
  long lastBatch;

  /** Null for a log of an earlier run. */
  @Nullable
  PublishTimes times;

  /** Whether a refusing rule has asked what it must keep of it. */
  boolean isInBacklog;

  /** What keeps its messages here until they have copies. */
  CopyPolicy.Protection protection = CopyPolicy.Protection.NONE;

  /** Whether the outbox is filling up. The nearest hub may then be full, so the others are asked too. */
  boolean asksAllHubs;

  /** The replicas that the last publish has named, in this log or under its refusing rule. They may not have answered yet. */
  NamedReplicas named = NamedReplicas.NONE;

  /** What was published, unless it was abandoned. */
  final RangeSet tracked = new RangeSet();

  /** The messages that refer to content of this node. */
  final RangeSet files = new RangeSet();

  /** What all consumer groups of the topic have handled, by the word of a hub. So is a file that the retention of former hubs has evicted. */
  final RangeSet handled = new RangeSet();

  /** What a flush has reported as beyond help. */
  final RangeSet reported = new RangeSet();

  /** Those of them whose loss the application has accepted. */
  final RangeSet abandoned = new RangeSet();

  /** What had left this node at the last check: the message, or its content. */
  RangeSet evicted = new RangeSet();

  /** What an outbox or a refusing rule had freed before a crash cost its acknowledgements. It is no loss until a replica has been asked. */
  RangeSet freedBeforeCrash = new RangeSet();

  /** What was logged as evicted without a copy. */
  final RangeSet lost = new RangeSet();

  /** What the outbox no longer keeps, because no hub will take it. It is not saved, so the hubs are asked again. */
  RangeSet undeliverable = new RangeSet();

  final Map<PeerId, StoreCopy> copies = new LinkedHashMap<>(2);

  OwnLogCopies(LogId id, String topic) {
    this.id = id;
    this.topic = topic;
  }

  boolean isInOutbox() {
    return protection == CopyPolicy.Protection.OUTBOX;
  }

  /** The facts of a peer's present store. Those of an earlier store are dropped. */
  StoreCopy copyAt(PeerId peer, long store) {
    StoreCopy copy = copies.get(peer);
    if (copy == null || copy.store != store) {
      copy = new StoreCopy(store);
      copies.remove(peer);
      if (copies.size() >= PEERS_MAX) {
        copies.remove(leastUseful());
      }
      copies.put(peer, copy);
    }
    return copy;
  }

  /** Copies are lost. A store that has declined a further copy of a file may take it now, as a delivery. */
  void forgetDeclinedFiles() {
    copies.values().forEach(copy -> copy.declined.removeAll(files));
  }

  private PeerId leastUseful() {
    return Collections.min(
            copies.entrySet(),
            Comparator.comparing(
                    (Map.Entry<PeerId, StoreCopy> one) -> isNamed(one.getKey(), one.getValue()))
                .thenComparing(one -> CopyPolicy.counts(this, one.getValue()))
                .thenComparingLong(one -> one.getValue().answeredAt))
        .getKey();
  }

  boolean hasNamedReplicas() {
    return !named.isNone() || copies.values().stream().anyMatch(one -> one.wasNamed);
  }

  boolean isNamed(PeerId peer, StoreCopy copy) {
    return copy.wasNamed || named.includes(peer);
  }

  /** The replicas that a refusing rule waits for. After a restart, listed ones are known by their answers. */
  NamedReplicas awaitedReplicas() {
    return !named.isNone()
        ? named
        : new NamedReplicas(copies.entrySet().stream()
            .filter(one -> one.getValue().wasNamed)
            .map(Map.Entry::getKey)
            .toList());
  }

  /** Whether readers learn of the messages that this node has. They don't ask an edge node that has merely read them. */
  private boolean isVisible(PeerId peer, StoreCopy copy, BiPredicate<PeerId, StoreCopy> upstream) {
    return upstream.test(peer, copy) || isNamed(peer, copy);
  }

  /** The messages that neither a named node nor a known uplink has fsynced. */
  RangeSet withoutKnownCopy(Predicate<PeerId> isKnown, BiPredicate<PeerId, StoreCopy> upstream) {
    RangeSet rest = tracked.copy();
    rest.addAll(abandoned);
    copies.forEach((peer, copy) -> {
      if (isVisible(peer, copy, upstream) && (isNamed(peer, copy) || isKnown.test(peer))) {
        rest.removeAll(copy.fsynced);
      }
    });
    return rest;
  }

  /** Whether a peer has declined one of these messages, and neither a named node nor an uplink has received it. */
  boolean isDeclined(RangeSet messages, BiPredicate<PeerId, StoreCopy> upstream) {
    RangeSet rest = messages.copy();
    copies.forEach((peer, copy) -> {
      if (isVisible(peer, copy, upstream)) {
        rest.removeAll(copy.received);
      }
    });
    return copies.values().stream()
        .anyMatch(copy -> !copy.declined.intersect(rest).isEmpty());
  }

  /** Some of its messages for a log line, with the ids that applications know. */
  String describe(RangeSet numbers) {
    return numbers.all().entrySet().stream()
            .map(range -> range.getKey().equals(range.getValue())
                ? range.getKey().toString()
                : range.getKey() + " to " + range.getValue())
            .collect(Collectors.joining(", ", "", " of '" + topic + "'"))
        + " (first id " + new MessageId(id, numbers.next(0)) + ")";
  }
}
