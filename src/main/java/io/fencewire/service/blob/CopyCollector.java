package io.fencewire.service.blob;

import io.fencewire.peer.PeerId;
import io.fencewire.service.blob.BlobReply.CopyState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the copies of one blob: it chooses whom to ask, and tells when there are enough or the wait has failed. */
final class CopyCollector {
  /** With the minimum of copies, a further replica is down if it has stored nothing for this long. */
  private static final long DOWN_MILLIS = 3_000;

  private static final long PAUSE_MILLIS = 200;
  private static final long RETRY_MILLIS = 2_000;
  private static final int EXPLAINED_MAX = 6;

  private final int copies;
  private final int minimum;
  private final long timeoutMillis;
  private final Map<PeerId, Replica> replicas = new LinkedHashMap<>();
  private final Set<PeerId> holders = new LinkedHashSet<>();
  private long advancedAt;

  private static final class Replica {
    private boolean isAsking;
    private boolean isRefusing;
    private long dueAt = Long.MIN_VALUE;
    private long advancedAt;
    private long progress;
    private long storedBytes;
    private String problem = "it has not replied";
  }

  /** The timeout counts from the last progress of any replica. */
  CopyCollector(int copies, int minimum, long timeoutMillis, long now) {
    this.copies = copies;
    this.minimum = minimum;
    this.timeoutMillis = timeoutMillis;
    this.advancedAt = now;
  }

  /**
   * The nodes to ask now. Each request starts a fetch, so a further candidate is asked only in place of one that does not
   * advance.
   *
   * @param candidates the nodes that count, the best first
   */
  List<PeerId> due(List<PeerId> candidates, long now) {
    List<PeerId> due = new ArrayList<>();
    int needed = copies - holders.size();
    for (PeerId candidate : candidates) {
      if (needed <= 0 || holders.contains(candidate)) {
        continue;
      }
      Replica replica = replicas.computeIfAbsent(candidate, first -> new Replica());
      if (replica.dueAt == Long.MIN_VALUE) {
        replica.advancedAt = now;
      }
      if (!replica.isAsking && now >= replica.dueAt) {
        replica.isAsking = true;
        replica.dueAt = now;
        due.add(candidate);
      }
      needed -= isAdvancing(replica, now) ? 1 : 0;
    }
    return due;
  }

  private static boolean isAdvancing(Replica replica, long now) {
    return !replica.isRefusing && now - replica.advancedAt < DOWN_MILLIS;
  }

  /** A node has a copy. */
  void confirmed(PeerId node) {
    holders.add(node);
    replicas.remove(node);
  }

  void replied(PeerId node, BlobReply reply, long now) {
    Replica replica = replicas.getOrDefault(node, new Replica());
    if (!(reply instanceof BlobReply.Copy copy)) {
      failed(
          node,
          reply instanceof BlobReply.Refusal refusal
              ? refusal.cause()
              : "its reply does not fit the request",
          now);
    } else if (copy.state() != CopyState.PENDING) {
      confirmed(node);
      advancedAt = now;
      if (count() == minimum) { // the time of the further replicas begins now
        replicas.values().forEach(other -> other.advancedAt = now);
      }
    } else {
      // The attempts of a replica that fails again and again are no progress.
      if (copy.storedBytes() > replica.storedBytes
          || (copy.problem().isEmpty() && copy.progress() != replica.progress)) {
        replica.advancedAt = now;
        advancedAt = now;
      }
      replica.isAsking = false;
      replica.isRefusing = false;
      replica.dueAt = now + PAUSE_MILLIS;
      replica.progress = copy.progress();
      replica.storedBytes = Math.max(replica.storedBytes, copy.storedBytes());
      replica.problem =
          copy.problem().isEmpty() ? "it has " + copy.storedBytes() + " bytes" : copy.problem();
    }
  }

  void failed(PeerId node, String cause, long now) {
    Replica replica = replicas.getOrDefault(node, new Replica());
    replica.isAsking = false;
    replica.isRefusing = true;
    replica.dueAt = now + RETRY_MILLIS;
    replica.problem = cause;
  }

  /** Stops waiting for a node. */
  void forget(PeerId node) {
    replicas.remove(node);
  }

  /** The nodes that were asked, and have no copy. */
  Set<PeerId> lagging() {
    return replicas.keySet();
  }

  int count() {
    return holders.size();
  }

  /** Whether no known candidate is on its way to a copy. */
  boolean lacksCandidate(long now) {
    return replicas.values().stream().noneMatch(replica -> isAdvancing(replica, now));
  }

  boolean hasSucceeded(long now) {
    return count() >= copies || (count() >= minimum && (lacksCandidate(now) || hasTimedOut(now)));
  }

  boolean hasTimedOut(long now) {
    return now - advancedAt >= timeoutMillis;
  }

  /** The bytes that the slowest of the needed replicas has. */
  long storedBytes(long size) {
    return count() >= copies
        ? size
        : replicas.values().stream()
            .map(replica -> Math.max(0, Math.min(size, replica.storedBytes)))
            .sorted(Comparator.reverseOrder())
            .limit(copies - count())
            .reduce((better, worse) -> worse)
            .orElse(0L);
  }

  /** Why copies are missing. */
  String explain() {
    return replicas.isEmpty()
        ? "no further node that could keep a copy is known"
        : replicas.entrySet().stream()
            .limit(EXPLAINED_MAX)
            .map(one -> one.getKey().brief() + ": " + one.getValue().problem)
            .collect(Collectors.joining("; "));
  }
}
