package io.fencewire.storage.copy;

import io.fencewire.common.BoundedMap;
import io.fencewire.peer.PeerId;
import io.fencewire.storage.replica.ReplicaContext;
import io.fencewire.storage.replica.TaskScheduler;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Times how long the outbox has waited for each further hub, and has {@link CopyPolicy} settle the
 * logs that wait. A hub is <em>out</em> when it has taken nothing for 20 s. The outbox then
 * releases messages without its copy, and health says so until that hub makes progress again.
 */
final class OutboxMonitor {
  static final long OUT_MILLIS = 20_000;

  private static final long CHECK_MILLIS = 1_000;

  /** A hub that is out is asked so often whether it has come back. */
  private static final long PROBE_MILLIS = 5_000;

  /** Health names a hub for so long after the last release without it, so that monitoring sees a short outage too. */
  private static final long REPORT_MILLIS = 10_000;

  private static final int NODES_MAX = 64;

  private final ReplicaContext node;
  private final CopyPolicy policy;
  private final CopyLedger ledger;
  private final BiConsumer<PeerId, OwnLogCopies> probe;
  private final TaskScheduler.Task check;

  // The logs that wait for a further copy, and since when.
  private final Map<OwnLogCopies, Long> waiting = new LinkedHashMap<>();
  private final Map<PeerId, Long> silentSince = new LinkedHashMap<>();

  // For each hub that is out, the last log that was released without it.
  private final Map<PeerId, OwnLogCopies> bypassed = new LinkedHashMap<>();
  private final Map<PeerId, Long> bypassedAt = new LinkedHashMap<>();
  // When each node last took something of any log.
  private final Map<PeerId, Long> tookAt = new BoundedMap<>(NODES_MAX, true);
  private long probeAt;
  private long hubsChangedAt;

  /** {@code probe} asks a hub about a log. */
  OutboxMonitor(
      ReplicaContext node,
      CopyPolicy policy,
      CopyLedger ledger,
      BiConsumer<PeerId, OwnLogCopies> probe) {
    this.node = node;
    this.policy = policy;
    this.ledger = ledger;
    this.probe = probe;
    this.check = node.clock().task(this::check);
  }

  /** A node has answered about a log. With {@code isComplete}, it expects nothing more of it. */
  void answered(PeerId peer, OwnLogCopies log, StoreCopy copy, boolean isComplete) {
    if (copy.grewAt == node.clock().now()) {
      tookAt.put(peer, copy.grewAt);
    }
    boolean isBypassed = log.equals(bypassed.get(peer));
    boolean isFull =
        copy.fullSince != TaskScheduler.NEVER && copy.fullSince < node.clock().now();
    if (!isFull && (copy.grewAt == node.clock().now() || (isComplete && isBypassed))) {
      silentSince.remove(peer);
      if (isBypassed) {
        bypassed.remove(peer);
      }
    }
    settle(log);
  }

  /** Other nodes have the role of the hubs now. */
  void hubsChanged() {
    hubsChangedAt = node.clock().now();
  }

  /** Releases what has its copies. */
  void settle(OwnLogCopies log) {
    Set<PeerId> awaited = log.isInOutbox()
        ? CopyPolicy.settle(
            log, policy.hubs(log), hubsChangedAt, policy.wantedCopies(), hub -> isOut(hub, log))
        : Set.of();
    awaited.forEach(hub -> silentSince.putIfAbsent(hub, node.clock().now()));
    if (awaited.isEmpty()) {
      waiting.remove(log);
    } else {
      waiting.putIfAbsent(log, node.clock().now());
    }
    if (!waiting.isEmpty() || !bypassed.isEmpty()) {
      check.after(CHECK_MILLIS + waiting.size());
    }
  }

  /** Whether a message of this log has a copy, and waits for another. */
  boolean isWaiting(OwnLogCopies log) {
    return waiting.containsKey(log);
  }

  /** A node that is offline itself can't tell that a hub is down. While all hubs are full, none is behind, so that time does not count. */
  private boolean isOut(PeerId hub, OwnLogCopies log) {
    long now = node.clock().now();
    StoreCopy copy = log.copies.get(hub);
    long since =
        copy != null && copy.fullSince != TaskScheduler.NEVER && now - copy.answeredAt < OUT_MILLIS
            ? Math.max(
                copy.fullSince,
                bypassed.containsKey(hub) ? copy.fullSince : waiting.getOrDefault(log, now))
            : silentSince.getOrDefault(hub, now);
    boolean isOut = now - since >= OUT_MILLIS && node.topology().hasUplink();
    if (isOut) {
      bypassed.put(hub, log);
      bypassedAt.put(hub, now);
    }
    return isOut;
  }

  private void check() {
    if (!node.topology().hasUplink()) {
      silentSince.keySet().retainAll(bypassed.keySet());
    }
    for (OwnLogCopies log : List.copyOf(waiting.keySet())) {
      settle(log);
      if (!isWaiting(log)) {
        ledger.changed(log);
      }
    }
    bypassed.entrySet().removeIf(one -> !policy.hubs(one.getValue()).contains(one.getKey()));
    if (waiting.isEmpty()) {
      silentSince.keySet().retainAll(bypassed.keySet());
    }
    if (node.clock().now() >= probeAt && node.replicas().hasLinks()) {
      probeAt = node.clock().now() + PROBE_MILLIS;
      bypassed.forEach(probe);
    }
    if (!bypassed.isEmpty()) {
      check.at(Math.max(probeAt, node.clock().now() + CHECK_MILLIS));
    }
  }

  /** The hubs that are out, and take nothing at all. One whose share of a single topic is full still works. */
  List<PeerId> bypassedHubs() {
    return bypassed.keySet().stream()
        .filter(
            hub -> node.clock().now() - tookAt.getOrDefault(hub, TaskScheduler.NEVER) >= OUT_MILLIS)
        .toList();
  }

  /** For health: a sentence for each hub that is out. */
  List<String> findings() {
    bypassedAt.values().removeIf(time -> node.clock().now() - time >= REPORT_MILLIS);
    return Stream.concat(bypassed.keySet().stream(), bypassedAt.keySet().stream())
        .distinct()
        .map(hub -> "hub " + hub.brief() + " has been down, full or stalled for "
            + OUT_MILLIS / 1_000 + " s, so the outbox releases messages without its copy")
        .toList();
  }
}
