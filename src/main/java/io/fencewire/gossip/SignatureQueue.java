package io.fencewire.gossip;

import io.fencewire.peer.PeerId;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A fair queue for signature checks, the most expensive step. It is round-robin over links, and
 * within a link over authors, so that a flood delays only its sender.
 */
final class SignatureQueue {
  /** Concurrent checks: enough to keep the threads busy, too few to form a second queue. */
  static final int CHECKED_MAX = 64;

  private final Map<GossipLink, Map<PeerId, ArrayDeque<Runnable>>> waiting = new LinkedHashMap<>();
  private int checked;

  /** A batch of this author has come by this link. */
  void add(GossipLink link, PeerId author, Runnable check) {
    waiting
        .computeIfAbsent(link, none -> new LinkedHashMap<>())
        .computeIfAbsent(author, none -> new ArrayDeque<>())
        .add(check);
  }

  /** Whether one check runs, and none waits. */
  boolean isAlone() {
    return checked == 1 && waiting.isEmpty();
  }

  /** One has been checked. */
  void done() {
    checked--;
  }

  /** Starts checks up to the concurrency limit. */
  void turn() {
    while (checked < CHECKED_MAX && !waiting.isEmpty()) {
      checked++;
      next().run();
    }
  }

  private Runnable next() {
    Map.Entry<GossipLink, Map<PeerId, ArrayDeque<Runnable>>> link = first(waiting);
    Map<PeerId, ArrayDeque<Runnable>> authors = link.getValue();
    Map.Entry<PeerId, ArrayDeque<Runnable>> author = first(authors);
    Runnable next = author.getValue().remove();
    if (!author.getValue().isEmpty()) {
      authors.put(author.getKey(), author.getValue()); // behind the others
    }
    if (!authors.isEmpty()) {
      waiting.put(link.getKey(), authors);
    }
    return next;
  }

  private static <K, V> Map.Entry<K, V> first(Map<K, V> turns) {
    Iterator<Map.Entry<K, V>> all = turns.entrySet().iterator();
    Map.Entry<K, V> first = all.next();
    Map.Entry<K, V> copy = Map.entry(first.getKey(), first.getValue());
    all.remove();
    return copy;
  }
}
